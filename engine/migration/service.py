"""The service that migrates one running instance to another version of its process, or undoes that.

A plan maps old elements to new ones and chooses how running timers and due dates are treated. A verdict gives the
result for one instance, and `verdict.moves` is true if no obstacle blocks it. A stuck path is one on which an instance
could never continue.
"""

from __future__ import annotations

from collections.abc import Collection, Iterable, Mapping
from dataclasses import asdict, replace
from functools import partial
from typing import Any, Final

from sqlalchemy import bindparam, func, select, update

from saanphaen.engine.bpmn.model import CallSettings, Element, Process
from saanphaen.engine.errors import InstanceNotFound, InvalidArgument, ProcessNotFound, StateConflict, VersionGetsStuck
from saanphaen.engine.execution.rows import Columns, instance_view
from saanphaen.engine.execution.run_locks import lock_instance
from saanphaen.engine.execution.transaction import Transaction
from saanphaen.engine.migration import mapping, redirects
from saanphaen.engine.migration.apply import apply_migration, retry_stuck
from saanphaen.engine.migration.needed_values import can_evaluate
from saanphaen.engine.migration.plan import (
    MigrationPlan,
    MigrationPromise,
    MigrationVerdict,
    Obstacle,
    ObstacleCode,
    TimeChoice,
)
from saanphaen.engine.migration.preview import MigrationPreview, preview_migration
from saanphaen.engine.migration.promises import broken_promises
from saanphaen.engine.migration.reserved import (
    find_awaited_decisions,
    find_bypassed_decisions,
    find_protected_approvals,
    find_repeated_records,
    find_unlawful_skips,
)
from saanphaen.engine.migration.rows import load_last_migration, rows_match_journal
from saanphaen.engine.migration.snapshots import load_parts, load_snapshot
from saanphaen.engine.migration.step_changes import step_changes
from saanphaen.engine.migration.undo import undo_migration
from saanphaen.engine.migration.version_analysis import VersionAnalysis
from saanphaen.engine.services.authority import check_permission
from saanphaen.engine.services.deciding_calls import find_calls_with_decisions
from saanphaen.engine.services.deployments import Deployments
from saanphaen.engine.services.ids import parse_id
from saanphaen.engine.services.starting import find_called_version, find_version
from saanphaen.engine.services.stuck_versions import StuckVersions
from saanphaen.engine.states import InstanceState, MigrationState
from saanphaen.engine.store import InstanceRow, MigrationBatchRow, MigrationItemRow
from saanphaen.engine.views import Instance

_INSTANCE_COLUMNS: Final = InstanceRow.__table__.c
_BATCH_COLUMNS: Final = MigrationBatchRow.__table__.c
_ITEM_COLUMNS: Final = MigrationItemRow.__table__.c
_SELECT_INSTANCE: Final = select(InstanceRow.__table__).where(_INSTANCE_COLUMNS.id == bindparam("key"))
_SELECT_ITEM_STATE: Final = select(_ITEM_COLUMNS.state).where(
    _ITEM_COLUMNS.batch_id == bindparam("batch"), _ITEM_COLUMNS.instance_id == bindparam("key")
)
_RUNNING_STATES: Final = (InstanceState.ACTIVE, InstanceState.SUSPENDED)
_UNDO_REFUSALS: Final = {
    "ended": "Expected a running instance, but it has ended.",
    "never_migrated": "Expected a migrated instance, but it was never migrated or is back already.",
    "undone": "Expected a migration that is in force, but it is undone already.",
    "other_migration": "Expected this migration to be the instance's last, but a later one follows it.",
    "moved_on": "Expected an instance unchanged since its last migration, but it has continued or has other data.",
}


