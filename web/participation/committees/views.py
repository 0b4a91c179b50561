"""The pages that list, plan and run a committee's meetings.

Pending items await the committee's decision, and the form field `matter` holds their keys. To call a meeting is to
issue its notice. `unit_frame` and `writable_frame` also refuse users who may not read or edit the unit's records.
"""

from __future__ import annotations

import datetime as dt

from flask import Blueprint, abort, flash, redirect, url_for
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from werkzeug.wrappers import Response

from saanphaen.engine import UnitOfWork
from saanphaen.web.core.composition import current_access, present_user, reading, unit_of_work
from saanphaen.web.core.forms.confirmations import confirm_count, confirm_edit
from saanphaen.web.core.inputs import Action, Button, Code, Parameter, Query, RecordId
from saanphaen.web.core.pagination import offset_page
from saanphaen.web.core.permissions import expect
from saanphaen.web.core.permissions.access_expectations import describe_route, set_access_heading
from saanphaen.web.core.permissions.route_guards import signed_in
from saanphaen.web.participation.committees import agenda_items, documents, forms, seats
from saanphaen.web.participation.committees.page import attendance_refusal, load_meeting, redirect_after_save, render
from saanphaen.web.participation.committees.session_forms import AttendanceForm
from saanphaen.web.participation.stakeholders.layout import add_tab, unit_frame, writable_frame
from saanphaen.web.processes.tasks.waiting_block import waiting_block
from saanphaen.workflows.core.calendar import BANGKOK, day_of
from saanphaen.workflows.participation.committees import agenda, meetings
from saanphaen.workflows.participation.committees.attendance import stays
from saanphaen.workflows.participation.committees.meeting_list import count_meetings, list_meetings
from saanphaen.workflows.participation.committees.minutes_format import minutes_name_voters
from saanphaen.workflows.participation.committees.models import OPEN_STAGES, Committee, Meeting
from saanphaen.workflows.participation.committees.pending_items import (
    list_pending_items,
    pending_item_version,
    pending_items_of,
)
from saanphaen.workflows.participation.committees.permissions import writable_meeting
from saanphaen.workflows.participation.committees.possible_actions import why_not_issue_notice, why_not_rearrange
from saanphaen.workflows.participation.committees.process import CALL, HOLD, MEETING
from saanphaen.workflows.participation.committees.resolutions import record_attendance
from saanphaen.workflows.participation.stakeholders.permissions import ParticipationAccess
from saanphaen.workflows.processes.bindings.waiting import load_waiting_states

blueprint = Blueprint("committees", __name__)
set_access_heading(blueprint, "participation")
add_tab("committees.index", _l("Meetings"), 20)
_UNIT = "/participation/<unit>/meetings"
_MEETING = "/meetings/<int:meeting_id>"
_GET_AND_POST = ("GET", "POST")
blueprint.add_url_rule(f"{_UNIT}/seats", view_func=seats.seats, methods=_GET_AND_POST)
blueprint.add_url_rule(f"{_MEETING}/items/<int:item_id>", view_func=agenda_items.item, methods=_GET_AND_POST)
for _view in (documents.notice, documents.minutes, documents.pack, documents.progress):
    blueprint.add_url_rule(f"{_MEETING}/{_view.__name__}", view_func=_view)


class MeetingQuery(Query):
    """What a link ticks in advance on a meeting's pages."""

    matter = Code()
    all_members = Button(name="all")


class MeetingAction(Action):
    """The pressed button, and the agenda item to which it applies."""

    act = Code()
    item = RecordId()
    seen = Parameter(str)  # the hash of the item's notes


@blueprint.get(_UNIT)
@signed_in
@describe_route(_l("Meetings"), expect.UNIT_READERS)
def index(unit: str) -> str:
    """List a unit's consultation and committee meetings, and the items that await the committee."""
    unit_frame(unit)
    with reading() as read:
        page = offset_page("page", count_meetings(read.session, unit))
        rows = list_meetings(read.session, unit, offset=page.offset, limit=page.size)
        committee = read.session.get(Committee, unit)
        return render(
            "index", unit, committee=committee, meetings=rows, page=page, waiting=list_pending_items(read, unit)
        )


