"""The tables of approval requests and their attachments."""

from __future__ import annotations

from enum import StrEnum

from sqlalchemy import ForeignKey, Index
from sqlalchemy.orm import Mapped, mapped_column

from engine import Base
from workflows.core.database.columns import BIG, Key, Moment, Ref, Txt


class RequestState(StrEnum):
    """What became of a request."""

    WAITING = "waiting"
    APPROVED = "approved"  # and applied in the same transaction
    REFUSED = "refused"
    WITHDRAWN = "withdrawn"  # by the requester
    OUTDATED = "outdated"  # it could no longer be applied as requested


class Request(Base):
    """The columns of every request: who asked and who answered. Rows are never deleted."""

    __abstract__ = True

    id: Mapped[Key]
    state: Mapped[Txt]
    asked_by: Mapped[Txt]
    capacity: Mapped[Txt]
    asked_at: Mapped[Moment]
    answered_by: Mapped[Txt | None]  # None also where a paper record needed no second person
    answered_capacity: Mapped[Txt]
    answered_at: Mapped[Moment | None]
    note: Mapped[Txt]  # why it was refused or is outdated

    @property
    def is_waiting(self) -> bool:
        """Whether nobody has answered yet."""
        return self.state == RequestState.WAITING

    @property
    def was_alone(self) -> bool:
        """Whether the requester applied it without a second person."""
        return self.state == RequestState.APPROVED and self.answered_by == self.asked_by


class ChangeRequest(Request):
    """A command that changes rules or rights. An administrator approves it."""

    __tablename__ = "second_person_request"
    __table_args__ = (
        Index("ix_second_person_request_state", "state", "id"),  # what waits, newest first
        Index("ix_second_person_request_answered_at", "answered_at"),  # the audit log by date
    )

    act: Mapped[Txt]  # the action of the two-person rule
    kind: Mapped[Txt]  # of the command; empty where an earlier release stored a form
    payload: Mapped[Txt] = mapped_column("sent")  # JSON: the fields of the command, or that form
    differences: Mapped[Txt]  # JSON: the before and after
    says: Mapped[Txt]  # a summary in the requester's language, for search and notifications; line 1 is the title


class ApprovalRequest(Request):
    """A command that records work done on paper. The staff of its unit confirm it."""

    __tablename__ = "approval_request"
    __table_args__ = (Index("ix_approval_request_state", "state", "unit", "id"),)  # what waits in a unit

    kind: Mapped[Txt]
    unit: Mapped[Txt] = mapped_column(index=True)  # the list of a unit
    subject: Mapped[Txt] = mapped_column(index=True)  # only one request per subject waits at a time
    title: Mapped[Txt]
    payload: Mapped[Txt]  # JSON: the fields of the command
    operator: Mapped[Txt]  # the system account that ran a command on the server; empty for pages


class ApprovalFile(Base):
    """A file attached to a request. The file store keeps its bytes under their SHA-256."""

    __tablename__ = "approval_file"

    id: Mapped[Key]
    request_id: Mapped[Ref] = mapped_column(ForeignKey("approval_request.id"), index=True)  # read with its request
    name: Mapped[Txt]
    media_type: Mapped[Txt]
    size: Mapped[int] = mapped_column(BIG)
    sha256: Mapped[Txt] = mapped_column(index=True)  # whether any row still needs these bytes
