"""Steps in which somebody decides: a migration leads no run past them."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Sequence

from engine.bpmn.bypassed_steps import Ways
from engine.bpmn.model import Process
from engine.execution.reserved import stops_of
from engine.execution.transaction import Transaction
from engine.migration import mapping
from engine.migration.plan import MigrationPlan, Obstacle, ObstacleCode
from engine.migration.rows import entered


def led_past(
    tx: Transaction,
    run_id: int,
    plan: MigrationPlan,
    versions: tuple[Process, Process],
    steps: Sequence[tuple[str, str]],
    *,
    calls: Callable[[int], Sequence[str]],
) -> Iterator[Obstacle]:
    """Yield where a plan brings an instance past a decision, by pairing steps that are not each other's.

    `calls` tells which steps of a version lead to processes in which somebody decides.
    """
    reserved, (old, new) = tx.ports.reserved, versions
    chosen = [(before, after) for before, after in steps if before != after] if reserved is not None else []
    if reserved is None or not chosen:
        return
    stops, ways, visited = (
        stops_of(reserved, new, calls(plan.target)),
        Ways(new),
        {plan.elements.get(one, one) for one in entered(tx, run_id)},
    )
    proposed = mapping.propose(old, new)
    for before, after in chosen:
        here = proposed.get(before)
        if here == after:
            continue
        passed = ways.passed_by(here, after, stops, visited) if here is not None else None
        if here is None and before in {*reserved.steps(old), *calls(plan.source)} and after not in stops:
            passed = before
        if passed is not None:
            yield Obstacle(ObstacleCode.DECIDED_THERE, passed, after)
