"""Migrates the in-memory state of an instance to another process version, or reports the obstacles.

Nothing is written to the database, so a preview and a real migration share this code.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass, field
from functools import partial

from saanphaen.engine.bpmn.model import Expression
from saanphaen.engine.interpreter.contract import Effect, ProcessState, StateChange, StepContext, StepFailed, Wait
from saanphaen.engine.interpreter.expressions import evaluate_condition
from saanphaen.engine.interpreter.process import LoadedProcess
from saanphaen.engine.interpreter.scheduler import RunningInstance
from saanphaen.engine.interpreter.state_codec import load_head, write_parts
from saanphaen.engine.interpreter.state_parts import StateParts
from saanphaen.engine.migration.approval_choices import ApprovalCheck, ApprovalChoices, ApprovalOutcome
from saanphaen.engine.migration.plan import Obstacle, TimeChoice
from saanphaen.engine.migration.positions import TokenPosition, token_positions
from saanphaen.engine.migration.route import Route
from saanphaen.engine.migration.settled_conditions import Evaluate
from saanphaen.engine.migration.tokens import TokenPlacement
from saanphaen.engine.migration.waits import RetainedWait, WaitUpdate

__all__ = ["MigratedState", "RetainedWait", "Route", "migrate"]


@dataclass(frozen=True, slots=True)
class MigratedState:
    """The result of an in-memory migration. If there are obstacles, the other fields must not be applied."""

    obstacles: Sequence[Obstacle]
    steps: tuple[tuple[str, str], ...] = ()  # The old and new ID of each current element.
    # Earlier steps of the new version that this instance never executed.
    passed_over: tuple[str, ...] = ()
    process: LoadedProcess | None = None  # The instance, loaded in its new version.
    effects: Sequence[Effect] = ()  # Waits that close or open, and variables that are initialised.
    # The parts of the stored state to write and delete.
    change: StateChange | None = None
    retained_waits: Sequence[RetainedWait] = ()
    # The time choice and start of each new timer, by wait ID.
    new_timers: Mapping[str, tuple[TimeChoice, dt.datetime]] = field(default_factory=dict)
    # Task waits with the old version's due dates, by wait ID.
    old_task_waits: Mapping[str, Wait] = field(default_factory=dict)
    needs_continuation: bool = False  # The instance must resume, for example because a condition may already be true.
    old_positions: frozenset[TokenPosition] = frozenset()  # The token positions in the old version.
    new_positions: frozenset[TokenPosition] = frozenset()
    visited_ids: Collection[str] = ()  # The elements of the old version that the instance has visited.
    element_map: Mapping[str, str] = field(default_factory=dict)  # The element mapping without the redirected steps.
    # Evaluates a condition with the instance's variables.
    evaluate: Evaluate | None = None
    # The element at which each stuck token can retry, by token ID.
    stuck: Mapping[str, str] = field(default_factory=dict)
    redirected: tuple[tuple[str, str], ...] = ()  # The pairs in `steps` whose step is cancelled.
    # Its open questions are not among the obstacles, so that a preview can still show the result without a return.
    approvals: ApprovalOutcome = field(default_factory=ApprovalOutcome)


def migrate(
    state: ProcessState, route: Route, context: StepContext, check: ApprovalCheck | None = None
) -> MigratedState:
    """Migrate an instance's stored state to another version. This loads the state parts of all tokens."""
    parts = StateParts(state)
    old = RunningInstance(route.source, context, parts)
    load_head(old)
    placement = TokenPlacement(old, route)
    if not placement.find_targets():
        return MigratedState(placement.obstacles, tuple(placement.steps))
    before = token_positions(old)
    _copy_renamed_answers(old, route)
    _rename_origins_of_failures(old, route)
    placement.move()
    write_parts(old)
    new = RunningInstance(route.target, context, parts)
    load_head(new)
    for token in new.root_tokens():
        new.subtree(token)  # This loads the items of multi-instance steps, which may be past an approval.
    choices = None if check is None else ApprovalChoices(new, route, check, partial(_evaluate_condition, new))
    if choices is not None:
        choices.apply(before, [step for step in placement.steps if step[0] in route.redirects])
        if choices.obstacles:
            return MigratedState(choices.obstacles, tuple(placement.steps))
    approvals = choices.outcome if choices is not None else ApprovalOutcome()
    wait_update = WaitUpdate(new, route, placement.old_nodes)
    waits_updated = wait_update.update_waits()
    after = token_positions(new)  # The task that replaces a removed step still counts as ahead.
    steps, redirected = _steps_after_returns(placement.steps, route, approvals, after)
    replacement_ids = [token_id for token_id in placement.replacement_token_ids if token_id in new.index]
    if not (waits_updated and wait_update.open_tasks(replacement_ids)):
        return MigratedState(wait_update.obstacles, steps, approvals=approvals)
    if choices is not None:
        choices.start_steps()
        if choices.obstacles:
            return MigratedState(choices.obstacles, steps, approvals=approvals)
    ahead = {
        step for target in approvals.returned_to if check is not None for step in check.new.paths.following(target)
    }
    process = LoadedProcess(new)
    effects = [*old.effects, *process.drain()]
    return MigratedState(
        obstacles=(),
        steps=steps,
        passed_over=tuple(step for step in placement.passed_over if step not in ahead),
        process=process,
        effects=effects,
        change=process.change(),
        retained_waits=wait_update.retained_waits,
        new_timers=wait_update.new_timers,
        old_task_waits=placement.old_task_waits,
        needs_continuation=new.needs_condition_check
        or any(token.alive for token in (*new.moving, *new.work))
        or (bool(placement.stuck) and not new.parked),
        old_positions=before,
        new_positions=after,
        element_map=route.places,
        visited_ids=route.entered,
        evaluate=partial(_evaluate_condition, new),
        stuck=placement.stuck,
        redirected=redirected,
        approvals=approvals,
    )


