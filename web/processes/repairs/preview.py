"""Describes what a repair (an administrator's manual change to a running instance) would do, or has done.

For the tasks that the repair ends, administrators learn who has them and what their body (a committee or other
authority) last decided. For a corrected value, they learn what the instance has already derived from it and keeps:
assignees, due dates and paths. A verdict is the engine's preview of the repair, and the action `LEAVE_OUT` skips a
body's decision.
"""

from __future__ import annotations

import datetime as dt
from collections import Counter
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass
from typing import Final

from flask_babel import gettext as _

from saanphaen.engine import (
    Expression,
    Instance,
    InstanceState,
    Obstacle,
    ObstacleCode,
    Process,
    RepairAct,
    RepairPlan,
    RepairStep,
    RepairVerdict,
    Task,
    TaskFilter,
    Waiting,
    expressions_in,
)
from saanphaen.web.core.composition import Reading, composition, directory, evaluate
from saanphaen.web.core.display.instance_labels import element_names
from saanphaen.web.core.text import labels
from saanphaen.web.core.text.formatting import short_date
from saanphaen.web.core.text.translated_names import translated
from saanphaen.web.processes.migrations.labels import describe_deadline_changes
from saanphaen.web.processes.repairs.signatures import Signer, awaited_signers, describe_unsigned_submission
from saanphaen.web.processes.repairs.values import InstanceValues
from saanphaen.web.processes.text.expressions.instance_data import describe_instance_data, known_values_of_bundle
from saanphaen.web.processes.text.repairs import describe_repair_obstacle, describe_token_position, describe_waiting
from saanphaen.web.processes.text.step_order import steps_before
from saanphaen.workflows.organization.bodies import DecisionOutcome
from saanphaen.workflows.organization.roles import split_group
from saanphaen.workflows.plans.editions.lifecycle import find_document, get_document
from saanphaen.workflows.plans.editions.task_edition import editions_for_task
from saanphaen.workflows.plans.paper_records.external_decisions import remaining_review_bodies
from saanphaen.workflows.plans.queries.registers import DecisionView, decisions_of, latest_valid_decision
from saanphaen.workflows.plans.rules.paper_source import RECORD_LETTER

MAX_TASKS = 200
Values = Mapping[str, object]

MAX_SHOWN: Final = 100


@dataclass(frozen=True, slots=True)
class RepairSummary:
    """The effects of a planned or completed repair, as text."""

    possible: bool
    # Why the repair is not possible.
    reasons: Sequence[str]
    # The tasks and other waits that the repair ends.
    ended: Sequence[str]
    # The tasks and other waits that the repair starts.
    opened: Sequence[str]
    deadline_changes: Sequence[str]
    data: Sequence[str]
    ends_plan: bool  # The whole plan ends, not only a process that it has called.
    derived_state_warnings: Sequence[str] = ()  # What was derived from a corrected value and does not change.
    unsigned_warnings: Sequence[str] = ()  # Warnings about what the unit would submit without a signature.
    signers: Sequence[Signer] = ()  # The signers whom the repair would bypass.
    task_warnings: Sequence[str] = ()  # Warnings about the tasks that end.


def preview_repair_plan(plan: RepairPlan) -> RepairVerdict:
    """Calculate the effects of a repair. Permissions are checked only when the repair is applied."""
    return composition().engine.preview_repair(plan)


