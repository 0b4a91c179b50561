"""The view that combines a body's agenda tasks into one, moving the draft answers with their plans.

A body is a reviewing committee. In an agenda task, it decides on several plans, with one form row for each.
"""

from __future__ import annotations

import re
from collections.abc import Sequence
from typing import Final

from flask import flash
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from flask_babel import ngettext
from flask_login import current_user
from werkzeug.wrappers import Response

from saanphaen.engine import NotAuthorized, RepairRefused, StateConflict, Task, TaskList, UnitOfWork
from saanphaen.web.core.composition import unit_of_work
from saanphaen.web.core.inputs import Action, Many
from saanphaen.web.core.permissions import expect
from saanphaen.web.core.permissions.access_expectations import describe_route
from saanphaen.web.core.permissions.route_guards import signed_in
from saanphaen.web.core.permissions.visibility import visible_task
from saanphaen.web.processes.tasks.return_url import redirect_to_task
from saanphaen.web.processes.tasks.views import blueprint, show
from saanphaen.workflows.core.form_values import rows, text
from saanphaen.workflows.plans.errors import AgendasChanged
from saanphaen.workflows.plans.review import agendas
from saanphaen.workflows.processes.tasks import drafts
from saanphaen.workflows.processes.tasks.draft_merging import is_row_list

# Splits an input name in a plan's row into its prefix, the row index and the field.
_ROW_FIELD_NAME: Final = re.compile(r"(v:outcomes:s)(\d+)(:.*)")


class AgendaSelection(Action):
    """The tasks whose plans join this one."""

    other_ids = Many(str, name="other")


@blueprint.post("/tasks/<task_id>/agenda")
@signed_in
@describe_route(_l("Combine plans awaiting your committee into one task"), expect.TASK_VIEWERS.conflict)
def unite(task_id: str) -> tuple[str, int] | Response:
    """Combine the plans of this task and of the ticked tasks into one task."""
    other_ids = AgendaSelection().other_ids
    try:
        with unit_of_work() as uow:
            visible_task(uow, current_user, task_id)
            combined_task, source_tasks = agendas.merge_agendas(uow, task_id, other_ids)
            _move_drafts(uow, source_tasks, combined_task)
    except (AgendasChanged, NotAuthorized, RepairRefused, StateConflict):
        conflict_message = _("Nothing was combined: a task has ended, a colleague has it, or the review is paused.")
        flash(conflict_message if other_ids else _("Tick the plans that belong in this task."), "due")
        return show(task_id), 409
    count = len(agendas.agenda_plan_keys(combined_task))
    flash(ngettext("This task has %(num)d plan now.", "This task has %(num)d plans now.", count), "done")
    return redirect_to_task(combined_task.id, tab=TaskList.TO_DO)


def _move_drafts(uow: UnitOfWork, source_tasks: Sequence[Task], combined_task: Task) -> None:
    """Move everybody's drafts to the combined task. The user's goes first, so that a colleague's is offered to them."""
    authors = drafts.draft_authors(uow.session, [task.id for task in source_tasks])
    for author_id in sorted(authors, key=lambda author: (author != uow.actor.id, author)):
        _move_draft(uow, author_id, source_tasks, combined_task)


def _move_draft(uow: UnitOfWork, author_id: str, source_tasks: Sequence[Task], combined_task: Task) -> None:
    """Move a person's answers about each plan to its row in the combined task.

    Fields outside the rows, such as the meeting's number and date, come from the first task that has them. A draft
    with an answer that finds no place also stays with its ended task, where its author can read it.
    """
    row_indexes = {key: index for index, key in enumerate(agendas.agenda_plan_keys(combined_task))}
    answers: dict[str, list[str]] = {}
    uncertain_by_task: dict[str, dict[str, list[str]]] = {}  # The inputs that have no row of their own to go to.
    for source_task in reversed(source_tasks):
        draft = drafts.find_draft(uow.session, source_task.id, author_id)
        uncertain = uncertain_by_task[source_task.id] = {}
        plans = enumerate(rows(source_task.variables.get("plans")))
        new_indexes = {str(row.get("row_place", index)): row_indexes[text(row, "plan_key")] for index, row in plans}
        for name, values in draft.typed.items() if draft else ():
            match = _ROW_FIELD_NAME.fullmatch(name)
            if match is None:
                answers[name] = values if any(values) else answers.get(name, values)
                uncertain[name] = values
            elif match[2] in new_indexes:
                answers[f"{match[1]}{new_indexes[match[2]]}{match[3]}"] = values
            else:
                uncertain[name] = values
    for source_id, uncertain in uncertain_by_task.items():
        typed = {name: values for name, values in uncertain.items() if any(values) and not is_row_list(name)}
        if all(answers.get(name) == values for name, values in typed.items()):
            drafts.drop_draft(uow.session, source_id, author_id)
    if answers:
        drafts.save_draft(uow.session, combined_task.id, answers, person_id=author_id, now=uow.now)
