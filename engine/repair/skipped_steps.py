"""Notifies the host of the steps that a repair skips, and of the tasks that end as a result."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import dataclass, replace
from typing import Final

from sqlalchemy import bindparam, select

from engine.bpmn.bypassed_steps import Bypasses
from engine.execution import stepper
from engine.execution.transaction import Run
from engine.migration.rows import entered
from engine.ports import SYSTEM, LeftOut
from engine.repair.plan import RepairAct, RepairStep
from engine.services.checked_variables import checked_variables
from engine.services.instances import Instances
from engine.services.task_lists import TaskLists
from engine.states import InstanceState
from engine.store import InstanceRow
from engine.views import Task, Token

_MOST_TASKS: Final = 500
_I: Final = InstanceRow.__table__.c
_CALLED: Final = (
    select(_I.id, _I.parent_element_id, _I.parent_wait_id)
    .where(_I.parent_id == bindparam("run"), _I.state.in_([str(InstanceState.ACTIVE), str(InstanceState.SUSPENDED)]))
    .order_by(_I.id)
)


@dataclass(frozen=True, slots=True)
class SkippedSteps:
    """Reports the skipped steps of one repair of a locked instance, before any token changes.

    `asked_by` is the requester, or empty if the repair was not submitted for approval.
    """

    run: Run
    instances: Instances
    tasks: TaskLists
    reason: str
    asked_by: str

    def tell(self, step: RepairStep) -> RepairStep:
        """Have the host record what a repair step skips.

        The step is returned. For a skipped decision, it has the variables that the host supplies as the result.
        """
        tx = self.run.tx
        if (reserved := tx.ports.reserved) is None:
            return step
        if step.act is RepairAct.LEAVE_OUT:
            for skipped in self._left_out(step):
                result_variables = checked_variables(tx, reserved.leave_out(tx.session, skipped, tx.now))
                step = replace(step, variables=result_variables if skipped.instance.id == str(self.run.id) else {})
        elif tx.actor.id != SYSTEM.id and self._leads_on(step):
            for skipped in self._left_out(step):
                reserved.note_skipped(tx.session, skipped, tx.now)
        return step

    def _leads_on(self, step: RepairStep) -> bool:
        """Return whether a repair step skips or drops a token, or moves it to an element not yet visited."""
        if step.act is RepairAct.MOVE:
            return step.to not in entered(self.run.tx, self.run.id)
        return step.act in (RepairAct.SKIP, RepairAct.DROP)

    def _left_out(self, step: RepairStep) -> Iterator[LeftOut]:
        """Yield the details of each skipped element, once for each affected instance."""
        tx = self.run.tx
        process = self.run.deployed.process
        tokens = stepper.tokens(tx, self.run.id)
        for token in (candidate for candidate in tokens if candidate.id in step.tokens):
            element = process.elements[token.element_id]
            ended = self._within(token, tokens)
            direct_tasks = [self.tasks.get(ended_token.task) for ended_token in ended if ended_token.task is not None]
            ended_ids = {ended_token.id for ended_token in ended}
            child_ids = [
                row.id
                for row in tx.connection.execute(_CALLED, {"run": self.run.id})
                if row.parent_wait_id.partition(":")[0] in ended_ids
            ]
            tasks_by_instance = {child_id: list(self._open_in(child_id)) for child_id in child_ids}
            if direct_tasks or not child_ids:
                tasks_by_instance[self.run.id] = direct_tasks
            for instance_id, tasks in tasks_by_instance.items():
                yield LeftOut(
                    instance=self.instances.get(str(instance_id)),
                    element_id=element.id,
                    name=element.name or element.id,
                    tasks=tuple(tasks),
                    reason=self.reason,
                    basis=step.basis.strip(),
                    asked_by=self.asked_by,
                    actor=tx.actor,
                )

    def _within(self, token: Token, tokens: Sequence[Token]) -> list[Token]:
        """Return a token and the tokens in its sub-process or multi-instance items, which end with it."""
        inner_ids = set(Bypasses(self.run.deployed.process).inside(token.element_id))
        if token.whole:
            inner_ids.add(token.element_id)
        depth = len(token.items)
        return [
            other
            for other in tokens
            if other is token or (other.element_id in inner_ids and other.items[:depth] == token.items)
        ]

    def _open_in(self, instance_id: int) -> Iterator[Task]:
        """Yield the open tasks of an instance and, recursively, of the instances that it called."""
        yield from (self.tasks.get(task.id) for task in self.tasks.open_in(str(instance_id), limit=_MOST_TASKS))
        for child in self.run.tx.connection.execute(_CALLED, {"run": instance_id}).all():
            yield from self._open_in(child.id)
