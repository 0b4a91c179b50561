"""Shows who is missing from a consultation, and fills the draft of its planning task from the register."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Final

from flask import Blueprint, abort, flash, redirect, render_template, request, url_for
from flask_babel import gettext as _
from werkzeug.wrappers import Response

from engine import Task, TaskFilter
from web.core.composition import Reading, composition, current_access, present_user, reading, unit_of_work
from web.core.http.request_limits import takes_long_form
from web.core.permissions.route_guards import signed_in
from web.core.task_panels.registry import Panels
from web.core.task_panels.slots import Contribution
from web.participation.stakeholders.layout import unit_frame, writable_frame
from web.processes.tasks.form_drafts.store import StaleDraft, find_draft, save_draft, sent_version
from web.processes.tasks.page import read_form
from workflows.core.form_values import mapping, rows, text
from workflows.core.thai import tidy
from workflows.participation.opinions.rounds import find_round_of_task
from workflows.participation.stakeholders.coverage import Names, coverage_of, previous_consultation
from workflows.participation.stakeholders.errors import InviteesFixed, StakeholderChanged
from workflows.participation.stakeholders.permissions import ParticipationAccess
from workflows.participation.stakeholders.queries import stakeholders
from workflows.plans.consultation.consultations import invitations_of
from workflows.plans.editions.required_files import INVITING, MEETING
from workflows.plans.models import Consultation, Document
from workflows.processes.claiming import can_work_on, claim_for_work

_LIST: Final = "v:invitations:"


def add_routes(blueprint: Blueprint) -> None:
    """Add the page to the register's blueprint."""
    blueprint.get("/<unit>/stakeholders/invitees/<int:consultation_id>")(invitees)
    blueprint.post("/<unit>/stakeholders/invitees/<int:consultation_id>")(choose)


def install_panels(panels: Panels) -> None:
    """Suggest the register as it is now, and tell the planner and the signer who is missing."""
    panels.add_news(*MEETING, _suggested)
    panels.contribute(_slots, order=40, details=[])


@signed_in
def invitees(unit: str, consultation_id: int) -> str:
    """Compare the invitees with the register. The person who plans the meeting can also choose them."""
    frame = unit_frame(unit)
    with reading() as read:
        consultation, task = _find(read, unit, consultation_id)
        names, previous = Names(read.session, unit, read.now), previous_consultation(read.session, consultation)
        sent = {one.name: one.sector for one in invitations_of(read.session, consultation)}
        invited = _invited(read, task) if task else sent
        planning = task if task and frame.may_write and _plans(read, task) else None
        draft = find_draft(read.session, planning.id) if planning else None
        return render_template(
            "stakeholders/invitees.html", frame=frame, names=names, task=planning,
            coverage=coverage_of(read.session, names, invited, previous), chosen=set(map(names.identity, invited)),
            others=[name for name in invited if not names.find(name)], draft_version=draft.version if draft else 0,
        )  # fmt: skip


@signed_in
@takes_long_form
def choose(unit: str, consultation_id: int) -> Response:
    """Put the ticked organisations into the task's draft. Invitees from outside the register stay."""
    writable_frame(unit)
    with unit_of_work() as uow:
        task = _find(uow, unit, consultation_id)[1]
        if task is None or task.element_id == INVITING:
            raise InviteesFixed
        task, names = claim_for_work(uow, task.id), Names(uow.session, unit, uow.now)
        ticked, added, cleared = set(request.form.getlist("office")), request.form.get("all"), request.form.get("none")
        chosen = (one for one in names.entries if one.sector == added or (one.code in ticked and one.sector != cleared))
        others = {name: sector for name, sector in _invited(uow, task).items() if not names.find(name)}
        invited = {one.name: one.sector for one in chosen} | others
        _save(uow, task, invited)
    flash(_("Invitees: %(count)s", count=len(invited)), "done")
    if sector := added or cleared:
        return redirect(url_for(".invitees", unit=unit, consultation_id=consultation_id, _anchor=sector[:20]), 303)
    return redirect(url_for("tasks.show", task_id=task.id), 303)


