"""What substitutes have done during somebody's last absence."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass
from typing import Final

from web.core.composition import Reading, composition, directory
from web.core.panels import Subject
from workflows.organization.absences import held_by, orders_of
from workflows.organization.models import Absence
from workflows.plans.queries.by_order import DoneByOrder, done_by_order

SHOWN: Final = 20


@dataclass(frozen=True, slots=True)
class DoneMeanwhile:
    """The latest steps that were done in one position, each with who did it and its plan."""

    position: str
    title: str
    steps: Sequence[tuple[DoneByOrder, str, Subject | None]]
    has_more: bool


def done_meanwhile(read: Reading, absences: Sequence[Absence]) -> list[DoneMeanwhile]:
    """Return by position what was done during the newest of these absences that has begun."""
    begun = (one for one in absences if one.valid_from <= read.now and one.valid_to != one.valid_from)
    last = next(begun, None)
    if last is None:
        return []
    ordered = {order.position for order in orders_of(read.session, [last.id])}
    titles = directory().group_titles(
        read.session, ordered.union(held_by(read.session, last.person_id, last.valid_from))
    )
    found = []
    for position, title in sorted(titles.items()):
        steps = done_by_order(read.session, position, limit=SHOWN + 1, skip=0, absence_id=last.id)
        if not steps and position not in ordered:
            continue
        names = directory().names_then(read.session, [step.actor for step in steps])
        subjects = composition().panels.subjects(read, sorted({step.business_key for step in steps}))
        told = [(step, names.at(step.actor, step.at), subjects.get(step.business_key)) for step in steps[:SHOWN]]
        found.append(DoneMeanwhile(position, title, told, len(steps) > SHOWN))
    return found
