"""What somebody has answered beside an open task is their own: the form of that task does not begin with it."""

from __future__ import annotations

import json
from collections.abc import Mapping
from itertools import takewhile
from typing import Final

from engine import Task
from web.core.composition import Reading
from workflows.deploy_rules.lost_results import answers_in
from workflows.organization.doers import PLANNING

_LOOKED_AT: Final = 200
_OPENED, _DONE = "task_created", "task_completed"


def without_answers_beside(read: Reading, task: Task, known: Mapping[str, object]) -> Mapping[str, object]:
    """Return variables without those that the form asks for and another task has answered since this one came."""
    if task.process_id in PLANNING or task.form_id is None:
        return known
    lines = read.history.latest(task.instance_id, limit=_LOOKED_AT, kinds=(_OPENED, _DONE))
    since = takewhile(lambda one: one.details.get("task") != task.id, lines)
    given = (one.details.get("variables") for one in since if one.kind == _DONE)
    answered = {name for answers in given if isinstance(answers, Mapping) for name in answers}
    if not answered:
        return known
    form = json.loads(read.deployments.form(task.definition_id, task.form_id) or b"{}")
    asked = answered & {name.partition(".")[0] for name in answers_in(form)}
    return {name: value for name, value in known.items() if name not in asked}
