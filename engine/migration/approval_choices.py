"""Applies a plan's choices for the approvals that a migration would pass, and for an instance that it would end.

The instance is in memory, and has been reloaded in its new version. To go back, the tokens beyond the approval are
cancelled and a new one starts at the approval, or at the finished sub-process that contains it.
"""

from __future__ import annotations

from collections.abc import Collection, Iterator, Mapping
from dataclasses import dataclass, field
from typing import Any, Final

from saanphaen.engine.bpmn.model import ElementKind
from saanphaen.engine.interpreter.contract import StepFailed, WaitKind
from saanphaen.engine.interpreter.scheduler import RunningInstance
from saanphaen.engine.interpreter.spiffworkflow import AT_A_JOIN, Token
from saanphaen.engine.migration.endings import may_end_at_once
from saanphaen.engine.migration.passed_approvals import JOINS, Past, Way
from saanphaen.engine.migration.plan import ApprovalChoice, Obstacle, ObstacleCode
from saanphaen.engine.migration.positions import TokenPosition, token_position, token_positions
from saanphaen.engine.migration.reachable_states import ReachableStates, TooManyWays
from saanphaen.engine.migration.route import Route
from saanphaen.engine.migration.settled_conditions import Evaluate
from saanphaen.engine.migration.version_analysis import VersionAnalysis

# An undo could not restore a cancelled call or the work of another system.
_IRREVERSIBLE_WAITS: Final = frozenset({WaitKind.CHILD, WaitKind.JOB})
# These elements start within the migration, because an undo can take back all that they do.
_REVERSIBLE_ELEMENTS: Final = JOINS | {
    ElementKind.USER_TASK,
    ElementKind.SUB_PROCESS,
    ElementKind.START_EVENT,
    ElementKind.EXCLUSIVE_GATEWAY,
}
_MAX_STARTED_ELEMENTS: Final = 1_000


@dataclass(slots=True)
class ApprovalOutcome:
    """What becomes of the approvals that one instance would pass. IDs are those of the new version."""

    undecided: list[Obstacle] = field(default_factory=list)
    passed: list[str] = field(default_factory=list)  # The undecided and the skipped approvals.
    skipped: list[str] = field(default_factory=list)
    left_behind: list[str] = field(default_factory=list)  # Those passed that the old version still has ahead.
    returns: list[tuple[str, str]] = field(default_factory=list)  # Each cancelled step and where the instance goes.
    returned_to: list[str] = field(default_factory=list)
    final_steps: list[str] = field(default_factory=list)  # The removed steps, by old ID, without which it may end.


@dataclass(frozen=True, slots=True)
class ApprovalCheck:
    """What the check of one instance needs besides its state."""

    old: VersionAnalysis
    new: VersionAnalysis
    choices: Mapping[str, ApprovalChoice]
    taken_flows: Mapping[str, int]