def summarize_repair(read: Reading, plan: RepairPlan, verdict: RepairVerdict) -> RepairSummary:
    """Describe a repair: whose work ends and begins, the due dates, and the data that changes."""
    instance = read.instances.get(plan.instance_id)
    names = element_names(read.deployments.process(instance.definition_id))
    groups = {group for waiting in (*verdict.ended, *verdict.opened) for group in _candidate_groups(waiting)}
    group_titles = directory().group_titles(read.session, groups) if groups else {}
    timed_steps = {time.element_id for time in verdict.times}
    skips_decision = any(step.act is RepairAct.LEAVE_OUT for step in plan.steps)
    bypasses_decision = skips_decision or any(
        obstacle.code is ObstacleCode.DECIDED_THERE for obstacle in verdict.obstacles
    )
    tasks = [read.tasks.get(waiting.task.id) for waiting in verdict.ended if waiting.task is not None]
    skipped_decisions = (
        [message for task in tasks for message in describe_skipped_decision(read, task)] if skips_decision else []
    )
    finishes = not verdict.obstacles and str(verdict.state) in {"completed", "cancelled"}
    ends = finishes and _is_whole_plan(read, instance)
    follows = [_describe_continuation(instance, skips_decision=skips_decision)] if finishes and not ends else []

    def describe_wait(waiting: Waiting, due: dt.datetime | None) -> str:
        return " · ".join(
            [
                describe_waiting(waiting.kind, describe_token_position(waiting.element_id, waiting.items, names), due),
                *(group_titles[group] for group in _candidate_groups(waiting)),
            ]
        )

    return RepairSummary(
        possible=verdict.possible,
        reasons=list(dict.fromkeys(_describe_obstacle(plan, obstacle, names) for obstacle in verdict.obstacles)),
        ended=[
            *(describe_wait(waiting, waiting.due_at) for waiting in verdict.ended),
            *_describe_cancelled_child_tasks(read, instance, verdict),
        ],
        opened=[
            describe_wait(waiting, None if waiting.element_id in timed_steps else waiting.due_at)
            for waiting in verdict.opened
        ]
        + follows,
        deadline_changes=describe_deadline_changes(verdict.times, names),
        data=[message for step in plan.steps for message in _describe_data_changes(read, instance, step, verdict)],
        ends_plan=ends,
        derived_state_warnings=correction_warnings(read, plan),
        unsigned_warnings=describe_unsigned_submission(
            read, instance, {waiting.element_id for waiting in verdict.ended}
        )
        if skips_decision
        else (),
        signers=awaited_signers(read, instance.id) if bypasses_decision else (),
        task_warnings=[*skipped_decisions, *describe_claims(read, tasks)],
    )


def _describe_continuation(instance: Instance, *, skips_decision: bool) -> str:
    """Describe what follows the end of a called process. The verdict covers only the repaired instance."""
    if skips_decision and instance.process_id == RECORD_LETTER[0]:
        return str(_("The planners get the task to announce the plan."))
    return str(_("This part is finished, and the process that started it continues."))


def _is_whole_plan(read: Reading, instance: Instance) -> bool:
    document = find_document(read.session, instance.business_key or "")
    return instance.parent_id is None or (document is not None and str(document.process_instance_id) == instance.id)


def _describe_cancelled_child_tasks(read: Reading, instance: Instance, verdict: RepairVerdict) -> Iterator[str]:
    """Describe the tasks that are cancelled in called processes, for call steps whose children all end."""
    calls = Counter(waiting.element_id for waiting in verdict.ended if waiting.kind == "child")
    children = read.instances.find(parent_id=instance.id, state=InstanceState.ACTIVE, limit=MAX_SHOWN) if calls else []
    running = Counter(child.parent_element_id for child in children)
    for child in children:
        if calls[child.parent_element_id or ""] >= running[child.parent_element_id]:
            for task in read.tasks.open_in(child.id, limit=MAX_SHOWN):
                offices = ", ".join(directory().group_titles(read.session, task.candidate_groups).values())
                yield " · ".join(filter(None, (_("The task “%(task)s” is cancelled", task=task.name), offices)))


def correction_warnings(read: Reading, plan: RepairPlan) -> list[str]:
    """Describe what the instance has derived from the values that a repair corrects, and will keep."""
    corrected = {name: new for step in plan.steps if step.act is RepairAct.SET for name, new in step.variables.items()}
    return describe_derived_state(read, read.instances.get(plan.instance_id), corrected) if corrected else []


def _describe_data_changes(read: Reading, instance: Instance, step: RepairStep, verdict: RepairVerdict) -> list[str]:
    """Describe the data that a repair step changes. A skipped step's answers use the labels of its form."""
    if not step.variables:
        return []
    values = InstanceValues.load(read, instance)
    if step.act is not RepairAct.SKIP:
        return values.changes(step.variables)
    skipped = next((waiting.element_id for waiting in verdict.ended), None)
    answers = describe_instance_data(
        step.variables, known_values_of_bundle(read.deployments.bundle(instance.definition_id)).results_of_step(skipped)
    )
    unlabelled = {variable.name: step.variables[variable.name] for variable in answers.unlabelled}
    return [*(f"{line.label}: {', '.join(line.texts)}" for line in answers.lines), *values.changes(unlabelled)]


