"""Shows who is missing from a consultation's invitees, and lets the planner add them from the register.

The chosen invitees are written to the saved draft of the task that plans the meeting. `PLAN_MEETING_STEP` is that
step's process ID and element ID, and `SIGN_INVITATION_STEP` is the step that signs the invitation.
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from typing import Final

from flask import Blueprint, abort, flash, redirect, render_template, url_for
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from werkzeug.wrappers import Response

from saanphaen.engine import Task, TaskFilter
from saanphaen.web.core.composition import Reading, composition, current_access, present_user, reading, unit_of_work
from saanphaen.web.core.error_pages.field_errors import specific_error_message
from saanphaen.web.core.http.request_limits import takes_long_form
from saanphaen.web.core.inputs import Action, Code, Many, Parameter, RecordId
from saanphaen.web.core.pagination import offset_page
from saanphaen.web.core.permissions import expect
from saanphaen.web.core.permissions.access_expectations import describe_route
from saanphaen.web.core.permissions.route_guards import signed_in
from saanphaen.web.core.task_panels.registry import Panels
from saanphaen.web.core.task_panels.slots import Contribution
from saanphaen.web.participation.stakeholders.layout import unit_frame, writable_frame
from saanphaen.web.processes.tasks.form_drafts.others_drafts import save_form_draft
from saanphaen.web.processes.tasks.form_loading import load_drafts, read_form
from saanphaen.workflows.core.database.ids import MAX_ID
from saanphaen.workflows.core.form_values import mapping, rows, text
from saanphaen.workflows.core.thai import tidy
from saanphaen.workflows.participation.opinions.rounds import find_round_of_task
from saanphaen.workflows.participation.stakeholders.coverage import InviteeMatcher, coverage_of, previous_consultation
from saanphaen.workflows.participation.stakeholders.errors import InviteesFixed, StakeholderChanged
from saanphaen.workflows.participation.stakeholders.permissions import ParticipationAccess
from saanphaen.workflows.participation.stakeholders.queries import Stakeholder, list_stakeholders
from saanphaen.workflows.plans.consultation.consultations import invitations_of
from saanphaen.workflows.plans.editions.required_files import PLAN_MEETING_STEP, SIGN_INVITATION_STEP
from saanphaen.workflows.plans.models import Consultation, Document
from saanphaen.workflows.processes.claiming import can_work_on, claim_for_work
from saanphaen.workflows.processes.tasks.drafts import Draft, StaleDraft

# A task form names the inputs of a list "v:<list>:<row>:<field>", and lists its row IDs under "row".
_INVITATIONS_PREFIX: Final = "v:invitations:"
_PAGE_SIZE: Final = 200  # A usual register fits on one page.


class InviteeSelection(Action):
    """The ticked organisations, and the sector whose organisations are all selected or cleared."""

    offices = Many(str, name="office")
    selected_sector = Parameter(str, name="all")
    cleared_sector = Parameter(str, name="none")
    draft_version = RecordId()
    page = Code()  # The button for another page, which saves nothing.
    seen_page = Code()

    def chosen_from(self, entries: Iterable[Stakeholder]) -> list[Stakeholder]:
        """Return the selected entries of the register."""
        ticked = set(self.offices)
        return [
            entry
            for entry in entries
            if entry.sector == self.selected_sector or (entry.code in ticked and entry.sector != self.cleared_sector)
        ]


def add_routes(blueprint: Blueprint) -> None:
    """Add the page to the register's blueprint."""
    blueprint.get("/<unit>/stakeholders/invitees/<int:consultation_id>")(invitees)
    blueprint.post("/<unit>/stakeholders/invitees/<int:consultation_id>")(choose)


def install_panels(panels: Panels) -> None:
    """Register the panels that suggest invitees from the register and show who is missing."""
    panels.add_live_variables(*PLAN_MEETING_STEP, _suggested_invitees)
    panels.contribute(_slots, order=40, details=[])