class ApprovalChoices:
    """Finds the approvals that one instance would pass, and sends it back to those for which the plan says so."""

    def __init__(self, instance: RunningInstance, route: Route, check: ApprovalCheck, evaluate: Evaluate) -> None:
        self.outcome = ApprovalOutcome()
        self.obstacles: list[Obstacle] = []
        self._instance = instance
        self._route = route
        self._check = check
        self._evaluate = evaluate

    def apply(self, old_positions: frozenset[TokenPosition], redirected: Collection[tuple[str, str]]) -> None:
        """Fill in the outcome and the obstacles. `redirected` has the removed steps that the migration cancels."""
        check = self._check
        choices = check.choices
        old = check.old
        # A step that the instance did in an earlier round, and was to do again, is not done.
        to_repeat = old.paths.elements_ahead(old_positions, old.paths.send_back_edges)
        to_repeat -= {position.element_id for position in old_positions if position.started}
        tokens = self._instance.index.values()
        origins = self._route.origins
        partly_finished = {origins[token.task_spec.element.id] for token in tokens if _has_finished_items(token)}
        past = Past(old.process, self._route.entered.keys() - to_repeat, check.taken_flows, partly_finished)
        # Whatever the instance has passed in its own version, such as a step skipped earlier, is not asked again.
        old_way = Way(old, old_positions, past, {step: step for step in old.process.elements}, self._evaluate)
        settled = {self._route.places.get(step) for step in old_way.passed_approvals()}
        tried: set[str] = set()
        while True:
            way = Way(check.new, token_positions(self._instance), past, origins, self._evaluate)
            passed = [step for step in way.passed_approvals() if step not in settled]
            step = next((step for step in passed if choices.get(step) is ApprovalChoice.GO_BACK), None)
            if step is None:
                break
            if step in tried or not self._go_back(way, way.outermost(step)):
                self.obstacles.append(Obstacle(ObstacleCode.CANNOT_GO_BACK, to=step))
                return
            tried.add(step)
        self.outcome.passed = passed
        self.outcome.left_behind = [step for step in passed if origins.get(step) in to_repeat]
        self.outcome.skipped = [step for step in passed if step in choices]
        self.outcome.undecided = [
            Obstacle(ObstacleCode.APPROVAL_UNDECIDED, to=step) for step in passed if step not in choices
        ]
        self._check_ending(redirected)

    def start_steps(self) -> None:
        """Start the steps to which the instance has gone back, so that the preview shows their tasks."""
        if not self.outcome.returned_to:
            return
        try:
            self._instance.run_only(_REVERSIBLE_ELEMENTS, _MAX_STARTED_ELEMENTS)
        except StepFailed as failure:
            self.obstacles.append(Obstacle(ObstacleCode.EXPRESSION_FAILED, "", failure.element_id, failure.message))

    def _check_ending(self, redirected: Collection[tuple[str, str]]) -> None:
        positions = token_positions(self._instance)
        arriving = {position.element_id for position in positions if not position.started}
        for step, destination in redirected:
            if destination in arriving and may_end_at_once(self._check.new, positions, destination, self._evaluate):
                if self._check.choices.get(step) is ApprovalChoice.SKIP:
                    self.outcome.final_steps.append(step)
                else:
                    self.outcome.undecided.append(Obstacle(ObstacleCode.WOULD_END, step, destination))

    def _go_back(self, way: Way, target: str) -> bool:
        """Send each running copy of the target's scope back to it, and return whether that was possible."""
        process = self._check.new.process
        scope = process.elements[target].scope
        workflows = [workflow for workflow in self._instance.workflows() if workflow.spec.name == scope]
        self.outcome.returned_to.append(target)
        return all(self._go_back_in(workflow, way, target) for workflow in workflows)

    def _go_back_in(self, workflow: Any, way: Way, target: str) -> bool:
        instance = self._instance
        paths = self._check.new.paths
        tokens = _step_tokens(workflow)
        restarted = [token for token in tokens if token.task_spec.element.id == target and _has_finished_items(token)]
        if not restarted and any(target in paths.following(token.task_spec.element.id) for token in tokens):
            return True  # This iteration has not passed the step.
        cancelled = [
            token
            for token in tokens
            if way.leads_to(target, token_position(token)) or token.task_spec.element.id not in way.elements
        ]
        affected = [descendant for token in cancelled for descendant in instance.subtree(token)]
        if any(token.wait in _IRREVERSIBLE_WAITS or token.id in instance.parked for token in affected):
            return False
        left_ids = [token.task_spec.element.id for token in cancelled]
        step_ids = [token.task_spec.element.id for token in cancelled if not token.task_spec.joins]
        self.outcome.returns += [(step_id, target) for step_id in step_ids]
        for token in cancelled:
            if token.state == AT_A_JOIN:
                token.task_spec.leave_line(token)
            instance.terminate(token)
        instance.set_out(workflow, [workflow.spec.task_specs[target]])
        while missing := next(self._finished_branches(workflow, target, left_ids), None):
            (token,) = instance.set_out(workflow, [workflow.spec.task_specs[missing[0]]])
            token.flow = missing[1]
        locations = [(token.task_spec.element.id, _join_flow(token)) for token in _step_tokens(workflow)]
        try:
            return ReachableStates(paths.process, workflow.spec.name).is_reachable(locations)
        except TooManyWays:
            return False

    def _finished_branches(self, workflow: Any, target: str, left_ids: list[str]) -> Iterator[tuple[str, str]]:
        """Yield each parallel join that the instance must pass again, with a flow on which no token will arrive.

        The branch of that flow is done, so it gets a token that waits at the join. Earlier joins come first.
        """
        paths = self._check.new.paths
        process = paths.process
        tokens = _step_tokens(workflow)
        coming = set[str]().union(*(paths.following(token.task_spec.element.id) for token in tokens))
        filled = {_join_flow(token) for token in tokens}
        joins = [
            element
            for element in paths.children_of(workflow.spec.name)
            if element.kind is ElementKind.PARALLEL_GATEWAY
            and element.id in paths.following(target)
            and not paths.following(element.id).isdisjoint(left_ids)
        ]
        for join in sorted(joins, key=lambda element: -len(paths.following(element.id))):
            for flow in join.incoming:
                if flow not in filled and process.flows[flow].source not in coming:
                    yield join.id, flow


def _step_tokens(workflow: Any) -> list[Token]:
    """Return the tokens of a scope, without those that listen for its event sub-processes."""
    return [token for token in workflow.root_tokens() if not token.task_spec.beside_scope]


def _has_finished_items(token: Token) -> bool:
    return token.many is not None and token.many.done > 0 and token.task_spec.element.multi_instance is not None


def _join_flow(token: Token) -> str:
    return (token.flow or "") if token.task_spec.joins else ""