def _describe_obstacle(plan: RepairPlan, obstacle: Obstacle, names: Mapping[str, str]) -> str:
    lacks_answer = obstacle.code is ObstacleCode.EXPRESSION_FAILED and any(
        step.act is RepairAct.SKIP and not step.variables for step in plan.steps
    )
    if not lacks_answer:
        return describe_repair_obstacle(obstacle, names)
    return str(
        _(
            "“%(step)s” needs data that this case does not have. Fill in the skipped step's answer above, or correct "
            "the data first.",
            step=names.get(obstacle.element_id, obstacle.element_id),
        )
    )


def _candidate_groups(waiting: Waiting) -> Sequence[str]:
    return waiting.task.candidate_groups if waiting.task is not None else ()


def describe_claims(read: Reading, tasks: Sequence[Task]) -> list[str]:
    """Describe who has claimed any of these tasks."""
    claims = [(task.name, task.assignee) for task in tasks if task.assignee]
    names = directory().names_then(read.session, {assignee for _name, assignee in claims})
    return [
        _("%(who)s has claimed “%(task)s” and may be working on it.", who=names.shown(assignee, read.now), task=name)
        for name, assignee in dict.fromkeys(claims)
    ]


def describe_skipped_decision(read: Reading, task: Task) -> Iterator[str]:
    """Describe the editions that a skipped task would have decided on, and its body's last decisions.

    For an agenda of several plans, only those that the body did not consent to are listed.
    """
    # This step records the letter with the result of the national review, so it stands for several bodies.
    if (task.process_id, task.element_id) == RECORD_LETTER:
        ahead = remaining_review_bodies(get_document(read.session, task.business_key or ""))
        names = ", ".join(labels.label(labels.BODIES, body) for body in ahead)
        yield _("The review of each of these bodies is recorded as skipped: %(bodies)s", bodies=names)
        return
    editions = editions_for_task(read.session, task)
    bodies = {split_group(group)[0] for group in task.candidate_groups}
    plans = composition().panels.subjects(read, sorted(editions))
    for key, number in editions.items():
        decisions = decisions_of(read.session, get_document(read.session, key))
        last_decision = latest_valid_decision(
            [decision for decision in decisions if decision.edition and decision.outcome != DecisionOutcome.SKIPPED],
            bodies,
        )
        if len(editions) == 1 or (last_decision is not None and not last_decision.consents):
            prefix = f"{plans[key].title}: " if key != task.business_key else ""
            yield prefix + _("Edition %(number)s continues without “%(task)s”.", number=number, task=task.name)
            if last_decision is not None:
                yield _describe_last_decision(last_decision)


def _describe_last_decision(decision: DecisionView) -> str:
    sentence = _(
        "The last decision of %(body)s on this plan was “%(outcome)s”, on edition %(number)s (%(date)s).",
        body=labels.label(labels.BODIES, decision.body),
        outcome=labels.decision_outcome_label(decision),
        number=decision.edition,
        date=short_date(decision.meeting_date or decision.at),
    )
    return " ".join(
        filter(None, (labels.closed_up(sentence, decision.body), decision.comment and f"“{decision.comment}”"))
    )


