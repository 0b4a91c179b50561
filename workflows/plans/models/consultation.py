"""The tables for consultation rounds, invitations and attendance.

In a consultation, organisations and the public comment on an edition (version) of a draft plan, at a meeting or during
an online comment period.
"""

from __future__ import annotations

from sqlalchemy import ForeignKey, UniqueConstraint
from sqlalchemy.orm import Mapped, mapped_column

from saanphaen.engine import Base
from saanphaen.workflows.core.database.columns import BIG, Day, Key, Moment, Ref, Txt


class Consultation(Base):
    """One round of consultation on one edition."""

    __tablename__ = "plan_consultation"
    __table_args__ = (UniqueConstraint("document_id", "round"),)

    id: Mapped[Key]
    document_id: Mapped[Ref] = mapped_column(ForeignKey("plan_document.id"))
    round: Mapped[int]
    edition_number: Mapped[int | None]  # the edition under consultation
    amended_number: Mapped[int | None]  # the resulting edition, if it is a different one
    # Indexed because every task event looks it up.
    process_instance_id: Mapped[int | None] = mapped_column(BIG, ForeignKey("bpm_process_instance.id"), index=True)
    meeting_date: Mapped[Day | None]
    place: Mapped[Txt]
    channel: Mapped[Txt]
    # The number of the invitation letter.
    letter_number: Mapped[Txt]
    held_on: Mapped[Day | None]
    summary: Mapped[Txt]
    opened_at: Mapped[Moment]
    closed_at: Mapped[Moment | None]
    window_opens_at: Mapped[Moment | None]  # when the draft became public, or None if it never did
    window_closes_at: Mapped[Moment | None] = mapped_column(index=True)  # indexed to find open comment periods
    shortened_at: Mapped[Moment | None]  # when the comment period was last shortened; see opinion_shortening
    answered_at: Mapped[Moment | None]  # when all opinions were answered; none can be added afterwards
    published_at: Mapped[Moment | None]  # when the answers were published; they are then final
    paper_id: Mapped[int | None] = mapped_column(BIG)  # the PaperRecord, if recorded from paper


class Invitation(Base):
    """An invited party. `unit` and `role` are set if the party has an inbox in the application."""

    __tablename__ = "plan_invitation"

    id: Mapped[Key]
    # listed by round
    consultation_id: Mapped[Ref] = mapped_column(ForeignKey("plan_consultation.id"), index=True)
    sector: Mapped[Txt]
    name: Mapped[Txt]
    unit: Mapped[Txt | None] = mapped_column(index=True)  # which plans an office is consulted on
    role: Mapped[Txt | None]
    invited_at: Mapped[Moment]


class Attendance(Base):
    """One participant's attendance at a consultation meeting."""

    __tablename__ = "plan_attendance"

    id: Mapped[Key]
    # listed by round
    consultation_id: Mapped[Ref] = mapped_column(ForeignKey("plan_consultation.id"), index=True)
    invitation_id: Mapped[int | None] = mapped_column(BIG, ForeignKey("plan_invitation.id"))
    sector: Mapped[Txt]
    name: Mapped[Txt]
    # A `Presence` value: attended, represented or absent.
    presence: Mapped[Txt]
