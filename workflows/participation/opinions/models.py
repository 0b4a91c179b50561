"""The tables beside the register (opinion_*); opinions, their groups and their effects are with the plans."""

from __future__ import annotations

from sqlalchemy import ForeignKey, false
from sqlalchemy.orm import Mapped, mapped_column

from engine import Base
from workflows.core.database.columns import BIG, Day, Key, Moment, Ref, Txt


class Receipt(Base):
    """By which a sender finds an opinion again; only the sender has its code."""

    __tablename__ = "opinion_receipt"

    id: Mapped[Key]
    opinion_id: Mapped[Ref] = mapped_column(ForeignKey("plan_opinion.id"), index=True)  # whether it has one
    code_hash: Mapped[Txt] = mapped_column(index=True, unique=True)
    # That let it in, until the day ends; a flood finds its beginning by it.
    counter: Mapped[Txt | None] = mapped_column(ForeignKey("opinion_counter.label", ondelete="SET NULL"), index=True)


class Counter(Base):
    """How many opinions have come today from one sender or network, or with the same words."""

    __tablename__ = "opinion_counter"

    label: Mapped[Txt] = mapped_column(primary_key=True)  # drawn by lot, so that it may outlast the key
    key: Mapped[Txt] = mapped_column(index=True, unique=True)
    sent: Mapped[int]
    ends_at: Mapped[Moment] = mapped_column(index=True)  # the worker removes it then


class Contact(Base):
    """Where the sender of an opinion wants to hear of its answer."""

    __tablename__ = "opinion_contact"

    opinion_id: Mapped[Ref] = mapped_column(ForeignKey("plan_opinion.id", ondelete="CASCADE"), primary_key=True)
    sealed: Mapped[Txt]  # the address, and the code of the receipt
    mailbox: Mapped[Txt] = mapped_column(index=True)  # a keyed mark: one letter for all opinions of a mailbox
    attempts: Mapped[int]
    given_at: Mapped[Moment]
    next_at: Mapped[Moment | None] = mapped_column(index=True)  # the worker looks for those that are untold
    told_at: Mapped[Moment | None]  # or refused for good
    follows_plan: Mapped[bool] = mapped_column(server_default=false())  # Its sender was told that it may be kept.
    changed_at: Mapped[Moment | None]  # When an effect of its opinion was last lost or restored.


class LossReason(Base):
    """Why an edition does not keep a published effect."""

    __tablename__ = "opinion_loss_reason"

    id: Mapped[Key]
    effect_id: Mapped[Ref] = mapped_column(ForeignKey("opinion_effect.id"), index=True)  # read with its effect
    loss: Mapped[Txt]  # `EffectStatus.loss`, so that the reason does not cover a further change
    text: Mapped[Txt]


class OpinionAct(Base):
    """One thing that somebody did in a register."""

    __tablename__ = "opinion_act"

    id: Mapped[Key]
    consultation_id: Mapped[Ref] = mapped_column(ForeignKey("plan_consultation.id"), index=True)  # its history
    group_id: Mapped[int | None] = mapped_column(BIG)  # which may be gone since
    act: Mapped[Txt]
    count: Mapped[int]  # of opinions
    text: Mapped[Txt]
    actor: Mapped[Txt]
    capacity: Mapped[Txt]
    at: Mapped[Moment]


class OpinionAssignment(Base):
    """The run of the one task by which an office answers its groups of a round."""

    __tablename__ = "opinion_assignment"

    consultation_id: Mapped[Ref] = mapped_column(ForeignKey("plan_consultation.id"), primary_key=True)
    position: Mapped[Txt] = mapped_column(primary_key=True)
    run: Mapped[Txt] = mapped_column(index=True)  # asked when that task ends
    stopped_at: Mapped[Moment | None]  # when the run of the round was


class ForumNotes(Base):
    """What a unit has written for the public about the forum of a round."""

    __tablename__ = "opinion_forum"

    consultation_id: Mapped[Ref] = mapped_column(
        ForeignKey("plan_consultation.id", ondelete="CASCADE"), primary_key=True
    )
    for_whom: Mapped[Txt]
    joining: Mapped[Txt]
    assistance: Mapped[Txt]  # interpreters, ramps
    other_ways: Mapped[Txt]  # of giving an opinion
    revision: Mapped[int]
    saved_by: Mapped[Txt]


class Shortening(Base):
    """A comment period ends before its advertised date. Only rows from earlier releases have no order."""

    __tablename__ = "opinion_shortening"

    id: Mapped[Key]
    consultation_id: Mapped[Ref] = mapped_column(ForeignKey("plan_consultation.id"), index=True)  # its public pages
    advertised_day: Mapped[Day]
    last_day: Mapped[Day]
    order_number: Mapped[Txt | None]
    order_date: Mapped[Day | None]
    reason: Mapped[Txt | None]
    paper_id: Mapped[int | None] = mapped_column(BIG)  # the PaperRecord of an order that was signed by hand


class ReasonTemplate(Base):
    """Words with which a unit often begins a reason."""

    __tablename__ = "opinion_reason_template"

    id: Mapped[Key]
    unit: Mapped[Txt] = mapped_column(index=True)  # offered beside each answer
    text: Mapped[Txt]
