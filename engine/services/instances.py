"""Starts, cancels, suspends and resumes process instances, and reads their variables and tokens.

The state of a running instance is stored in several rows, called parts, which the `stepper` module loads and advances.
In SQL parameters and error messages, a "run" is an instance.
"""

from __future__ import annotations

from collections.abc import Collection, Mapping
from contextlib import suppress
from dataclasses import replace
from typing import Any, Final

from sqlalchemy import ColumnElement, Select, and_, bindparam, func, select, true

from saanphaen.engine import events
from saanphaen.engine.errors import ExpressionError, InstanceNotActive, InstanceNotFound, StateConflict, StateUnreadable
from saanphaen.engine.execution import stepper
from saanphaen.engine.execution.close_waits import close_instance
from saanphaen.engine.execution.event_fields import instance_event_fields
from saanphaen.engine.execution.jobs import hold_jobs, insert_immediate_job
from saanphaen.engine.execution.reserved import expect_unprotected_variables
from saanphaen.engine.execution.rows import instance_view
from saanphaen.engine.execution.run_locks import lock_instance
from saanphaen.engine.execution.stepper import LoadedProcess, StepFailed
from saanphaen.engine.execution.tenants import checked_tenant
from saanphaen.engine.execution.transaction import LockedInstance, Transaction
from saanphaen.engine.services.authority import check_permission, check_start
from saanphaen.engine.services.checked_variables import checked_variables
from saanphaen.engine.services.idempotency import Commands
from saanphaen.engine.services.ids import parse_id
from saanphaen.engine.services.index_hints import hide_order, hide_selectivity, indexed_by
from saanphaen.engine.services.pagination import bounded_page_size
from saanphaen.engine.services.starting import checked_start_event, find_version, start_instance
from saanphaen.engine.services.steering import expect_no_steering
from saanphaen.engine.states import INSTANCE_TRANSITIONS, InstanceState, JobKind
from saanphaen.engine.store import DefinitionRow, IncidentRow, InstanceRow, StatePartRow
from saanphaen.engine.store.incident import OPEN as OPEN_INCIDENT
from saanphaen.engine.store.prepared import Prepared
from saanphaen.engine.store.process_instance import RUNNING
from saanphaen.engine.views import Instance, Token

_INSTANCE: Final = InstanceRow.__table__.c
_INCIDENT: Final = IncidentRow.__table__.c
_DEFINITION: Final = DefinitionRow.__table__.c
_FIND: Final = Prepared(select(InstanceRow.__table__).where(_INSTANCE.id == bindparam("key")))
_SELECT_RUNNING_CHILDREN: Final = select(_INSTANCE.id).where(
    _INSTANCE.parent_id == bindparam("run"), _INSTANCE.state.in_([InstanceState.ACTIVE, InstanceState.SUSPENDED])
)


def _running_parts() -> Prepared:
    """Select the stored state of a running instance and of the running instances below it."""
    is_running = (_INSTANCE.state == str(InstanceState.ACTIVE)) | (_INSTANCE.state == str(InstanceState.SUSPENDED))
    running = select(_INSTANCE.id, _INSTANCE.definition_id).where(is_running)
    tree = running.where(_INSTANCE.id == bindparam("key")).cte("tree", recursive=True)
    tree = tree.union_all(running.where(_INSTANCE.parent_id == tree.c.id))
    parts = StatePartRow.__table__.c
    return Prepared(
        select(tree.c.id, tree.c.definition_id, parts.part, parts.data).where(parts.instance_id == tree.c.id)
    )


_RUNNING_PARTS: Final = _running_parts()


