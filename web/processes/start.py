"""The pages on which a user starts a case: an instance of a custom process, with a subject that its tasks show.

Each case belongs to an area, such as a province. Endpoint and template names call a case a "matter".
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass

from flask import abort, flash, redirect, render_template, url_for
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from flask_login import current_user
from werkzeug.wrappers import Response

from saanphaen.engine import Process, ProcessDefinition, TaskFilter, UnitOfWork
from saanphaen.web.core.composition import Reading, composition, current_or_new_reading, reading, transact
from saanphaen.web.core.inputs import Code, QueryOrAction
from saanphaen.web.core.permissions import expect
from saanphaen.web.core.permissions.access_expectations import describe_route
from saanphaen.web.core.permissions.installation_scope import served_area_choices
from saanphaen.web.core.permissions.route_guards import signed_in
from saanphaen.web.core.record_forms import Choice, Form, Text
from saanphaen.web.core.task_panels.registry import TaskSubject
from saanphaen.web.core.text.request_results import request_status
from saanphaen.web.core.text.translated_names import translated
from saanphaen.web.organization.accounts.unattended_tasks import BATCH_SIZE, unattended_among
from saanphaen.web.processes.blueprint import blueprint
from saanphaen.web.processes.text.choices import MAX_CHOICES
from saanphaen.workflows.core.places.geography import NATION
from saanphaen.workflows.core.process_ids import SHIPPED
from saanphaen.workflows.organization.custom_cases import (
    MAX_SUBJECT_LENGTH,
    NewCase,
    areas_for,
    offices_for,
    parse_case_key,
    start_case,
    starters_area,
)
from saanphaen.workflows.organization.requests.readers import may_cancel_request
from saanphaen.workflows.organization.translations.catalogue import is_generated_subject
from saanphaen.workflows.processes.requests.listing import own_requests


@dataclass(frozen=True, slots=True)
class StartableProcess:
    """A process that the current user may start, with the names of the permitted areas by code."""

    definition: ProcessDefinition
    process: Process
    areas: Mapping[str, str]


class CaseSelection(QueryOrAction):
    """The process to start, and the area to which the case belongs."""

    process = Code()
    unit = Code()


class StartCaseForm(Form):
    """Starts a case."""

    name_prefix = "v:"

    subject = Text(_l("Subject of the case"), limit=MAX_SUBJECT_LENGTH, hint=_l("Every task of this case shows it."))
    office: Choice[str] = Choice(_l("Office that owns the case"), empty="")

    def __init__(self, read: Reading, process: Process, area: str) -> None:
        super().__init__()
        offices = offices_for(read.session, process, current_user.actor.groups, area)
        if offices is None:
            self.omit("office")
        else:
            self.change("office", choices={office.code: translated(office.name_th) for office in offices})
            self.initial["office"] = offices[0].code if len(offices) == 1 else None


@blueprint.get("/start")
@signed_in
@describe_route(_l("Start a new case"), expect.ANY_USER)
def new_matter() -> str:
    """List the processes that the user may start or, given a process and an area, ask for the subject."""
    with reading() as read:
        available = list(_startable_processes(read))
        if not CaseSelection().process:
            return _render_list(read, available)
        selected, area = _selected_process_and_area(available, CaseSelection())
        if selected is None:
            abort(404)
        if not area:
            return _render_list(read, [selected])
        form = StartCaseForm(read, selected.process, area)
        return _render_start_form(selected, area, form)


@blueprint.post("/start")
@signed_in
@describe_route(_l("Start this case"), expect.ANY_USER.checked)
def start() -> Response | tuple[str, int]:
    """Start a case, and open its first task if that task is for the user."""
    with reading() as read:
        available = list(_startable_processes(read))
        selected, area = _selected_process_and_area(available, CaseSelection())
        if selected is None or not area:
            flash(_("Choose one of the processes that you may start."), "late")
            return _render_list(read, available), 422
        form = StartCaseForm(read, selected.process, area)
    if saved := form.attempt(
        lambda: _start_and_open(NewCase(selected.definition.key, form.subject, area, form.office))
    ):
        return saved.result
    return _render_start_form(selected, area, form), form.status


def _start_and_open(case: NewCase) -> Response:
    def start_and_claim(uow: UnitOfWork) -> str:
        instance = start_case(uow, case)
        for first_task in uow.tasks.find(TaskFilter(instance_id=instance.id, actor=uow.actor), limit=1):
            if uow.tasks.refusal("claim", first_task, uow.actor) is None:
                uow.tasks.claim(first_task.id)
        return instance.id

    instance_id = transact(start_and_claim)
    with reading() as read:
        user_tasks = read.tasks.find(TaskFilter(instance_id=instance_id, actor=current_user.actor), limit=1)
        progress, tone = _describe_start(read, instance_id)
    number = _("case %(id)s", id=instance_id)
    if user_tasks:
        flash(f"{_('Started. Its first task is yours.')} ({number})", "done")
        return redirect(url_for("tasks.show", task_id=user_tasks[0].id), code=303)
    flash(f"{progress} ({number})", tone)
    return redirect(url_for("processes.new_matter"), code=303)


def _describe_start(read: Reading, instance_id: str) -> tuple[str, str]:
    """Say what has become of a new case whose first task is not the user's. Return the message and its style."""
    instance = read.instances.get(instance_id)
    if tasks := read.tasks.find(TaskFilter(root_id=instance_id), limit=BATCH_SIZE):
        if any(unattended_among(read, tasks, demo=composition().settings.demo)):
            return _("Started, but nobody can do its first task at present. Tell an administrator."), "due"
        return _("Started. Its first task has gone to whoever is responsible."), "done"
    if instance.ended_at is not None:
        return _("Started. The case needed nobody's work, and has already ended."), "done"
    if instance.has_incident:
        return _("Started, but the case has stopped at an error. It waits for an administrator."), "due"
    return _("Started. Nobody has a task in it yet."), "done"