@signed_in
@describe_route(_l("Who is missing"), expect.UNIT_READERS)
def invitees(unit: str, consultation_id: int) -> str:
    """Compare the invitees with the register. The person who plans the meeting can also choose them."""
    return _invitees_page(unit, consultation_id)


def _invitees_page(unit: str, consultation_id: int, unsaved: InviteeSelection | None = None) -> str:
    frame = unit_frame(unit)
    with reading() as read:
        consultation, task = _find_consultation_and_task(read, unit, consultation_id)
        matcher = InviteeMatcher(read.session, unit, read.now)
        previous = previous_consultation(read.session, consultation)
        issued = {invitation.name: invitation.sector for invitation in invitations_of(read.session, consultation)}
        invited = _invitees_of_task(read, task) if task else issued
        planning = task if task and frame.may_write and _may_plan_meeting(read, task) else None
        draft = _form_draft(read, planning) if planning else None
        chosen = (
            {entry.code for entry in unsaved.chosen_from(matcher.entries)}
            if unsaved
            else set(map(matcher.identity, invited))
        )
        sent_page = {"page": unsaved.page or unsaved.seen_page} if unsaved else None
        page = offset_page("page", len(matcher.entries), size=_PAGE_SIZE, values=sent_page)
        version = draft.version if draft else 0
        return render_template(
            "stakeholders/invitees.html",
            frame=frame,
            names=matcher,
            task=planning,
            coverage=coverage_of(read.session, matcher, invited, previous),
            chosen=chosen,
            others=[name for name in invited if not matcher.find(name)],
            page=page,
            shown_codes={entry.code for entry in page.slice(matcher.entries)},
            # Turning a page must not hide that the draft has changed since the ticks were loaded.
            draft_version=(unsaved.draft_version or 0) if unsaved and unsaved.page else version,
        )


@signed_in
@takes_long_form
@describe_route(_l("Choose from the register"), expect.UNIT_PLANNERS_AND_SECRETARY.conflict)
def choose(unit: str, consultation_id: int) -> Response | str | tuple[str, int]:
    """Put the ticked organisations into the task's draft. Invitees from outside the register stay."""
    writable_frame(unit)
    selection = InviteeSelection()
    if selection.page:
        return _invitees_page(unit, consultation_id, selection)
    try:
        return _save_selection(unit, consultation_id, selection)
    except StakeholderChanged as error:
        flash(specific_error_message(error), "due")
        return _invitees_page(unit, consultation_id, selection), 409


def _save_selection(unit: str, consultation_id: int, selection: InviteeSelection) -> Response:
    with unit_of_work() as uow:
        task = _find_consultation_and_task(uow, unit, consultation_id)[1]
        if task is None or task.element_id == SIGN_INVITATION_STEP:
            raise InviteesFixed
        task = claim_for_work(uow, task.id)
        matcher = InviteeMatcher(uow.session, unit, uow.now)
        others = {name: sector for name, sector in _invitees_of_task(uow, task).items() if not matcher.find(name)}
        invited = {entry.name: entry.sector for entry in selection.chosen_from(matcher.entries)} | others
        _save_invitees_in_draft(uow, task, invited, selection.draft_version or 0)
    flash(_("Invitees: %(count)s", count=len(invited)), "done")
    if sector := selection.selected_sector or selection.cleared_sector:
        page = selection.seen_page or None
        url = url_for(".invitees", unit=unit, consultation_id=consultation_id, page=page, _anchor=sector[:20])
        return redirect(url, 303)
    return redirect(url_for("tasks.show", task_id=task.id), 303)


