"""Lists the work that others have done in a person's positions, as substitutes or under acting orders."""

from __future__ import annotations

import datetime as dt
from collections.abc import Sequence
from dataclasses import dataclass
from typing import Final

from flask_babel import gettext as _
from flask_login import current_user

from saanphaen.web.core.composition import Reading, composition, directory
from saanphaen.web.core.display.acting_orders import acting_order_description
from saanphaen.web.core.permissions.visibility import may_open_task
from saanphaen.web.core.task_panels.registry import TaskSubject
from saanphaen.workflows.organization.delegation.absences import orders_for_absences
from saanphaen.workflows.organization.directory.staff import terms_of_person
from saanphaen.workflows.organization.models import Absence, ActingOrder
from saanphaen.workflows.organization.positions.capacities import split_capacity
from saanphaen.workflows.plans.editions.task_edition import editions_for_task
from saanphaen.workflows.plans.queries.acting_steps import StepDoneOnBehalf, list_substitute_steps
from saanphaen.workflows.plans.queries.letters import letter_number_of_task

MAX_STEPS_SHOWN: Final = 20
_NEVER: Final = dt.datetime.max.replace(tzinfo=dt.UTC)


@dataclass(frozen=True, slots=True)
class DoneStep:
    """A completed step, with who did it and its plan. `document_names` names any edition, letter and order."""

    step: StepDoneOnBehalf
    actor_name: str
    subject: TaskSubject | None
    document_names: Sequence[str]
    may_open: bool  # whether the reader may open the step's task


@dataclass(frozen=True, slots=True)
class SubstituteActivity:
    """The latest steps that were done in one position."""

    position: str
    title: str
    steps: Sequence[DoneStep]
    has_more: bool


def substitute_activities(
    read: Reading, person: str, absences: Sequence[Absence], orders: Sequence[ActingOrder]
) -> list[SubstituteActivity]:
    """Return the steps that others did for a person, grouped by position.

    A position without any steps is included if one of these absences or orders has begun for it.
    """
    all_orders = [*orders, *orders_for_absences(read.session, [absence.id for absence in absences])]
    covered_positions = {
        order.position for order in all_orders if order.valid_from <= read.now and order.valid_to != order.valid_from
    }
    terms = terms_of_person(read.session, person)[0]
    appointments = {term.position: term for term in terms if term.valid_from <= read.now < (term.valid_to or _NEVER)}
    titles = directory().group_titles(read.session, appointments)
    activities = []
    for position, title in sorted(titles.items()):
        steps = list_substitute_steps(
            read.session, position, limit=MAX_STEPS_SHOWN + 1, skip=0, holder=appointments[position]
        )
        if not steps and position not in covered_positions:
            continue
        names = directory().names_then(read.session, [step.actor for step in steps])
        subjects = composition().panels.subjects(read, sorted({step.business_key for step in steps}))
        done_steps = [
            DoneStep(
                step=step,
                actor_name=names.at(step.actor, step.at),
                subject=subjects.get(step.business_key),
                document_names=_document_references(read, step),
                may_open=may_open_task(read, current_user, step.task_id),
            )
            for step in steps[:MAX_STEPS_SHOWN]
        ]
        activities.append(SubstituteActivity(position, title, done_steps, len(steps) > MAX_STEPS_SHOWN))
    return activities


def _document_references(read: Reading, step: StepDoneOnBehalf) -> list[str]:
    task = read.tasks.get(step.task_id)
    order = split_capacity(step.capacity)[1]
    references = []
    if edition := editions_for_task(read.session, task).get(step.business_key):
        references.append(_("Edition %(number)s", number=edition))
    if letter := letter_number_of_task(read, task):
        references.append(_("letter no. %(number)s", number=letter))
    if order is not None:
        references.append(acting_order_description(read.session.get_one(ActingOrder, order)))
    return references
