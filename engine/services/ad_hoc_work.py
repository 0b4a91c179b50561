"""Lets users choose which activities of an ad-hoc sub-process to start, when and how often."""

from __future__ import annotations

from collections.abc import Callable, Mapping, Sequence
from typing import TYPE_CHECKING, Final

from sqlalchemy import and_, or_, select

from saanphaen.engine.bpmn.model import ElementKind
from saanphaen.engine.callbacks import synchronous
from saanphaen.engine.errors import InstanceNotFound
from saanphaen.engine.execution import stepper
from saanphaen.engine.execution.run_locks import lock_instance
from saanphaen.engine.execution.transaction import Transaction
from saanphaen.engine.services.authority import check_ad_hoc_permission
from saanphaen.engine.services.idempotency import Commands
from saanphaen.engine.services.ids import parse_id
from saanphaen.engine.services.instances import Instances
from saanphaen.engine.services.pagination import bounded_page_size
from saanphaen.engine.states import InstanceState
from saanphaen.engine.store import DefinitionRow, HistoryRow, InstanceRow
from saanphaen.engine.store.prepared import Prepared
from saanphaen.engine.views import AdHocChoice, Instance

if TYPE_CHECKING:
    from saanphaen.engine.bpmn.model import Process

_DEFINITION: Final = DefinitionRow.__table__.c
_HISTORY: Final = HistoryRow.__table__.c
_INSTANCE: Final = InstanceRow.__table__.c
_ACTIVE: Final = _INSTANCE.state == str(InstanceState.ACTIVE)
_VERSIONS_IN_USE: Final = Prepared(
    select(_DEFINITION.id).where(
        select(_INSTANCE.id).where(_INSTANCE.definition_id == _DEFINITION.id, _ACTIVE).exists()
    )
)


class OptionalWork:
    """Control ad-hoc sub-processes, in which people choose the activities to run."""

    def __init__(self, tx: Transaction, commands: Commands, instances: Instances) -> None:
        self._tx = tx
        self._commands = commands
        self._instances = instances

    def choices(self, instance_id: str) -> list[AdHocChoice]:
        """Return an instance's active ad-hoc sub-processes and the activities that can be started in each.

        Raises:
            InstanceNotFound: The instance does not exist.
        """
        instance = self._instances.get(instance_id)
        if instance.state not in (InstanceState.ACTIVE, InstanceState.SUSPENDED):
            return []
        elements = self._tx.models.get(self._tx.connection, instance.definition_id).process.elements
        return [
            AdHocChoice(
                id=token,
                element_id=element_id,
                name=elements[element_id].name or element_id,
                elements={key: elements[key].name or key for key in choices},
                may_conclude=may_conclude,
            )
            for token, element_id, choices, may_conclude in stepper.choices(self._tx, int(instance.id))
        ]

    def reached(
        self, wanted: Callable[[Process, str], bool], *, limit: int = 100, after: int | None = None
    ) -> list[str]:
        """List the IDs of active instances that have entered an ad-hoc sub-process, newest first.

        The sub-process may have ended since; use `choices` to check.

        Args:
            wanted: A filter that is called with the parsed process and the sub-process's ID.
            limit: The page size.
            after: The last ID of the previous page.
        """
        tx = self._tx
        wanted = synchronous("wanted", wanted)
        version_conditions = []
        for version in _VERSIONS_IN_USE.rows(tx.connection, {}):
            process = tx.models.get(tx.connection, version["id"]).process
            kinds = {key: process.elements[key].kind for key in process.children if key in process.elements}
            ad_hoc_ids = [key for key in kinds if kinds[key] is ElementKind.AD_HOC_SUB_PROCESS and wanted(process, key)]
            if ad_hoc_ids:
                entered = select(_HISTORY.seq).where(
                    _HISTORY.instance_id == _INSTANCE.id, _HISTORY.element_id.in_(ad_hoc_ids)
                )
                version_conditions.append(and_(_INSTANCE.definition_id == version["id"], _ACTIVE, entered.exists()))
        if not version_conditions:
            return []
        statement = select(_INSTANCE.id).where(or_(*version_conditions))
        if after is not None:
            statement = statement.where(_INSTANCE.id < after)
        return [
            str(instance_id)
            for instance_id in tx.connection.scalars(
                statement.order_by(_INSTANCE.id.desc()).limit(bounded_page_size(tx, limit))
            )
        ]

    def activate(
        self, instance_id: str, ad_hoc: str, elements: Sequence[str], *, idempotency_key: str | None = None
    ) -> Instance:
        """Start `elements` in an ad-hoc sub-process. `ad_hoc` is its element ID or an `AdHocChoice.id`.

        Raises:
            InstanceNotFound: The instance does not exist.
            InstanceNotActive: The instance is suspended or has ended.
            InvalidArgument: An element is not one of the available choices.
            StateConflict: `ad_hoc` does not match exactly one active sub-process, or nothing can start in it now.
            NotAuthorized: The actor lacks permission.
            IdempotencyMismatch: The idempotency key was used for a different command.
        """
        arguments = {"instance": instance_id, "ad_hoc": ad_hoc, "elements": list(elements)}
        chosen: dict[str, object] = {"elements": list(elements)}
        return self._execute(
            ("activate", "elements_chosen"),
            arguments,
            chosen,
            lambda process: process.activate(ad_hoc, elements),
            idempotency_key,
        )

    def conclude(self, instance_id: str, ad_hoc: str, *, idempotency_key: str | None = None) -> Instance:
        """Complete an ad-hoc sub-process manually. `ad_hoc` is its element ID or an `AdHocChoice.id`.

        Raises:
            InstanceNotFound: The instance does not exist.
            InstanceNotActive: The instance is suspended or has ended.
            StateConflict: `ad_hoc` does not match exactly one active sub-process, or it has a completion condition.
            NotAuthorized: The actor lacks permission.
            IdempotencyMismatch: The idempotency key was used for a different command.
        """
        arguments = {"instance": instance_id, "ad_hoc": ad_hoc}
        return self._execute(
            ("conclude", "optional_work_done"),
            arguments,
            {},
            lambda process: process.conclude(ad_hoc),
            idempotency_key,
        )

    def _execute(
        self,
        command_and_kind: tuple[str, str],
        arguments: Mapping[str, object],
        details: Mapping[str, object],
        action: stepper.StepAction,
        idempotency_key: str | None,
    ) -> Instance:
        """Run a command in an ad-hoc sub-process, and record it as an audit entry of the given kind."""
        command, kind = command_and_kind
        instance_id = str(arguments["instance"])
        ad_hoc = str(arguments["ad_hoc"])
        instance_number = parse_id(instance_id, InstanceNotFound)
        element_id = next((choice.element_id for choice in self.choices(instance_id) if choice.id == ad_hoc), ad_hoc)
        check_ad_hoc_permission(self._tx, self._instances.get(instance_id), element_id)

        def advance() -> Instance:
            instance = lock_instance(self._tx, instance_number)
            instance.ensure_active()
            instance.record(kind, element_id, dict(details), by=self._tx.actor)
            stepper.advance(instance, action)
            instance.save()
            self._tx.dispatch()
            return self._instances.get(instance_id)

        return self._commands.once(Instance, command, arguments, advance, idempotency_key)