def _save_invitees_in_draft(uow: Reading, task: Task, invited: Mapping[str, str], version: int) -> None:
    form = read_form(uow, task)
    draft = _form_draft(uow, task)
    if form is None:
        raise InviteesFixed
    panels = composition().panels
    bound_form = form.open(
        panels.variables(uow, task), draft.typed if draft else None, proposed=panels.proposed(uow, task)
    )
    # Keep the other inputs as the form currently shows them.
    inputs = form.keep_declared(next(bound_form.walk()).shown)
    draft_values = {name: values for name, values in inputs.items() if not name.startswith(_INVITATIONS_PREFIX)}
    for number, (name, sector) in enumerate(invited.items()):
        draft_values.setdefault(f"{_INVITATIONS_PREFIX}row", []).append(f"n{number}")
        draft_values |= {
            f"{_INVITATIONS_PREFIX}n{number}:name": [name],
            f"{_INVITATIONS_PREFIX}n{number}:sector": [sector],
        }
    try:
        save_form_draft(uow, task, form, draft_values, version)
    except StaleDraft as error:
        raise StakeholderChanged from error


def _find_consultation_and_task(read: Reading, unit: str, consultation_id: int) -> tuple[Consultation, Task | None]:
    """Return a unit's consultation, and the open task that plans its meeting or signs its invitation."""
    consultation = read.session.get(Consultation, consultation_id) if consultation_id <= MAX_ID else None
    if consultation is None or read.session.get_one(Document, consultation.document_id).unit != unit:
        abort(404)
    if not consultation.process_instance_id:
        return consultation, None
    for step in (PLAN_MEETING_STEP[1], SIGN_INVITATION_STEP):
        for task in read.tasks.find(TaskFilter(instance_id=str(consultation.process_instance_id), element_id=step)):
            return consultation, read.tasks.get(task.id)
    return consultation, None


def _form_draft(read: Reading, task: Task) -> Draft | None:
    return load_drafts(read, task, present_user().person_id).in_form


def _may_plan_meeting(read: Reading, task: Task) -> bool:
    return task.element_id != SIGN_INVITATION_STEP and can_work_on(read, task, present_user().actor)


def _invitees_of_task(read: Reading, task: Task) -> dict[str, str]:
    """Return each invitee's sector by name, from the planner's draft or else the submitted or suggested list."""
    if _may_plan_meeting(read, task) and (draft := _form_draft(read, task)):
        draft_values = {
            name.removeprefix(_INVITATIONS_PREFIX): tidy(values[0]) for name, values in draft.typed.items() if values
        }
        numbers = draft.typed.get(f"{_INVITATIONS_PREFIX}row", ())
        return {
            name: draft_values.get(f"{row}:sector", "") for row in numbers if (name := draft_values.get(f"{row}:name"))
        }
    if meeting := mapping(task.variables.get("meeting")):
        listed = meeting.get("invitations")
    else:
        listed = _suggested_invitees(read, task).get("suggested")
    return {text(row, "name"): text(row, "sector") for row in rows(listed) if text(row, "name")}


def _consultation(read: Reading, task: Task) -> tuple[Consultation, str] | None:
    round_ = find_round_of_task(read.session, task) if task.ended_at is None else None
    return (round_.consultation, round_.document.unit) if round_ else None


def _suggested_invitees(read: Reading, task: Task) -> dict[str, object]:
    if (consultation_and_unit := _consultation(read, task)) is None:
        return {}
    return {
        "suggested": [
            {"sector": entry.sector, "name": entry.name}
            for entry in list_stakeholders(read.session, consultation_and_unit[1], read.now)
        ]
    }


def _slots(read: Reading, task: Task) -> Contribution | None:
    """Return the panel that shows who is missing, for the tasks that plan and sign the invitation."""
    consultation_and_unit = (
        _consultation(read, task) if task.element_id in (PLAN_MEETING_STEP[1], SIGN_INVITATION_STEP) else None
    )
    if consultation_and_unit is None or not current_access(ParticipationAccess).may_read(consultation_and_unit[1]):
        return None
    consultation, unit = consultation_and_unit
    matcher = InviteeMatcher(read.session, unit, read.now)
    previous = previous_consultation(read.session, consultation)
    context = {
        "coverage": coverage_of(read.session, matcher, _invitees_of_task(read, task), previous),
        "url": url_for("stakeholders.invitees", unit=unit, consultation_id=consultation.id),
        "plans": _may_plan_meeting(read, task),
    }
    return Contribution("stakeholders/slots/missing.html", context)
