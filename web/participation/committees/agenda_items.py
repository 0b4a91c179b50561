"""The page on which a committee's agenda item is discussed and resolved.

It has two forms: `notes` for the discussion, recusals and votes, and the form of the task that waits for the
resolution. The pending item is that task or other subject, and is None once it has been decided or withdrawn.
"""

from __future__ import annotations

from flask import flash, redirect, request, url_for
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from werkzeug.wrappers import Response

from saanphaen.engine import UnitOfWork
from saanphaen.web.budget.evaluation.page import scope_url
from saanphaen.web.core.composition import Reading, directory, present_user, reading
from saanphaen.web.core.forms.confirmations import confirm_edit
from saanphaen.web.core.http.post_redirect_get import keep_page
from saanphaen.web.core.permissions import expect
from saanphaen.web.core.permissions.access_expectations import describe_route
from saanphaen.web.core.permissions.route_guards import signed_in
from saanphaen.web.core.text.translated_names import translated
from saanphaen.web.participation.committees.labels import OUTCOMES
from saanphaen.web.participation.committees.page import attendance_refusal, load_meeting, redirect_after_save, render
from saanphaen.web.participation.committees.resolution_form import ResolutionForm
from saanphaen.web.participation.committees.session_forms import ItemForm
from saanphaen.web.participation.stakeholders.layout import writable_frame
from saanphaen.web.processes.tasks.inbox_page.other_positions import position_for
from saanphaen.workflows.participation.committees.agenda import refresh_item_versions
from saanphaen.workflows.participation.committees.attendance import present_at, present_now, voters_on
from saanphaen.workflows.participation.committees.errors import NotWaiting
from saanphaen.workflows.participation.committees.minutes_format import minutes_name_voters
from saanphaen.workflows.participation.committees.models import OPEN_STAGES, Meeting
from saanphaen.workflows.participation.committees.pending_items import (
    PendingItem,
    pending_item_version,
    pending_items_of,
)
from saanphaen.workflows.participation.committees.permissions import get_agenda_item
from saanphaen.workflows.participation.committees.process import HOLD, MEETING
from saanphaen.workflows.participation.committees.resolutions import correct_vote, resolve, save_notes
from saanphaen.workflows.plans.handover.newer_drafts import newer_draft_for_task, why_not_decide_on
from saanphaen.workflows.plans.handover.shown_content import parse_shown_editions
from saanphaen.workflows.processes.bindings.waiting import load_waiting_states
from saanphaen.workflows.processes.claiming import can_work_on


@signed_in
@describe_route(
    _l("Meeting agenda"),
    expect.UNIT_READERS,
    post=expect.UNIT_PLANNERS_AND_SECRETARY,
    post_label=_l("Agreed without objection"),
)
def item(meeting_id: int, item_id: int) -> str | tuple[str, int] | Response:
    """Show an item, or save its notes together with any resolution."""
    with reading() as read:
        meeting = load_meeting(read, meeting_id)
        notes = ItemForm(meeting, item_id)
        pending_item = pending_items_of(read, meeting).get(item_id) if meeting.stage in OPEN_STAGES else None
        form = ResolutionForm(read, meeting, pending_item) if pending_item else None
        if request.method != "POST":
            return _render_item(read, meeting, notes, pending_item, form)
        writable_frame(meeting.unit)
        has_entries = form is not None and form.keep_entries()
        answers = form.submit() if form and notes.resolves else None
    is_valid = notes.validate() and not (form and form.bound.errors)
    if is_valid and (submission := notes.submit(lambda uow: _save(uow, notes, pending_item, answers))):
        if submission.result:
            return redirect_after_save(meeting_id, _("The resolution is recorded."))
        no_quorum = _("The recusals are saved. Without a quorum, nothing is resolved.")
        if notes.resolves:
            flash(no_quorum, "due")
        if form and (has_entries or notes.votes()):
            return _render_unresolved(notes, pending_item, form)
        if not notes.resolves:
            confirm_edit(notes.is_changed or notes.refresh or notes.correct_attendance, _("The meeting is saved."))
        return redirect(url_for("committees.item", meeting_id=meeting_id, item_id=item_id), 303)
    with reading() as read:
        page = _render_item(read, read.session.get_one(Meeting, meeting_id), notes, pending_item, form)
    return page, notes.status if notes.errors else 422


