"""Accepts messages and signals from outside the engine, and evaluates conditional start events."""

from __future__ import annotations

import datetime as dt
from collections.abc import Mapping
from typing import Any, Final

from sqlalchemy import Row, bindparam, select

from saanphaen.engine.bpmn.model import EventKind
from saanphaen.engine.errors import DecidedByOthers, InvalidArgument
from saanphaen.engine.events import SignalBroadcast
from saanphaen.engine.execution import correlation
from saanphaen.engine.execution.conditional_starts import find_triggered_starts
from saanphaen.engine.execution.tenants import checked_tenant
from saanphaen.engine.execution.transaction import LockedInstance, Transaction
from saanphaen.engine.ports import SYSTEM
from saanphaen.engine.search_text import storable
from saanphaen.engine.services.authority import check_permission, check_start
from saanphaen.engine.services.checked_variables import checked_variables
from saanphaen.engine.services.idempotency import Commands
from saanphaen.engine.services.pagination import bounded_page_size
from saanphaen.engine.services.parallel_starts import StartTrigger, collect_start_trigger, parallel_trigger_index
from saanphaen.engine.services.starting import message_start_variables, start_instance
from saanphaen.engine.store import SubscriptionRow
from saanphaen.engine.store.message import PURGED
from saanphaen.engine.views import Awaited, Message

_SUBSCRIPTION: Final = SubscriptionRow.__table__.c
_AWAITED: Final = (
    select(
        _SUBSCRIPTION.kind,
        _SUBSCRIPTION.name,
        _SUBSCRIPTION.correlation_key,
        _SUBSCRIPTION.element_id,
        _SUBSCRIPTION.instance_id,
    )
    .where(_SUBSCRIPTION.kind != str(EventKind.CONDITIONAL), _SUBSCRIPTION.message_id.is_(None))
    .order_by(_SUBSCRIPTION.id)
    .limit(bindparam("count"))
)


