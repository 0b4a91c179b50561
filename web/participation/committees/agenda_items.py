"""The page on which an agenda item is discussed and resolved."""

from __future__ import annotations

from flask import flash, redirect, request, url_for
from flask_babel import gettext as _
from werkzeug.wrappers import Response

from web.budget.evaluation.page import scope_url
from web.core.composition import Reading, current_access, directory, present_user, reading, unit_of_work
from web.core.permissions.route_guards import signed_in
from web.core.text.translated_names import translated
from web.participation.committees import forms
from web.participation.committees.labels import OUTCOMES
from web.participation.committees.page import render, saved
from web.participation.stakeholders.layout import writable_frame
from web.processes.tasks.form_drafts.store import drop_draft
from web.processes.tasks.inbox_page.other_positions import position_for
from web.processes.tasks.page_sections.newer_drafts import ensure_told, newer_beside
from workflows.participation.committees.agenda import present_current
from workflows.participation.committees.errors import NotWaiting
from workflows.participation.committees.models import OPEN, Item, Meeting
from workflows.participation.committees.pending_items import Matter, matters_of, version_of
from workflows.participation.committees.permissions import item_of, readable_meeting
from workflows.participation.committees.process import HOLD, MEETING
from workflows.participation.committees.resolutions import Notes, correct_vote, resolve, save_notes
from workflows.participation.stakeholders.permissions import ParticipationAccess
from workflows.plans.handover.shown_content import read_shown
from workflows.processes.bindings.waiting import waiting_of
from workflows.processes.claiming import can_work_on


@signed_in
def item(meeting_id: int, item_id: int) -> str | tuple[str, int] | Response:
    """Show an item, or save its notes together with any resolution."""
    sent, answers = request.form, None
    with reading() as read:
        meeting = readable_meeting(read.session, meeting_id, current_access(ParticipationAccess))
        found = item_of(meeting, item_id)
        matter = matters_of(read, meeting).get(item_id) if meeting.stage in OPEN else None
        form = forms.ResolutionForm(read, meeting, matter) if matter else None
        if request.method != "POST":
            return _page(read, meeting, found, matter, form)
        writable_frame(meeting.unit)
        if "v:outcome" in sent:
            if form is None:
                raise NotWaiting
            if (answers := form.submit()) is None:
                return _page(read, meeting, found, matter, form), 422
    return _save(meeting_id, found, matter, answers)


def _save(meeting_id: int, found: Item, matter: Matter | None, answers: dict[str, object] | None) -> Response:
    sent, item_id, shown = request.form, found.id, read_shown(found.shown)
    with unit_of_work() as uow:
        save_notes(uow, meeting_id, item_id, _sent_notes(), seen=sent.get("seen", ""))
        meeting = uow.session.get_one(Meeting, meeting_id)
        if "refresh" in sent:
            present_current(uow, meeting_id, item_id)
        elif "correct" in sent:
            correct_vote(uow, meeting_id, item_id, _sent_notes(), forms.votes())
        elif answers is not None and not meeting.quorum(item_of(meeting, item_id)).is_met:
            return _stay(meeting_id, item_id, _("The recusals are saved. Without a quorum, nothing is resolved."))
        elif answers is not None:
            if matter and matter.task:
                ensure_told(uow, matter.task, shown, sent.get("newer", ""))
                drop_draft(uow.session, matter.task.id)
            resolve(uow, meeting_id, item_id, answers, forms.votes())
    if answers is not None and "refresh" not in sent:
        return saved(meeting_id, _("The resolution is recorded."))
    return _stay(meeting_id, item_id, _("The meeting is saved."))


def _stay(meeting_id: int, item_id: int, message: str) -> Response:
    flash(message, "done")
    return redirect(url_for("committees.item", meeting_id=meeting_id, item_id=item_id), 303)


def _sent_notes() -> Notes:
    texts = request.form.get("discussion", ""), request.form.get("dissent", "")
    return Notes(*texts, forms.numbers("recused"), forms.number("chair"))


def _page(
    read: Reading, meeting: Meeting, found: Item, matter: Matter | None, form: forms.ResolutionForm | None
) -> str:
    task, shown = matter.task if matter else None, read_shown(found.shown)
    stored = Notes(found.discussion, found.dissent, found.recused, found.chair)
    recorder = ""
    if task and matter and matter.fields and not can_work_on(read, task, present_user().actor):
        holder = directory().names_of(read.session, [task.assignee]) if task.assignee else {}
        recorder = ", ".join((holder or directory().group_titles(read.session, task.candidate_groups)).values())
    return render(
        "item",
        meeting.unit,
        meeting=meeting,
        item=found,
        notes=_sent_notes() if request.method == "POST" else stored,
        form=form,
        shown=shown,
        is_open=meeting.stage in OPEN,
        in_session=waiting_of(read, MEETING, [meeting])[0].at(HOLD) is not None,
        version=version_of(read, matter) if matter else None,
        newer=newer_beside(read, task, shown) if task else None,
        recorder=recorder,
        switch_to=position_for(read, present_user(), task) if recorder else None,
        url=_url(matter) if matter else "",
        outcomes={
            code: translated(label) if matter.fields else OUTCOMES[code] for code, label in matter.outcomes.items()
        }
        if matter
        else {},
    )


def _url(matter: Matter) -> str:
    if matter.scope:
        return scope_url(matter.scope)
    if matter.change:
        return url_for("project_changes.show", change_id=matter.change.id)
    return url_for("tasks.show", task_id=matter.task.id) if matter.task else ""
