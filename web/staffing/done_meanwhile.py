"""What others have done in somebody's positions: as substitutes, and by orders."""

from __future__ import annotations

import datetime as dt
from collections.abc import Sequence
from dataclasses import dataclass
from typing import Final

from web.core.composition import Reading, composition, directory
from web.core.panels import Subject
from workflows.organization.absences import orders_of
from workflows.organization.models import Absence, ActingOrder
from workflows.organization.staff import terms_of
from workflows.plans.queries.by_order import DoneByOrder, done_by_order

SHOWN: Final = 20
_NEVER: Final = dt.datetime.max.replace(tzinfo=dt.UTC)


@dataclass(frozen=True, slots=True)
class DoneMeanwhile:
    """The latest steps that were done in one position, each with who did it and its plan."""

    position: str
    title: str
    steps: Sequence[tuple[DoneByOrder, str, Subject | None]]
    has_more: bool


def done_meanwhile(
    read: Reading, person: str, absences: Sequence[Absence], orders: Sequence[ActingOrder]
) -> list[DoneMeanwhile]:
    """Return by position what was done for its holder; that nothing was, where these absences or orders have begun."""
    written = [*orders, *orders_of(read.session, [one.id for one in absences])]
    ordered = {one.position for one in written if one.valid_from <= read.now and one.valid_to != one.valid_from}
    terms = terms_of(read.session, person)[0]
    held = {one.position: one for one in terms if one.valid_from <= read.now < (one.valid_to or _NEVER)}
    titles = directory().group_titles(read.session, held)
    found = []
    for position, title in sorted(titles.items()):
        steps = done_by_order(read.session, position, limit=SHOWN + 1, skip=0, holder=held[position])
        if not steps and position not in ordered:
            continue
        names = directory().names_then(read.session, [step.actor for step in steps])
        subjects = composition().panels.subjects(read, sorted({step.business_key for step in steps}))
        told = [(step, names.at(step.actor, step.at), subjects.get(step.business_key)) for step in steps[:SHOWN]]
        found.append(DoneMeanwhile(position, title, told, len(steps) > SHOWN))
    return found