class Messages:
    """Send BPMN messages and signals to processes."""

    def __init__(self, tx: Transaction, commands: Commands) -> None:
        self._tx = tx
        self._commands = commands

    def correlate(
        self,
        name: str,
        key: str,
        variables: Mapping[str, object] | None = None,
        *,
        time_to_live: dt.timedelta | None = None,
        message_id: str | None = None,
        idempotency_key: str | None = None,
        tenant: str | None = None,
    ) -> Message:
        """Publish a message to one receiver, matched by `name` and the correlation `key`.

        The oldest waiting instance receives it. If none is waiting, the message starts a process with a matching start
        event, or else is buffered for `time_to_live`. A repeated `message_id` is treated as the same message,
        unless the first expired undelivered. With a `tenant`, it reaches or starts only that tenant's instances.
        A message with a non-empty key starts no instance while one that this name and key started is still running.
        A message that starts an instance gets the checks of a start.

        Raises:
            InvalidArgument: The name is empty, or a text contains characters that cannot be stored.
            InvalidVariables: A variable cannot be stored without loss.
            NotAuthorized: The actor lacks permission.
            DecidedByOthers: The message carries a protected decision, and is sent outside an `as_system` block.
        """
        if not name:
            raise InvalidArgument("Expected the name of a message, but got none.")
        for text in (name, key, message_id or ""):
            _must_be_storable(text)
        check_permission(self._tx, "correlate", name=name, tenants=[tenant], variables=variables or {})
        # Messages that carry a protected decision, such as an approval, may be sent only from an `as_system` block.
        reserved = self._tx.ports.reserved
        is_authorised = self._tx.actor is SYSTEM and self._tx.is_delegated
        if reserved is not None and name in reserved.messages and not is_authorised:
            raise DecidedByOthers(message=name)
        valid_variables = checked_variables(self._tx, variables)
        arguments = {"name": name, "key": key, "variables": valid_variables, "message_id": message_id}
        if valid_tenant := checked_tenant(tenant):
            arguments["tenant"] = valid_tenant

        def check_start_event(start: Row[Any]) -> None:
            element = self._tx.models.get(self._tx.connection, start.definition_id).process.elements[start.element_id]
            start_variables = message_start_variables(element, key, valid_variables)
            check_start(
                self._tx, start.definition_id, start_variables, tenant, action="correlate", start_event=element.id
            )

        def publish() -> Message:
            row = correlation.publish(
                self._tx,
                name,
                key,
                valid_variables,
                time_to_live=time_to_live,
                message_id=message_id,
                tenant=valid_tenant,
                check_start=check_start_event if _checks_starts(self._tx) else None,
            )
            self._tx.dispatch()
            return Message(
                id=row.id,
                name=row.name,
                correlation_key=row.correlation_key,
                message_id=row.message_id,
                state="delivered" if row.state == PURGED else row.state,
                published_at=row.published_at,
                expires_at=row.expires_at,
                instance_id=str(row.instance_id) if row.instance_id is not None else None,
            )

        return self._commands.once(Message, "correlate", arguments, publish, idempotency_key)

    def expire_buffered(self, key_prefix: str) -> None:
        """Expire the undelivered messages whose correlation key has this prefix, so that the keys can be used again.

        Messages of tenants are kept. The caller must check permissions first.
        """
        correlation.expire_buffered(self._tx, key_prefix)

    def broadcast(
        self, signal: str, variables: Mapping[str, object] | None = None, *, tenant: str | None = None
    ) -> int:
        """Send a signal to all waiting instances and signal start events, and return the number of receivers.

        With a `tenant`, the signal reaches and starts only instances of that tenant. If one of its starts fails the
        checks of a start, the signal is not sent.

        Raises:
            InvalidArgument: The name is empty or contains characters that cannot be stored.
            InvalidVariables: A variable cannot be stored without loss.
            NotAuthorized: The actor lacks permission.
        """
        if not signal:
            raise InvalidArgument("Expected the name of a signal, but got none.")
        _must_be_storable(signal)
        check_permission(self._tx, "broadcast", name=signal, tenants=[tenant], variables=variables or {})
        valid_variables = checked_variables(self._tx, variables)
        valid_tenant = checked_tenant(tenant)
        if _checks_starts(self._tx):
            for start in correlation.find_start_events(self._tx, "signal", signal, valid_tenant):
                check_start(
                    self._tx,
                    start.definition_id,
                    valid_variables,
                    tenant,
                    action="broadcast",
                    start_event=start.element_id,
                )
        receivers = correlation.broadcast(self._tx, signal, valid_variables, tenant=valid_tenant)
        actor = self._tx.actor
        self._tx.emit(
            SignalBroadcast(at=self._tx.now, actor=actor.id, capacity=actor.capacity, name=signal, receivers=receivers)
        )
        self._tx.dispatch()
        return receivers

    def awaited(self, limit: int = 100) -> list[Awaited]:
        """List the messages and signals that instances and start events are waiting for, oldest first."""
        return [
            Awaited(
                kind=row.kind,
                name=row.name,
                correlation_key=row.correlation_key or "",
                element_id=row.element_id,
                instance_id=str(row.instance_id) if row.instance_id is not None else None,
            )
            for row in self._tx.connection.execute(_AWAITED, {"count": bounded_page_size(self._tx, limit)})
        ]

    def evaluate_conditions(self, variables: Mapping[str, object], *, business_key: str | None = None) -> list[str]:
        """Start each process whose conditional start event is true for `variables`, and return the instance IDs.

        Raises:
            InvalidVariables: A variable cannot be stored without loss.
            NotAuthorized: The actor lacks permission.
            StepFailed: A condition cannot be evaluated, or an instance cannot be started.
        """
        check_permission(self._tx, "evaluate_conditions")
        valid_variables = checked_variables(self._tx, variables)
        instance_ids = []
        starts = list(find_triggered_starts(self._tx, valid_variables))
        for definition_id, _element in starts:
            check_start(self._tx, definition_id, valid_variables, key=business_key)
        for definition_id, element in starts:
            trigger_index = parallel_trigger_index(element, EventKind.CONDITIONAL)
            cause = {"condition": element.id}
            columns: dict[str, Any] = {"business_key": business_key}
            instance: LockedInstance | None
            if trigger_index is not None:
                trigger_count = len(element.events)
                instance = collect_start_trigger(
                    self._tx,
                    definition_id,
                    element.id,
                    trigger_count,
                    StartTrigger(trigger_index, valid_variables, cause),
                    **columns,
                )
            else:
                instance = start_instance(
                    self._tx, definition_id, valid_variables, start_element_id=element.id, cause=cause, **columns
                )
            if instance is not None:
                instance_ids.append(str(instance.id))
        return instance_ids


def _checks_starts(tx: Transaction) -> bool:
    return tx.ports.authority is not None or tx.ports.start_refusal is not None


def _must_be_storable(text: str) -> None:
    if not storable(str(text)):
        raise InvalidArgument(f"Expected a text that can be stored, but got {text!r}.")
