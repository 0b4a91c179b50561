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
from saanphaen.engine.ports import SYSTEM, Reserved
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
    if reserved is None:
        yield from (Obstacle(ObstacleCode.CANNOT_SKIP) for step in steps if step.act is RepairAct.LEAVE_OUT)
        return
    guard = _DecisionGuard(instance, reserved, calls)
    for step in steps:
        yield from guard.obstacles_to(step)


class _DecisionGuard:
    """Checks repair steps against the decision steps of one instance."""

    def __init__(self, instance: LockedInstance, reserved: Reserved, calls: Sequence[str]) -> None:
        self._reserved = reserved
        self._calls = calls
        self._process = instance.deployed.process
        self._mandatory_ids = mandatory_steps(reserved, self._process, calls)
        self._bypasses = Bypasses(self._process)
        self._tokens = _tokens_by_id(instance)
        self._visited = load_entry_times(instance.tx, instance.id) if self._mandatory_ids else {}

    def obstacles_to(self, step: RepairStep) -> Iterator[Obstacle]:
        """Yield the obstacles to one repair step."""
        current_ids = [self._tokens[token_id].element_id for token_id in step.tokens if token_id in self._tokens]
        if step.act is RepairAct.SET:
            yield from self._results_set_by(step)
        elif step.act in (RepairAct.SKIP, RepairAct.DROP):
            yield from self._decisions_within(current_ids)
            yield from self._results_set_by(step)
        elif step.act in (RepairAct.MOVE, RepairAct.REPEAT) and step.to in self._process.elements:
            yield from self._decisions_bypassed(current_ids, step.to)
        elif step.act is RepairAct.LEAVE_OUT:
            yield from self._obstacles_to_leaving_out(step, current_ids)

    def _results_set_by(self, step: RepairStep) -> Iterator[Obstacle]:
        if decision_step := find_step_owning_variables(self._reserved, self._process, step.variables):
            yield Obstacle(ObstacleCode.DECIDED_THERE, decision_step)

    def _decisions_within(self, current_ids: Sequence[str]) -> Iterator[Obstacle]:
        """Yield an obstacle for each of some elements that is a decision step, and for each that they contain."""
        for current_id in current_ids:
            for element_id in (current_id, *self._bypasses.nested_element_ids(current_id)):
                if element_id in self._mandatory_ids:
                    yield Obstacle(ObstacleCode.DECIDED_THERE, element_id)

    def _decisions_bypassed(self, current_ids: Sequence[str], target_id: str) -> Iterator[Obstacle]:
        for current_id in current_ids:
            move = (current_id, target_id)
            bypassed_id = find_bypassed_step(self._reserved, self._process, self._calls, move, self._visited)
            if bypassed_id is not None:
                yield Obstacle(ObstacleCode.DECIDED_THERE, bypassed_id, target_id)

    def _obstacles_to_leaving_out(self, step: RepairStep, current_ids: Sequence[str]) -> Iterator[Obstacle]:
        """Yield an obstacle unless a step leaves out exactly one decision, and names a legal basis."""
        if len(current_ids) != 1 or not self._is_skippable_decision(current_ids[0]):
            has_missing_tokens = len(current_ids) < len(step.tokens)
            yield Obstacle(ObstacleCode.MOVED_ON if has_missing_tokens else ObstacleCode.CANNOT_SKIP, *current_ids[:1])
        elif not is_legal_basis(step.basis):
            yield Obstacle(ObstacleCode.NO_BASIS, *current_ids)

    def _is_skippable_decision(self, element_id: str) -> bool:
        return (
            element_id in self._mandatory_ids and self._process.elements[element_id].kind in _SKIPPABLE_DECISION_KINDS
        )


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