class Migrations:
    """Plan, preview, apply and undo the migration of a process instance to another version."""

    def __init__(self, tx: Transaction) -> None:
        self._tx = tx
        self._stuck = StuckVersions(tx)
        self._analysed: dict[int, VersionAnalysis] = {}
        self._callees: dict[tuple[int, CallSettings | None], VersionAnalysis | None] = {}

    def propose(self, source: int, target: int) -> MigrationPlan:
        """Return a suggested migration plan between two definition IDs. The plan has no choices yet.

        Raises:
            ProcessNotFound: The process version does not exist.
            InvalidArgument: The source and target are not two versions of the same process.
        """
        old, new = self._load_both_processes(source, target)
        return MigrationPlan(source, target, mapping.propose(old, new))

    def between(self, process_id: str, source: int, target: int) -> MigrationPlan:
        """Return a suggested migration plan like `propose`, given a process ID and two version numbers.

        Raises:
            ProcessNotFound: The process version does not exist.
            InvalidArgument: The source and target are the same version.
        """
        return self.propose(*(find_version(self._tx, process_id, version=version) for version in (source, target)))

    def successors(self, source: int, target: int) -> dict[str, str]:
        """Suggest for each removed step the element that follows it, as `elements` for `MigrationPlan.edited`.

        Raises:
            ProcessNotFound: The process version does not exist.
            InvalidArgument: The source and target are not two versions of the same process.
        """
        return redirects.successors(*self._load_both_processes(source, target))

    def suggested_destinations(self, plan: MigrationPlan, verdicts: Iterable[MigrationVerdict]) -> dict[str, str]:
        """Return the `successors` of the removed steps that block the previewed instances."""
        steps = {
            obstacle.element_id
            for verdict in verdicts
            for obstacle in verdict.obstacles
            if obstacle.code is ObstacleCode.NO_PLACE
        }
        successors = self.successors(plan.source, plan.target) if steps else {}
        return {step: target_id for step, target_id in successors.items() if step in steps}

    def check(self, plan: MigrationPlan) -> tuple[Obstacle, ...]:
        """Return the obstacles in a plan's target version and element mapping, without looking at any instance.

        Raises:
            ProcessNotFound: The process version does not exist.
            InvalidArgument: The source and target are not two versions of the same process.
        """
        old, new = self._load_both_processes(plan.source, plan.target)
        return self._stuck_path_obstacles(plan.target) or mapping.check(
            old, new, redirects.split_redirects(old, new, plan.elements)[0]
        )

    def try_out(self, plan: MigrationPlan, instance_id: str) -> MigrationVerdict:
        """Preview the migration of an instance without changing anything.

        Raises:
            InstanceNotFound: The instance does not exist.
        """
        row = self._load_instance_row(parse_id(instance_id, InstanceNotFound))
        return self._check_and_preview(plan, row, stored_parts={})[0]

    def try_with_default_times(self, plan: MigrationPlan, instance_id: str) -> tuple[MigrationPlan, MigrationVerdict]:
        """Preview a migration like `try_out`, keeping undecided running times and starting new ones now.

        An instance at a removed step goes to its suggested destination. The returned plan includes these destinations
        and the kept times, so passing it for the next instance saves work.

        Raises:
            InstanceNotFound: The instance does not exist.
        """
        verdict = self.try_out(plan, instance_id)
        if destinations := self.suggested_destinations(plan, [verdict]):
            plan = plan.edited(destinations)
            verdict = self.try_out(plan, instance_id)
        undecided = [obstacle.to for obstacle in verdict.obstacles if obstacle.code is ObstacleCode.TIME_UNDECIDED]
        if undecided:
            plan = plan.edited(times=dict.fromkeys(undecided, TimeChoice.KEEP))
            verdict = self.try_out(plan, instance_id)
        to_restart = [obstacle.to for obstacle in verdict.obstacles if obstacle.code is ObstacleCode.NOTHING_TO_KEEP]
        if to_restart:
            verdict = self.try_out(plan.edited(times=dict.fromkeys(to_restart, TimeChoice.RESTART)), instance_id)
        return plan, verdict

    def migrate(
        self,
        plan: MigrationPlan,
        instance_id: str,
        *,
        reason: str = "",
        resume: bool = False,
        promise: MigrationPromise | None = None,
    ) -> MigrationVerdict:
        """Migrate an instance. If the returned verdict has obstacles, nothing was changed.

        Applying the same plan again changes nothing and returns the same result. With `resume`, an instance that was
        stuck between two steps tries again at once, as it would after `retry_incident`. With the `promise` of an
        earlier preview, an instance that would now get a different result is left unchanged.

        A call activity that has started a child must keep its called process. If it could not start one, the new
        version may call another process or version.

        Raises:
            InstanceNotFound: The instance does not exist.
            NotAuthorized: The actor lacks permission.
        """
        key = parse_id(instance_id, InstanceNotFound)
        may_have_changed = key in self._tx.locked_instances
        instance = lock_instance(self._tx, key)
        row = self._load_instance_row(key) if may_have_changed else instance.saved_row
        check_permission(self._tx, "migrate", self._view(row))
        stored_parts = load_parts(self._tx, key)
        verdict, migration_preview = self._check_and_preview(plan, row, stored_parts)
        # A broken promise explains more than the question about an approval that the instance has passed since.
        if promise is not None and migration_preview is not None and migration_preview.verdict.moves:
            forecast = self._version_analysis(plan.target).forecast(
                migration_preview.migrated.new_positions, migration_preview.migrated.evaluate
            )
            if obstacles := broken_promises(promise, verdict, migration_preview.migrated, forecast):
                return replace(verdict, obstacles=obstacles)
        if verdict.moves and migration_preview is not None:
            apply_migration(instance, plan, migration_preview, stored_parts, reason=reason)
            if resume:
                retry_stuck(instance, migration_preview)
            instance.save()
            self._tx.dispatch()
        return verdict

    def can_evaluate(
        self, definition_id: int, element_id: str, expression: str | None, variables: Mapping[str, object]
    ) -> bool:
        """Return whether a step of a version gets a value, and no error, from an expression with these variables.

        Without an expression, this evaluates the step's decision.
        """
        return can_evaluate(self._tx, definition_id, element_id, expression, variables)

    def why_not_undo(self, instance_id: str, *, batch_id: int | None = None) -> StateConflict | None:
        """Return the error with which `undo` would refuse an instance in its present state, or None.

        Unless it is `VersionGetsStuck`, its `facts["reason"]` is `ended`, `never_migrated`, `undone`, `other_migration`
        or `moved_on`. An instance has moved on if its tokens or variables have changed, or a failed call was retried.
        It does not check permission.

        Raises:
            InstanceNotFound: The instance does not exist.
        """
        row = self._load_instance_row(parse_id(instance_id, InstanceNotFound))
        snapshot = load_snapshot(self._tx, row["id"])
        source = snapshot.record["source"] if snapshot else None
        if row["state"] not in _RUNNING_STATES:
            reason = "ended"
        elif batch_id is not None and batch_id != self._last_batch_id(row["id"], source, row["definition_id"]):
            item_state = self._tx.connection.execute(_SELECT_ITEM_STATE, {"batch": batch_id, "key": row["id"]}).scalar()
            reason = "undone" if item_state == MigrationState.BACK else "other_migration"
        elif snapshot is None:
            reason = "moved_on" if load_last_migration(self._tx, row["id"]) else "never_migrated"
        elif not (snapshot.is_current and rows_match_journal(self._tx.connection, snapshot.record["rows"])):
            reason = "moved_on"
        else:
            stuck = self._stuck_path_obstacles(snapshot.record["source"])
            return VersionGetsStuck(definition_id=source, element_id=stuck[0].to) if stuck else None
        return StateConflict(_UNDO_REFUSALS[reason], instance_id=instance_id, reason=reason)

    def undo(self, instance_id: str, *, reason: str = "", batch_id: int | None = None) -> Instance:
        """Restore the version and state that an instance had before its last migration.

        A later claim, offer, priority or due date of a task stays. A further call undoes the migration before that
        one. With `batch_id`, that batch must have made the last migration, so the call is safe to repeat.

        Raises:
            InstanceNotFound: The instance does not exist.
            StateConflict: The instance has advanced since the migration, or was never migrated. See `why_not_undo`.
            VersionGetsStuck: The earlier version has a stuck path, and `Ports.refuse_stuck` is set.
            NotAuthorized: The actor lacks permission.
        """
        instance = lock_instance(self._tx, parse_id(instance_id, InstanceNotFound))
        before = self._load_instance_row(instance.id)
        check_permission(self._tx, "migrate", self._view(before))
        if refusal := self.why_not_undo(instance_id, batch_id=batch_id):
            raise refusal
        snapshot = load_snapshot(self._tx, instance.id)
        assert snapshot is not None
        undo_migration(instance, snapshot, reason=reason)
        instance.save()
        self._mark_undone_in_batch(instance.id, snapshot.record["source"], before["definition_id"])
        self._tx.dispatch()
        return self._view(self._load_instance_row(instance.id))

    def _stuck_path_obstacles(self, version: int | str) -> tuple[Obstacle, ...]:
        """Return an obstacle at the first step of a version at which, or inside which, instances get stuck."""
        stuck_paths = self._stuck.find(version) if self._tx.ports.refuse_stuck else ()
        return tuple(Obstacle(ObstacleCode.TARGET_GETS_STUCK, to=stuck.outer_step) for stuck in stuck_paths[:1])

    def _last_batch_id(self, instance_id: int, source: int | None, target: int) -> int | None:
        """Return the last batch whose migration of an instance to `target`, and from any given `source`, stands."""
        batch_ids = select(_BATCH_COLUMNS.id).where(_BATCH_COLUMNS.target_id == target, _BATCH_COLUMNS.undoes.is_(None))
        if source is not None:
            batch_ids = batch_ids.where(_BATCH_COLUMNS.source_id == source)
        last_batch = select(func.max(_ITEM_COLUMNS.batch_id)).where(
            _ITEM_COLUMNS.batch_id.in_(batch_ids),
            _ITEM_COLUMNS.instance_id == instance_id,
            _ITEM_COLUMNS.state == str(MigrationState.MOVED),
        )
        batch_id: int | None = self._tx.connection.execute(last_batch).scalar()
        return batch_id

    def _mark_undone_in_batch(self, instance_id: int, source: int, target: int) -> None:
        item = update(MigrationItemRow).where(
            _ITEM_COLUMNS.batch_id == self._last_batch_id(instance_id, source, target),
            _ITEM_COLUMNS.instance_id == instance_id,
        )
        self._tx.connection.execute(item.values(state=str(MigrationState.BACK)))

    def _check_and_preview(
        self, plan: MigrationPlan, row: Columns, stored_parts: Mapping[str, bytes]
    ) -> tuple[MigrationVerdict, MigrationPreview | None]:
        """Return the verdict and the preview. The preview is None if the plan is already applied or rejected."""

        def refused(*obstacles: Obstacle) -> tuple[MigrationVerdict, None]:
            return MigrationVerdict(str(row["id"]), plan.id, obstacles), None

        if row["state"] not in _RUNNING_STATES:
            return refused(Obstacle(ObstacleCode.NOT_RUNNING))
        if row["definition_id"] != plan.source:
            last_migration = load_last_migration(self._tx, row["id"]) if row["definition_id"] == plan.target else None
            if last_migration is not None and last_migration["plan"] == plan.id:
                steps = tuple((old, new) for old, new in last_migration["steps"])
                return MigrationVerdict(str(row["id"]), plan.id, steps=steps), None
            return refused(Obstacle(ObstacleCode.OTHER_VERSION))
        if blockers := self.check(plan):
            return refused(*blockers)
        migration_preview = preview_migration(
            self._tx,
            row,
            plan,
            (self._version_analysis(plan.source), self._version_analysis(plan.target)),
            stored_parts,
        )
        questions = list(migration_preview.migrated.approvals.undecided)
        if migration_preview.verdict.moves:
            versions = self._load_both_processes(plan.source, plan.target)
            calls = partial(find_calls_with_decisions, self._tx, instance_id=row["id"])
            returned_to = migration_preview.migrated.approvals.returned_to
            onward_steps = [step for step in migration_preview.verdict.steps if step[1] not in returned_to]
            bypassed = (
                *find_bypassed_decisions(self._tx, row["id"], plan, versions, onward_steps, calls=calls),
                *find_repeated_records(self._tx, versions[1], returned_to),
            )
            awaited = find_awaited_decisions(self._tx, row["id"], versions, migration_preview.verdict.steps)
            if blockers := (*bypassed, *awaited, *self._find_changed_calls(plan, migration_preview)):
                return refused(*blockers)
            protected = find_protected_approvals(self._tx, plan, versions[1], migration_preview.migrated, calls=calls)
            questions += find_unlawful_skips(self._tx, plan, versions[1], migration_preview.migrated, protected)
            migration_preview.verdict = replace(
                migration_preview.verdict,
                protected=protected,
                changes=step_changes(
                    self._version_analysis(plan.source),
                    self._version_analysis(plan.target),
                    migration_preview.migrated.element_map,
                    migration_preview.migrated,
                ),
                resumes_at=tuple(dict.fromkeys(migration_preview.migrated.stuck.values())),
            )
        verdict = migration_preview.verdict
        return replace(verdict, obstacles=(*questions, *verdict.obstacles)), migration_preview

    def _version_analysis(self, definition_id: int) -> VersionAnalysis:
        """Return a version for the step forecast. All previews of this transaction share it."""
        if definition_id not in self._analysed:
            tx = self._tx
            process = tx.models.get(tx.connection, definition_id).process
            form = partial(Deployments(tx).form, definition_id)
            called = partial(self._callee, definition_id)
            self._analysed[definition_id] = VersionAnalysis(process, form, called, tx.ports.reserved)
        return self._analysed[definition_id]

    def _callee(self, caller: int, element: Element) -> VersionAnalysis | None:
        """Return the version that a call activity would start, or None if that is only known at run time."""
        call = element.call
        key = (caller, element.call)
        if call is None or call.process_id.is_feel:
            return None
        if key not in self._callees:
            call_settings = {**asdict(call), "process_id": call.process_id.text}
            try:
                self._callees[key] = self._version_analysis(find_called_version(self._tx, caller, call_settings))
            except ProcessNotFound:
                self._callees[key] = None
        return self._callees[key]

    def _find_changed_calls(self, plan: MigrationPlan, migration_preview: MigrationPreview) -> Collection[Obstacle]:
        """Return an obstacle for each running deployment-bound call that would now call another version."""
        process = self._tx.models.get(self._tx.connection, plan.target).process
        child_versions = {
            child["parent_wait_id"]: child["definition_id"] for child in migration_preview.open_rows.children
        }
        obstacles = []
        for wait_id, old_id, new_id in migration_preview.calls:
            call = process.elements[new_id].call
            if call is None or call.binding != "deployment" or wait_id not in child_versions:
                continue
            child = self._tx.models.get(self._tx.connection, child_versions[wait_id]).definition
            if self._deployment_bound_version(plan.target, child.key) != child.id:
                obstacles.append(Obstacle(ObstacleCode.CALL_CHANGED, old_id, new_id))
        return obstacles

    def _deployment_bound_version(self, caller: int, process_id: str) -> int:
        """Return the definition ID that a call resolves to when it is bound to the caller's deployment."""
        return find_called_version(self._tx, caller, {"process_id": process_id, "binding": "deployment"})

    def _load_both_processes(self, source: int, target: int) -> tuple[Process, Process]:
        old, new = (self._tx.models.get(self._tx.connection, version) for version in (source, target))
        if old.definition.key != new.definition.key or source == target:
            raise InvalidArgument(
                f"Expected two versions of one process, but got {old.definition.key!r} {old.definition.version} and "
                f"{new.definition.key!r} {new.definition.version}.",
                source=source,
                target=target,
            )
        return old.process, new.process

    def _load_instance_row(self, key: int) -> Columns:
        row: Any = self._tx.connection.execute(_SELECT_INSTANCE, {"key": key}).mappings().first()
        if row is None:
            raise InstanceNotFound(instance_id=str(key))
        return dict(row)

    def _view(self, row: Columns) -> Instance:
        return instance_view(row, self._tx.models.get(self._tx.connection, row["definition_id"]).definition)
