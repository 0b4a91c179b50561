"""Describes the other tasks of a step that all of several roles must answer."""

from __future__ import annotations

from typing import Final, NamedTuple

from flask_babel import gettext as _

from saanphaen.engine import Task, TaskState
from saanphaen.web.core.composition import Reading, directory
from saanphaen.web.core.text.translated_names import translated
from saanphaen.workflows.core.form_values import mapping, text
from saanphaen.workflows.organization.safeguards.excluded_people import round_task_ids

_MAX_ENTRIES: Final = 200


class RoundAnswer(NamedTuple):
    """Who has or did another task of the round, and how far it is."""

    who: str
    state: str


def other_answers_in_round(read: Reading, task: Task) -> list[RoundAnswer]:
    """Return a line for each other task of a task's round. An ordinary task has none."""
    task_ids = [task_id for task_id in round_task_ids(read.session, task) if task_id != task.id]
    if not task_ids:
        return []
    others = sorted(read.tasks.named(task_ids).values(), key=lambda other: int(other.id))
    people = {other.id: other.completed_by or other.assignee or "" for other in others}
    names = directory().names_of(read.session, set(people.values()) - {""})
    titles = directory().group_titles(read.session, {group for other in others for group in other.candidate_groups})
    completions = read.history.latest(task.instance_id, limit=_MAX_ENTRIES, kinds=("task_completed",))
    outcomes = {
        text(entry.details, "task"): text(mapping(entry.details.get("words")), text(entry.details, "outcome"))
        for entry in reversed(completions)
    }
    lines = []
    for other in others:
        who = [*(titles[group] for group in other.candidate_groups[:1]), names.get(people[other.id], "")]
        if other.state is TaskState.COMPLETED:
            state = translated(outcomes.get(other.id, "")) or _("done")
        else:
            state = _("no longer needed") if other.ended_at else _("has not answered yet")
        lines.append(RoundAnswer(" · ".join(filter(None, who)), state))
    return lines
