"""Builds the repair page from an instance's current steps, values, deadlines and incidents.

A repair is an administrator's manual change to a running process instance, and a verdict is the engine's preview of it.
A token marks a step at which the instance currently is. At a decision step, a committee or signer decides, so the
administrator cannot supply its answers.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass

from flask import render_template
from flask_babel import gettext as _
from flask_login import current_user

from saanphaen.engine import (
    ElementKind,
    Incident,
    Instance,
    Job,
    ObstacleCode,
    Process,
    RepairVerdict,
    Token,
)
from saanphaen.web.core.composition import Reading
from saanphaen.web.core.display.diagrams import InstancePosition, Step, find_instance_position, steps_of
from saanphaen.web.core.display.instance_labels import (
    describe_incident,
    distinct_element_names,
    element_names,
    stuck_elements,
    title_of_plan_or_instance,
)
from saanphaen.web.core.task_forms.process_variables import KIND_NAMES, Variable, describe_variables
from saanphaen.web.core.text.formatting import date_time
from saanphaen.web.processes.migrations.labels import DEADLINE_CHOICE_LABELS
from saanphaen.web.processes.migrations.views import MigrationChoice
from saanphaen.web.processes.repairs.forms import TIME_FIELD_PREFIX, InstanceRepairForm
from saanphaen.web.processes.repairs.preview import MAX_SHOWN, RepairSummary, summarize_repair
from saanphaen.web.processes.repairs.signatures import Signer, awaited_signers
from saanphaen.web.processes.repairs.skipped_answers import SkippedStepForm, build_skipped_step_forms
from saanphaen.web.processes.repairs.values import EditableValue, InstanceValues
from saanphaen.web.processes.tasks.assignees import describe_task_holders
from saanphaen.web.processes.text.repairs import REPAIR_ACTION_LABELS, describe_token_position
from saanphaen.workflows.organization.safeguards.two_person_rule import is_exempt_from_approval
from saanphaen.workflows.plans.access.masked_variables import masked_variables
from saanphaen.workflows.plans.signing.decision_steps import ReservedDecisionSteps
from saanphaen.workflows.processes.definitions import legal_bases
from saanphaen.workflows.processes.deploy_rules.required_steps import legally_protected_steps
from saanphaen.workflows.processes.repairs import needs_second_approver


@dataclass(frozen=True, slots=True)
class TokenOption:
    """A token of the instance, as an option that the administrator can select."""

    token: Token
    name: str  # The step and, for a multi-instance step, the item.
    details: Sequence[str]  # The enclosing sub-process, who has the task, and since when.


@dataclass(frozen=True, slots=True)
class RepairPage:
    """Everything that the page shows apart from the user's input."""

    instance: Instance
    title: str
    # The step names by ID.
    names: Mapping[str, str]
    tokens_by_step: Mapping[str, Sequence[TokenOption]]
    skipped_step_forms: Mapping[str, SkippedStepForm]
    steps: Sequence[Step]
    current_position: InstancePosition
    incidents: Sequence[tuple[Incident, str]]
    variables: Sequence[Variable]
    values: Sequence[EditableValue]
    deadline_choices: Sequence[MigrationChoice]
    repair_description: RepairSummary | None
    revision: int
    needs_approval: bool
    is_sole_administrator: bool  # No second administrator is available.
    decision_step_names: Sequence[str]  # The names of the current steps that are decision steps.
    signers: Sequence[Signer]


def render_repair_page(
    read: Reading, instance_id: str, form: InstanceRepairForm, verdict: RepairVerdict | None = None
) -> str:
    """Render the repair page with the user's input and, given a verdict, the preview."""
    instance = read.instances.get(instance_id)
    process = read.deployments.process(instance.definition_id)
    names = distinct_element_names(process)
    tokens = read.instances.tokens(instance_id)
    incidents = read.incidents.find(instance_id=instance_id, limit=MAX_SHOWN)
    tasks = read.tasks.named([token.task for token in tokens if token.task])
    page = RepairPage(
        instance=instance,
        title=title_of_plan_or_instance(read, instance),
        names=names,
        tokens_by_step=_group_by_step(
            _token_options(process, tokens, describe_task_holders(read, list(tasks.values())), names)
        ),
        skipped_step_forms=forms_of_skippable_steps(read, instance_id, form),
        steps=steps_of(read.deployments.xml(instance.definition_id), instance.process_id),
        current_position=find_instance_position(read, instance_id, late=stuck_elements(incidents)),
        incidents=_retryable_incidents(
            read.jobs.find(instance_id=instance_id, limit=MAX_SHOWN), incidents, tokens, names
        ),
        variables=describe_variables(masked_variables(instance.process_id, instance.variables)),
        values=InstanceValues.load(read, instance).lines(read, form),
        deadline_choices=_deadline_choices(form, verdict, names),
        repair_description=summarize_repair(read, form.plan(instance_id), verdict) if verdict is not None else None,
        revision=verdict.revision if verdict is not None else 0,
        needs_approval=verdict is not None and needs_second_approver(read.session, form.plan(instance_id)),
        is_sole_administrator=is_exempt_from_approval(read.session, current_user.person_id),
        signers=awaited_signers(read, instance_id),
        decision_step_names=[
            names[step]
            for step in sorted(decision_step_ids(read, instance_id) & {token.element_id for token in tokens})
        ],
    )
    previewed_key = form.preview_key(instance_id) if verdict is not None else ""
    return render_template(
        "processes/repair.html",
        page=page,
        typed=form,
        action_labels=REPAIR_ACTION_LABELS,
        kinds=KIND_NAMES,
        time_choices=DEADLINE_CHOICE_LABELS,
        previewed_key=previewed_key,
        now=read.now,
        legal_bases=legal_bases(),
    )


