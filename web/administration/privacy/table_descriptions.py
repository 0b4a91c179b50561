"""What is said of a table that keeps something of persons: what its columns are, and how it goes."""

from __future__ import annotations

from dataclasses import dataclass
from enum import StrEnum


class Sort(StrEnum):
    """What a column says about persons."""

    PERSON = "person"  # an id that says nothing by itself
    NAME = "name"  # a person by name
    CONTACT = "contact"  # an address for mail, an account name
    SECRET = "secret"  # noqa: S105 (the name of a sort): password and the like, hashed or sealed; never handed out
    TRACE = "trace"  # where and with what somebody was: network address, browser
    TEXT = "text"  # what people typed; may name persons
    DATA = "data"  # the same, structured (JSON)
    PLAIN = "plain"  # nothing about a person


class Way(StrEnum):
    """How the data of one person go when they are anonymised."""

    ERASED = "erased"  # values are emptied, or give way to a reference that says nothing
    DELETED = "deleted"  # the person's rows go
    REPLACED = "replaced"  # rows stay, names in them give way to that reference
    ATTESTED = "attested"  # the same in the audit trail, which still proves itself
    BY_LAW = "by law"  # rows stay as they are: acts of an office; persons stand in them by an id that says nothing
    NONE = "none"  # nothing personal is in it


@dataclass(frozen=True, slots=True)
class Kept:
    """One table."""

    table: str
    why: str
    basis: str
    seen_by: str
    until: str
    way: Way
    columns: dict[str, Sort]

    def of(self, *sorts: Sort) -> list[str]:
        """Return the columns of these sorts."""
        return [name for name, sort in self.columns.items() if sort in sorts]
