"""What was corrected in the register: the value that stood there before stays, with who changed it and why."""

from __future__ import annotations

import datetime as dt
from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass
from typing import Final

from sqlalchemy import select
from sqlalchemy.orm import Session

from engine import Actor, PreparedOfSome
from workflows.core.database.read_cache import once_per_key
from workflows.organization.models import Correction, Holding, Person, Unit

UNTOLD: Final = frozenset({"email"})
"""What is not kept once it was corrected: nobody needs the address that somebody had."""

ERASED: Final = "[บุคคล "
"""How that begins which stands in the place of a name that was taken out."""

FOR_AUDITORS: Final = "audit:"
"""How `what` begins where it names no column, but a change that auditors read (`term_history.py`)."""
_NAMES: Final = PreparedOfSome(
    lambda people: (
        select(Person.id, Person.name, Correction.recorded_at, Correction.before)
        .outerjoin(Correction, (Correction.person_id == Person.id) & (Correction.what == "name"))
        .where(Person.id.in_(people))
        .order_by(Correction.id)
    )
)


def correct(
    session: Session,
    row: Unit | Person | Holding,
    values: Mapping[str, object],
    *,
    reason: str,
    actor: Actor,
    now: dt.datetime,
    by_list: bool = False,
) -> list[str]:
    """Write other values into an office, a person or what they hold; return the names of those that were others.

    `by_list` tells that a list of staff says so, and nobody has corrected it themselves.
    """
    person = row.person_id if isinstance(row, Holding) else row.id if isinstance(row, Person) else None
    changed = [what for what, value in values.items() if getattr(row, what) != value]
    for what in changed:
        before = getattr(row, what)
        session.add(
            Correction(
                unit=row.code if isinstance(row, Unit) else None,
                person_id=person,
                what=what,
                before=_kept(what, before),
                after=_kept(what, values[what]),
                reason=reason.strip(),
                recorded_at=now,
                recorded_by=actor.id,
                by_list=by_list,
            )
        )
        setattr(row, what, values[what])
    session.flush()
    return changed


def _kept(what: str, value: object) -> str:
    return "" if value is None or what in UNTOLD else str(value)


def last_corrected_by(session: Session, row: Unit | Person, what: str) -> str | None:
    """Return who has corrected a value of an office or a person last; None where nobody has."""
    whose = Correction.unit == row.code if isinstance(row, Unit) else Correction.person_id == row.id
    newest = select(Correction.recorded_by).where(whose, Correction.what == what).order_by(Correction.id.desc())
    return session.scalar(newest.limit(1))


def corrections_of(session: Session, row: Unit | Person, *, limit: int = 50) -> list[Correction]:
    """Return what was corrected of an office or a person, the newest first."""
    whose = Correction.unit == row.code if isinstance(row, Unit) else Correction.person_id == row.id
    found = select(Correction).where(whose, ~Correction.what.startswith(FOR_AUDITORS))
    return list(session.scalars(found.order_by(Correction.id.desc()).limit(limit)))


@dataclass(frozen=True, slots=True)
class Called:
    """What somebody is called, and was."""

    name: str
    earlier: Sequence[tuple[dt.datetime, str]] = ()
    """Until when they had which name, the oldest first."""

    def at(self, moment: dt.datetime) -> str:
        """Return the name that stood in the register at a moment."""
        return next((name for until, name in self.earlier if moment < until), self.name)


@once_per_key
def called(session: Session, person_ids: Collection[str]) -> dict[str, Called]:
    """Return the names of people with their earlier ones, by one question; of who was anonymised there are none."""
    if not person_ids:
        return {}
    found: dict[str, Called] = {}
    session.flush()
    for row in _NAMES.rows(session.connection(), person_ids):
        person, name, until, before = row.values()
        earlier = found[person].earlier if person in found else ()
        found[person] = Called(name, (*earlier, (until, before)) if before and not name.startswith(ERASED) else ())
    return found
