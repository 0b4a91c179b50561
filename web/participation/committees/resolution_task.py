"""Links a resolution task to its agenda item, or to the page that puts it on an agenda."""

from __future__ import annotations

from flask import url_for

from saanphaen.engine import Task
from saanphaen.web.core.composition import Reading, current_access
from saanphaen.web.core.task_panels.slots import Contribution
from saanphaen.workflows.participation.committees.models import Committee, Meeting
from saanphaen.workflows.participation.committees.pending_items import (
    TASK_ITEM_PREFIX,
    committee_unit,
    is_resolution_task,
)
from saanphaen.workflows.participation.committees.seats import committee_name
from saanphaen.workflows.participation.committees.task_items import next_meeting, undecided_item_of_task
from saanphaen.workflows.participation.stakeholders.permissions import ParticipationAccess


def resolution_slots(read: Reading, task: Task) -> Contribution | None:
    """Return the link that takes the place of the task's own form."""
    unit = committee_unit(task.process_id, task.candidate_groups)
    if task.ended_at or not unit or not current_access(ParticipationAccess).may_write(unit):
        return None
    if not is_resolution_task(read, task, unit):
        return None
    context: dict[str, object] = {"item": ""}
    if read.session.get(Committee, unit) is None:
        context["url"] = url_for("committees.seats", unit=unit)
    elif item := undecided_item_of_task(read.session, task.id):
        meeting = read.session.get_one(Meeting, item.meeting_id)
        context |= {
            "url": url_for("committees.item", meeting_id=meeting.id, item_id=item.id),
            "item": meeting.number_of(item),
            "body": committee_name(unit),
            "number": meeting.number,
        }
    elif upcoming := next_meeting(read.session, unit, task.id):
        # `matter` is the URL parameter with the key of the pending item to select.
        context["url"] = url_for(
            "committees.show", meeting_id=upcoming.id, matter=TASK_ITEM_PREFIX + task.id, _anchor="add"
        )
    else:
        context["url"] = url_for("committees.new", unit=unit)
    return Contribution("committees/slots/resolution.html", context)