def _save(
    uow: UnitOfWork, notes: ItemForm, pending_item: PendingItem | None, answers: dict[str, object] | None
) -> bool:
    """Save the notes, run the action of the pressed button, and return whether the item was resolved."""
    meeting_id = notes.record.id
    item_id = notes.item_id
    save_notes(uow, meeting_id, item_id, notes.notes())
    if notes.resolves:
        if pending_item is None or answers is None:
            raise NotWaiting
        meeting = uow.session.get_one(Meeting, meeting_id)
        agenda_item = get_agenda_item(meeting, item_id)
        if not meeting.quorum(agenda_item).is_met:
            return False
        if pending_item.task:
            editions = parse_shown_editions(agenda_item.shown)
            if refusal := why_not_decide_on(
                uow.session, pending_item.task, editions, notes.newer or "", uow.actor.capacity
            ):
                raise refusal
        resolve(uow, meeting_id, item_id, answers, notes.votes())
    elif notes.refresh:
        refresh_item_versions(uow, meeting_id, item_id)
    elif notes.correct:
        correct_vote(uow, meeting_id, item_id, notes.notes(), notes.votes(), uses_present_list=notes.correct_attendance)
    return notes.resolves


def _render_unresolved(sent: ItemForm, pending_item: PendingItem | None, form: ResolutionForm) -> str:
    """Show the saved item with the vote and remarks that were typed, because only a resolution stores them."""
    flash(_("The discussion is saved. The vote and remarks below are not saved until you record a resolution."), "due")
    keep_page()
    with reading() as read:
        meeting = read.session.get_one(Meeting, sent.record.id)
        notes = ItemForm(meeting, sent.item_id)
        notes.initial |= sent.vote_entries()
        return _render_item(read, meeting, notes, pending_item, form, keeps_entries=True)


def _render_item(
    read: Reading,
    meeting: Meeting,
    notes: ItemForm,
    pending_item: PendingItem | None,
    form: ResolutionForm | None,
    *,
    keeps_entries: bool = False,
) -> str:
    agenda_item = get_agenda_item(meeting, notes.item_id)
    resolution = agenda_item.resolution
    task = pending_item.task if pending_item else None
    waiting = load_waiting_states(read, MEETING, [meeting])[0]
    capacity = present_user().actor.capacity
    presented_editions = parse_shown_editions(agenda_item.shown)
    # If the user cannot complete the task, name the person or positions that can.
    recorder = ""
    if task and pending_item and pending_item.fields and not can_work_on(read, task, present_user().actor):
        holder = directory().names_of(read.session, [task.assignee]) if task.assignee else {}
        recorder = ", ".join((holder or directory().group_titles(read.session, task.candidate_groups)).values())
    return render(
        "item",
        meeting.unit,
        meeting=meeting,
        item=agenda_item,
        notes=notes,
        voters=voters_on(meeting, agenda_item) if minutes_name_voters(meeting) else [],
        has_attendance_changed=resolution is not None and present_at(meeting, resolution) != present_now(meeting),
        may_record=attendance_refusal(read, meeting, waiting) is None,
        form=form,
        keeps_entries=keeps_entries,
        # the editions that were presented to the committee
        shown=presented_editions,
        is_open=meeting.stage in OPEN_STAGES,
        in_session=waiting.open_step(HOLD) is not None,
        version=pending_item_version(read, pending_item) if pending_item else None,
        # a draft that is newer than those editions
        newer=newer_draft_for_task(read.session, task, presented_editions, capacity) if task else None,
        recorder=recorder,
        switch_to=position_for(read, present_user(), task) if recorder else None,
        url=_source_url(pending_item) if pending_item else "",
        outcomes={
            code: translated(label) if pending_item.fields else OUTCOMES[code]
            for code, label in pending_item.outcomes.items()
        }
        if pending_item
        else {},
    )


def _source_url(pending_item: PendingItem) -> str:
    if pending_item.scope:
        return scope_url(pending_item.scope)
    if pending_item.change:
        return url_for("project_changes.show", change_id=pending_item.change.id)
    return url_for("tasks.show", task_id=pending_item.task.id) if pending_item.task else ""