@blueprint.route(f"{_UNIT}/new", methods=_GET_AND_POST)
@signed_in
@describe_route(
    _l("Plan a meeting"), expect.UNIT_PLANNERS_AND_SECRETARY, post=expect.UNIT_PLANNERS_AND_SECRETARY.checked
)
def new(unit: str) -> tuple[str, int] | Response:
    """Plan a meeting with the selected pending items as its agenda."""
    writable_frame(unit)
    with reading() as read:
        form = forms.NewMeetingForm(read, unit)

    def plan(uow: UnitOfWork) -> int:
        meeting_id = meetings.plan_meeting(uow, unit, form.number, form.schedule()).id
        agenda.add_pending_items(uow, meeting_id, form.matters)
        return meeting_id

    if planned := form.submit(plan):
        return redirect_after_save(planned.result)
    with reading() as read:
        has_seats = read.session.get(Committee, unit) is not None
        waiting = list_pending_items(read, unit)
        page = render("schedule", unit, form=form, meeting=None, refusal=None, waiting=waiting, has_seats=has_seats)
    return page, form.status


@blueprint.get(_MEETING)
@signed_in
@describe_route(_l("Open the meeting"), expect.UNIT_READERS)
def show(meeting_id: int) -> str:
    """Show a meeting with its agenda, its documents and its next step."""
    return _meeting_page(meeting_id)


def _meeting_page(
    meeting_id: int, *, agenda_form: forms.AgendaForm | None = None, closing_form: forms.ClosingForm | None = None
) -> str:
    with reading() as read:
        meeting = load_meeting(read, meeting_id)
        is_open = meeting.stage in OPEN_STAGES
        next_step = waiting_block(read, MEETING, meeting)
        may_edit = current_access(ParticipationAccess).may_write(meeting.unit)
        pending_items = pending_items_of(read, meeting) if is_open else {}
        ends = meeting.ends or _suggested_closing_time(meeting, read.now)
        agenda_keys = {item.source for item in meeting.items}
        return render(
            "show",
            meeting.unit,
            meeting=meeting,
            is_open=is_open,
            stays=stays(meeting) if minutes_name_voters(meeting) else [],
            versions={key: pending_item_version(read, pending_item) for key, pending_item in pending_items.items()},
            waiting=[
                pending_item
                for pending_item in list_pending_items(read, meeting.unit)
                if pending_item.key not in agenda_keys
            ]
            if is_open
            else [],
            block=next_step,
            may_call=may_edit and next_step.case.may_complete(CALL, present_user().actor),
            notice_refusal=why_not_issue_notice(meeting, day_of(read.now)),
            may_record=may_edit and attendance_refusal(read, meeting, next_step.case) is None,
            may_close=may_edit and next_step.case.may_complete(HOLD, present_user().actor),
            query=MeetingQuery(),
            agenda_form=agenda_form or forms.AgendaForm(),
            closing_form=closing_form or forms.ClosingForm({"ends": ends}),
            **documents.pack_state(read, meeting),
        )


def _suggested_closing_time(meeting: Meeting, now: dt.datetime) -> dt.time | None:
    """Suggest the present time as the closing time, but only on the meeting's day."""
    time = now.astimezone(BANGKOK).time().replace(second=0, microsecond=0)
    return time if meeting.day == day_of(now) and time > meeting.starts else None


@blueprint.post(_MEETING)
@signed_in
@describe_route(_l("Meeting agenda"), expect.UNIT_PLANNERS_AND_SECRETARY.checked)
def change(meeting_id: int) -> tuple[str, int] | Response:
    """Change the agenda, or complete the meeting's current step."""
    action = MeetingAction()
    if submit_form := {"add": _add_items, "close": _close}.get(action.act):
        with reading() as read:
            meeting = load_meeting(read, meeting_id, write=True)
        return submit_form(meeting)
    if action.act == "call":
        return _issue_notice(meeting_id)
    item_id = action.item or 0
    with unit_of_work() as uow:
        writable_meeting(uow, meeting_id, *OPEN_STAGES)
        match action.act:
            case "up":
                if not agenda.move_up(uow, meeting_id, item_id):
                    flash(_("Nothing has changed, because this item is already the first under its heading."), "due")
                    return redirect(url_for("committees.show", meeting_id=meeting_id), 303)
            case "remove":
                agenda.remove_item(uow, meeting_id, item_id, seen=action.seen)
            case "pack":
                agenda.order_pack(uow, meeting_id)
            case _:
                abort(422)
    return redirect_after_save(meeting_id)


