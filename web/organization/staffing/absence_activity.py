"""What others have done in somebody's positions: as substitutes, and by orders."""

from __future__ import annotations

import datetime as dt
from collections.abc import Sequence
from dataclasses import dataclass
from typing import Final

from flask_babel import gettext as _
from flask_login import current_user

from web.core.composition import Reading, composition, directory
from web.core.display.acting_orders import order_in_words
from web.core.permissions.visibility import opens_task
from web.core.task_panels.registry import Subject
from workflows.organization.delegation.absences import orders_of
from workflows.organization.directory.staff import terms_of
from workflows.organization.models import Absence, ActingOrder
from workflows.organization.positions.capacities import split_capacity
from workflows.plans.editions.task_edition import editions_before
from workflows.plans.queries.acting_steps import DoneByOrder, done_by_order
from workflows.plans.queries.letters import letter_of

SHOWN: Final = 20
_NEVER: Final = dt.datetime.max.replace(tzinfo=dt.UTC)


@dataclass(frozen=True, slots=True)
class DoneStep:
    """One step with who did it and its plan; `papers` are edition, letter and order, as far as it has them."""

    step: DoneByOrder
    who: str
    subject: Subject | None
    papers: Sequence[str]
    opens: bool  # its task, for the reader


@dataclass(frozen=True, slots=True)
class DoneMeanwhile:
    """The latest steps that were done in one position."""

    position: str
    title: str
    steps: Sequence[DoneStep]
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
        told = [
            DoneStep(
                step,
                names.at(step.actor, step.at),
                subjects.get(step.business_key),
                _papers(read, step),
                opens_task(read, current_user, step.task_id),
            )
            for step in steps[:SHOWN]
        ]
        found.append(DoneMeanwhile(position, title, told, len(steps) > SHOWN))
    return found


def _papers(read: Reading, step: DoneByOrder) -> list[str]:
    task, order = read.tasks.get(step.task_id), split_capacity(step.capacity)[1]
    said = []
    if edition := editions_before(read.session, task).get(step.business_key):
        said.append(_("Edition %(number)s", number=edition))
    if letter := letter_of(read, task):
        said.append(_("letter no. %(number)s", number=letter))
    if order is not None:
        said.append(order_in_words(read.session.get_one(ActingOrder, order)))
    return said
