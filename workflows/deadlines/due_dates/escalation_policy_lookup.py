"""Which ladder a clock has: read as one book, which costs one small question a transaction while it does not change.

The most particular answer counts: the step's own, the one that the diagram names, the role's in the process, the
process's, the role's, and the default.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from dataclasses import dataclass
from typing import Final

from sqlalchemy import select
from sqlalchemy.orm import Session

from engine import Cache, Prepared
from workflows.deadlines.due_dates.escalation_defaults import DEFAULT, FOR_ROLES, FOR_STEPS, LADDERS
from workflows.deadlines.due_dates.escalation_policy import Ladder, read_rungs
from workflows.deadlines.due_dates.models import LadderRevision, LadderUse, LadderVersion

_KEPT: Final = 16
_IN_SESSION: Final = "workflows.deadlines.due_dates.escalation_policy_lookup"


@dataclass(frozen=True, slots=True)
class Use:
    """For whom a ladder is; an empty part means any."""

    process_id: str = ""
    element_id: str = ""
    role: str = ""


@dataclass(frozen=True, slots=True)
class Book:
    """All ladders in force, and for whom each is."""

    ladders: Mapping[str, Ladder]
    uses: Mapping[Use, str]

    def ladder_for(self, process_id: str, element_id: str, role: str, named: str = "") -> Ladder:
        """Return the ladder of a step; `named` is the one that its diagram names."""
        for name in self._names(process_id, element_id, role, named):
            if name in self.ladders:
                return self.ladders[name]
        return self.ladders[DEFAULT]

    def _names(self, process_id: str, element_id: str, role: str, named: str) -> Iterator[str]:
        yield self.uses.get(Use(process_id, element_id, role), "")
        yield self.uses.get(Use(process_id, element_id), "")
        yield named
        yield self.uses.get(Use(process_id, "", role), "")
        yield self.uses.get(Use(process_id), "")
        yield self.uses.get(Use("", "", role), "")


SHIPPED: Final = Book(
    LADDERS,
    {Use(role=role): name for role, name in FOR_ROLES.items()} | {Use(*one): name for one, name in FOR_STEPS.items()},
)

_NEWEST: Final = Prepared(select(LadderRevision.stamp).order_by(LadderRevision.id.desc()).limit(1))


def read_ladders(session: Session) -> Book:
    """Return the ladders in force; the shipped ones before any was changed."""
    transaction = session.get_transaction()
    asked = session.info.get(_IN_SESSION)
    if asked is not None and transaction is not None and asked[0] is transaction:
        found: Book = asked[1]
        return found
    stamp = _NEWEST.scalar(session.connection(), {})
    book = SHIPPED if stamp is None else _loaded.get(stamp)
    if book is None:
        book = _read(session)
        _loaded.put(stamp, book)
    session.info[_IN_SESSION] = (session.get_transaction(), book)
    return book


def forget(session: Session) -> None:
    """Ask again in this transaction: the ladders were changed in it."""
    session.info.pop(_IN_SESSION, None)


def _read(session: Session) -> Book:
    ladders, uses = dict(SHIPPED.ladders), dict(SHIPPED.uses)
    for row in session.execute(select(LadderVersion.__table__).order_by(LadderVersion.id)):
        ladders[row.name] = Ladder(row.name, row.title, read_rungs(row.rungs), row.version)
    for row in session.execute(select(LadderUse.__table__).order_by(LadderUse.id)):
        uses[Use(row.process_id, row.element_id, row.role)] = row.ladder
    return Book(ladders, {use: name for use, name in uses.items() if name})


_loaded: Final = Cache[str, Book](_KEPT)
"""Books by the stamp of their revision, which identifies their content in any database."""
