"""The pages that migrate running plans to another version.

The administrator maps steps, chooses how to handle deadlines, sees a preview for each plan and then confirms. A running
plan is a process instance, whereas a `MigrationPlan` holds those choices. A verdict is the engine's dry-run result for
one instance. A promise records what the preview showed, so that the engine can refuse a migration whose result has
changed since.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass
from http import HTTPStatus
from itertools import chain
from typing import Any, Final

from flask import abort, flash, redirect, render_template, url_for
from flask_babel import LazyString
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from werkzeug.wrappers import Response

from saanphaen.engine import (
    ApprovalChoice,
    ElementKind,
    Instance,
    InstanceNotFound,
    InstanceState,
    InvalidArgument,
    MigrationPlan,
    MigrationPromise,
    MigrationVerdict,
    Obstacle,
    ObstacleCode,
    Process,
    ProcessDefinition,
    StateConflict,
    StepOutlook,
    TimeChoice,
)
from saanphaen.web.core.composition import Reading, reading, transact
from saanphaen.web.core.display.instance_labels import distinct_element_names, element_names
from saanphaen.web.core.permissions import expect
from saanphaen.web.core.permissions.access_expectations import describe_route
from saanphaen.web.core.permissions.route_guards import requires_role
from saanphaen.web.processes.blueprint import blueprint
from saanphaen.web.processes.drafts.impact import count_running_instances
from saanphaen.web.processes.migrations.approval_questions import ApprovalQuestion, approval_questions
from saanphaen.web.processes.migrations.forms import (
    DEADLINE_FIELD_PREFIX,
    STEP_FIELD_PREFIX,
    MigrationChoices,
    MigrationForm,
    MigrationQuery,
    PreviewPageQuery,
    UndoAction,
)
from saanphaen.web.processes.migrations.labels import (
    DEADLINE_CHOICE_LABELS,
    StepOutlookGroup,
    describe_deadline_changes,
    describe_obstacle,
    describe_undo_refusal,
    group_steps_by_outlook,
)
from saanphaen.web.processes.migrations.lost_answers import describe_lost_answers
from saanphaen.web.processes.migrations.missing_values import MissingValueCheck
from saanphaen.web.processes.text.instance_rows import InstanceRow, build_instance_rows
from saanphaen.workflows.organization.roles import ADMINISTRATOR

MAX_INSTANCES_SHOWN: Final = 100
VERSIONS_SHOWN: Final = 50
_UNMAPPED_STEP_OBSTACLES: Final = frozenset(
    {ObstacleCode.NO_PLACE, ObstacleCode.UNKNOWN_ELEMENT, ObstacleCode.KIND_CHANGED}
)
_QUESTIONS: Final = frozenset(
    {ObstacleCode.TIME_UNDECIDED, ObstacleCode.APPROVAL_UNDECIDED, ObstacleCode.WOULD_END, ObstacleCode.NO_BASIS}
)
_RUNNING_STATES: Final = (InstanceState.ACTIVE, InstanceState.SUSPENDED)


@dataclass(frozen=True, slots=True)
class MigrationChoice:
    """A field that chooses the target of an old step, or the handling of a deadline in the new version."""

    field: str
    name: str
    chosen: str
    options: Mapping[str, str | LazyString]

    @property
    def maps_to_same_name(self) -> bool:
        """Whether the step is mapped to a step of the same name, and so needs no attention."""
        return self.options.get(self.chosen) == self.name


@dataclass(frozen=True, slots=True)
class PlanPreview:
    """Describes what the migration would do to one running plan."""

    instance_row: InstanceRow
    can_migrate: bool
    reasons: Sequence[str] = ()
    deadline_changes: Sequence[str] = ()
    steps: Sequence[StepOutlookGroup] = ()
    needs_choice: bool = False  # Only unanswered questions prevent the migration.
    missing_values: Sequence[str] = ()  # The missing values that steps of the new version need.
    lost_answers: Sequence[str] = ()  # The typed, unsent answers for which the new version has no place.
    promise: str = ""  # what this preview says, which the confirmation sends back


@dataclass(frozen=True, slots=True)
class MigrationPage:
    """Everything that the page shows."""

    source: ProcessDefinition
    target: ProcessDefinition | None
    versions: Sequence[ProcessDefinition]
    step_choices: Sequence[MigrationChoice] = ()
    deadline_choices: Sequence[MigrationChoice] = ()
    approval_questions: Sequence[ApprovalQuestion] = ()
    verdicts: Sequence[PlanPreview] = ()
    unlisted_count: int = 0  # The number of plans on this version that are not shown.
    plan_id: str = ""  # Identifies the previewed choices, so that a confirmation of other ones is noticed.

    @property
    def migratable_count(self) -> int:
        """The number of plans that can be migrated."""
        return sum(verdict.can_migrate for verdict in self.verdicts)

    @property
    def undecided_count(self) -> int:
        """The number of plans that wait for the administrator's choice."""
        return sum(verdict.needs_choice for verdict in self.verdicts)

    @property
    def next_after(self) -> str:
        """The plan after which the next page of the preview begins, or an empty string if this page is the last."""
        is_full = self.unlisted_count and len(self.verdicts) == MAX_INSTANCES_SHOWN
        return self.verdicts[-1].instance_row.instance.id if is_full else ""

    @property
    def has_passed_steps(self) -> bool:
        """Whether a plan would miss a step of the new version unless the administrator sends it there."""
        passed = (StepOutlook.PASSED, StepOutlook.IF_RETURNED)
        return any(group.code in passed for verdict in self.verdicts for group in verdict.steps)


