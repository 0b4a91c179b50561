"""The tables of approval requests and their attachments."""

from __future__ import annotations

from sqlalchemy import ForeignKey, Index
from sqlalchemy.orm import Mapped, mapped_column

from engine import Base
from workflows.columns import BIG, Key, Moment, Ref, Txt


class ApprovalRequest(Base):
    """A command, who requested it and who answered. Rows are never deleted."""

    __tablename__ = "approval_request"
    __table_args__ = (Index("ix_approval_request_state", "state", "unit", "id"),)  # what waits in a unit

    id: Mapped[Key]
    kind: Mapped[Txt]
    unit: Mapped[Txt] = mapped_column(index=True)  # the list of a unit
    subject: Mapped[Txt] = mapped_column(index=True)  # only one request per subject waits at a time
    title: Mapped[Txt]
    payload: Mapped[Txt]  # JSON: the fields of the command
    state: Mapped[Txt]
    asked_by: Mapped[Txt]
    capacity: Mapped[Txt]
    operator: Mapped[Txt]  # the system account that ran a command on the server; empty for pages
    asked_at: Mapped[Moment]
    answered_by: Mapped[Txt | None]  # None also where the command needed no second person
    answered_capacity: Mapped[Txt]
    answered_at: Mapped[Moment | None]
    note: Mapped[Txt]  # the reason for a refusal


class ApprovalFile(Base):
    """A file attached to a request. The file store keeps its bytes under their SHA-256."""

    __tablename__ = "approval_file"

    id: Mapped[Key]
    request_id: Mapped[Ref] = mapped_column(ForeignKey("approval_request.id"), index=True)  # read with its request
    name: Mapped[Txt]
    media_type: Mapped[Txt]
    size: Mapped[int] = mapped_column(BIG)
    sha256: Mapped[Txt] = mapped_column(index=True)  # whether any row still needs these bytes
