"""The notices about a user's own absence: who substitutes for them, and whether work was done in their place."""

from __future__ import annotations

import datetime as dt
from collections.abc import Sequence
from dataclasses import dataclass
from typing import Final

from flask_babel import gettext as _

from saanphaen.web.core.composition import Reading, directory
from saanphaen.web.core.text.formatting import period
from saanphaen.web.organization.staffing.substitutes import describe_acting_order
from saanphaen.workflows.organization.delegation.absences import absences_of, orders_for_absences, positions_held_by
from saanphaen.workflows.organization.models import Absence
from saanphaen.workflows.plans.queries.acting_steps import list_substitute_steps

_RECENT: Final = dt.timedelta(days=14)


@dataclass(frozen=True, slots=True)
class AbsenceNotice:
    """The notice about a current or recently ended absence."""

    substitute_description: str  # empty once the absence is over
    has_substitute_work: bool  # whether somebody completed a task in the person's place


def absence_notice_for(read: Reading, person: str) -> AbsenceNotice | None:
    """Return the notice for a person who is absent, or who recently returned and had work done for them."""
    absences = recent_absences(absences_of(read.session, person), read.now)
    if not absences:
        return None
    since = min(absence.valid_from for absence in absences)
    latest_steps = (
        list_substitute_steps(read.session, position, limit=1, skip=0)
        for position in positions_held_by(read.session, person, read.now)
    )
    has_done = any(step.at >= since for steps in latest_steps for step in steps)
    current = next((absence for absence in absences if absence.valid_to is None or absence.valid_to > read.now), None)
    if not current and not has_done:
        return None
    return AbsenceNotice(
        substitute_description=describe_substitute(read, current) if current else "", has_substitute_work=has_done
    )


def recent_absences(absences: Sequence[Absence], now: dt.datetime) -> list[Absence]:
    """Return the absences that are in progress or ended recently."""
    return [absence for absence in absences if absence.valid_from <= now and (absence.valid_to or now) > now - _RECENT]


def describe_substitute(read: Reading, absence: Absence) -> str:
    """Describe who substitutes during an absence, in which capacity, when and under which order."""
    if orders := orders_for_absences(read.session, [absence.id]):
        return " ".join(describe_acting_order(read, order) for order in orders)
    name = directory().names_of(read.session, [absence.substitute_id])[absence.substitute_id]
    return str(_("%(who)s is your substitute: %(time)s.", who=name, time=period(absence.valid_from, absence.valid_to)))
