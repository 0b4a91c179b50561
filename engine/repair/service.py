"""The service with which an administrator repairs a running instance, in one transaction."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import replace
from typing import Any, Final

from sqlalchemy import bindparam, select

from saanphaen.engine.errors import IncidentNotFound, InstanceNotFound, StateConflict
from saanphaen.engine.execution import stepper
from saanphaen.engine.execution.jobs import retry_failed_external_jobs
from saanphaen.engine.execution.open_rows import OpenRows
from saanphaen.engine.execution.rows import instance_view
from saanphaen.engine.execution.run_locks import lock_instance
from saanphaen.engine.execution.stepper import attempts_at
from saanphaen.engine.execution.transaction import LockedInstance, Transaction
from saanphaen.engine.migration.plan import Obstacle, ObstacleCode
from saanphaen.engine.repair.plan import RepairAct, RepairPlan, RepairRefused, RepairStep, RepairVerdict
from saanphaen.engine.repair.reserved import find_decision_obstacles, find_forged_decisions
from saanphaen.engine.services.authority import check_permission, check_self_approval
from saanphaen.engine.services.checked_variables import checked_variables
from saanphaen.engine.services.deciding_calls import find_calls_with_decisions
from saanphaen.engine.services.ids import parse_id
from saanphaen.engine.services.incidents import Incidents
from saanphaen.engine.services.instances import Instances
from saanphaen.engine.services.task_lists import TaskLists
from saanphaen.engine.states import InstanceState
from saanphaen.engine.store import InstanceRow
from saanphaen.engine.views import Instance

_INSTANCE_COLUMNS: Final = InstanceRow.__table__.c
_SELECT_INSTANCE: Final = select(InstanceRow.__table__).where(_INSTANCE_COLUMNS.id == bindparam("key"))


class Repairs:
    """Apply manual corrections to running process instances."""

    def __init__(self, tx: Transaction, instances: Instances, incidents: Incidents) -> None:
        self._tx = tx
        self._instances = instances
        self._incidents = incidents
        self._tasks = TaskLists(tx)

    def expect_may(self, act: str, instance_id: str) -> Instance:
        """Check that the actor may `ask` for, `approve` or `withdraw` a repair, and return the instance.

        Raises:
            InstanceNotFound: The instance does not exist.
            NotAuthorized: The actor lacks permission.
        """
        instance = self._instances.get(instance_id)
        check_permission(self._tx, act, instance)
        return instance

    def deciding_calls(self, instance_id: str) -> list[str]:
        """Return the IDs of call activities that lead to a protected decision step and are therefore protected too.

        Raises:
            InstanceNotFound: The instance does not exist.
        """
        instance = self._instances.get(instance_id)
        return find_calls_with_decisions(self._tx, instance.definition_id, int(instance.id))

    def approve(self, plan: RepairPlan, *, reason: str, asked_by: str, single: bool = False) -> RepairVerdict:
        """Apply a repair that another person requested. The audit log names both people.

        Args:
            plan: The requested repair.
            reason: The requester's reason.
            asked_by: The requester's ID.
            single: Allow self-approval because there is only one administrator. The audit log records this.

        Raises:
            NotAuthorized: The actor lacks permission, or is the requester and `single` is not set.
            RepairRefused: An obstacle blocks the repair.
        """
        alone = check_self_approval(self._tx, asked_by, allow_self_approval=single)
        self._tx.approves = True
        try:
            approval: dict[str, object] = {"asked_by": asked_by}
            if alone:
                approval["alone"] = True
            return self._check_and_apply(plan, reason, approval)
        finally:
            self._tx.approves = False

    def carry_out(self, plan: RepairPlan, *, reason: str) -> RepairVerdict:
        """Apply a repair plan and return its effects. `ProcessEngine.preview_repair` gives a preview.

        Tasks that the repair ends are cancelled with `reason`. A moved token starts its target element normally.

        Raises:
            InstanceNotFound: The instance does not exist.
            RepairRefused: An obstacle blocks the repair. Let the error leave the unit of work so that it rolls back.
            InvalidVariables: A variable cannot be stored without loss.
            NotAuthorized: The actor lacks permission.
        """
        return self._check_and_apply(plan, reason, {})

    def _check_and_apply(self, plan: RepairPlan, reason: str, approval: Mapping[str, object]) -> RepairVerdict:
        from saanphaen.engine.repair.apply import apply_repair
        from saanphaen.engine.repair.skipped_steps import SkippedSteps

        steps = tuple(replace(step, variables=checked_variables(self._tx, step.variables)) for step in plan.steps)
        instance = lock_instance(self._tx, parse_id(plan.instance_id, InstanceNotFound))
        row: Any = self._tx.connection.execute(_SELECT_INSTANCE, {"key": instance.id}).mappings().one()
        # `asked_as` is the name under which the permission policy knows the step's action.
        for action in dict.fromkeys(step.act.asked_as for step in steps):
            check_permission(self._tx, action, instance_view(row, instance.deployed.definition))
        self._expect_repairable(instance, plan)
        calls = find_calls_with_decisions(self._tx, instance.deployed.definition.id, instance.id)
        current_variables = (
            self._instances.get(plan.instance_id).variables if any(step.variables for step in steps) else {}
        )
        obstacles = tuple(dict.fromkeys(find_decision_obstacles(instance, steps, calls)))
        if not obstacles:
            obstacles = tuple(dict.fromkeys(find_forged_decisions(instance, steps, current_variables)))
        if obstacles:
            raise RepairRefused(RepairVerdict(str(instance.id), instance.revision, obstacles, state=instance.state))
        if any(step.act is RepairAct.END for step in steps):
            return self._cancel_instance(instance, plan, reason, approval)
        revision = instance.revision
        skipped_steps = SkippedSteps(instance, self._instances, self._tasks, reason, str(approval.get("asked_by", "")))
        steps = tuple(map(skipped_steps.notify_host, steps))
        for step in steps:
            if step.act is RepairAct.RETRY:
                self._retry(instance, step)
        if any(step.act is RepairAct.SET for step in steps):
            retry_failed_external_jobs(instance, attempts_at)
        verdict = apply_repair(instance, plan, steps, reason, revision=revision, **approval)
        self._tx.dispatch()
        return verdict

    def _expect_repairable(self, instance: LockedInstance, plan: RepairPlan) -> None:
        if instance.state is InstanceState.SUSPENDED:
            raise _make_refusal(instance, ObstacleCode.SUSPENDED)
        if instance.state is not InstanceState.ACTIVE:
            raise _make_refusal(instance, ObstacleCode.NOT_RUNNING)
        if plan.revision not in (None, instance.revision):
            raise _make_refusal(instance, ObstacleCode.MOVED_ON)

    def _cancel_instance(
        self, instance: LockedInstance, plan: RepairPlan, reason: str, approval: Mapping[str, object]
    ) -> RepairVerdict:
        from saanphaen.engine.repair.apply import REPAIRED, make_item_lookup, waits_only_in

        if len(plan.steps) > 1:
            raise _make_refusal(instance, ObstacleCode.NOT_ALONE)
        if instance.parent_id is not None:
            raise _make_refusal(instance, ObstacleCode.IS_CALLED)
        revision = instance.revision
        before = OpenRows.read(self._tx, instance.id)
        item_lookup = make_item_lookup({token.id: token for token in stepper.tokens(self._tx, instance.id)})
        if approval:
            instance.record(
                REPAIRED, None, {"steps": [{"act": "end"}], "reason": reason, **approval}, by=self._tx.actor
            )
        self._instances.cancel(plan.instance_id, reason=reason)
        ended = tuple(waits_only_in(instance, before, OpenRows.read(self._tx, instance.id), item_lookup))
        return RepairVerdict(plan.instance_id, revision, ended=ended, state=instance.state)

    def _retry(self, instance: LockedInstance, step: RepairStep) -> None:
        try:
            if self._incidents.get(step.incident).instance_id == str(instance.id):
                self._incidents.retry(step.incident)
                return
        except (IncidentNotFound, StateConflict) as error:
            raise _make_refusal(instance, ObstacleCode.NOTHING_TO_RETRY, error.message) from error
        raise _make_refusal(instance, ObstacleCode.NOTHING_TO_RETRY)


def _make_refusal(instance: LockedInstance, code: ObstacleCode, message: str = "") -> RepairRefused:
    return RepairRefused(
        RepairVerdict(str(instance.id), instance.revision, (Obstacle(code, message=message),), state=instance.state)
    )