def _retryable_incidents(
    jobs: Sequence[Job], incidents: Sequence[Incident], tokens: Sequence[Token], names: Mapping[str, str]
) -> list[tuple[Incident, str]]:
    """Return the incidents that can be retried, each with a label naming its step, item and error."""
    items_by_token = {token.id: token.items for token in tokens}
    items_by_job = {job.id: items_by_token.get(job.token or "", ()) for job in jobs}
    retryable: list[tuple[Incident, str]] = []
    for incident in incidents:
        if incident.job_id is not None:
            place = describe_token_position(incident.element_id or "", items_by_job.get(incident.job_id, ()), names)
            retryable.append((incident, f"{place}: {describe_incident(incident)}"))
    return retryable


def _token_options(
    process: Process, tokens: Sequence[Token], holders: Mapping[str, str], names: Mapping[str, str]
) -> list[TokenOption]:
    """Return the tokens that a repair can act on.

    Boundary events and event sub-processes are omitted, because they follow the step that they belong to.
    """
    options = []
    for token in tokens:
        element = process.elements[token.element_id]
        if element.kind is ElementKind.BOUNDARY_EVENT or element.triggered_by_event:
            continue
        place = describe_token_position(token.element_id, token.items, names)
        name = _("%(step)s (all of them)", step=place) if token.whole else place
        details = [_("part of “%(step)s”", step=names[element.scope])] if element.scope in names else []
        holder = holders.get(token.task or "", "")
        if holder and holder not in token.items:
            details.append(holder)
        if token.since:
            details.append(_("since %(when)s", when=date_time(token.since)))
        options.append(TokenOption(token, name, details))
    return options


def _group_by_step(options: Sequence[TokenOption]) -> dict[str, list[TokenOption]]:
    options_by_step: dict[str, list[TokenOption]] = {}
    for option in options:
        options_by_step.setdefault(option.token.element_id, []).append(option)
    return options_by_step


def forms_of_skippable_steps(
    read: Reading, instance_id: str, form: InstanceRepairForm, *, only_chosen: bool = False
) -> dict[str, SkippedStepForm]:
    """Return the answer forms for skipping an instance's current steps, except decision steps."""
    instance = read.instances.get(instance_id)
    decision_steps = decision_step_ids(read, instance_id)
    tokens = [
        token
        for token in read.instances.tokens(instance_id)
        if token.element_id not in decision_steps and (not only_chosen or token.id in form.tokens)
    ]
    names = element_names(read.deployments.process(instance.definition_id))
    return build_skipped_step_forms(
        read, instance, tokens, names, submitted=form.answers, earlier_answers=form.skipped_answers
    )


def decision_step_ids(read: Reading, instance_id: str) -> frozenset[str]:
    """Return the IDs of the decision steps in an instance's version."""
    process = read.deployments.process(read.instances.get(instance_id).definition_id)
    return ReservedDecisionSteps(legally_protected_steps).tasks(process).union(read.repairs.deciding_calls(instance_id))


def steps_with_undecided_deadline(verdict: RepairVerdict) -> list[str]:
    """Return the steps for which the user has not yet chosen whether the deadline restarts."""
    return [obstacle.element_id for obstacle in verdict.obstacles if obstacle.code is ObstacleCode.TIME_UNDECIDED]


def _deadline_choices(
    form: InstanceRepairForm, verdict: RepairVerdict | None, names: Mapping[str, str]
) -> list[MigrationChoice]:
    """Return a choice for each deadline that the repair would restart."""
    steps = dict.fromkeys(form.times)
    if verdict is not None:
        steps = dict.fromkeys([*(step for step in steps if step in names), *steps_with_undecided_deadline(verdict)])
    options = {str(choice): label for choice, label in DEADLINE_CHOICE_LABELS.items()}
    return [
        MigrationChoice(f"{TIME_FIELD_PREFIX}{step}", names[step], str(form.times.get(step, "")), options)
        for step in steps
        if step in names
    ]
