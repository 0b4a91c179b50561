"""Before whoever signs an invitation: the letter as the meeting is planned, and all who get it."""

from __future__ import annotations

from collections.abc import Mapping
from itertools import dropwhile
from typing import Final

from flask_babel import gettext as _
from sqlalchemy import select

from engine import Task, TaskState
from web.core.composition import Reading, directory
from web.core.panels import Panel
from web.core.skipped_tasks import skipped_tasks
from workflows.plans.concerning import editions_before
from workflows.plans.documents import find_document
from workflows.plans.enclosures import INVITING, MEETING
from workflows.plans.models import Step
from workflows.plans.states import Outcome, Sector
from workflows.plans.values import day, mapping, number, rows, text

_SIGNING: Final = (MEETING.process_id, INVITING)
_LATEST: Final = 1_000  # finished steps of a round, among which the planning of its meeting is sought


def letter_panel(read: Reading, task: Task) -> Panel | None:
    """The invitation that is to be signed, above the form; afterwards as it lay there."""
    is_asked = (task.process_id, task.element_id) == _SIGNING
    document = find_document(read.session, task.business_key or "") if is_asked else None
    if document is None:
        return None
    planned = _planned(read, task)
    meeting, edition = mapping(task.variables.get("meeting")), number(task.variables, "edition")
    if task.ended_at is not None:  # the meeting may have been planned anew since
        meeting = {**planned, "date": planned.get("meeting_date")} if planned else {}
        edition = editions_before(read.session, task).get(document.plan_key)
    if not meeting:
        return None
    invited: dict[str, str] = {}
    for row in rows(meeting.get("invitations")):
        if name := text(row, "name"):
            invited.setdefault(name, text(row, "sector"))  # who stands there twice is invited once
    context = {
        "plan": document.title,
        "edition": edition,
        "date": day(meeting, "date"),
        "place": text(meeting, "place"),
        "channel": text(meeting, "channel"),
        "signers": _signature(read, task),
        "count": len(invited),
        "sectors": {sector: [name for name, its in invited.items() if its == sector] for sector in Sector},
        "note": text(planned, "comment"),
    }
    return Panel("letter", str(_("The letter of invitation")), "plans/_panel_letter.html", context, first=True)


def _signature(read: Reading, task: Task) -> list[str]:
    """Return the lines under the letter: who has signed and in which capacity, who has skipped that, or who is to."""
    if skipped := skipped_tasks(read, [task]):
        return [skipped[task.id]]
    step = read.session.scalar(select(Step).where(Step.task_id == task.id)) if task.completed_by else None
    if step is not None and step.outcome != Outcome.RETURN:
        name = directory().names_then(read.session, [step.actor or ""]).at(step.actor, step.done_at)
        if title := directory().capacity_title(read.session, step.capacity or ""):
            return [*filter(None, [name]), title]
    return list(directory().group_titles(read.session, task.candidate_groups[:1]).values())


def _planned(read: Reading, task: Task) -> Mapping[str, object]:
    """Return what those who planned the meeting had entered when the task came."""
    finished = read.history.latest(task.instance_id, limit=_LATEST, kinds=("task_completed",))
    if task.state is TaskState.COMPLETED:
        finished = list(dropwhile(lambda entry: entry.details.get("task") != task.id, finished))
    planned = next((entry.details for entry in finished if entry.element_id == MEETING.element_id), {})
    return mapping(planned.get("variables"))
