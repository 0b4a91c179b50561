"""What somebody is told of their own absence: who acts for them, and that something was done in their place."""

from __future__ import annotations

import datetime as dt
from collections.abc import Sequence
from dataclasses import dataclass
from typing import Final

from flask_babel import gettext as _

from web.core.composition import Reading, directory
from web.core.text.formatting import period
from web.organization.staffing.substitutes import who_acts
from workflows.organization.delegation.absences import absences_of, held_by, orders_of
from workflows.organization.models import Absence
from workflows.plans.queries.acting_steps import done_by_order

_LATELY: Final = dt.timedelta(days=14)


@dataclass(frozen=True, slots=True)
class Absent:
    """An absence that lasts, or has lately ended."""

    who_acts: str  # empty once it is over
    has_done: bool  # somebody has finished a task in their place


def absent(read: Reading, person: str) -> Absent | None:
    """Return it of somebody who is away, or is lately back and has something to read."""
    mine = lately(absences_of(read.session, person), read.now)
    if not mine:
        return None
    since = min(one.valid_from for one in mine)
    last = (done_by_order(read.session, held, limit=1, skip=0) for held in held_by(read.session, person, read.now))
    has_done = any(step.at >= since for steps in last for step in steps)
    lasts = next((one for one in mine if one.valid_to is None or one.valid_to > read.now), None)
    return Absent(substitute_words(read, lasts) if lasts else "", has_done) if lasts or has_done else None


def lately(absences: Sequence[Absence], now: dt.datetime) -> list[Absence]:
    """Return the absences that have begun, and last or have ended a short time ago."""
    return [one for one in absences if one.valid_from <= now and (one.valid_to or now) > now - _LATELY]


def substitute_words(read: Reading, absence: Absence) -> str:
    """Return who acts in an absence, as what, when and by which order."""
    if orders := orders_of(read.session, [absence.id]):
        return " ".join(who_acts(read, one) for one in orders)
    who = directory().names_of(read.session, [absence.substitute_id])[absence.substitute_id]
    return str(_("%(who)s is your substitute: %(time)s.", who=who, time=period(absence.valid_from, absence.valid_to)))