def find_startable_process(read: Reading, definition: ProcessDefinition) -> StartableProcess | None:
    """Return a version with the areas for which the current user may start it, or None if there are none."""
    process = read.deployments.process(definition.id)
    areas = set(areas_for(process, current_user.actor.groups))
    names = dict(served_area_choices(clusters_too=True)) if areas else {}
    area_names = {code: name for code, name in names.items() if code in areas}
    if NATION in area_names:
        area_names[NATION] = names.get(starters_area(process, current_user.actor.groups), area_names[NATION])
    return StartableProcess(definition, process, area_names) if area_names else None


@blueprint.app_template_global()
def may_start_cases() -> bool:
    """Return whether the current user may start any process."""
    with current_or_new_reading() as read:
        return any(_startable_processes(read))


def find_case_subjects(_read: Reading, keys: Sequence[str], /, *, linked: bool) -> Mapping[str, TaskSubject]:  # noqa: ARG001
    """Return the subjects of cases by business key. This implements `SubjectFinder`."""
    return {key: _subject(*title_and_unit) for key in keys if (title_and_unit := parse_case_key(key))}


def _subject(title: str, unit: str) -> TaskSubject:
    """Build a subject. A generated title is translated, and a title that a user typed is not."""
    return TaskSubject(translated(title) if is_generated_subject(title) else title, translated(unit))


def _startable_processes(read: Reading) -> Iterator[StartableProcess]:
    """Yield the processes that the user may start. The inbox needs only the first one."""
    for definition in read.deployments.find(latest_only=True, limit=MAX_CHOICES):
        if definition.key not in SHIPPED and (startable := find_startable_process(read, definition)):
            yield startable


def _selected_process_and_area(
    available: Sequence[StartableProcess], selection: CaseSelection
) -> tuple[StartableProcess | None, str]:
    """Return the requested process and area.

    The area defaults to the only permitted one, and is empty if it is not permitted.
    """
    selected = next((candidate for candidate in available if candidate.definition.key == selection.process), None)
    if selected is None:
        return None, ""
    area = selection.unit or (next(iter(selected.areas)) if len(selected.areas) == 1 else "")
    return selected, area if area in selected.areas else ""


def _render_list(read: Reading, available: Sequence[StartableProcess]) -> str:
    person, groups = current_user.person_id, current_user.actor.groups
    return render_template(
        "processes/matters.html",
        startable_processes=available,
        running=own_requests(read, person, groups, ended=False),
        ended=own_requests(read, person, groups, ended=True),
        request_status=request_status,
        may_cancel=lambda request: may_cancel_request(read.session, request, person, groups, read.now),
    )


def _render_start_form(selected: StartableProcess, area: str, form: StartCaseForm) -> str:
    return render_template("processes/matter.html", found=selected, area=area, form=form)
