"""Types that describe the personal data in a table, and how anonymisation treats it."""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import dataclass
from enum import StrEnum
from typing import TypeAlias

from sqlalchemy import ColumnElement

from saanphaen.engine import UnitOfWork

KeptRows: TypeAlias = Callable[[UnitOfWork, str], ColumnElement[bool]]
"""Takes a person's ID, and returns the condition for their rows that anonymisation must not delete."""


class ColumnKind(StrEnum):
    """The kind of personal data that a column holds."""

    PERSON = "person"  # a person ID, which reveals nothing by itself
    NAME = "name"  # a person's name
    CONTACT = "contact"  # an email address or account name
    SECRET = "secret"  # noqa: S105 (not a password): a hashed or encrypted credential, which is never exported
    TRACE = "trace"  # an IP address or browser identification
    TEXT = "text"  # free text, which may name people
    DATA = "data"  # structured input (JSON), which may name people
    PLAIN = "plain"  # nothing about a person


class Treatment(StrEnum):
    """How anonymisation treats a person's data in a table."""

    ERASED = "erased"  # Values are emptied or replaced by an anonymous reference.
    DELETED = "deleted"  # The person's rows are deleted.
    REPLACED = "replaced"  # Rows stay, and names in them are replaced by the reference.
    ATTESTED = "attested"  # Names in the audit log are replaced, and the log remains verifiable.
    BY_LAW = "by law"  # Rows are official records and stay unchanged. They identify people by ID.
    NONE = "none"  # The table has no personal data.


@dataclass(frozen=True, slots=True)
class TableDescription:
    """A table's inventory entry: its purpose, legal basis, readers, retention period and treatment."""

    table: str
    purpose: str
    basis: str
    seen_by: str
    retention: str
    treatment: Treatment
    columns: dict[str, ColumnKind]
    kept_rows: KeptRows | None = None

    def columns_of_kind(self, *kinds: ColumnKind) -> list[str]:
        """Return the names of the columns of these kinds."""
        return [name for name, kind in self.columns.items() if kind in kinds]
