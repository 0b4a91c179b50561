"""Steps in which somebody decides: a repair neither writes what comes of them nor leads past them."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from typing import Final

from engine.bpmn.bypassed_steps import Bypasses
from engine.bpmn.model import ElementKind
from engine.execution import stepper
from engine.execution.reserved import kept_anew, passed_on_the_way, stops_of, subjects_among, writer_of
from engine.execution.transaction import Run
from engine.migration.plan import Obstacle, ObstacleCode
from engine.migration.rows import entered
from engine.ports import SYSTEM
from engine.repair.plan import RepairAct, RepairStep
from engine.views import Token

_LEFT_OUT: Final = frozenset({ElementKind.USER_TASK, ElementKind.CALL_ACTIVITY})


def in_the_way(run: Run, steps: Sequence[RepairStep], calls: Sequence[str]) -> Iterator[Obstacle]:
    """Yield why steps of a repair would decide for others; `calls` lead to processes in which somebody decides."""
    reserved, process = run.tx.ports.reserved, run.deployed.process
    if reserved is None:
        yield from (Obstacle(ObstacleCode.CANNOT_SKIP) for step in steps if step.act is RepairAct.LEAVE_OUT)
        return
    stops, ways, tokens = stops_of(reserved, process, calls), Bypasses(process), _tokens(run)
    visited = entered(run.tx, run.id) if stops else {}
    for step in steps:
        at = [tokens[token].element_id for token in step.tokens if token in tokens]
        if step.act is RepairAct.SET and (decided := writer_of(reserved, process, step.variables)):
            yield Obstacle(ObstacleCode.DECIDED_THERE, decided)
        elif step.act in (RepairAct.SKIP, RepairAct.DROP):
            within = (one for here in at for one in (here, *ways.inside(here)) if one in stops)
            yield from (Obstacle(ObstacleCode.DECIDED_THERE, one) for one in within)
            if decided := writer_of(reserved, process, step.variables):
                yield Obstacle(ObstacleCode.DECIDED_THERE, decided)
        elif step.act in (RepairAct.MOVE, RepairAct.REPEAT) and step.to in process.elements:
            passed = (passed_on_the_way(reserved, process, calls, (here, step.to), visited) for here in at)
            yield from (Obstacle(ObstacleCode.DECIDED_THERE, one, step.to) for one in passed if one is not None)
        elif step.act is RepairAct.LEAVE_OUT:
            tasks = (one for one in at if one in stops and process.elements[one].kind in _LEFT_OUT)
            if len(at) != 1 or not list(tasks):
                is_over = len(at) < len(step.tokens)
                yield Obstacle(ObstacleCode.MOVED_ON if is_over else ObstacleCode.CANNOT_SKIP, *at[:1])
            elif not any(sign.isalpha() for sign in step.basis):
                yield Obstacle(ObstacleCode.NO_BASIS, *at)


def forgeries(run: Run, steps: Sequence[RepairStep], known: Mapping[str, object]) -> Iterator[Obstacle]:
    """Yield where steps would exchange what is decided on, or have a decision kept anew; `known` are the variables."""
    if (reserved := run.tx.ports.reserved) is None:
        return
    for step in steps:
        is_agenda = run.tx.actor.id == SYSTEM.id and step.scope  # the host itself keeps those of its tasks by repairs
        named = [] if is_agenda else subjects_among(reserved, run.deployed.process, step.variables)
        # The form of a skipped step hands on what the run has, a choice as text.
        if any(step.scope or str(step.variables[name]) != str(known.get(name)) for name in named):
            yield Obstacle(ObstacleCode.DECIDED_ON)
        if step.act in (RepairAct.MOVE, RepairAct.REPEAT) and step.to in run.deployed.process.elements:
            deciding = kept_anew(reserved, run.deployed.process, step.to)
            yield from (Obstacle(ObstacleCode.RECORDS_DECISION, one, step.to) for one in deciding)


def _tokens(run: Run) -> dict[str, Token]:
    return {token.id: token for token in stepper.tokens(run.tx, run.id)}