@blueprint.get("/processes/<int:definition_id>/migrate")
@requires_role(ADMINISTRATOR)
@describe_route(_l("Migration options for running cases"), expect.RECORD_ADMINS)
def migration(definition_id: int) -> str:
    """Show the migration choices for a version, and whether each running plan can be migrated."""
    with reading() as read:
        return _render_page(read, read.deployments.get(definition_id), MigrationQuery(), MigrationForm())


@blueprint.post("/processes/<int:definition_id>/migrate")
@requires_role(ADMINISTRATOR)
@describe_route(_l("Migrate running cases to another version"), expect.RECORD_ADMINS.checked)
def migrate(definition_id: int) -> Response | tuple[str, int]:
    """Queue the chosen plans for a worker to migrate. Choices that the page did not preview are previewed first."""
    form = MigrationForm()
    chosen_ids = form.chosen_ids
    includes_unlisted = form.includes_unlisted
    with reading() as read:
        source = read.deployments.get(definition_id)
        target = _target_version(read, source, form)
        form.validate()
        plan = _build_plan(read, source, target, form) if target else None
        if plan is None:
            form.add_error("to", _("Choose a different target version."))
        elif form.only_previews:
            return _render_page(read, source, form, form), form.status
        elif form.previewed_plan not in ("", plan.id):
            form.add_error(
                "to", _("Your choices have changed, so nothing was migrated. Check this preview and confirm.")
            )
        elif not chosen_ids:
            form.add_error("run", _("Choose at least one case that can be migrated."))
        if plan is None or form.errors:
            return _render_page(read, source, form, form), form.status
        promises = _read_promises(read, plan, chosen_ids, form.promises)
    batch_options: dict[str, Any] = (
        {"without": set(form.shown_ids) - set(chosen_ids)} if includes_unlisted else {"only": chosen_ids}
    )
    batch_options["promises"] = promises
    try:
        transact(lambda uow: uow.migration_batches.begin(plan, **batch_options, reason=form.reason))
    except (InstanceNotFound, StateConflict):
        form.add_error("run", _("None of these cases runs on this version any more: nothing was changed."))
        with reading() as read:
            return _render_page(read, source, form, form), HTTPStatus.CONFLICT
    return redirect(url_for("processes.moved", definition_id=definition_id), code=303)


@blueprint.post("/processes/instances/<instance_id>/undo-migration")
@requires_role(ADMINISTRATOR)
@describe_route(_l("Withdraw a case's migration"), expect.RECORD_ADMINS)
def undo_migration(instance_id: str) -> Response:
    """Return a plan to its previous version, unless it has advanced since the migration."""
    batch_id = UndoAction().batch
    try:
        transact(lambda uow: uow.migrations.undo(instance_id, batch_id=batch_id))
        flash(_("The case is back in the previous version."), "done")
    except StateConflict as refusal:
        flash(describe_undo_refusal(refusal), "late")
    return redirect(url_for("processes.instance", instance_id=instance_id), code=303)


