"""The tables of the installation's identity and of what its operators have confirmed."""

from __future__ import annotations

from enum import StrEnum

from sqlalchemy import JSON
from sqlalchemy.orm import Mapped, mapped_column

from saanphaen.engine import Base
from saanphaen.workflows.core.database.columns import Key, Moment, Txt


class Installation(Base):
    """The only row, which a migration creates. Backups and the move to PostgreSQL carry it along."""

    __tablename__ = "web_installation"

    id: Mapped[Txt] = mapped_column(primary_key=True)  # random
    # Hashes of uploads that the database named before it had an identity, separated by spaces.
    earlier_uploads: Mapped[Txt]
    # The time up to which the last restore has carried over what was decided about accounts.
    decided_until: Mapped[Moment | None]
    # For each restore that has led to this database, its time and that of its backup, both in UTC and ISO 8601.
    restores: Mapped[dict[str, str]] = mapped_column(JSON)


class OperatorActionKind(StrEnum):
    """What an entry in the log of the operator's confirmations records."""

    TIME_CONFIRMED = "time_confirmed"
    LOSS_ACCEPTED = "loss_accepted"
    FILE_RETURNED = "file_returned"  # A backup found a file again whose loss was accepted.


class OperatorAction(Base):
    """An entry in the log of the operator's confirmations. A trigger prevents changes."""

    __tablename__ = "web_operator_action"

    id: Mapped[Key]
    at: Mapped[Moment]
    kind: Mapped[Txt]  # an `OperatorActionKind`
    subject: Mapped[Txt]  # an upload's SHA-256, or the two times of a jump in ISO 8601 with a slash between them
    operator: Mapped[Txt] = mapped_column(default="")  # the account on the server; empty for a returned file
    reason: Mapped[Txt] = mapped_column(default="")
