"""The history page of a version: its cases, decisions, forms and files, and the other versions."""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass

from flask import abort, render_template
from flask_babel import gettext as _

from saanphaen.engine import (
    SYSTEM,
    Approval,
    Draft,
    DraftState,
    InstanceState,
    Process,
    ProcessDefinition,
    WrittenDecision,
)
from saanphaen.web.core.composition import Reading, directory
from saanphaen.web.core.pagination import CursorPage, cursor_page, int_cursor
from saanphaen.web.core.text.translated_names import translated
from saanphaen.web.processes.drafts.approvers import find_draft_approvers
from saanphaen.web.processes.text.findings import DescribedProblem, describe_problems
from saanphaen.web.processes.text.forms import form_fields
from saanphaen.web.processes.text.instance_rows import INSTANCES_PER_PAGE, InstanceRow, build_instance_rows
from saanphaen.web.processes.versions.forms import RestoreForm, VersionHistoryQuery
from saanphaen.web.processes.versions.header import read_header
from saanphaen.workflows.simulation.test_runs.scenarios import scenarios_of

VERSIONS_PER_PAGE = 20
UPCOMING_STATES = (DraftState.PROPOSED, DraftState.APPROVED)


@dataclass(frozen=True, slots=True)
class VersionRow:
    """A version with the names of its author and approver, and its instance counts."""

    definition: ProcessDefinition
    author: str
    approved_by: str  # Empty if the version was deployed from the command line.
    draft_id: int | None  # The draft from which the version was made.
    running: int
    paused: int
    ended: int
    # The number of instances that an incident has stopped.
    stuck: int

    @property
    def open_instance_count(self) -> int:
        """The number of running or paused instances."""
        return self.running + self.paused


@dataclass(frozen=True, slots=True)
class FormRow:
    """A form of the bundle, with the steps that use it and the labels of its fields."""

    form_id: str
    steps: Sequence[str]
    fields: Sequence[str]


@dataclass(frozen=True, slots=True)
class VersionPage:
    """Everything that the page of a version shows."""

    version_row: VersionRow
    newest: ProcessDefinition
    restorable_version: (
        ProcessDefinition | None
    )  # The version that can be restored: this one, or the one before the newest.
    forms: Sequence[FormRow]
    decisions: Sequence[WrittenDecision]
    files: Sequence[str]
    warnings: Sequence[DescribedProblem]
    instance_rows: Sequence[InstanceRow]
    instances_page: CursorPage
    versions: Sequence[VersionRow]
    versions_page: CursorPage
    has_migrations: bool  # Plans have been migrated from this version to another.
    scenarios: Sequence[str]  # The scenarios that the version passed before it came into force.
    upcoming_drafts: Sequence[Draft]  # Changes that are proposed, or approved for a later day.


def show_history(read: Reading, definition_id: int, form: RestoreForm | None = None) -> str:
    """Render the page. `form` is a rollback with errors in its fields."""
    query = VersionHistoryQuery()
    page = _version_page(
        read,
        read.deployments.get(definition_id),
        state=_parse_state(query.state or ""),
        instances_after=query.after,
        versions_after=int_cursor("versions_after"),
    )
    approvers = find_draft_approvers(read) if page.restorable_version else None
    return render_template(
        "processes/history.html",
        page=page,
        now=read.now,
        form=form or RestoreForm([draft for draft in page.upcoming_drafts if draft.state is DraftState.APPROVED][::-1]),
        state=query.state or "",
        approvers=approvers,
        header=read_header(read, page.version_row.definition),
    )


def build_version_rows(
    read: Reading, definitions: Sequence[ProcessDefinition], counts: Mapping[int, Mapping[str, int]] | None = None
) -> list[VersionRow]:
    """Return a row for each version. Pass the result of `count_by_version` as `counts` if it is loaded."""
    approvals = read.drafts.approvals({definition.deployment_id for definition in definitions})
    people = {definition.author for definition in definitions} | {
        approval.approved_by for approval in approvals.values()
    }
    names = directory().names_of(read.session, people)
    if counts is None:
        keys = {definition.key for definition in definitions}
        counts = {
            version_id: count for key in keys for version_id, count in read.instances.count_by_version(key).items()
        }
    return [
        _version_row(definition, names, approvals.get(definition.deployment_id), counts.get(definition.id, {}))
        for definition in definitions
    ]


