"""Steps in which somebody decides: a migration leads no run past them."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Sequence

from engine.bpmn.bypassed_steps import Bypasses
from engine.bpmn.model import Process
from engine.execution.reserved import kept_anew, passed_on_the_way, stops_of
from engine.execution.transaction import Transaction
from engine.migration import mapping
from engine.migration.plan import MigrationPlan, Obstacle, ObstacleCode
from engine.migration.redirects import next_elements, split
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
    calling, been = calls(plan.target), entered(tx, run_id)
    places, redirects = split(old, new, plan.elements)
    visited, stops = {places.get(one, one) for one in been}, stops_of(reserved, new, calling)
    proposed = mapping.propose(old, new)
    earlier = {after: before for before, after in proposed.items()}
    for before, after in chosen:
        here = proposed.get(before)
        if here == after:
            continue
        if before in redirects and after in next_elements(
            old, new, before, stops_of(reserved, old, calls(plan.source))
        ):
            continue
        decides = before in {*reserved.steps(old), *calls(plan.source)}
        if here is not None:
            passed = passed_on_the_way(reserved, new, calling, (here, after), visited)
        elif decides and after not in stops:
            passed = before
        elif after in earlier:  # the step is gone, so only the old version knows the way from it
            passed = passed_on_the_way(reserved, old, calls(plan.source), (before, earlier[after]), been)
        else:
            passed = Bypasses(new).first_before(
                after, [one for one in stops if one not in visited and (decides or one in earlier)]
            )
        if passed is None and (here is not None or after in earlier):
            passed = next(kept_anew(reserved, new, after), None)
        if passed is not None:
            yield Obstacle(ObstacleCode.DECIDED_THERE, passed, after)


def awaited_words(
    tx: Transaction, run_id: int, versions: tuple[Process, Process], steps: Sequence[tuple[str, str]]
) -> Iterator[Obstacle]:
    """Yield where an instance is still to be told a decision that the new version would take otherwise."""
    reserved, at = tx.ports.reserved, [before for before, _after in steps]
    if reserved is not None and (step := reserved.awaits_word(tx.session, run_id, at, *versions)):
        yield Obstacle(ObstacleCode.AWAITS_WORD, step)