def _steps_after_returns(
    steps: Collection[tuple[str, str]], route: Route, approvals: ApprovalOutcome, positions: frozenset[TokenPosition]
) -> tuple[tuple[tuple[str, str], ...], tuple[tuple[str, str], ...]]:
    """Return the old and new ID of each current step, and those pairs among them whose step is cancelled."""
    targets = dict(approvals.returns)
    returned = []
    for old_id, new_id in steps:
        if new_id in targets:
            target = targets[new_id]
            returned.append((old_id, targets.get(target, target)))
    current_ids = {position.element_id for position in positions}
    kept = [step for step in steps if step[1] in current_ids or not approvals.returned_to]
    return (*returned, *kept), (*returned, *(step for step in kept if step[0] in route.redirects))


def _copy_renamed_answers(instance: RunningInstance, route: Route) -> None:
    """Store the answers of renamed fields under their new names. The old names stay for steps that still read them."""
    for scope in (instance.scope, *(token.scope for token in instance.index.values() if token.own_scope)):
        answers = {
            renamed.key: renamed.convert(scope.values[name])
            for name, renamed in route.renamed.items()
            if scope.writable and name in scope.values
        }
        for name, answer in answers.items():
            scope.values[name] = answer
            instance.note_variable(scope, name)


def _rename_origins_of_failures(instance: RunningInstance, route: Route) -> None:
    """Give the failed values the new IDs of the elements at which their errors happened."""
    tokens = instance.index.values()
    notes = [instance.scope.failed, *(token.scope.failed for token in tokens if token.own_scope)]
    for failed in (*notes, *(token.failed for token in tokens if token.failed)):
        for name, failures in failed.items():
            failed[name] = [
                {**failure, "element": route.places.get(failure["element"], failure["element"])} for failure in failures
            ]


def _evaluate_condition(instance: RunningInstance, expression: Expression) -> bool | None:
    try:
        return evaluate_condition(expression, instance.scope, instance.context, "")
    except StepFailed:
        return None
