"""The notices about a user's own absence: who substitutes for them, and whether work was done in their place."""

from __future__ import annotations

import datetime as dt
from collections.abc import Sequence
from dataclasses import dataclass
from typing import Final

from flask_babel import gettext as _

from saanphaen.web.core.composition import Reading, directory
from saanphaen.web.core.display.acting_orders import substitute_away_message
from saanphaen.web.core.text.formatting import period
from saanphaen.web.organization.staffing.substitutes import describe_acting_order
from saanphaen.workflows.core.thai import canonical
from saanphaen.workflows.organization.delegation.absences import absences_of, orders_for_absences, positions_held_by
from saanphaen.workflows.organization.delegation.coverage_gaps import (
    absences_of_substitute,
    shared_period,
    work_covered_by,
)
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
    name = _name(read, absence.substitute_id)
    sentence = _("%(who)s is your substitute: %(time)s.", who=name, time=period(absence.valid_from, absence.valid_to))
    order = _("By order %(number)s.", number=canonical(absence.number)) if absence.number else ""
    return f"{sentence} {order}".strip()


def absent_substitute_warnings(read: Reading, absence: Absence) -> list[str]:
    """Return a warning for each period in which the substitute of an absence is away too."""
    return [
        substitute_away_message(
            _name(read, other.person_id), *shared_period(other, absence.valid_from, absence.valid_to)
        )
        for other in absences_of_substitute(read.session, absence, read.now)
    ]


def covered_work_warnings(read: Reading, person: str, start: dt.datetime, end: dt.datetime) -> list[str]:
    """Return a warning for each colleague or position that a person covers during the absence that they plan."""
    return [
        _(
            "You cover for %(who)s then: %(time)s. You cannot pass that role on to your substitute, so those "
            "concerned will be asked to name somebody else.",
            who=_name(read, term.person_id)
            if isinstance(term, Absence)
            else directory().group_title(read.session, term.position),
            time=period(*shared_period(term, start, end)),
        )
        for term in work_covered_by(read.session, person, start, end)
    ]


def _name(read: Reading, person: str) -> str:
    return directory().names_of(read.session, [person])[person]
