"""Notifies the host application of the steps that a repair skips, and of the tasks that end with them.

A repair is an administrator's manual change to an instance. Its action `LEAVE_OUT` skips a protected decision step,
such as an approval. The application receives a `LeftOut` description through its `reserved` port.
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import dataclass, replace
from typing import Final

from sqlalchemy import bindparam, select

from saanphaen.engine.bpmn.bypassed_steps import Bypasses
from saanphaen.engine.execution import stepper
from saanphaen.engine.execution.transaction import LockedInstance
from saanphaen.engine.migration.rows import load_entry_times
from saanphaen.engine.ports import SYSTEM, LeftOut
from saanphaen.engine.repair.plan import RepairAct, RepairStep
from saanphaen.engine.services.checked_variables import checked_variables
from saanphaen.engine.services.instances import Instances
from saanphaen.engine.services.task_lists import TaskLists
from saanphaen.engine.states import InstanceState
from saanphaen.engine.store import InstanceRow
from saanphaen.engine.views import Task, Token

_MAX_TASKS: Final = 500
_INSTANCE_COLUMNS: Final = InstanceRow.__table__.c
_SELECT_RUNNING_CHILDREN: Final = (
    select(_INSTANCE_COLUMNS.id, _INSTANCE_COLUMNS.parent_element_id, _INSTANCE_COLUMNS.parent_wait_id)
    .where(
        _INSTANCE_COLUMNS.parent_id == bindparam("run"),
        _INSTANCE_COLUMNS.state.in_([str(InstanceState.ACTIVE), str(InstanceState.SUSPENDED)]),
    )
    .order_by(_INSTANCE_COLUMNS.id)
)


@dataclass(frozen=True, slots=True)
class SkippedSteps:
    """Reports the skipped steps of one repair of a locked instance, before any token changes.

    `asked_by` is the requester, or empty if the repair was not submitted for approval.
    """

    instance: LockedInstance
    instances: Instances
    tasks: TaskLists
    reason: str
    asked_by: str

    def notify_host(self, step: RepairStep) -> RepairStep:
        """Have the host record what a repair step skips.

        The step is returned. For a skipped decision, it has the variables that the host supplies as the result.
        """
        tx = self.instance.tx
        if (reserved := tx.ports.reserved) is None:
            return step
        if step.act is RepairAct.LEAVE_OUT:
            for skipped in self._describe_skipped(step):
                result_variables = checked_variables(tx, reserved.leave_out(tx.session, skipped, tx.now))
                step = replace(step, variables=result_variables if skipped.instance.id == str(self.instance.id) else {})
        elif tx.actor is not SYSTEM and self._skips_work(step):
            for skipped in self._describe_skipped(step):
                reserved.note_skipped(tx.session, skipped, tx.now)
        return step

    def _skips_work(self, step: RepairStep) -> bool:
        """Return whether a repair step skips or drops a token, or moves it to an element not yet visited."""
        if step.act is RepairAct.MOVE:
            return step.to not in load_entry_times(self.instance.tx, self.instance.id)
        return step.act in (RepairAct.SKIP, RepairAct.DROP)

    def _describe_skipped(self, step: RepairStep) -> Iterator[LeftOut]:
        """Yield the details of each skipped element, once for each affected instance."""
        tx = self.instance.tx
        process = self.instance.deployed.process
        tokens = stepper.tokens(tx, self.instance.id)
        for token in (candidate for candidate in tokens if candidate.id in step.tokens):
            element = process.elements[token.element_id]
            ended = self._tokens_ending_with(token, tokens)
            direct_tasks = [self.tasks.get(ended_token.task) for ended_token in ended if ended_token.task is not None]
            ended_ids = {ended_token.id for ended_token in ended}
            child_ids = [
                row.id
                for row in tx.connection.execute(_SELECT_RUNNING_CHILDREN, {"run": self.instance.id})
                if row.parent_wait_id.partition(":")[0] in ended_ids
            ]
            tasks_by_instance = {child_id: list(self._open_tasks(child_id)) for child_id in child_ids}
            if direct_tasks or not child_ids:
                tasks_by_instance[self.instance.id] = direct_tasks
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

    def _tokens_ending_with(self, token: Token, tokens: Sequence[Token]) -> list[Token]:
        """Return a token and the tokens in its sub-process or multi-instance items, which end with it."""
        inner_ids = set(Bypasses(self.instance.deployed.process).nested_element_ids(token.element_id))
        # The token represents a whole repeated activity, so all its repetitions end too.
        if token.whole:
            inner_ids.add(token.element_id)
        depth = len(token.items)
        return [
            other
            for other in tokens
            if other is token or (other.element_id in inner_ids and other.items[:depth] == token.items)
        ]

    def _open_tasks(self, instance_id: int) -> Iterator[Task]:
        """Yield the open tasks of an instance and, recursively, of the instances that it called."""
        yield from (self.tasks.get(task.id) for task in self.tasks.open_in(str(instance_id), limit=_MAX_TASKS))
        for child in self.instance.tx.connection.execute(_SELECT_RUNNING_CHILDREN, {"run": instance_id}).all():
            yield from self._open_tasks(child.id)