def _render_page(read: Reading, source: ProcessDefinition, choices: MigrationChoices, form: MigrationForm) -> str:
    page = _build_page(read, source, choices)
    return render_template(
        "processes/migration.html", page=page, only=choices.only, after=PreviewPageQuery().after, form=form
    )


# Building the migration plan


def _target_version(read: Reading, source: ProcessDefinition, form: MigrationChoices) -> ProcessDefinition | None:
    """Return the chosen version, by default the newest, or None if that is the source version."""
    target_id = form.to
    target = read.deployments.latest(source.key) if target_id is None else read.deployments.get(target_id)
    if target.key != source.key:
        abort(404)
    return None if target.id == source.id else target


def _build_plan(
    read: Reading, source: ProcessDefinition, target: ProcessDefinition, form: MigrationChoices
) -> MigrationPlan:
    """Return the proposed migration plan with the user's choices applied."""
    old = read.deployments.process(source.id)
    new = read.deployments.process(target.id)
    places = {
        step: place or None
        for step, place in form.places.items()
        if step in old.elements and place in {"", *new.elements}
    }
    times = {
        step: TimeChoice(choice)
        for step, choice in form.times.items()
        if step in new.elements and choice in set(TimeChoice)
    }
    approvals = {
        step: choice
        for step, choice in form.approvals.items()
        if (step in new.elements or step in old.elements) and choice in set(ApprovalChoice)
    }
    legal_bases = {step: basis for step, basis in form.legal_bases.items() if step in new.elements and basis}
    return read.migrations.propose(source.id, target.id).edited(places, times, approvals, legal_bases)


def _read_promises(
    read: Reading, plan: MigrationPlan, instance_ids: Iterable[str], previewed: Mapping[str, str]
) -> dict[str, MigrationPromise]:
    """Return the previewed result of each chosen case. If the form has none, use a fresh preview."""
    promises = {}
    for instance_id in instance_ids:
        if text := previewed.get(instance_id):
            try:
                promises[instance_id] = MigrationPromise.from_text(text)
            except InvalidArgument:
                abort(400)
            continue
        with suppress(InstanceNotFound):
            verdict = read.migrations.try_out(plan, instance_id)
            if verdict.moves:
                promises[instance_id] = verdict.promise
    return promises


# Building the page


def _build_page(read: Reading, source: ProcessDefinition, form: MigrationChoices) -> MigrationPage:
    versions = read.deployments.find(process_id=source.key, limit=VERSIONS_SHOWN)
    others = [version for version in versions if version.id != source.id]
    target = _target_version(read, source, form)
    if target is None:
        return MigrationPage(source, None, others)
    plan = _build_plan(read, source, target, form)
    instances = _running_instances(read, source, form)
    verdicts = [read.migrations.try_out(plan, instance.id) for instance in instances]
    steps = list(_steps_to_map(plan, verdicts, form))
    successors = read.migrations.successors(source.id, target.id)
    destinations = read.migrations.suggested_destinations(plan, verdicts)
    if suggested := {step: destination for step, destination in destinations.items() if step not in form.places}:
        plan = plan.edited(suggested)
        verdicts = [read.migrations.try_out(plan, instance.id) for instance in instances]
    old = read.deployments.process(source.id)
    new = read.deployments.process(target.id)
    default_mapping = read.migrations.propose(source.id, target.id).elements
    return MigrationPage(
        source=source,
        target=target,
        versions=others,
        step_choices=_step_choices((old, new), plan, steps, default_mapping=default_mapping, successors=successors),
        deadline_choices=_deadline_choices(new, plan, verdicts, form),
        approval_questions=approval_questions(plan, verdicts, element_names(old), element_names(new)),
        verdicts=_describe_verdicts(
            read,
            instances,
            verdicts,
            (element_names(old), element_names(new)),
            form,
            target_id=target.id,
            missing_values=MissingValueCheck(read, source.id, target.id),
        ),
        unlisted_count=max(0, count_running_instances(read, source.key).get(source.id, 0) - len(instances)),
        plan_id=plan.id,
    )


