"""The supporting tables of the opinion register. Opinions, groups and effects are in the plans' models."""

from __future__ import annotations

from sqlalchemy import ForeignKey, false
from sqlalchemy.orm import Mapped, mapped_column

from saanphaen.engine import Base
from saanphaen.workflows.core.database.columns import BIG, Day, Key, Moment, Ref, Txt


class Receipt(Base):
    """A receipt with which a sender finds their opinion again. Only the sender has its code."""

    __tablename__ = "opinion_receipt"

    id: Mapped[Key]
    opinion_id: Mapped[Ref] = mapped_column(ForeignKey("plan_opinion.id"), index=True)  # for look-up by opinion
    code_hash: Mapped[Txt] = mapped_column(index=True, unique=True)
    # The counter that admitted the opinion, until the day ends. It identifies the first opinions of a flood.
    counter: Mapped[Txt | None] = mapped_column(ForeignKey("opinion_counter.label", ondelete="SET NULL"), index=True)


class Counter(Base):
    """The number of opinions received today from one sender or network, or with the same text."""

    __tablename__ = "opinion_counter"

    label: Mapped[Txt] = mapped_column(primary_key=True)  # random, so it can be kept after the key is deleted
    key: Mapped[Txt] = mapped_column(index=True, unique=True)
    sent: Mapped[int]
    ends_at: Mapped[Moment] = mapped_column(index=True)  # when the worker deletes the counter


class Contact(Base):
    """The email address at which the sender of an opinion wants to be notified of its answer."""

    __tablename__ = "opinion_contact"

    opinion_id: Mapped[Ref] = mapped_column(ForeignKey("plan_opinion.id", ondelete="CASCADE"), primary_key=True)
    sealed: Mapped[Txt]  # the address and the receipt's code, encrypted
    mailbox: Mapped[Txt] = mapped_column(index=True)  # a keyed hash, so that each mailbox gets one email
    attempts: Mapped[int]  # the failed attempts at the latest email, or -1 once it is given up
    given_at: Mapped[Moment]
    next_at: Mapped[Moment | None] = mapped_column(index=True)  # the worker looks for due emails
    told_at: Mapped[Moment | None]  # when the email was sent or permanently refused
    # Whether the sender knows that the address may be kept to report later changes to the plan.
    follows_plan: Mapped[bool] = mapped_column(server_default=false())
    changed_at: Mapped[Moment | None]  # When its answer was last corrected, or an effect was lost or restored.
    # An invitee has no receipt, so `sealed` is empty. These are the invitation's addresses, which expire sooner.
    invitee_email: Mapped[Txt] = mapped_column(server_default="")
    # The invitation whose link was sent to these addresses, so that the email may repeat the link.
    invitation_id: Mapped[int | None] = mapped_column(BIG)


class AnswerCorrection(Base):
    """A correction after publication, with the answer that it replaced.

    It either gave a whole topic another answer, or moved one opinion to another topic.
    """

    __tablename__ = "opinion_correction"

    id: Mapped[Key]
    consultation_id: Mapped[Ref] = mapped_column(ForeignKey("plan_consultation.id"), index=True)  # read with its report
    group_id: Mapped[Ref] = mapped_column(ForeignKey("plan_opinion_group.id"))  # the topic with the right answer
    earlier_group_id: Mapped[Ref] = mapped_column(ForeignKey("plan_opinion_group.id"))
    opinion_id: Mapped[int | None] = mapped_column(BIG)  # set if an opinion was moved
    opens_topic: Mapped[bool]  # whether the topic was created for the moved opinion
    # the earlier topic's name and answer
    topic: Mapped[Txt]
    disposition: Mapped[Txt]
    reason: Mapped[Txt]
    passed_to: Mapped[Txt]
    reply: Mapped[Txt]
    at: Mapped[Moment]


class LossReason(Base):
    """The reason why an edition no longer contains a change (effect) that a published answer promised."""

    __tablename__ = "opinion_loss_reason"

    id: Mapped[Key]
    effect_id: Mapped[Ref] = mapped_column(ForeignKey("opinion_effect.id"), index=True)  # read with its effect
    loss: Mapped[Txt]  # the hash of the loss, so that the reason does not cover a further change
    text: Mapped[Txt]


class OpinionHistoryEntry(Base):
    """An entry in the history of a round's register, which records one action."""

    __tablename__ = "opinion_act"

    id: Mapped[Key]
    consultation_id: Mapped[Ref] = mapped_column(ForeignKey("plan_consultation.id"), index=True)  # its history
    group_id: Mapped[int | None] = mapped_column(BIG)  # the group may have been deleted since
    # the kind of action, such as "sorted" or "imported"
    act: Mapped[Txt]
    count: Mapped[int]  # the number of opinions affected
    text: Mapped[Txt]
    actor: Mapped[Txt]
    # the position in which the actor worked
    capacity: Mapped[Txt]
    at: Mapped[Moment]


class OpinionAssignment(Base):
    """The link to the process instance in which an office answers its groups of a round."""

    __tablename__ = "opinion_assignment"

    consultation_id: Mapped[Ref] = mapped_column(ForeignKey("plan_consultation.id"), primary_key=True)
    position: Mapped[Txt] = mapped_column(primary_key=True)
    run: Mapped[Txt] = mapped_column(index=True)  # the instance's ID, looked up when its task ends
    stopped_at: Mapped[Moment | None]  # when the round's process instance was stopped


class ForumNotes(Base):
    """A unit's public notes about the forum of a round."""

    __tablename__ = "opinion_forum"

    consultation_id: Mapped[Ref] = mapped_column(
        ForeignKey("plan_consultation.id", ondelete="CASCADE"), primary_key=True
    )
    for_whom: Mapped[Txt]
    joining: Mapped[Txt]
    assistance: Mapped[Txt]  # interpreters, ramps
    other_ways: Mapped[Txt]  # other ways of giving an opinion
    revision: Mapped[int]
    saved_by: Mapped[Txt]


class Shortening(Base):
    """A record that a comment period ends before its advertised date.

    Only rows from earlier releases have no order.
    """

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
    """A phrase with which a unit often begins a reason."""

    __tablename__ = "opinion_reason_template"

    id: Mapped[Key]
    unit: Mapped[Txt] = mapped_column(index=True)  # offered beside each answer
    text: Mapped[Txt]
