"""A consultation: its rounds, who was invited, and who came."""

from __future__ import annotations

from sqlalchemy import ForeignKey, UniqueConstraint
from sqlalchemy.orm import Mapped, mapped_column

from engine import Base
from workflows.core.database.columns import BIG, Day, Key, Moment, Ref, Txt


class Consultation(Base):
    """One round of consultation on one edition."""

    __tablename__ = "plan_consultation"
    __table_args__ = (UniqueConstraint("document_id", "round"),)

    id: Mapped[Key]
    document_id: Mapped[Ref] = mapped_column(ForeignKey("plan_document.id"))
    round: Mapped[int]
    edition_number: Mapped[int | None]  # what was consulted on
    amended_number: Mapped[int | None]  # what came out of it, where that is another
    # one lookup for each task event
    process_instance_id: Mapped[int | None] = mapped_column(BIG, ForeignKey("bpm_process_instance.id"), index=True)
    meeting_date: Mapped[Day | None]
    place: Mapped[Txt]
    channel: Mapped[Txt]
    letter_number: Mapped[Txt]
    held_on: Mapped[Day | None]
    summary: Mapped[Txt]
    opened_at: Mapped[Moment]
    closed_at: Mapped[Moment | None]
    window_opens_at: Mapped[Moment | None]  # since when the public reads the draft; None: it never did
    window_closes_at: Mapped[Moment | None] = mapped_column(index=True)  # where the public may speak now
    shortened_at: Mapped[Moment | None]  # when the comment period was last shortened; see opinion_shortening
    answered_at: Mapped[Moment | None]  # since when all have their answers, and none enters
    published_at: Mapped[Moment | None]  # since when the public reads the answers, and they stay
    paper_id: Mapped[int | None] = mapped_column(BIG)  # the PaperRecord that it was recorded from


class Invitation(Base):
    """One invited party; `unit` and `role` when it has an inbox here."""

    __tablename__ = "plan_invitation"

    id: Mapped[Key]
    consultation_id: Mapped[Ref] = mapped_column(ForeignKey("plan_consultation.id"), index=True)  # read together
    sector: Mapped[Txt]
    name: Mapped[Txt]
    unit: Mapped[Txt | None] = mapped_column(index=True)  # which plans an office is consulted on
    role: Mapped[Txt | None]
    invited_at: Mapped[Moment]


class Attendance(Base):
    """Who came to the meeting."""

    __tablename__ = "plan_attendance"

    id: Mapped[Key]
    consultation_id: Mapped[Ref] = mapped_column(ForeignKey("plan_consultation.id"), index=True)  # read together
    invitation_id: Mapped[int | None] = mapped_column(BIG, ForeignKey("plan_invitation.id"))
    sector: Mapped[Txt]
    name: Mapped[Txt]
    presence: Mapped[Txt]