def author_of(definition: ProcessDefinition, names: Mapping[str, str]) -> str:
    """Return the name of the person who deployed a version."""
    if definition.author == SYSTEM.id:
        return str(_("an operator (command line)"))
    return names.get(definition.author, definition.author)


def _version_row(
    definition: ProcessDefinition, names: Mapping[str, str], approval: Approval | None, count: Mapping[str, int]
) -> VersionRow:
    return VersionRow(
        definition,
        author_of(definition, names),
        approved_by=names.get(approval.approved_by, approval.approved_by) if approval is not None else "",
        draft_id=approval.draft_id if approval is not None else None,
        running=count.get(InstanceState.ACTIVE, 0),
        paused=count.get(InstanceState.SUSPENDED, 0),
        ended=count.get(InstanceState.COMPLETED, 0) + count.get(InstanceState.CANCELLED, 0),
        stuck=count.get("incidents", 0),
    )


def _version_page(
    read: Reading,
    definition: ProcessDefinition,
    *,
    state: InstanceState | None,
    instances_after: str | None,
    versions_after: int | None,
) -> VersionPage:
    from saanphaen.web.processes.text.tables.decision_tables import describe_decisions

    newest = read.deployments.latest(definition.key)
    bundle = read.deployments.bundle(definition.id)
    process = bundle.process
    contents = {name: file.content for name, file in bundle.files.items()}
    instances = read.instances.find(
        definition_id=definition.id, state=state, limit=INSTANCES_PER_PAGE + 1, after=instances_after
    )
    versions = read.deployments.find(process_id=definition.key, limit=VERSIONS_PER_PAGE + 1, after=versions_after)
    instances, instances_page = cursor_page("after", instances, INSTANCES_PER_PAGE, lambda instance: instance.id)
    versions, versions_page = cursor_page("versions_after", versions, VERSIONS_PER_PAGE, lambda version: version.id)
    row = build_version_rows(read, [definition])[0]
    return VersionPage(
        version_row=row,
        newest=newest,
        restorable_version=_restorable_version(read, definition, newest),
        forms=list(_form_rows(read, definition, process)),
        decisions=describe_decisions([process], contents),
        files=list(contents),
        warnings=describe_problems(read.deployments.warnings(definition.id), contents),
        instance_rows=build_instance_rows(read, instances),
        instances_page=instances_page,
        versions=build_version_rows(read, versions),
        versions_page=versions_page,
        scenarios=[scenario.name for scenario in scenarios_of(read.session, row.draft_id)] if row.draft_id else (),
        has_migrations=bool(read.migration_batches.find(definition.id, limit=1)),
        upcoming_drafts=read.drafts.find(states=UPCOMING_STATES, process_id=definition.key),
    )


def _restorable_version(
    read: Reading, definition: ProcessDefinition, newest: ProcessDefinition
) -> ProcessDefinition | None:
    if definition.id != newest.id:
        return definition if definition.bundle_hash != newest.bundle_hash else None
    earlier = read.deployments.find(process_id=definition.key, after=newest.id, limit=1)
    return earlier[0] if earlier else None


def _form_rows(read: Reading, definition: ProcessDefinition, process: Process) -> Iterable[FormRow]:
    steps_by_form: dict[str, list[str]] = {}
    for element in process.elements.values():
        if element.user_task is not None and element.user_task.form_id:
            steps_by_form.setdefault(element.user_task.form_id, []).append(translated(element.name) or element.id)
    for form_id in sorted(steps_by_form):
        yield FormRow(form_id, steps_by_form[form_id], form_fields(read.deployments.form(definition.id, form_id)))


def _parse_state(text: str) -> InstanceState | None:
    if not text:
        return None
    if text not in set(InstanceState):
        abort(404)
    return InstanceState(text)
