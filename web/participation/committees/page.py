"""Helpers that render a meeting's pages and the panels on its tasks."""

from __future__ import annotations

from flask import flash, redirect, render_template, url_for
from flask_babel import gettext as _
from werkzeug.wrappers import Response

from saanphaen.engine import Task
from saanphaen.web.core.composition import Reading, current_access, directory
from saanphaen.web.core.task_panels.registry import Panels
from saanphaen.web.core.task_panels.slots import Contribution
from saanphaen.web.core.withdrawals.task_link import with_withdrawal_link
from saanphaen.web.participation.committees import labels
from saanphaen.web.participation.committees.resolution_task import resolution_slots
from saanphaen.web.participation.stakeholders.layout import unit_frame
from saanphaen.workflows.core.calendar import day_of
from saanphaen.workflows.core.errors import DomainError
from saanphaen.workflows.organization.roles import chair_position
from saanphaen.workflows.participation.committees import possible_actions
from saanphaen.workflows.participation.committees.minutes_signer import chair_of, minutes_signer_position
from saanphaen.workflows.participation.committees.models import Meeting
from saanphaen.workflows.participation.committees.permissions import readable_meeting
from saanphaen.workflows.participation.committees.process import CALL, HOLD, MEETING, SIGN, why_not_complete
from saanphaen.workflows.participation.committees.seats import committee_name
from saanphaen.workflows.participation.stakeholders.permissions import ParticipationAccess
from saanphaen.workflows.processes.bindings.waiting import Waiting


def load_meeting(read: Reading, meeting_id: int, *, write: bool = False) -> Meeting:
    """Return a meeting that the user may read or change."""
    access = current_access(ParticipationAccess)
    meeting = readable_meeting(read.session, meeting_id, access)
    if write:
        access.require_write(meeting.unit)
    return meeting


def attendance_refusal(read: Reading, meeting: Meeting, waiting: Waiting) -> DomainError | None:
    """Return why attendance cannot be recorded today, for a meeting whose process waits at these steps."""
    is_in_session = waiting.open_step(HOLD) is not None
    return possible_actions.why_not_record_attendance(meeting, day_of(read.now), is_in_session=is_in_session)


def render(template: str, unit: str, **values: object) -> str:
    """Render a page under the unit's tab for meetings."""
    shared = {
        "frame": unit_frame(unit),
        "tab": "committees.index",
        "words": labels,
        "possible": possible_actions,
        "body": committee_name(unit),
    }
    return render_template(f"committees/{template}.html", **shared, **values)


def redirect_after_save(meeting_id: int, message: str = "", withdrawable_task_id: str | None = None) -> Response:
    """Report a change and return to the meeting's page. The message links to the withdrawal of a completed task."""
    message = message or _("The meeting is saved.")
    if withdrawable_task_id:
        message = with_withdrawal_link(message, withdrawable_task_id)
    flash(message, "done")
    return redirect(url_for("committees.show", meeting_id=meeting_id), 303)


def install_panels(panels: Panels) -> None:
    """Add a meeting's panels to its own tasks and to the tasks that it resolves."""
    panels.contribute(resolution_slots, order=1, details=[])
    panels.contribute(_slots, order=10, details=[])


def _slots(read: Reading, task: Task) -> Contribution | None:
    """Return the panel that summarises a meeting on one of its own tasks."""
    # `MEETING` connects the meeting process to its record.
    meeting = MEETING.record_of_task(read.session, task)
    if meeting is None or not current_access(ParticipationAccess).may_read(meeting.unit):
        return None
    action = MEETING.action_of(read, task)
    is_own_work = action in (CALL, HOLD) and current_access(ParticipationAccess).may_write(meeting.unit)
    chair = chair_of(meeting) if action is SIGN else None
    context = {
        "id": meeting.id,
        "day": meeting.day,
        "correction": meeting.requested_correction,
        "is_own_work": is_own_work,
        "is_signed_here": action is SIGN and not task.ended_at,
        "is_held": bool(meeting.chair),
        "refusal": None if task.ended_at else why_not_complete(meeting, action, day_of(read.now)),
        "chair": chair and (chair.representative or chair.label),
        "other_signer": chair and _other_signer(read, task, meeting),
    }
    counts = {"total": len(meeting.items), "resolved": sum(bool(item.outcome) for item in meeting.items)}
    return Contribution("committees/slots/meeting.html", {**context, **counts})


def _other_signer(read: Reading, task: Task, meeting: Meeting) -> str:
    """Return the title of who should sign instead, if the head got the task but would no longer get it today."""
    head = chair_position(meeting.unit)
    if task.ended_at or head not in task.candidate_groups:
        return ""
    position = minutes_signer_position(read, meeting)
    return "" if position == head else directory().group_titles(read.session, {position})[position]