class Instances:
    """Start, control and read process instances."""

    def __init__(self, tx: Transaction, commands: Commands) -> None:
        self._tx = tx
        self._commands = commands

    def start(
        self,
        process_id: str,
        variables: Mapping[str, object] | None = None,
        business_key: str | None = None,
        *,
        version: int | None = None,
        version_tag: str | None = None,
        start_event: str | None = None,
        idempotency_key: str | None = None,
        tenant: str | None = None,
        with_variables: bool = True,
    ) -> Instance:
        """Start a process instance, run it until it waits or ends, and return it.

        Args:
            process_id: The process's `id` in the BPMN file.
            variables: The initial process variables.
            business_key: The application's identifier for the case, such as an order number.
            version: The version number to start. The default is the latest version.
            version_tag: Selects the version by its tag.
            start_event: The ID of a start event without a trigger. By default, all such start events fire.
            idempotency_key: A key that makes the call safe to repeat.
            tenant: Isolates the instance in a tenant, together with its children, messages and signals.
            with_variables: Pass False to skip loading the variables of an instance that is still running.

        Raises:
            ProcessNotFound: The process version does not exist.
            InvalidVariables: A variable cannot be stored without loss.
            NotAuthorized: The actor lacks permission.
            IdempotencyMismatch: The idempotency key was used for a different command.
        """
        valid_variables = checked_variables(self._tx, variables)
        arguments = {
            "process": process_id,
            "variables": valid_variables,
            "business_key": business_key,
            "version": version,
            "version_tag": version_tag,
            **({"start_event": start_event} if start_event is not None else {}),
            **({"tenant": tenant} if checked_tenant(tenant) else {}),
        }

        def execute_start() -> Instance:
            definition_id = find_version(
                self._tx, process_id, version=version, version_tag=version_tag, will_start=True
            )
            check_start(self._tx, definition_id, valid_variables, tenant, business_key)
            try:
                start_element_id = start_event and checked_start_event(self._tx, definition_id, start_event)
                instance = start_instance(
                    self._tx,
                    definition_id,
                    valid_variables,
                    start_element_id=start_element_id,
                    isolated_in=tenant or "",
                    business_key=business_key,
                )
            except StepFailed as failure:
                raise ExpressionError(
                    f"Expected a process that can start, but at {failure.element_id!r}: {failure.message}",
                    element_id=failure.element_id,
                    reason=failure.code,
                ) from failure
            running_variables = None
            if with_variables and instance.ended_at is None:
                running_variables = stepper.saved_variables(instance)
            return instance_view(instance.saved_row, instance.deployed.definition, running_variables)

        return self._commands.once(Instance, "start", arguments, execute_start, idempotency_key)

    def cancel(self, instance_id: str, *, reason: str) -> Instance:
        """Cancel an instance and all instances that it called.

        Raises:
            InstanceNotFound: The instance does not exist.
            InstanceNotActive: The instance has already ended.
            StateConflict: Another instance called this one. Cancel the root instance instead.
            NotAuthorized: The actor lacks permission.
        """
        instance = self._lock(instance_id, "cancel", InstanceState.CANCELLED)
        if instance.parent_id is not None:
            raise StateConflict(
                "Expected a root instance, but this one is a child; cancel its root.",
                instance_id=instance_id,
                root_id=str(instance.root_id),
            )
        close_instance(self._tx, instance, InstanceState.CANCELLED, reason)
        return self._save_and_reload(instance)

    def cancel_called(self, instance_id: str, *, reason: str) -> Instance:
        """Cancel an instance that another one called. A caller that is still running continues without any result.

        Use this only where the caller does not depend on the outcome, such as for one independent item of a list.

        Raises:
            InstanceNotFound: The instance does not exist.
            InstanceNotActive: The instance has already ended.
            StateConflict: No instance called this one.
            NotAuthorized: The actor lacks permission.
        """
        instance = self._lock(instance_id, "cancel", InstanceState.CANCELLED)
        if instance.parent_id is None:
            raise StateConflict("Expected a called instance, but this one is a root.", instance_id=instance_id)
        close_instance(self._tx, instance, InstanceState.CANCELLED, reason)
        if self._load_summary(instance.parent_id).ended_at is None:
            insert_immediate_job(
                self._tx,
                JobKind.CHILD_DONE,
                instance_id=instance.parent_id,
                wait_id=instance.parent_wait_id,
                part=instance.parent_part,
                element_id=instance.parent_element_id,
                payload={"child": instance.id},
            )
        return self._save_and_reload(instance)

    def suspend(self, instance_id: str, *, reason: str = "") -> Instance:
        """Suspend an instance and all instances that it called. Their tasks cannot be completed and no jobs run.

        Raises:
            InstanceNotFound: The instance does not exist.
            InstanceNotActive: The instance is suspended or has ended.
            NotAuthorized: The actor lacks permission.
        """
        instance = self._lock(instance_id, "suspend", InstanceState.SUSPENDED)
        self._set_tree_state(instance, InstanceState.SUSPENDED, reason)
        return self._save_and_reload(instance)

    def resume(self, instance_id: str) -> Instance:
        """Resume a suspended instance and all instances that it called. Work that became due meanwhile runs once.

        Raises:
            InstanceNotFound: The instance does not exist.
            InstanceNotActive: The instance is not suspended.
            NotAuthorized: The actor lacks permission.
        """
        instance = self._lock(instance_id, "resume", InstanceState.ACTIVE)
        self._set_tree_state(instance, InstanceState.ACTIVE, "")
        return self._save_and_reload(instance)

    def set_variables(
        self,
        instance_id: str,
        variables: Mapping[str, object],
        *,
        reason: str = "",
        idempotency_key: str | None = None,
    ) -> Instance:
        """Set process-level variables as an administrative correction, and retry the instance's failed steps.

        Raises:
            InstanceNotFound: The instance does not exist.
            InstanceNotActive: The instance is suspended or has ended.
            InvalidVariables: A variable cannot be stored without loss.
            NotAuthorized: The actor lacks permission.
            ExpressionError: An input mapping of a pending job cannot be evaluated with the new values.
            DecidedByOthers: A variable belongs to a protected decision step.
            IdempotencyMismatch: The idempotency key was used for a different command.
        """
        valid_variables = checked_variables(self._tx, variables)
        numeric_id = parse_id(instance_id, InstanceNotFound)
        check_permission(self._tx, "set_variables", self._load_summary(numeric_id), variables=valid_variables)
        arguments = {"instance": instance_id, "variables": valid_variables, "reason": reason}
        return self._commands.once(
            Instance,
            "set_variables",
            arguments,
            lambda: self._set_variables(numeric_id, valid_variables, reason),
            idempotency_key,
        )

    def _set_variables(self, numeric_id: int, valid_variables: dict[str, object], reason: str) -> Instance:
        instance = lock_instance(self._tx, numeric_id)
        instance.ensure_active()
        # A correction must neither set the result of a protected decision, such as an approval, nor route around it.
        expect_unprotected_variables(self._tx, instance.deployed.process, valid_variables)
        expect_no_steering(instance, valid_variables)
        instance.record("variables_set", None, {"variables": valid_variables, "reason": reason}, by=self._tx.actor)
        process_id = instance.deployed.process.id

        def repair(process: LoadedProcess) -> None:
            process.set_variables(process_id, valid_variables)
            # Retry the steps that have failed.
            process.take_up()

        try:
            stepper.advance(instance, repair, submitted=valid_variables)
        except StepFailed as failure:
            raise ExpressionError(
                f"Expected values that the steps can work with, but at {failure.element_id!r}: {failure.message}",
                element_id=failure.element_id,
                reason=failure.code,
            ) from failure
        return self._save_and_reload(instance)

    def hold(self, instance_id: str) -> None:
        """Lock an instance until the transaction ends. To avoid deadlocks, call this before locking your own rows.

        Raises:
            InstanceNotFound: The instance does not exist.
        """
        lock_instance(self._tx, parse_id(instance_id, InstanceNotFound))

    def get(self, instance_id: str) -> Instance:
        """Return a process instance with its process-level variables.

        Raises:
            InstanceNotFound: The instance does not exist.
        """
        instance = self._load_summary(parse_id(instance_id, InstanceNotFound))
        if instance.state in (InstanceState.ACTIVE, InstanceState.SUSPENDED):
            return replace(
                instance,
                variables=stepper.visible_variables(self._tx, int(instance.id), definition_id=instance.definition_id),
            )
        return instance

    def find(
        self,
        *,
        process_id: str | None = None,
        version: int | None = None,
        definition_id: int | None = None,
        business_key: str | None = None,
        state: InstanceState | str | None = None,
        parent_id: str | None = None,
        root_id: str | None = None,
        started_by: str | None = None,
        roots_only: bool = False,
        with_incident: bool = False,
        tenants: Collection[str] | None = None,
        limit: int = 100,
        after: str | None = None,
    ) -> list[Instance]:
        """List instances, newest first, without the variables of running ones. `after` is the last ID already read."""
        # Each of these leads to a few instances through an index, so the other conditions only filter those.
        leads: list[ColumnElement[bool]] = [
            column == parse_id(related_id, InstanceNotFound)
            for column, related_id in ((_INSTANCE.parent_id, parent_id), (_INSTANCE.root_id, root_id))
            if related_id is not None
        ]
        if business_key is not None:
            leads.append(_INSTANCE.business_key == business_key)
        filters: list[ColumnElement[bool]] = [
            column == value
            for column, value in ((_INSTANCE.definition_id, definition_id), (_INSTANCE.started_by, started_by))
            if value is not None
        ]
        if process_id is not None:
            versions = select(_DEFINITION.id).where(_DEFINITION.key == process_id)
            versions = versions if version is None else versions.where(_DEFINITION.version == version)
            filters.append(_INSTANCE.definition_id.in_(versions))
        if tenants is not None:
            filters.append(_INSTANCE.tenant.in_(tenants))
        if with_incident:
            filters.append(hide_selectivity(_INSTANCE.incidents > 0))
        if roots_only:
            filters.append(_INSTANCE.parent_id.is_(None))
        if state is not None:
            filters.append(_INSTANCE.state == str(InstanceState(state)))
        if after is not None:
            filters.append(_INSTANCE.id < parse_id(after, InstanceNotFound))
        statement = select(InstanceRow.__table__).limit(bounded_page_size(self._tx, limit))
        if leads:
            statement = statement.where(leads[0], hide_selectivity(and_(true(), *leads[1:], *filters)))
            return self._load_instances(statement.order_by(hide_order(_INSTANCE.id).desc()))
        if state in (InstanceState.ACTIVE, InstanceState.SUSPENDED):
            index = "running" if definition_id is None and process_id is None else "definition_id_state"
            statement = indexed_by(statement, InstanceRow, f"ix_bpm_process_instance_{index}").where(RUNNING)
        return self._load_instances(statement.where(*filters).order_by(_INSTANCE.id.desc()))

    def get_many(self, instance_ids: Collection[str]) -> dict[str, Instance]:
        """Return instances by ID, without the variables of running ones. Unknown IDs are omitted."""
        has_requested_id = _INSTANCE.id.in_([parse_id(instance_id, InstanceNotFound) for instance_id in instance_ids])
        return {
            instance.id: instance
            for instance in self._load_instances(select(InstanceRow.__table__).where(has_requested_id))
        }

    def _load_instances(self, statement: Select[Any]) -> list[Instance]:
        get_model = self._tx.models.get
        return [
            instance_view(row, get_model(self._tx.connection, row["definition_id"]).definition)
            for row in self._tx.connection.execute(statement).mappings().all()
        ]

    def count_by_version(self, process_id: str | None = None) -> dict[int, dict[str, int]]:
        """Count instances by definition ID and state. The extra key `incidents` counts those with an open incident."""
        count_by_state = select(_INSTANCE.definition_id, _INSTANCE.state, func.count().label("runs")).group_by(
            _INSTANCE.definition_id, _INSTANCE.state
        )
        ids_with_incident = select(_INCIDENT.instance_id).where(OPEN_INCIDENT)
        count_with_incident = select(_INSTANCE.definition_id, func.count().label("runs")).where(
            _INSTANCE.id.in_(ids_with_incident)
        )
        count_with_incident = count_with_incident.group_by(_INSTANCE.definition_id)
        if process_id is not None:
            versions = _INSTANCE.definition_id.in_(select(_DEFINITION.id).where(_DEFINITION.key == process_id))
            count_by_state = count_by_state.where(versions)
            count_with_incident = count_with_incident.where(versions)
        counts: dict[int, dict[str, int]] = {}
        for row in self._tx.connection.execute(count_by_state):
            counts.setdefault(row.definition_id, {"incidents": 0})[row.state] = row.runs
        for definition_id, count in self._tx.connection.execute(count_with_incident):
            counts.setdefault(definition_id, {})["incidents"] = count
        return counts

    def tokens(self, instance_id: str) -> list[Token]:
        """Return the tokens that mark an instance's current positions. An ended instance has none.

        Raises:
            InstanceNotFound: The instance does not exist.
        """
        key = parse_id(instance_id, InstanceNotFound)
        instance = self._load_summary(key)
        if instance.state not in (InstanceState.ACTIVE, InstanceState.SUSPENDED):
            return []
        return stepper.tokens(self._tx, key, instance.definition_id)

    def waiting_at(self, instance_id: str) -> list[tuple[str, str]]:
        """Return where an instance and all instances that it called are waiting, with one statement.

        Each entry is an instance ID and an element ID. A call activity is replaced by the entries of the called
        instance. An instance that does not exist, has ended or has an unreadable state has no entries.
        """
        states: dict[tuple[int, int], dict[str, bytes]] = {}
        for row in _RUNNING_PARTS.rows(self._tx.connection, {"key": parse_id(instance_id, InstanceNotFound)}):
            states.setdefault((row["id"], row["definition_id"]), {})[row["part"]] = bytes(row["data"])
        waits: list[tuple[str, str]] = []
        for (key, definition_id), parts in sorted(states.items()):
            with suppress(KeyError, StateUnreadable):
                waits += [(str(key), element) for element in stepper.waiting_at(self._tx, definition_id, parts)]
        return waits

    def variables(self, instance_id: str) -> Mapping[str, object]:
        """Return an instance's process-level variables, or their final values if it has ended.

        Raises:
            InstanceNotFound: The instance does not exist.
        """
        return self.get(instance_id).variables

    def _set_tree_state(self, instance: LockedInstance, state: InstanceState, reason: str) -> None:
        """Suspend or resume an instance and its descendants. The caller saves the instance itself."""
        suspends = state is InstanceState.SUSPENDED
        pending = [instance]
        while pending:
            current = pending.pop()
            if state in INSTANCE_TRANSITIONS[current.state]:
                current.state = state
                hold_jobs(self._tx, current.id, hold=suspends)
                kind = "instance_suspended" if suspends else "instance_resumed"
                current.record(kind, None, {"reason": reason} if reason else None, by=self._tx.actor)
                event = events.InstanceSuspended if suspends else events.InstanceResumed
                self._tx.emit(event(**instance_event_fields(self._tx, current)))
                if current is not instance:
                    current.save()
            child_ids = self._tx.connection.execute(_SELECT_RUNNING_CHILDREN, {"run": current.id}).scalars().all()
            pending += [lock_instance(self._tx, child) for child in sorted(child_ids)]

    def _lock(self, instance_id: str, action: str, new_state: InstanceState) -> LockedInstance:
        """Lock an instance, and check that the actor has permission and that the state change is allowed."""
        instance = lock_instance(self._tx, parse_id(instance_id, InstanceNotFound))
        check_permission(self._tx, action, self._load_summary(instance.id))
        if new_state not in INSTANCE_TRANSITIONS[instance.state]:
            raise InstanceNotActive(
                f"Expected an instance that can be {new_state}, but {instance_id} is {instance.state}.",
                instance_id=instance_id,
                state=str(instance.state),
            )
        return instance

    def _save_and_reload(self, instance: LockedInstance) -> Instance:
        instance.save()
        self._tx.dispatch()
        return self.get(str(instance.id))

    def _load_summary(self, key: int) -> Instance:
        """Load an instance without reading the variables of a running one."""
        row = _FIND.row(self._tx.connection, {"key": key})
        if row is None:
            raise InstanceNotFound(instance_id=str(key))
        return instance_view(row, self._tx.models.get(self._tx.connection, row["definition_id"]).definition)
