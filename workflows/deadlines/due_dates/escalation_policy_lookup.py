"""Finds the escalation policy of a deadline.

All policies are loaded together and cached. While they are unchanged, a transaction needs only one small query.

The most specific policy applies: the step's own, the one that the diagram names, the role's within the process, the
process's, the role's, and finally the default.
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
    """The process, step and role to which a policy is assigned. An empty field matches any."""

    process_id: str = ""
    element_id: str = ""
    role: str = ""


@dataclass(frozen=True, slots=True)
class Book:
    """All escalation policies in force by name (`ladders`), and their assignments (`uses`)."""

    ladders: Mapping[str, Ladder]
    uses: Mapping[Use, str]

    def ladder_for(self, process_id: str, element_id: str, role: str, named: str = "") -> Ladder:
        """Return the policy of a step. `named` is the policy that its diagram names."""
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
    {Use(role=role): name for role, name in FOR_ROLES.items()} | {Use(*step): name for step, name in FOR_STEPS.items()},
)

_NEWEST: Final = Prepared(select(LadderRevision.stamp).order_by(LadderRevision.id.desc()).limit(1))


def read_ladders(session: Session) -> Book:
    """Return the policies in force, which are the shipped ones until somebody changes them."""
    transaction = session.get_transaction()
    cached = session.info.get(_IN_SESSION)
    if cached is not None and transaction is not None and cached[0] is transaction:
        cached_policies: Book = cached[1]
        return cached_policies
    stamp = _NEWEST.scalar(session.connection(), {})
    policies = SHIPPED if stamp is None else _loaded.get(stamp)
    if policies is None:
        policies = _read(session)
        _loaded.put(stamp, policies)
    session.info[_IN_SESSION] = (session.get_transaction(), policies)
    return policies


def forget(session: Session) -> None:
    """Clear the transaction's cached policies, after they were changed in it."""
    session.info.pop(_IN_SESSION, None)


def _read(session: Session) -> Book:
    policies = dict(SHIPPED.ladders)
    uses = dict(SHIPPED.uses)
    for row in session.execute(select(LadderVersion.__table__).order_by(LadderVersion.id)):
        policies[row.name] = Ladder(row.name, row.title, read_rungs(row.rungs), row.version)
    for row in session.execute(select(LadderUse.__table__).order_by(LadderUse.id)):
        uses[Use(row.process_id, row.element_id, row.role)] = row.ladder
    return Book(policies, {use: name for use, name in uses.items() if name})


_loaded: Final = Cache[str, Book](_KEPT)
"""The policies by the stamp of their revision, which identifies their content in any database."""
