"""What was said on a draft, the groups in which it is answered, and what the answers changed."""

from __future__ import annotations

from typing import Final

from sqlalchemy import ForeignKey, Index, exists
from sqlalchemy.orm import Mapped, mapped_column

from engine import Base
from workflows.core.database.columns import BIG, Key, Moment, Ref, Txt
from workflows.plans.states import OpinionState


class OpinionGroup(Base):
    """Opinions that get one answer."""

    __tablename__ = "plan_opinion_group"
    __table_args__ = ({"sqlite_autoincrement": True},)  # the page of a removed group never becomes that of another

    id: Mapped[Key]
    consultation_id: Mapped[Ref] = mapped_column(ForeignKey("plan_consultation.id"), index=True)  # read together
    topic: Mapped[Txt]  # empty where a single opinion was answered in a form
    about: Mapped[Txt | None]  # the uid of an object of the plan
    owner: Mapped[Txt] = mapped_column(server_default="", index=True)  # the rounds of an office; empty: the drafters
    disposition: Mapped[Txt | None]
    reason: Mapped[Txt] = mapped_column(server_default="")
    passed_to: Mapped[Txt] = mapped_column(server_default="")
    reply: Mapped[Txt] = mapped_column(server_default="")  # of those to whom it was passed on
    answered_at: Mapped[Moment | None]
    answered_by: Mapped[Txt | None]
    revision: Mapped[int] = mapped_column(server_default="1")  # rises with its answer and its members


class Opinion(Base):
    """What was said, by which sector, on what; and the answer of its group."""

    __tablename__ = "plan_opinion"
    __table_args__ = (
        Index("ix_plan_opinion_state", "consultation_id", "state", "id"),  # lists and the gate
        Index("ix_plan_opinion_digest", "consultation_id", "digest"),  # the same text again
        Index("ix_plan_opinion_alike", "consultation_id", "state", "alike"),  # near copies, and what is not compared
        Index("ix_plan_opinion_once", "consultation_id", "once", unique=True),  # sent twice is one row
    )

    id: Mapped[Key]
    consultation_id: Mapped[Ref] = mapped_column(ForeignKey("plan_consultation.id"), index=True)  # read together
    sector: Mapped[Txt]  # empty where it was not said
    speaker: Mapped[Txt]
    on_what: Mapped[Txt]  # as typed, or what its object was called
    text: Mapped[Txt]
    channel: Mapped[Txt]  # what brought it: before (an office's task), meeting (the minutes), site, keyed, list
    given_at: Mapped[Moment]
    disposition: Mapped[Txt | None]
    reason: Mapped[Txt]
    answered_at: Mapped[Moment | None]
    answered_by: Mapped[Txt | None]
    way: Mapped[Txt] = mapped_column(server_default="meeting")
    state: Mapped[Txt] = mapped_column(server_default="in")
    edition: Mapped[int | None]  # that it was given on
    about: Mapped[Txt | None]  # the uid of an object of that edition
    passage: Mapped[int | None]  # which paragraph of it, from 1
    area: Mapped[Txt] = mapped_column(server_default="")  # the code of a district or tambon
    digest: Mapped[Txt] = mapped_column(server_default="")  # the same for the same words
    alike: Mapped[Txt] = mapped_column(server_default="")  # the same for near copies; empty until it is compared
    once: Mapped[Txt | None]  # by which the same sending, or line of a list, is known again
    held_for: Mapped[Txt] = mapped_column(server_default="")  # codes of doubts, blanks between
    burst: Mapped[Txt] = mapped_column(server_default="")  # shared by those that came in one flood; no address
    ground: Mapped[Txt] = mapped_column(server_default="")  # the code of why it is withheld
    ground_note: Mapped[Txt] = mapped_column(server_default="")
    public_text: Mapped[Txt | None]  # as a person has released it; the public reads no other
    entered_by: Mapped[Txt | None]  # the official who keyed or imported it
    group_id: Mapped[int | None] = mapped_column(BIG, ForeignKey("plan_opinion_group.id"), index=True)  # its members


class Effect(Base):
    """What an accepted group has changed."""

    __tablename__ = "opinion_effect"

    id: Mapped[Key]
    group_id: Mapped[Ref] = mapped_column(ForeignKey("plan_opinion_group.id"), index=True)  # read with its group
    kind: Mapped[Txt]
    uid: Mapped[Txt | None]
    year: Mapped[int | None]
    observation_id: Mapped[int | None] = mapped_column(BIG, ForeignKey("plan_observation.id"))
    text: Mapped[Txt]
    proof: Mapped[Txt | None]  # JSON: what showed it when it was published
    reported_loss: Mapped[Txt | None]  # `EffectStatus.loss` at the last hand-over; None before the first.


IS_IN: Final = Opinion.state == OpinionState.IN
"""Of opinions: it is to be answered."""
IS_COUNTED: Final = Opinion.state.in_((OpinionState.IN, OpinionState.HELD))
"""The opinions in a round's total. A held opinion counts as unanswered."""
HAS_OPINIONS: Final = exists().where(Opinion.group_id == OpinionGroup.id, IS_IN).correlate(OpinionGroup)
