"""The tables for opinions on a draft, the groups in which they are answered, and the effects of the answers.

An opinion is one comment received in a consultation on a plan. It can be held for moderation before it is admitted to
the register of opinions that the planners must answer.
"""

from __future__ import annotations

from typing import Final

from sqlalchemy import ForeignKey, Index, exists
from sqlalchemy.orm import Mapped, mapped_column

from saanphaen.engine import Base
from saanphaen.workflows.core.database.columns import BIG, Key, Moment, Ref, Txt
from saanphaen.workflows.plans.states import OpinionState

NOT_SHOWN: Final = "[ไม่แสดงข้อความ]"
"""The placeholder, "text not shown", for an opinion that a moderator has decided not to show."""


class OpinionGroup(Base):
    """A group of opinions that share one answer."""

    __tablename__ = "plan_opinion_group"
    __table_args__ = ({"sqlite_autoincrement": True},)  # a removed group's ID, and so its URL, is never reused

    id: Mapped[Key]
    # listed by round
    consultation_id: Mapped[Ref] = mapped_column(ForeignKey("plan_consultation.id"), index=True)
    topic: Mapped[Txt]  # empty if a single opinion was answered in a form
    about: Mapped[Txt | None]  # the uid of an object of the plan
    # the answering office; empty for planners
    owner: Mapped[Txt] = mapped_column(server_default="", index=True)
    # A `Disposition` value: the kind of answer, such as accepted or declined.
    disposition: Mapped[Txt | None]
    reason: Mapped[Txt] = mapped_column(server_default="")
    # Whom the opinions were forwarded to.
    passed_to: Mapped[Txt] = mapped_column(server_default="")
    reply: Mapped[Txt] = mapped_column(server_default="")  # the reply from `passed_to`
    answered_at: Mapped[Moment | None]
    answered_by: Mapped[Txt | None]
    revision: Mapped[int] = mapped_column(server_default="1")  # incremented when the answer or members change
    # The phone numbers in the answer that a planner has confirmed as an office's, one on each line.
    confirmed_phones: Mapped[Txt] = mapped_column(server_default="")

    @property
    def office_phones(self) -> list[str]:
        """The phone numbers that every reader of the answer sees."""
        return self.confirmed_phones.splitlines()


class Opinion(Base):
    """One opinion, with its sector, its subject and the answer of its group."""

    __tablename__ = "plan_opinion"
    __table_args__ = (
        Index("ix_plan_opinion_state", "consultation_id", "state", "id"),  # for lists and validation
        Index("ix_plan_opinion_digest", "consultation_id", "digest"),  # finds identical texts
        # finds similar and uncompared opinions
        Index("ix_plan_opinion_alike", "consultation_id", "state", "alike"),
        Index("ix_plan_opinion_once", "consultation_id", "once", unique=True),  # prevents double submission
    )

    id: Mapped[Key]
    # listed by round
    consultation_id: Mapped[Ref] = mapped_column(ForeignKey("plan_consultation.id"), index=True)
    sector: Mapped[Txt]  # empty if not stated
    speaker: Mapped[Txt]
    on_what: Mapped[Txt]  # the subject as typed, or the name of the object commented on
    text: Mapped[Txt]
    # How it was entered: before (an office's task), meeting (minutes), site, keyed (typed) or list (imported).
    channel: Mapped[Txt]
    given_at: Mapped[Moment]
    disposition: Mapped[Txt | None]
    reason: Mapped[Txt]
    answered_at: Mapped[Moment | None]
    answered_by: Mapped[Txt | None]
    # An `OpinionChannel` value: how the speaker gave the opinion.
    way: Mapped[Txt] = mapped_column(server_default="meeting")
    # An `OpinionState` value. "in" means admitted.
    state: Mapped[Txt] = mapped_column(server_default="in")
    edition: Mapped[int | None]  # the number of the edition commented on
    about: Mapped[Txt | None]  # the uid of an object of that edition
    passage: Mapped[int | None]  # the paragraph of that object, counted from 1
    area: Mapped[Txt] = mapped_column(server_default="")  # the code of a district or subdistrict
    digest: Mapped[Txt] = mapped_column(server_default="")  # equal for identical texts
    alike: Mapped[Txt] = mapped_column(server_default="")  # equal for similar texts; empty until compared
    once: Mapped[Txt | None]  # the idempotency key of a form submission or an imported row
    # codes of the reasons for holding, space-separated
    held_for: Mapped[Txt] = mapped_column(server_default="")
    # Shared by the opinions of one flood of submissions. It is not an IP address.
    burst: Mapped[Txt] = mapped_column(server_default="")
    ground: Mapped[Txt] = mapped_column(server_default="")  # the code of the reason for withholding
    ground_note: Mapped[Txt] = mapped_column(server_default="")
    public_text: Mapped[Txt | None]  # the text that a person released, and the only one that the public sees
    entered_by: Mapped[Txt | None]  # the official who typed or imported the opinion
    # read by group
    group_id: Mapped[int | None] = mapped_column(BIG, ForeignKey("plan_opinion_group.id"), index=True)
    corrected_at: Mapped[Moment | None]  # when its published answer was last corrected

    @property
    def outside_words(self) -> tuple[str, str]:
        """The text and the subject for outside organisations, before masking. They follow the moderator's decision."""
        if self.public_text in {None, self.text}:
            return self.text, self.on_what
        # A moderator cannot edit a typed subject, which may repeat what was taken out of the text.
        return self.public_text or NOT_SHOWN, self.on_what if self.about else ""


class Effect(Base):
    """A change that resulted from an accepted group of opinions."""

    __tablename__ = "opinion_effect"

    id: Mapped[Key]
    group_id: Mapped[Ref] = mapped_column(ForeignKey("plan_opinion_group.id"), index=True)  # listed by group
    # An `EffectKind` value, which determines which of the following columns apply.
    kind: Mapped[Txt]
    uid: Mapped[Txt | None]
    year: Mapped[int | None]
    observation_id: Mapped[int | None] = mapped_column(BIG, ForeignKey("plan_observation.id"))
    text: Mapped[Txt]
    proof: Mapped[Txt | None]  # JSON: the evidence of the change at the time of publication
    reported_loss: Mapped[Txt | None]  # `EffectStatus.loss_hash` at the last submission; None before the first.


IS_ADMITTED: Final = Opinion.state == OpinionState.IN
"""The SQL condition that an opinion is admitted to the register and must be answered."""
IS_COUNTED: Final = Opinion.state.in_((OpinionState.IN, OpinionState.HELD))
"""The opinions in a round's total. A held opinion counts as unanswered."""
HAS_OPINIONS: Final = exists().where(Opinion.group_id == OpinionGroup.id, IS_ADMITTED).correlate(OpinionGroup)
