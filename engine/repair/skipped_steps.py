"""Tells the host which steps a repair lets a run go on without, and which tasks end by that."""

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
    """One repair of a locked run, before any token is touched; `asked_by` is empty where one person does it."""

    run: Run
    instances: Instances
    tasks: TaskLists
    reason: str
    asked_by: str

    def tell(self, step: RepairStep) -> RepairStep:
        """Have the host keep what a step leaves undone; return it with what the host lets stand for a decision."""
        tx = self.run.tx
        if (reserved := tx.ports.reserved) is None:
            return step
        if step.act is RepairAct.LEAVE_OUT:
            for one in self._left_out(step):
                said = checked_variables(tx, reserved.leave_out(tx.session, one, tx.now))
                step = replace(step, variables=said if one.instance.id == str(self.run.id) else {})
        elif tx.actor.id != SYSTEM.id and self._leads_on(step):
            for one in self._left_out(step):
                reserved.note_skipped(tx.session, one, tx.now)
        return step

    def _leads_on(self, step: RepairStep) -> bool:
        if step.act is RepairAct.MOVE:
            return step.to not in entered(self.run.tx, self.run.id)
        return step.act in (RepairAct.SKIP, RepairAct.DROP)

    def _left_out(self, step: RepairStep) -> Iterator[LeftOut]:
        tx, process = self.run.tx, self.run.deployed.process
        tokens = stepper.tokens(tx, self.run.id)
        for token in (one for one in tokens if one.id in step.tokens):
            element, ended = process.elements[token.element_id], self._within(token, tokens)
            own = [self.tasks.get(one.task) for one in ended if one.task is not None]
            places = {one.id for one in ended}
            called = [
                row.id
                for row in tx.connection.execute(_CALLED, {"run": self.run.id})
                if row.parent_wait_id.partition(":")[0] in places
            ]
            runs = {child: list(self._open_in(child)) for child in called}
            if own or not called:
                runs[self.run.id] = own
            for run, tasks in runs.items():
                yield LeftOut(
                    self.instances.get(str(run)), element.id, element.name or element.id, tuple(tasks), self.reason,
                    step.basis.strip(), self.asked_by, tx.actor,
                )  # fmt: skip

    def _within(self, token: Token, tokens: Sequence[Token]) -> list[Token]:
        """Return a token with those that end with it: in its sub-process, and of its items."""
        inside = {*Bypasses(self.run.deployed.process).inside(token.element_id), *([token.element_id] * token.whole)}
        depth = len(token.items)
        return [
            one for one in tokens if one is token or (one.element_id in inside and one.items[:depth] == token.items)
        ]

    def _open_in(self, run: int) -> Iterator[Task]:
        yield from (self.tasks.get(one.id) for one in self.tasks.open_in(str(run), limit=_MOST_TASKS))
        for child in self.run.tx.connection.execute(_CALLED, {"run": run}).all():
            yield from self._open_in(child.id)
