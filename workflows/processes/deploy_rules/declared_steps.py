"""Refuses a version of a shipped process that breaks the contract which its feature declares.

Offices may edit the processes that the application ships. A contract names the feature's actions, each of which a step
performs, and can require their order and roles. A case is one instance of the process, and `CasePaths` computes which
steps it can reach.

A refusal or a time limit may end a case before a required step.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from functools import cache
from typing import TYPE_CHECKING, Final

from saanphaen.engine import Problem, Rule
from saanphaen.workflows.organization.assignees import FEATURE_PROCESSES
from saanphaen.workflows.processes.contracts import (
    ACTION,
    Action,
    Contract,
    FixedRole,
    NotFollowedBy,
    Reason,
    Required,
    Requirement,
    shipped_process,
)
from saanphaen.workflows.processes.definitions import bundle
from saanphaen.workflows.processes.deploy_rules.case_paths import CasePaths
from saanphaen.workflows.processes.deploy_rules.lost_results import answers_in, names_read

if TYPE_CHECKING:
    from saanphaen.engine import Definitions, Element, Process

NEEDED_STEP_MISSING: Final = Rule(
    "needed_step_missing",
    "This process needs the step `{name}`, but this version does not have it. {why}",
    "Undo the removal, or give its action to another task.",
)
NEEDED_STEP_SKIPPED: Final = Rule(
    "needed_step_skipped",
    "A case can reach `{other}` without passing `{name}`. {why}",
    "Restore the order of the steps, or remove the condition or flow that leads around this step.",
)
NEEDED_STEP_SKIPPED_TO_END: Final = Rule(
    "needed_step_skipped_to_end",
    "A case that nobody has refused can end without passing `{name}`. {why}",
    "Remove the condition or flow that leads around this step.",
)
REFUSAL_IGNORED: Final = Rule(
    "refusal_ignored",
    "A case can reach `{other}` although `{name}` did not approve it. {why}",
    "Let only the approving outcome lead on.",
)
STEP_TOO_LATE: Final = Rule(
    "step_too_late",
    "A case can come to `{other}` after `{name}`. {why}",
    "Remove the flow that leads there. To have this step checked first, put the approval before it.",
)
ROLE_FIXED: Final = Rule(
    "role_fixed",
    "The step `{name}` cannot go to another role. {why}",
    "Restore its role. To involve another role, insert an approval.",
)
ACTION_UNKNOWN: Final = Rule(
    "action_unknown",
    "This step cannot have the action `{value}`.",
    "Choose the action from the list. The tasks of this process can have: {known}.",
)
ACTION_ANSWER_MISSING: Final = Rule(
    "action_answer_missing",
    "The action of `{name}` records the answer `{value}`, but the form of this step does not ask for it.",
    "Put that field back into the form.",
)
ACTION_OUTCOME_UNKNOWN: Final = Rule(
    "action_outcome_unknown",
    "The action of `{name}` cannot record the outcome `{value}`.",
    "Use only these values: {known}. Put other outcomes in a separate approval step.",
)
ACTION_REPEATED: Final = Rule(
    "action_repeated",
    "The action of `{name}` records one answer, but this version runs the step several times.",
    "Remove the repetition. To ask a second person, insert an approval.",
)
PROCESS_CLOSED: Final = Rule(
    "process_closed",
    "This process can have no steps. {why}",
    "Remove this step.",
)
DECLARED_STEP_RULES: Final = (
    NEEDED_STEP_MISSING,
    NEEDED_STEP_SKIPPED,
    NEEDED_STEP_SKIPPED_TO_END,
    REFUSAL_IGNORED,
    STEP_TOO_LATE,
    ROLE_FIXED,
    ACTION_UNKNOWN,
    ACTION_ANSWER_MISSING,
    ACTION_OUTCOME_UNKNOWN,
    ACTION_REPEATED,
    PROCESS_CLOSED,
)


@dataclass(frozen=True, slots=True)
class Breach:
    """One way in which a diagram breaks its contract. `step` is empty if the step concerned is gone."""

    rule: Rule
    step: str
    action: Action | None = None
    reason: Reason | None = None
    other: str = ""  #: The ID of the step that comes too early or too late.
    facts: Mapping[str, str] = field(default_factory=dict)


class DeclaredSteps:
    """Checks the shipped processes in a file against their contracts (engine.DefinitionRule)."""

    def __init__(self, contracts: Mapping[str, Contract]) -> None:
        self._contracts = contracts

    def __call__(self, definitions: Definitions, resources: Mapping[str, bytes]) -> Sequence[Problem]:
        """Return a problem for each breach, at the step concerned."""
        return [
            _problem(breach, contract, process, definitions.file)
            for process in definitions.processes
            if (contract := self._contracts.get(process.id))
            for breach in breaches(CasePaths(contract, process, resources))
        ]


def breaches(paths: CasePaths) -> Iterator[Breach]:
    """Yield the first breach of each requirement, and the steps that cannot perform the action that they name."""
    requirement_breaches = [
        breach for requirement in paths.contract.requirements if (breach := _breach(paths, requirement))
    ]
    missing = {breach.action: breach for breach in requirement_breaches if breach.rule is NEEDED_STEP_MISSING}
    yield from missing.values() or requirement_breaches  # the other breaches mostly follow from a missing step
    yield from _action_breaches(paths)
    # `closed` holds the reason why a process may have no steps between its start and its end.
    if reason := paths.contract.closed:
        steps = (step for step in paths.process.elements.values() if step.incoming and step.outgoing)
        yield from (Breach(PROCESS_CLOSED, step.id, reason=reason) for step in steps)


def _breach(paths: CasePaths, requirement: Requirement) -> Breach | None:
    match requirement:
        case Required():
            return order_breach(paths, requirement) or _refusal_breach(paths, requirement)
        case NotFollowedBy():
            return _not_followed_by_breach(paths, requirement)
        case FixedRole():
            return _role_breach(paths, requirement)


def order_breach(paths: CasePaths, required: Required) -> Breach | None:
    """Return a breach if a case can bypass a required step."""
    if required.only_with and required.only_with not in paths.process.elements:
        return None
    action = required.action
    reason = required.reason
    steps = paths.steps(action)
    later = paths.steps(*required.before)
    for case in required.when:
        reached = paths.reached_without(action, case, required.after)
        too_early = next((step for step in later if step in reached), "")
        if not too_early and not (required.to_finish and paths.can_finish_without(action, case, required.after)):
            continue
        if not steps:
            return Breach(NEEDED_STEP_MISSING, "", action, reason, too_early)
        return Breach(
            NEEDED_STEP_SKIPPED if too_early else NEEDED_STEP_SKIPPED_TO_END, steps[0], action, reason, too_early
        )
    return None


def _refusal_breach(paths: CasePaths, required: Required) -> Breach | None:
    """Return a breach if a case can reach a later step although the required step did not approve it."""
    cases = paths.contract.cases if required.approved else ()
    reached = {step for case in cases for step in paths.reached_when_refused(required.action, case)}
    for step in paths.steps(*required.before):
        if step in reached:
            return Breach(REFUSAL_IGNORED, paths.steps(required.action)[0], required.action, required.reason, step)
    return None


def _not_followed_by_breach(paths: CasePaths, requirement: NotFollowedBy) -> Breach | None:
    action = requirement.action
    outcomes = requirement.outcomes
    reached = paths.reached_after_outcomes(action, outcomes) if outcomes else paths.reached_after(action)
    for step in paths.steps(*requirement.actions):
        if step in reached:
            return Breach(STEP_TOO_LATE, paths.steps(action)[0], action, requirement.reason, step)
    return None


def _role_breach(paths: CasePaths, requirement: FixedRole) -> Breach | None:
    """Compare the assignment with the shipped one, and also what can change the variables that it reads."""
    action = requirement.action
    shipped = _assignment(paths.contract.shipped_step(action))
    names = {name for expression in shipped for name in names_read(expression)}
    usual_writers = _shipped_paths(paths.contract).writers(action.step, names)
    for step in paths.steps(action):
        if _assignment(paths.process.elements[step]) != shipped or paths.writers(step, names) - usual_writers:
            return Breach(ROLE_FIXED, step, action, requirement.reason)
    return None


@cache
def _shipped_paths(contract: Contract) -> CasePaths:
    return CasePaths(contract, shipped_process(contract.process_id), bundle(contract.process_id))


def _assignment(step: Element) -> tuple[str, ...]:
    task = step.user_task
    settings = (task.candidate_groups, task.assignee, task.candidate_users) if task else ()
    return tuple(" ".join(setting.text.split()) if setting else "" for setting in settings)


def _action_breaches(paths: CasePaths) -> Iterator[Breach]:
    contract = paths.contract
    task_actions = [action for action in contract.actions if contract.shipped_step(action).user_task is not None]
    names = [action.name for action in task_actions]
    for step in paths.process.elements.values():
        name = step.properties.get(ACTION)
        if name and (step.user_task is None or name not in names):
            yield Breach(ACTION_UNKNOWN, step.id, facts={"value": name, "known": ", ".join(names)})
    for action in task_actions:
        for step_id in paths.steps(action):
            yield from _task_breaches(paths, action, step_id)


def _task_breaches(paths: CasePaths, action: Action, step: str) -> Iterator[Breach]:
    """Yield a breach for each mismatch between a task's answers and its action."""
    task = paths.process.elements[step].user_task
    form = paths.forms.get(task.form_id or "") if task else None
    # A missing form is reported elsewhere.
    for key in sorted(set(action.answers).difference(answers_in(form))) if form else ():
        yield Breach(ACTION_ANSWER_MISSING, step, action, facts={"value": key})
    for outcome in paths.outcomes(step) if action.outcomes else ():
        if outcome not in action.outcomes:
            facts = {"value": str(outcome), "known": ", ".join(action.outcomes)}
            yield Breach(ACTION_OUTCOME_UNKNOWN, step, action, facts=facts)
    if paths.contract.process_id in FEATURE_PROCESSES and any(
        element.multi_instance or element.standard_loop for element in paths.with_scopes(step)
    ):
        yield Breach(ACTION_REPEATED, step, action)


def _problem(breach: Breach, contract: Contract, process: Process, file: str) -> Problem:
    element = process.elements.get(breach.step) or process
    facts = dict(breach.facts)
    if breach.action:
        facts["name"] = step_name(process, breach.step) if breach.step else contract.title(breach.action)
    if breach.other:
        facts["other"] = step_name(process, breach.other)
    if breach.reason:
        facts |= {"why": breach.reason.english, "why_th": breach.reason.thai}
    return breach.rule.problem(element_id=element.id, file=file, line=element.line, **facts)


def step_name(process: Process, step: str) -> str:
    """Return the name of a step on one line."""
    return " ".join((process.elements[step].name or step).split())
