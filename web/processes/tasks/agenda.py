"""A body puts its agendas into one task; what was typed in them goes with the plans."""

from __future__ import annotations

import re
from collections.abc import Sequence
from typing import Final

from flask import flash, request
from flask_babel import gettext as _
from flask_babel import ngettext
from flask_login import current_user
from werkzeug.wrappers import Response

from engine import NotAuthorized, RepairRefused, StateConflict, Task, TaskList, UnitOfWork
from web.core.composition import unit_of_work
from web.core.permissions.route_guards import signed_in
from web.core.permissions.visibility import visible_task
from web.processes.tasks.form_drafts import store
from web.processes.tasks.return_url import to_task
from web.processes.tasks.views import blueprint, show
from workflows.core.form_values import rows, text
from workflows.plans.errors import AgendasChanged
from workflows.plans.review import agendas

_IN_ROW: Final = re.compile(r"(v:outcomes:s)(\d+)(:.*)")


@blueprint.post("/tasks/<task_id>/agenda")
@signed_in
def unite(task_id: str) -> tuple[str, int] | Response:
    """Put the plans of the ticked tasks and of this one into one task."""
    others = request.form.getlist("other")
    try:
        with unit_of_work() as uow:
            visible_task(uow, current_user, task_id)
            united, parts = agendas.unite(uow, task_id, others)
            _move_drafts(uow, parts, united)
    except (AgendasChanged, NotAuthorized, RepairRefused, StateConflict):
        changed = _("Nothing was combined: a task has ended, a colleague has it, or the review is paused.")
        flash(changed if others else _("Tick the plans that belong in this task."), "due")
        return show(task_id), 409
    count = len(agendas.plans_of(united))
    flash(ngettext("This task has %(num)d plan now.", "This task has %(num)d plans now.", count), "done")
    return to_task(united.id, tab=TaskList.TO_DO)


def _move_drafts(uow: UnitOfWork, parts: Sequence[Task], united: Task) -> None:
    """Let what was typed at a plan stand at its new row; of number and date those of the first task that has them."""
    places = {key: place for place, key in enumerate(agendas.plans_of(united))}
    typed: dict[str, list[str]] = {}
    by = current_user.person_id
    for part in reversed(parts):
        draft = store.find_draft(uow.session, part.id)
        if draft is not None and draft.person_id != current_user.person_id:
            by = draft.person_id  # so it is offered, and does not pass for one's own
        plans = enumerate(rows(part.variables.get("plans")))
        moved = {str(row.get("row_place", place)): places[text(row, "plan_key")] for place, row in plans}
        for name, values in draft.typed.items() if draft else ():
            found = _IN_ROW.fullmatch(name)
            if found is None:
                typed[name] = values if any(values) else typed.get(name, values)
            elif found[2] in moved:
                typed[f"{found[1]}{moved[found[2]]}{found[3]}"] = values
        store.drop_draft(uow.session, part.id)
    if typed:
        store.save_draft(uow.session, united.id, typed, person_id=by, version=0, force=True, now=uow.now)