def _save(uow: Reading, task: Task, invited: Mapping[str, str]) -> None:
    form, draft = read_form(uow, task), find_draft(uow.session, task.id)
    if form is None:
        raise InviteesFixed
    panels = composition().panels
    shown = form.open(panels.variables(uow, task), draft.typed if draft else None, proposed=panels.proposed(uow, task))
    inputs = form.keep_declared(next(shown.walk()).shown)
    typed = {name: values for name, values in inputs.items() if not name.startswith(_LIST)}
    for number, (name, sector) in enumerate(invited.items()):
        typed.setdefault(f"{_LIST}row", []).append(f"n{number}")
        typed |= {f"{_LIST}n{number}:name": [name], f"{_LIST}n{number}:sector": [sector]}
    try:
        save_draft(
            uow.session,
            task.id,
            typed,
            person_id=uow.actor.id,
            version=sent_version(request.form),
            force=False,
            now=uow.now,
        )
    except StaleDraft as error:
        raise StakeholderChanged from error


def _find(read: Reading, unit: str, consultation_id: int) -> tuple[Consultation, Task | None]:
    """Return a unit's consultation, and the open task that plans its meeting or signs its invitation."""
    found = read.session.get(Consultation, consultation_id) if consultation_id < 2**63 else None
    if found is None or read.session.get_one(Document, found.document_id).unit != unit:
        abort(404)
    for step in (MEETING[1], INVITING) if found.process_instance_id else ():
        for task in read.tasks.find(TaskFilter(instance_id=str(found.process_instance_id), element_id=step)):
            return found, read.tasks.get(task.id)
    return found, None


def _plans(read: Reading, task: Task) -> bool:
    return task.element_id != INVITING and can_work_on(read, task, present_user().actor)


def _invited(read: Reading, task: Task) -> dict[str, str]:
    """Return the sectors by name from the planner's draft, or else from the submitted or suggested list."""
    if _plans(read, task) and (draft := find_draft(read.session, task.id)):
        typed = {name.removeprefix(_LIST): tidy(values[0]) for name, values in draft.typed.items() if values}
        numbers = draft.typed.get(f"{_LIST}row", ())
        return {name: typed.get(f"{row}:sector", "") for row in numbers if (name := typed.get(f"{row}:name"))}
    if meeting := mapping(task.variables.get("meeting")):
        listed = meeting.get("invitations")
    else:
        listed = _suggested(read, task).get("suggested")
    return {text(row, "name"): text(row, "sector") for row in rows(listed) if text(row, "name")}


def _consultation(read: Reading, task: Task) -> tuple[Consultation, str] | None:
    round_ = find_round_of_task(read.session, task) if task.ended_at is None else None
    return (round_.consultation, round_.document.unit) if round_ else None


def _suggested(read: Reading, task: Task) -> dict[str, object]:
    if (found := _consultation(read, task)) is None:
        return {}
    return {
        "suggested": [
            {"sector": one.sector, "name": one.name} for one in stakeholders(read.session, found[1], read.now)
        ]
    }


def _slots(read: Reading, task: Task) -> Contribution | None:
    found = _consultation(read, task) if task.element_id in (MEETING[1], INVITING) else None
    if found is None or not current_access(ParticipationAccess).may_read(found[1]):
        return None
    consultation, unit = found
    names, previous = Names(read.session, unit, read.now), previous_consultation(read.session, consultation)
    context = {
        "coverage": coverage_of(read.session, names, _invited(read, task), previous),
        "url": url_for("stakeholders.invitees", unit=unit, consultation_id=consultation.id),
        "plans": _plans(read, task),
    }
    return Contribution("stakeholders/slots/missing.html", context)
