"""An installation keeps an administrator who can sign in: whatever would end the last one is refused."""

from __future__ import annotations

import datetime as dt
from collections.abc import Collection, Iterator
from functools import cache
from typing import TYPE_CHECKING, Final

from sqlalchemy import ColumnElement, Select, and_, event, or_, select
from sqlalchemy.orm import Session, UOWTransaction
from sqlalchemy.orm.attributes import get_history

from workflows.organization.errors import AdministratorNeeded
from workflows.organization.models import Holding, Person, Position
from workflows.organization.roles import ADMIN
from workflows.organization.safeguards.account_status import HostQuestion

if TYPE_CHECKING:
    from engine import ProcessEngine

_ENDING: Final = "administrators whose position ends"
_SHUT_OUT: Final = "people who can no longer sign in"
_WHO_SIGNS_IN: Final = HostQuestion()


def keep_administrator(engine: ProcessEngine, who_signs_in: Select[str]) -> None:
    """From now on refuse every transaction that leaves no such administrator, whatever it does to get there.

    Positions without an end count: who has one now, or by the time at which the other one ends.

    Args:
        engine: Whose transactions.
        who_signs_in: The ids of all people who can sign in; accounts are the host's matter.
    """
    _listen()
    _WHO_SIGNS_IN.know(engine, who_signs_in)


@cache
def _listen() -> None:
    event.listen(Session, "after_flush", _note)
    event.listen(Session, "before_commit", check_administrator_remains)


def stands_alone(session: Session, person_id: str, at: dt.datetime | None) -> bool:
    """Tell whether nobody else is an administrator who can sign in: then there is no second person to ask."""
    return administrators(session, at) == [person_id]


def is_appointed(session: Session, person_id: str, at: dt.datetime) -> bool:
    """Tell whether somebody is an administrator, or will be."""
    lasts = or_(Holding.valid_to.is_(None), Holding.valid_to > at)
    held = select(Holding.id).where(Holding.person_id == person_id, Holding.position == ADMIN, lasts)
    return session.scalar(held.limit(1)) is not None


def administrators(session: Session, at: dt.datetime | None) -> list[str]:
    """Return administrators who can sign in, two at most: whether there is one, and whether there is a second.

    Without a moment those count who have no last day.
    """
    is_there = (
        Holding.valid_to.is_(None)
        if at is None
        else and_(Holding.valid_from <= at, or_(Holding.valid_to.is_(None), Holding.valid_to > at))
    )
    return list(session.scalars(_who_can_sign_in(session, is_there).limit(2)))


def can_sign_in(session: Session, people: Collection[str]) -> set[str]:
    """Return those of some people who can sign in."""
    return _WHO_SIGNS_IN.among(session, people, otherwise=people)


def _who_can_sign_in(session: Session, *are_there: ColumnElement[bool]) -> Select[str]:
    """Return the question for administrators in whose positions these conditions hold, and who can sign in."""
    there = select(Holding.person_id).distinct().join(Person, Person.id == Holding.person_id)
    there = there.where(Holding.position == ADMIN, Person.left_at.is_(None), *are_there)
    who_signs_in = _WHO_SIGNS_IN.of(session)
    if who_signs_in is None:
        return there
    return there.where(who_signs_in.where(who_signs_in.selected_columns[0] == Holding.person_id).exists())


def take_turns(session: Session) -> None:
    """Let administrators wait who change rules or rights at the same moment: then they see what has become of these."""
    session.execute(select(Position.code).where(Position.code == ADMIN).with_for_update(key_share=True))


def shut_out(session: Session, person_id: str) -> None:
    """Say that somebody can no longer sign in: that counts like the end of their position."""
    session.info.setdefault(_SHUT_OUT, set()).add(person_id)


def _note(session: Session, _flush: UOWTransaction) -> None:
    for row in session.dirty:
        if isinstance(row, Holding) and row.position == ADMIN:
            ending = session.info.setdefault(_ENDING, {})
            ending.update((row.person_id, end) for end in _ends(row))


def _ends(row: Holding) -> Iterator[dt.datetime]:
    """Yield when a position ends that had no end, or that it begins later than it did."""
    ended, begun = get_history(row, "valid_to"), get_history(row, "valid_from")
    if ended.deleted and ended.deleted[0] is None and row.valid_to is not None:
        yield row.valid_to
    elif row.valid_to is None and begun.deleted and begun.deleted[0] < row.valid_from:
        yield begun.deleted[0]


def check_administrator_remains(session: Session) -> None:
    """Raise `AdministratorNeeded` if this transaction leaves no administrator. Every commit runs this."""
    session.flush()
    ending, out = session.info.get(_ENDING, {}), session.info.get(_SHUT_OUT, ())
    if not ending and not out:
        return
    who_signs_in = _WHO_SIGNS_IN.of(session)
    if who_signs_in is None:
        return
    take_turns(session)
    could = select(Person.id).where(Person.id.in_(ending), Person.id.in_(who_signs_in))
    lost = set(session.scalars(could)) if ending else set()
    if out:
        shut = Holding.position == ADMIN, Holding.valid_to.is_(None), Holding.person_id.in_(out)
        lost |= set(session.scalars(select(Holding.person_id).where(*shut)))
    if not lost:
        return
    by = max([session.info["now"], *(ending[person] for person in lost if person in ending)])
    stays = _who_can_sign_in(session, Holding.valid_to.is_(None), Holding.valid_from <= by)
    if session.scalar(stays.limit(1)) is None:
        raise AdministratorNeeded(
            "Expected an administrator to remain who can sign in, but this would end the last one: "
            "appoint another one without a last day first, and let them sign in once."
        )
