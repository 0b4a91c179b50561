"""What somebody has answered beside an open task, or given as a reason, is theirs: its form does not begin with it."""

from __future__ import annotations

import json
from collections.abc import Collection, Mapping
from itertools import takewhile
from typing import Final

from engine import Task
from web.core.composition import Reading
from workflows.organization.assignees import PLANNING
from workflows.processes.deploy_rules.lost_results import answers_in

_LOOKED_AT: Final = 200
_COMMENT: Final = "comment"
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


def without_words_of_others(
    read: Reading, task: Task, asked: Collection[str], known: Mapping[str, object]
) -> Mapping[str, object]:
    """Return variables without the comment or reason that another step has left under a name that this form uses."""
    texts = {name for name in asked if isinstance(known.get(name), str) and known[name]}
    if not texts:
        return known
    foreign: set[str] = set()
    for line in read.history.latest(task.instance_id, limit=_LOOKED_AT, kinds=(_DONE,)):
        given = line.details.get("variables")
        if not isinstance(given, Mapping):
            continue
        if line.element_id != task.element_id:
            reason = line.details.get(_COMMENT) if "outcome" in line.details else None
            same = (name for name in texts & given.keys() if given[name] == known[name])
            foreign |= {name for name in same if name == _COMMENT or given[name] == reason}
        texts -= given.keys()
    return {name: value for name, value in known.items() if name not in foreign}
