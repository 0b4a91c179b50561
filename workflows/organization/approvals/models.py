"""The tables of approval requests and their attachments."""

from __future__ import annotations

from enum import StrEnum

from sqlalchemy import ForeignKey, Index
from sqlalchemy.orm import Mapped, mapped_column

from saanphaen.engine import Base
from saanphaen.workflows.core.database.columns import BIG, Key, Moment, Ref, Txt


class RequestState(StrEnum):
    """The state of a request for approval."""

    WAITING = "waiting"
    APPROVED = "approved"  # The command was applied in the same transaction.
    REFUSED = "refused"
    WITHDRAWN = "withdrawn"  # The requester withdrew the request.
    OUTDATED = "outdated"  # The command could no longer be applied as requested.


class Request(Base):
    """The columns of every request: who asked and who answered. Rows are never deleted."""

    __abstract__ = True

    id: Mapped[Key]
    state: Mapped[Txt]
    asked_by: Mapped[Txt]
    # The position in which the requester was working.
    capacity: Mapped[Txt]
    asked_at: Mapped[Moment]
    answered_by: Mapped[Txt | None]  # None also where a paper record needed no second person
    answered_capacity: Mapped[Txt]
    answered_at: Mapped[Moment | None]
    note: Mapped[Txt]  # why the request was refused or is outdated

    @property
    def is_waiting(self) -> bool:
        """Whether nobody has answered yet."""
        return self.state == RequestState.WAITING

    @property
    def was_alone(self) -> bool:
        """Whether the requester applied the change without a second person."""
        return self.state == RequestState.APPROVED and self.answered_by == self.asked_by


class ChangeRequest(Request):
    """A command that changes rules or rights. An administrator approves it."""

    __tablename__ = "second_person_request"
    __table_args__ = (
        Index("ix_second_person_request_state", "state", "id"),  # lists waiting requests
        Index("ix_second_person_request_answered_at", "answered_at"),  # the audit log by date
    )

    act: Mapped[Txt]  # the action of the two-person rule
    kind: Mapped[Txt]  # the kind of the command; empty if it was answered as a form of an earlier release
    payload: Mapped[Txt] = mapped_column("sent")  # JSON: the fields of the command, or that form
    differences: Mapped[Txt]  # JSON: the values before and after the change
    says: Mapped[Txt]  # a summary in the requester's language, for search and notifications; line 1 is the title
    recheck_at: Mapped[Moment | None]  # while it waits: when to see whether it has passed to other approvers


class ApprovalRequest(Request):
    """A command that records work done on paper. The staff of its unit confirm it."""

    __tablename__ = "approval_request"
    # lists a unit's waiting requests
    __table_args__ = (Index("ix_approval_request_state", "state", "unit", "id"),)

    kind: Mapped[Txt]
    unit: Mapped[Txt] = mapped_column(index=True)  # indexed to list a unit's requests
    subject: Mapped[Txt] = mapped_column(index=True)  # only one request per subject waits at a time
    title: Mapped[Txt]
    payload: Mapped[Txt]  # JSON: the fields of the command
    operator: Mapped[Txt]  # the system account that ran a command on the server; empty for web requests


class ApprovalFile(Base):
    """A file attached to a request. The file store keeps its bytes under their SHA-256."""

    __tablename__ = "approval_file"

    id: Mapped[Key]
    request_id: Mapped[Ref] = mapped_column(ForeignKey("approval_request.id"), index=True)  # read with its request
    name: Mapped[Txt]
    media_type: Mapped[Txt]
    size: Mapped[int] = mapped_column(BIG)
    sha256: Mapped[Txt] = mapped_column(index=True)  # indexed to check whether a file is still in use
