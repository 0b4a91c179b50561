"""By what right somebody has decided or signed: who gave them the position, and whether they were an administrator."""

from __future__ import annotations

import datetime as dt
from collections.abc import Mapping
from dataclasses import dataclass
from enum import StrEnum

from sqlalchemy import ColumnElement, or_, select
from sqlalchemy.orm import Session

from engine import SYSTEM, Actor
from workflows.core.form_values import rows, text
from workflows.organization.approvals.authors import authors_of, changers_of
from workflows.organization.models import ActingOrder, Correction, Holding, covers
from workflows.organization.positions.capacities import split_capacity
from workflows.organization.positions.term_history import Days, TermHistory, is_change
from workflows.organization.roles import ADMIN
from workflows.plans.signing.account_access import Opening, openings_of, read_opening


class Given(StrEnum):
    """How somebody came by a position or an order."""

    BY_TWO = "by_two"  # others
    BY_ONE = "by_one"  # another, alone
    BY_SELF = "by_self"  # alone
    BY_SELF_AND_ONE = "by_self_and_one"  # they asked for it, or approved it
    BY_SYSTEM = "by_system"  # also by a command of the operator
    UNKNOWN = "unknown"


@dataclass(frozen=True, slots=True)
class Warrant:
    """What the register said of somebody at the moment of an act; `approved_by` is never who asked."""

    administrator: bool
    given: Given
    asked_by: str = ""
    approved_by: str = ""
    entered: dt.datetime | None = None
    ways_in: tuple[Opening, ...] = ()

    def written(self) -> dict[str, object]:
        """Return it as a line of the history keeps it."""
        return {
            "administrator": self.administrator,
            "given": str(self.given),
            "asked_by": self.asked_by,
            "approved_by": self.approved_by,
            "entered": self.entered.isoformat() if self.entered else "",
            "ways_in": [one.written() for one in self.ways_in],
        }


def read_warrant(kept: Mapping[str, object]) -> Warrant:
    """Return what a line of the history keeps."""
    given, entered = text(kept, "given"), text(kept, "entered")
    return Warrant(
        kept.get("administrator") is True,
        next((one for one in Given if one == given), Given.UNKNOWN),
        text(kept, "asked_by"),
        text(kept, "approved_by"),
        dt.datetime.fromisoformat(entered) if entered else None,
        tuple(map(read_opening, rows(kept.get("ways_in")))),
    )


def second_of(asker: str, approver: str) -> str:
    """Return who has approved what another asked for; empty where one has acted alone."""
    return "" if approver == asker else approver


def how_given(person: str, asker: str, approver: str) -> Given:
    """Return what it comes to that these have asked for and approved the term of a person."""
    if asker == SYSTEM.id:
        return Given.BY_SYSTEM
    if second_of(asker, approver):
        return Given.BY_SELF_AND_ONE if person in {asker, approver} else Given.BY_TWO
    return Given.BY_SELF if asker == person else Given.BY_ONE


def warrant_of(session: Session, actor: Actor, at: dt.datetime) -> Warrant:
    """Return what the register says of somebody who acted in a capacity at a moment."""
    held = session.scalars(select(Holding).where(*_in_force(Holding, actor.id, at)).order_by(Holding.id)).all()
    orders = session.scalars(select(ActingOrder).where(*_in_force(ActingOrder, actor.id, at))).all()
    terms: list[Holding | ActingOrder] = [*held, *orders]
    administrator = any(one.position == ADMIN for one in terms)
    position, order = split_capacity(actor.capacity)
    term: Holding | ActingOrder | None = next((one for one in orders if one.id == order), None)
    if order is None:
        term = next((one for one in reversed(held) if one.position == position), None)
    ways_in = openings_of(session, actor.id, at)
    if term is None:
        return Warrant(administrator, Given.UNKNOWN, ways_in=ways_in)
    change = _stretched_to(session, term, at)
    ((asker, approver),) = changers_of(session, [change]) if change else authors_of(session, [term])
    entered = change.recorded_at if change else term.recorded_at
    given = how_given(actor.id, asker, approver)
    return Warrant(administrator, given, asker, second_of(asker, approver), entered, ways_in)


def _in_force(kind: type[Holding | ActingOrder], person: str, at: dt.datetime) -> list[ColumnElement[bool]]:
    """What was dated back, a beginning or an end, changes nothing of what somebody could do before it was written."""
    could_act = or_(covers(kind, at), (kind.valid_from <= at) & (kind.acted_until > at))
    return [kind.person_id == person, kind.recorded_at <= at, could_act]


def _stretched_to(session: Session, term: Holding | ActingOrder, at: dt.datetime) -> Correction | None:
    """Return the change without which a term would not have held at a moment: whoever made it has given those days."""
    theirs = select(Correction).where(Correction.person_id == term.person_id, Correction.recorded_at <= at, is_change())
    records = session.scalars(theirs.order_by(Correction.id.desc())).all()
    if not records:
        return None
    for one in map(TermHistory(session, {term.person_id}).change, records):
        if one.term is term and one.cause is None and _holds(one.after, at) and not _holds(one.before, at):
            return one.record
    return None


def _holds(days: Days | None, at: dt.datetime) -> bool:
    return days is not None and days.start <= at and (days.end is None or at < days.end)
