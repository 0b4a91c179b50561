"""Prevents a repair from bypassing a protected decision step or setting its result.

The application identifies these steps, such as approvals, through its `reserved` port. Only the action `LEAVE_OUT` may
skip one, and it must name a law or rule as its `basis`. A decision's subject is what is decided on.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from typing import Final

from saanphaen.engine.bpmn.bypassed_steps import Bypasses
from saanphaen.engine.bpmn.model import ElementKind
from saanphaen.engine.execution import stepper
from saanphaen.engine.execution.reserved import (
    find_bypassed_step,
    find_decisions_recorded_without_step,
    find_step_owning_variables,
    find_subject_variables,
    is_legal_basis,
    mandatory_steps,
)
from saanphaen.engine.execution.transaction import LockedInstance
from saanphaen.engine.migration.plan import Obstacle, ObstacleCode
from saanphaen.engine.migration.rows import load_entry_times
from saanphaen.engine.ports import SYSTEM
from saanphaen.engine.repair.plan import RepairAct, RepairStep
from saanphaen.engine.views import Token

_SKIPPABLE_DECISION_KINDS: Final = frozenset({ElementKind.USER_TASK, ElementKind.CALL_ACTIVITY})


def find_decision_obstacles(
    instance: LockedInstance, steps: Sequence[RepairStep], calls: Sequence[str]
) -> Iterator[Obstacle]:
    """Yield an obstacle for each repair step that would bypass a decision or set its result.

    `calls` are the call activities that lead to processes containing a decision.
    """
    reserved = instance.tx.ports.reserved
    process = instance.deployed.process
    if reserved is None:
        yield from (Obstacle(ObstacleCode.CANNOT_SKIP) for step in steps if step.act is RepairAct.LEAVE_OUT)
        return
    mandatory_ids = mandatory_steps(reserved, process, calls)
    bypasses = Bypasses(process)
    tokens = _tokens_by_id(instance)
    visited = load_entry_times(instance.tx, instance.id) if mandatory_ids else {}
    for step in steps:
        current_ids = [tokens[token_id].element_id for token_id in step.tokens if token_id in tokens]
        if step.act is RepairAct.SET and (
            decision_step := find_step_owning_variables(reserved, process, step.variables)
        ):
            yield Obstacle(ObstacleCode.DECIDED_THERE, decision_step)
        elif step.act in (RepairAct.SKIP, RepairAct.DROP):
            affected_decisions = (
                element_id
                for current_id in current_ids
                for element_id in (current_id, *bypasses.nested_element_ids(current_id))
                if element_id in mandatory_ids
            )
            yield from (Obstacle(ObstacleCode.DECIDED_THERE, element_id) for element_id in affected_decisions)
            if decision_step := find_step_owning_variables(reserved, process, step.variables):
                yield Obstacle(ObstacleCode.DECIDED_THERE, decision_step)
        elif step.act in (RepairAct.MOVE, RepairAct.REPEAT) and step.to in process.elements:
            bypassed = (
                find_bypassed_step(reserved, process, calls, (current_id, step.to), visited)
                for current_id in current_ids
            )
            yield from (
                Obstacle(ObstacleCode.DECIDED_THERE, element_id, step.to)
                for element_id in bypassed
                if element_id is not None
            )
        elif step.act is RepairAct.LEAVE_OUT:
            tasks = (
                element_id
                for element_id in current_ids
                if element_id in mandatory_ids and process.elements[element_id].kind in _SKIPPABLE_DECISION_KINDS
            )
            if len(current_ids) != 1 or not list(tasks):
                has_missing_tokens = len(current_ids) < len(step.tokens)
                yield Obstacle(
                    ObstacleCode.MOVED_ON if has_missing_tokens else ObstacleCode.CANNOT_SKIP, *current_ids[:1]
                )
            elif not is_legal_basis(step.basis):
                yield Obstacle(ObstacleCode.NO_BASIS, *current_ids)


def find_forged_decisions(
    instance: LockedInstance, steps: Sequence[RepairStep], current_variables: Mapping[str, object]
) -> Iterator[Obstacle]:
    """Yield an obstacle for each step that would change a decision's subject or record a decision again."""
    if (reserved := instance.tx.ports.reserved) is None:
        return
    for step in steps:
        # The host itself uses repairs to update its tasks' local subjects, such as an agenda.
        is_host_update = instance.tx.actor is SYSTEM and step.scope
        subject_names = (
            [] if is_host_update else find_subject_variables(reserved, instance.deployed.process, step.variables)
        )
        # A skipped step's form resubmits the current values, with choices as text, so compare them as text.
        if any(step.scope or str(step.variables[name]) != str(current_variables.get(name)) for name in subject_names):
            yield Obstacle(ObstacleCode.DECIDED_ON)
        if step.act in (RepairAct.MOVE, RepairAct.REPEAT) and step.to in instance.deployed.process.elements:
            decision_steps = find_decisions_recorded_without_step(reserved, instance.deployed.process, step.to)
            yield from (Obstacle(ObstacleCode.RECORDS_DECISION, element_id, step.to) for element_id in decision_steps)


def _tokens_by_id(instance: LockedInstance) -> dict[str, Token]:
    return {token.id: token for token in stepper.tokens(instance.tx, instance.id)}
