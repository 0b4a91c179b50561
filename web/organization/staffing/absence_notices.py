"""The notices about a user's own absence: who substitutes for them, and whether work was done in their place."""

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
    """The notice about a current or recently ended absence."""

    who_acts: str  # empty once the absence is over
    has_done: bool  # whether somebody completed a task in the person's place


def absent(read: Reading, person: str) -> Absent | None:
    """Return the notice for a person who is absent, or who recently returned and had work done for them."""
    absences = lately(absences_of(read.session, person), read.now)
    if not absences:
        return None
    since = min(absence.valid_from for absence in absences)
    latest_steps = (
        done_by_order(read.session, position, limit=1, skip=0) for position in held_by(read.session, person, read.now)
    )
    has_done = any(step.at >= since for steps in latest_steps for step in steps)
    current = next((absence for absence in absences if absence.valid_to is None or absence.valid_to > read.now), None)
    if not current and not has_done:
        return None
    return Absent(who_acts=substitute_words(read, current) if current else "", has_done=has_done)


def lately(absences: Sequence[Absence], now: dt.datetime) -> list[Absence]:
    """Return the absences that are in progress or ended recently."""
    return [absence for absence in absences if absence.valid_from <= now and (absence.valid_to or now) > now - _LATELY]


def substitute_words(read: Reading, absence: Absence) -> str:
    """Describe who substitutes during an absence, in which capacity, when and under which order."""
    if orders := orders_of(read.session, [absence.id]):
        return " ".join(who_acts(read, order) for order in orders)
    name = directory().names_of(read.session, [absence.substitute_id])[absence.substitute_id]
    return str(_("%(who)s is your substitute: %(time)s.", who=name, time=period(absence.valid_from, absence.valid_to)))
