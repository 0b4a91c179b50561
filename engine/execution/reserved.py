"""Steps in which somebody decides: a repair neither writes what comes of them nor leads past them."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Mapping, Sequence
from typing import Final

from engine.bpmn.bypassed_steps import Ways
from engine.bpmn.model import ElementKind, Process
from engine.errors import DecidedByOthers
from engine.execution import stepper
from engine.execution.transaction import Run, Transaction
from engine.migration import mapping
from engine.migration.plan import MigrationPlan, Obstacle, ObstacleCode
from engine.migration.rows import entered
from engine.ports import Reserved
from engine.repair.plan import RepairAct, RepairStep
from engine.views import Token

_LEFT_OUT: Final = frozenset({ElementKind.USER_TASK, ElementKind.CALL_ACTIVITY})


def expect_free(tx: Transaction, process: Process, names: Mapping[str, object]) -> None:
    """Refuse to write variables that only those write who decide.

    Raises:
        DecidedByOthers: One of them is among these.
    """
    if tx.ports.reserved is not None and (step := _writer(tx.ports.reserved, process, names)):
        raise DecidedByOthers(element_id=step, names=sorted(names))


def in_the_way(run: Run, steps: Sequence[RepairStep], calls: Sequence[str]) -> Iterator[Obstacle]:
    """Yield why steps of a repair would decide for others; `calls` lead to processes in which somebody decides."""
    reserved, process = run.tx.ports.reserved, run.deployed.process
    if reserved is None:
        yield from (_obstacle(ObstacleCode.CANNOT_SKIP) for step in steps if step.act is RepairAct.LEAVE_OUT)
        return
    stops, ways, tokens = _stops(reserved, process, calls), Ways(process), _tokens(run)
    visited = entered(run.tx, run.id) if stops else {}
    for step in steps:
        at = [tokens[token].element_id for token in step.tokens if token in tokens]
        if step.act is RepairAct.SET and (decided := _writer(reserved, process, step.variables)):
            yield _obstacle(ObstacleCode.DECIDED_THERE, decided)
        elif step.act in (RepairAct.SKIP, RepairAct.DROP):
            within = (one for here in at for one in (here, *ways.inside(here)) if one in stops)
            yield from (_obstacle(ObstacleCode.DECIDED_THERE, one) for one in within)
            if decided := _writer(reserved, process, step.variables):
                yield _obstacle(ObstacleCode.DECIDED_THERE, decided)
        elif step.act in (RepairAct.MOVE, RepairAct.REPEAT) and step.to in process.elements:
            required = list(dict.fromkeys([*reserved.required(process), *calls]))
            passed = (
                ways.passed_by(here, step.to, stops, visited) or ways.gone_around(here, step.to, required, visited)
                for here in at
            )
            yield from (_obstacle(ObstacleCode.DECIDED_THERE, one, step.to) for one in passed if one is not None)
        elif step.act is RepairAct.LEAVE_OUT:
            tasks = (one for one in at if one in stops and process.elements[one].kind in _LEFT_OUT)
            if len(at) != 1 or not list(tasks):
                is_over = len(at) < len(step.tokens)
                yield _obstacle(ObstacleCode.MOVED_ON if is_over else ObstacleCode.CANNOT_SKIP, *at[:1])
            elif not any(sign.isalpha() for sign in step.basis):
                yield _obstacle(ObstacleCode.NO_BASIS, *at)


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
        _stops(reserved, new, calls(plan.target)),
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
            yield _obstacle(ObstacleCode.DECIDED_THERE, passed, after)


def _stops(reserved: Reserved, process: Process, calls: Sequence[str]) -> list[str]:
    return list(dict.fromkeys([*reserved.steps(process), *reserved.required(process), *calls]))


def _writer(reserved: Reserved, process: Process, names: Mapping[str, object]) -> str:
    """Return the step that alone writes one of these variables; empty where they are free."""
    roots = {name.partition(".")[0] for name in names}
    return next((step for step, written in reserved.steps(process).items() if not roots.isdisjoint(written)), "")


def _tokens(run: Run) -> dict[str, Token]:
    return {token.id: token for token in stepper.tokens(run.tx, run.id)}


def _obstacle(code: ObstacleCode, element_id: str = "", to: str = "") -> Obstacle:
    return Obstacle(code, element_id, to)