def _running_instances(read: Reading, source: ProcessDefinition, form: MigrationChoices) -> list[Instance]:
    """Return a page of a version's running plans, newest first, or only the one whose page has linked here."""
    if form.only:
        instance = read.instances.get(form.only)
        if instance.process_id != source.key:
            abort(404)
        return [instance]
    after = str(PreviewPageQuery().after or "") or None
    pages = (
        read.instances.find(definition_id=source.id, state=state, limit=MAX_INSTANCES_SHOWN, after=after)
        for state in _RUNNING_STATES
    )
    return sorted(chain.from_iterable(pages), key=lambda instance: -int(instance.id))[:MAX_INSTANCES_SHOWN]


def _step_choices(
    versions: tuple[Process, Process],
    plan: MigrationPlan,
    steps: Iterable[str],
    *,
    default_mapping: Mapping[str, str],
    successors: Mapping[str, str],
) -> list[MigrationChoice]:
    """Return the choices for these steps. Only a removed step can go to another step that both versions have."""
    old, new = versions
    names = distinct_element_names(old)
    targets = distinct_element_names(new)
    existing = set(default_mapping.values())
    choices = []
    for step in (old.elements[step_id] for step_id in dict.fromkeys(steps) if step_id in old.elements):
        chosen = plan.elements.get(step.id, "")
        offered = {
            element.id: targets[element.id]
            for element in new.elements.values()
            if element.id in (chosen, default_mapping.get(step.id), successors.get(step.id))
            or (element.kind is step.kind and element.id not in existing)
            or (element.kind is step.kind is ElementKind.USER_TASK and step.id not in default_mapping)
        }
        options = {"": _("nowhere: do not migrate cases at this step"), **offered}
        choices.append(MigrationChoice(f"{STEP_FIELD_PREFIX}{step.id}", names[step.id], chosen, options))
    return choices


def _steps_to_map(plan: MigrationPlan, verdicts: Iterable[MigrationVerdict], form: MigrationChoices) -> Iterator[str]:
    """Yield the steps that already have a choice, so that a refused one can be changed, and those where plans wait."""
    yield from form.places
    for verdict in verdicts:
        yield from (step for step, _place in verdict.steps if step in plan.elements)
        yield from (obstacle.element_id for obstacle in verdict.obstacles if obstacle.code in _UNMAPPED_STEP_OBSTACLES)


def _deadline_choices(
    new: Process, plan: MigrationPlan, verdicts: Iterable[MigrationVerdict], form: MigrationChoices
) -> list[MigrationChoice]:
    """Return a choice for each running deadline that the new version changes. All others are kept."""
    element_ids = {
        obstacle.to: None
        for verdict in verdicts
        for obstacle in verdict.obstacles
        if obstacle.code is ObstacleCode.TIME_UNDECIDED
    }
    element_ids |= dict.fromkeys(element_id for element_id in plan.times if element_id in form.times)
    names = element_names(new)
    options = {str(choice): label for choice, label in DEADLINE_CHOICE_LABELS.items()}
    return [
        MigrationChoice(
            f"{DEADLINE_FIELD_PREFIX}{element_id}", names[element_id], str(plan.times.get(element_id, "")), options
        )
        for element_id in element_ids
    ]


def _describe_verdicts(
    read: Reading,
    instances: Sequence[Instance],
    verdicts: Sequence[MigrationVerdict],
    names: tuple[Mapping[str, str], Mapping[str, str]],
    form: MigrationChoices,
    *,
    target_id: int,
    missing_values: MissingValueCheck,
) -> list[PlanPreview]:
    old, new = names

    def is_question(obstacle: Obstacle) -> bool:
        is_unplaced = obstacle.code is ObstacleCode.NO_PLACE and obstacle.element_id not in form.places
        return is_unplaced or obstacle.code in _QUESTIONS

    return [
        PlanPreview(
            instance_row=row,
            can_migrate=verdict.moves,
            reasons=list(dict.fromkeys(describe_obstacle(obstacle, old, new) for obstacle in verdict.obstacles)),
            deadline_changes=describe_deadline_changes(verdict.times, new),
            steps=group_steps_by_outlook(verdict, old, new),
            needs_choice=not verdict.moves and all(map(is_question, verdict.obstacles)),
            missing_values=missing_values.describe_missing(read, verdict),
            lost_answers=describe_lost_answers(read, verdict, target_id),
            promise=missing_values.promise(verdict).to_text() if verdict.moves else "",
        )
        for row, verdict in zip(build_instance_rows(read, instances), verdicts, strict=True)
    ]
