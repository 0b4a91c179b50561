"""Prevents a migration from moving an instance past a protected decision step, such as an approval.

The application identifies these steps through its `reserved` port. `steps` has the old and new ID of each element at
which the instance waits.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator, Sequence

from saanphaen.engine.bpmn.bypassed_steps import Bypasses
from saanphaen.engine.bpmn.model import Process
from saanphaen.engine.execution.reserved import (
    find_bypassed_step,
    find_decisions_recorded_without_step,
    is_legal_basis,
    mandatory_steps,
)
from saanphaen.engine.execution.transaction import Transaction
from saanphaen.engine.migration import mapping
from saanphaen.engine.migration.plan import MigrationPlan, Obstacle, ObstacleCode
from saanphaen.engine.migration.redirects import next_elements, split_redirects
from saanphaen.engine.migration.rows import load_entry_times
from saanphaen.engine.migration.state import MigratedState


def find_bypassed_decisions(
    tx: Transaction,
    instance_id: int,
    plan: MigrationPlan,
    versions: tuple[Process, Process],
    steps: Sequence[tuple[str, str]],
    *,
    calls: Callable[[int], Sequence[str]],
) -> Iterator[Obstacle]:
    """Yield an obstacle wherever a plan bypasses a decision by mapping a step to a different step.

    `calls` returns the steps of a version that call processes containing a decision.
    """
    reserved = tx.ports.reserved
    old, new = versions
    remapped_steps = [(before, after) for before, after in steps if before != after]
    if reserved is None or not remapped_steps:
        return
    deciding_call_ids = calls(plan.target)
    entered_ids = load_entry_times(tx, instance_id)
    element_map, redirects = split_redirects(old, new, plan.elements)
    visited = {element_map.get(element_id, element_id) for element_id in entered_ids}
    mandatory_ids = mandatory_steps(reserved, new, deciding_call_ids)
    proposed = mapping.propose(old, new)
    source_by_target = {after: before for before, after in proposed.items()}
    for old_id, new_id in remapped_steps:
        proposed_target = proposed.get(old_id)
        if proposed_target == new_id:
            continue
        is_redirected_to_next_step = old_id in redirects and new_id in next_elements(
            old, new, old_id, mandatory_steps(reserved, old, calls(plan.source))
        )
        if is_redirected_to_next_step:
            continue
        is_decision = old_id in {*reserved.steps(old), *calls(plan.source)}
        if proposed_target is not None:  # The step still exists, so the mapping is a move within the new version.
            bypassed_step = find_bypassed_step(reserved, new, deciding_call_ids, (proposed_target, new_id), visited)
        elif is_decision and new_id not in mandatory_ids:  # A removed decision would become an ordinary step.
            bypassed_step = old_id
        elif new_id in source_by_target:  # The step was removed, so only the old version has a path from it.
            bypassed_step = find_bypassed_step(
                reserved, old, calls(plan.source), (old_id, source_by_target[new_id]), entered_ids
            )
        else:  # The step was removed and its target is new, so the path to that target is checked.
            # An ordinary step may pass the decisions that only the new version has.
            guarded_ids = (element_id for element_id in mandatory_ids if is_decision or element_id in source_by_target)
            undecided_ids = [element_id for element_id in guarded_ids if element_id not in visited]
            bypassed_step = Bypasses(new).find_required_stop_before(new_id, undecided_ids)
        is_move = proposed_target is not None or new_id in source_by_target
        if bypassed_step is None and is_move:
            bypassed_step = next(find_decisions_recorded_without_step(reserved, new, new_id), None)
        if bypassed_step is not None:
            yield Obstacle(ObstacleCode.DECIDED_THERE, bypassed_step, new_id)


def find_protected_approvals(
    tx: Transaction,
    plan: MigrationPlan,
    new: Process,
    migrated: MigratedState,
    *,
    calls: Callable[[int], Sequence[str]],
) -> tuple[str, ...]:
    """Return the approvals that an instance would pass and that are mandatory."""
    reserved = tx.ports.reserved
    if reserved is None or not migrated.approvals.passed:
        return ()
    mandatory_ids = mandatory_steps(reserved, new, calls(plan.target))
    return tuple(step for step in migrated.approvals.passed if step in mandatory_ids)


def find_unlawful_skips(
    tx: Transaction, plan: MigrationPlan, new: Process, migrated: MigratedState, protected: Sequence[str]
) -> Iterator[Obstacle]:
    """Yield an obstacle for each protected approval that the plan skips without a legal basis, or may not skip.

    Staying on the old version would miss a new approval too. If it is still ahead there, or a later step would
    record its result, only a repair may skip it, because the application then supplies the result and tells the body.
    """
    if (reserved := tx.ports.reserved) is None:
        return
    for step in (step for step in protected if step in migrated.approvals.skipped):
        is_still_recorded = any(
            step in decision_steps
            and any(
                Bypasses(new).opens_path_without_stops(position.element_id, recording_step, decision_steps)
                for position in migrated.new_positions
            )
            for recording_step, decision_steps in reserved.records(new).items()
        )
        if is_still_recorded or step in migrated.approvals.left_behind:
            yield Obstacle(ObstacleCode.MUST_DECIDE, to=step)
        elif not is_legal_basis(plan.legal_bases.get(step, "")):
            yield Obstacle(ObstacleCode.NO_BASIS, to=step)


def find_repeated_records(tx: Transaction, new: Process, returned_to: Sequence[str]) -> Iterator[Obstacle]:
    """Yield an obstacle for each step from which an instance that goes back would record an old decision again."""
    reserved = tx.ports.reserved
    for step in returned_to:
        if reserved is not None and any(find_decisions_recorded_without_step(reserved, new, step)):
            yield Obstacle(ObstacleCode.CANNOT_GO_BACK, to=step)


def find_awaited_decisions(
    tx: Transaction, instance_id: int, versions: tuple[Process, Process], steps: Sequence[tuple[str, str]]
) -> Iterator[Obstacle]:
    """Yield an obstacle if an instance awaits a decision that the new version would handle differently."""
    reserved = tx.ports.reserved
    current_steps = [before for before, _after in steps]
    # `awaits_word` returns the step at which such a decision is still to be announced.
    if reserved is not None and (step := reserved.awaits_word(tx.session, instance_id, current_steps, *versions)):
        yield Obstacle(ObstacleCode.AWAITS_WORD, step)