@blueprint.route(f"{_MEETING}/schedule", methods=_GET_AND_POST)
@signed_in
@describe_route(
    _l("Postpone or cancel"), expect.UNIT_PLANNERS_AND_SECRETARY, post=expect.UNIT_PLANNERS_AND_SECRETARY.checked
)
def schedule(meeting_id: int) -> tuple[str, int] | Response:
    """Postpone or move a meeting."""
    with reading() as read:
        meeting = load_meeting(read, meeting_id, write=True)
        form = forms.RescheduleForm(meeting)
        refusal = why_not_rearrange(meeting)
    if saved := form.submit(lambda uow: meetings.reschedule(uow, meeting_id, form.schedule())):
        return _redirect_after_edit(meeting_id, is_changed=saved.result)
    return render("schedule", meeting.unit, form=form, meeting=meeting, waiting=(), refusal=refusal), form.status


@blueprint.route(f"{_MEETING}/attendance", methods=_GET_AND_POST)
@signed_in
@describe_route(
    _l("Record who attends"), expect.UNIT_PLANNERS_AND_SECRETARY, post=expect.UNIT_PLANNERS_AND_SECRETARY.checked
)
def attendance(meeting_id: int) -> tuple[str, int] | Response:
    """Record who attends, in person or through a representative."""
    with reading() as read:
        meeting = load_meeting(read, meeting_id, write=True)
        form = AttendanceForm(meeting, all_ticked=MeetingQuery().all_members)
        refusal = attendance_refusal(read, meeting, load_waiting_states(read, MEETING, [meeting])[0])
    if form.submit(lambda uow: record_attendance(uow, meeting_id, form.attendance())):
        return _redirect_after_edit(meeting_id, is_changed=form.is_changed)
    return render("attendance", meeting.unit, meeting=meeting, form=form, refusal=refusal), form.status


def _redirect_after_edit(meeting_id: int, *, is_changed: bool) -> Response:
    confirm_edit(is_changed, _("The meeting is saved."))
    return redirect(url_for("committees.show", meeting_id=meeting_id), 303)


def _add_items(meeting: Meeting) -> tuple[str, int] | Response:
    form = forms.AgendaForm()

    def add(uow: UnitOfWork) -> tuple[int, int]:
        """Return how many items were added, and how many were chosen."""
        added = agenda.add_pending_items(uow, meeting.id, form.matters)
        has_free_item = bool(form.title or form.summary or not form.matters)
        if has_free_item:
            added += agenda.add_free_item(uow, meeting.id, form.title, form.summary, form.section)
        return added, len(set(form.matters)) + has_free_item

    if saved := form.submit(add):
        added, chosen = saved.result
        confirm_count(added, chosen, _("Items added to the agenda: %(count)s.", count=added))
        return redirect(url_for("committees.show", meeting_id=meeting.id), 303)
    return _meeting_page(meeting.id, agenda_form=form), form.status


def _issue_notice(meeting_id: int) -> Response:
    with unit_of_work() as uow:
        task_id = meetings.call(uow, meeting_id)
        # An office may have added a step, such as an approval, before the notice is sent.
        may_send = MEETING.open_task(uow, uow.session.get_one(Meeting, meeting_id), HOLD) is not None
    message = _("The notice is issued. Download it and send it to the members.") if may_send else ""
    return redirect_after_save(meeting_id, message, task_id)


def _close(meeting: Meeting) -> tuple[str, int] | Response:
    form = forms.ClosingForm()

    def close(uow: UnitOfWork) -> tuple[str, str | None]:
        task_id = meetings.close(uow, meeting.id, form.ends)
        return _submitted_message(uow.session.get_one(Meeting, meeting.id)), task_id

    if closed := form.submit(close):
        return redirect_after_save(meeting.id, *closed.result)
    return _meeting_page(meeting.id, closing_form=form), form.status


def _submitted_message(meeting: Meeting) -> str:
    if unresolved_count := sum(not item.outcome for item in meeting.items):
        return str(_("The minutes are submitted. Items without a resolution: %(count)s.", count=unresolved_count))
    return str(_("The minutes are submitted."))