def describe_derived_state(read: Reading, instance: Instance, corrected: Values) -> list[str]:
    """Describe what would have differed with the corrected values, and how to fix it."""
    process = read.deployments.process(instance.definition_id)
    current_steps = list(dict.fromkeys(token.element_id for token in read.instances.tokens(instance.id)))
    warnings = [
        *_warn_of_unread_values(read, instance, process, corrected),
        *_warn_of_overwritten_values(process, current_steps, corrected),
    ]
    for listed_task in read.tasks.find(TaskFilter(instance_id=instance.id), limit=MAX_TASKS):
        settings = process.elements[listed_task.element_id].user_task
        if settings is None:
            continue
        expressions = (settings.candidate_groups, settings.candidate_users, settings.assignee, settings.due_date)
        if any(_reads_any(expression, corrected) for expression in expressions):
            task = read.tasks.get(listed_task.id)
            changed = [_result_changes(expression, task.variables, corrected) for expression in expressions]
            # The last expression is the due date. The others choose the assignees.
            if any(changed[:-1]):
                warnings += _describe_assignee_effect(read, task, settings.candidate_groups, corrected)
            if changed[-1]:
                warnings.append(
                    _("The due date of “%(step)s” was taken from this value, and stays.", step=translated(task.name))
                )
    names = element_names(process)
    for step in dict.fromkeys(earlier for current in current_steps for earlier in steps_before(process, current)[1:]):
        conditions = (process.flows[flow].condition for flow in process.elements[step].outgoing)
        if any(_result_changes(expression, instance.variables, corrected) for expression in conditions):
            warning = _(
                "The path at “%(step)s” depends on this value. A path that was taken there stays; to change it, move "
                "the case to another step afterwards.",
                step=names.get(step, step),
            )
            warnings.append(warning)
    return list(dict.fromkeys(warnings))


def _warn_of_unread_values(read: Reading, instance: Instance, process: Process, corrected: Values) -> Iterator[str]:
    """Warn of new variables that the version never names, unless a called process gets all variables."""
    if any(element.call and element.call.propagate_all_parent_variables for element in process.elements.values()):
        return
    files = read.deployments.bundle(instance.definition_id).files.values()
    texts = [text for _at, _place, text in expressions_in(process)]
    texts += [file.content.decode(errors="replace") for file in files if file.kind != "diagram"]
    for name in corrected:
        if name not in instance.variables and not any(name in text for text in texts):
            yield _(
                "No condition, step, form or table of this process reads “%(name)s”: this does not affect the case's "
                "path. Check the name; to continue without a step, skip that step.",
                name=name,
            )


def _warn_of_overwritten_values(process: Process, current_steps: Sequence[str], corrected: Values) -> Iterator[str]:
    names = element_names(process)
    for step in current_steps:
        for output in process.elements[step].outputs:
            if output.target in corrected and not _reads_any(output.source, corrected):
                yield _(
                    "Completing “%(step)s” will overwrite this correction.",
                    step=names.get(step, step),
                )


def _describe_assignee_effect(read: Reading, task: Task, groups: Expression | None, corrected: Values) -> Iterator[str]:
    """Describe who has a task, and who would have it with the corrected values."""
    evaluated = (
        evaluate(groups.text, {**task.variables, **corrected}) if groups is not None and groups.is_feel else None
    )
    new_groups = [
        group for group in (evaluated if isinstance(evaluated, list) else [evaluated]) if isinstance(group, str)
    ]
    if set(new_groups) == set(task.candidate_groups) and not _result_changes(groups, task.variables, corrected):
        new_groups = []
    titles = directory().group_titles(read.session, {*new_groups, *task.candidate_groups})
    if new_groups and not (task.candidate_groups or task.candidate_users or task.assignee):
        new_titles = ", ".join(titles[group] for group in new_groups)
        yield _(
            "“%(step)s” has had no assignee so far: with this value it goes to %(new)s.",
            step=translated(task.name),
            new=new_titles,
        )
        return
    yield _(
        "The assignee of “%(step)s” was taken from this value: the task stays with %(old)s. To give it to %(new)s, "
        "choose “Repeat a step” for this step afterwards.",
        step=task.name,
        old=", ".join(titles[group] for group in task.candidate_groups) or _("the current assignee"),
        new=", ".join(titles[group] for group in new_groups) or _("the new assignee"),
    )


def _reads_any(expression: Expression | None, values: Values) -> bool:
    return expression is not None and expression.is_feel and any(name in expression.text for name in values)


def _result_changes(expression: Expression | None, variables: Values, corrected: Values) -> bool:
    if expression is None or not _reads_any(expression, corrected):
        return False
    return evaluate(expression.text, variables) != evaluate(expression.text, {**variables, **corrected})
