"""Routes a message to one receiver and a signal to all. Each delivery is a job with its own transaction.

A wait is a point at which an instance waits for a message or signal, and a subscription is its row. A message goes to
the oldest wait with its name and correlation key, or else to the oldest wait that accepts any key, or else to the
newest version of a process that it starts. Otherwise it is buffered until it expires.

A message with a tenant reaches only that tenant's instances, and never a process that the application has marked as
protected. In the SQL statements, `run` is an instance's ID and `besides` is an instance to ignore.

Publishing and subscribing take the same lock on (name, key), so that a message and a wait that arrive together cannot
miss each other. A transaction without a key locks the name exclusively, and one with a key takes a shared lock on the
name.
"""

from __future__ import annotations

import datetime as dt
import hashlib
from collections.abc import Callable, Iterable, Mapping, Sequence
from typing import Any, Final

from sqlalchemy import and_, bindparam, delete, func, insert, or_, select, text, update

from saanphaen.engine import codec
from saanphaen.engine.events import MessagePublished
from saanphaen.engine.execution.jobs import insert_immediate_job
from saanphaen.engine.execution.rows import AnyRow, Columns
from saanphaen.engine.execution.tenants import PROTECTED_VERSIONS, protected_process_ids, receiving_tenant
from saanphaen.engine.execution.transaction import Transaction
from saanphaen.engine.states import InstanceState, JobKind
from saanphaen.engine.store import InstanceRow, MessageRow, SubscriptionRow
from saanphaen.engine.store.last_id import UnusedId
from saanphaen.engine.store.message import BUFFERED, PURGED

_MESSAGE: Final = MessageRow.__table__.c
_SUBSCRIPTION: Final = SubscriptionRow.__table__.c
_INSTANCE: Final = InstanceRow.__table__.c

_ANY_TENANT: Final = bindparam("tenant", type_=_MESSAGE.tenant.type) == ""
_IN_TENANT: Final = or_(_ANY_TENANT, receiving_tenant(_SUBSCRIPTION.instance_id) == bindparam("tenant"))
_LOCK_KEY: Final = text("SELECT pg_advisory_xact_lock_shared(:name), pg_advisory_xact_lock(:key)")
_LOCK_NAME: Final = text("SELECT pg_advisory_xact_lock(:name)")
_PUBLISH: Final = insert(MessageRow).values(id=UnusedId(MessageRow)).returning(_MESSAGE.id)
_DUPLICATE_MESSAGE: Final = select(MessageRow.__table__).where(
    _MESSAGE.name == bindparam("name"),
    _MESSAGE.correlation_key == bindparam("key"),
    _MESSAGE.message_id == bindparam("message_id"),
    _MESSAGE.tenant == bindparam("tenant"),
)
_MESSAGE_BY_ID: Final = select(MessageRow.__table__).where(_MESSAGE.id == bindparam("message"))
_RELEASE_ID: Final = (
    update(MessageRow).where(_MESSAGE.id == bindparam("message")).values(message_id=None, state="expired")
)
_BUFFERED_BY_NAME: Final = (
    select(MessageRow.__table__)
    .with_hint(MessageRow.__table__, "INDEXED BY ix_bpm_message_buffered", "sqlite")  # Whatever the statistics say.
    .where(BUFFERED, _MESSAGE.name == bindparam("name"), _MESSAGE.expires_at > bindparam("now"))
    .where(or_(_MESSAGE.tenant == "", _MESSAGE.tenant == receiving_tenant(bindparam("run"))))
    .order_by(_MESSAGE.id)
    .limit(1)
)
_BUFFERED_BY_KEY: Final = _BUFFERED_BY_NAME.where(_MESSAGE.correlation_key == bindparam("key"))
_INSTANCE_KEY: Final = func.coalesce(func.nullif(_INSTANCE.business_key, ""), func.nullif(_INSTANCE.message_key, ""))
_BUFFERED_FOR_INSTANCE: Final = _BUFFERED_BY_NAME.where(
    _MESSAGE.correlation_key.in_(
        [
            "",
            func.coalesce(
                select(_INSTANCE_KEY).where(_INSTANCE.id == bindparam("run")).scalar_subquery(),
                _MESSAGE.correlation_key,
            ),
        ]
    )
)
_WAITING_FOR_NAME: Final = (
    select(SubscriptionRow.__table__)
    .where(_SUBSCRIPTION.kind == "message", _SUBSCRIPTION.name == bindparam("name"))
    .where(_SUBSCRIPTION.message_id.is_(None), _SUBSCRIPTION.instance_id.is_not(None), _IN_TENANT)
    .order_by(_SUBSCRIPTION.id)
    .limit(1)
)
_WAITING: Final = _WAITING_FOR_NAME.where(_SUBSCRIPTION.correlation_key == bindparam("key"))
_WAITING_FOR_ANY: Final = (  # Also matches waits by name alone, if their instance has this key or no key.
    _WAITING_FOR_NAME.join(InstanceRow.__table__, _INSTANCE.id == _SUBSCRIPTION.instance_id)
    .where(
        or_(
            _SUBSCRIPTION.correlation_key.is_(None),
            and_(_SUBSCRIPTION.correlation_key == "", or_(_INSTANCE_KEY.is_(None), bindparam("key") == _INSTANCE_KEY)),
        )
    )
    .order_by(None)
    .order_by(_SUBSCRIPTION.correlation_key.is_(None), _INSTANCE_KEY.is_(None), _SUBSCRIPTION.id)
)
_STARTS: Final = (
    select(SubscriptionRow.__table__)
    .where(
        _SUBSCRIPTION.kind == bindparam("kind"),
        _SUBSCRIPTION.name == bindparam("name"),
        _SUBSCRIPTION.instance_id.is_(None),
    )
    .where(or_(_ANY_TENANT, _SUBSCRIPTION.definition_id.not_in(PROTECTED_VERSIONS)))
    .order_by(_SUBSCRIPTION.id)
)
_RUNNING: Final = (
    select(_INSTANCE.id)
    .where(_INSTANCE.message_key == bindparam("key"), _INSTANCE.message_name == bindparam("name"))
    .where(_INSTANCE.state.in_([InstanceState.ACTIVE, InstanceState.SUSPENDED]), _INSTANCE.id != bindparam("besides"))
    .where(or_(_ANY_TENANT, _INSTANCE.tenant == bindparam("tenant")))
    .limit(1)
)
_RESERVE_SUBSCRIPTION: Final = (
    update(SubscriptionRow).where(_SUBSCRIPTION.id == bindparam("key_id")).values(message_id=bindparam("message"))
)
_RELEASE_SUBSCRIPTION: Final = (
    update(SubscriptionRow)
    .where(_SUBSCRIPTION.id == bindparam("key_id"), _SUBSCRIPTION.message_id == bindparam("message"))
    .values(message_id=None)
)
_SET_MESSAGE_STATE: Final = (
    update(MessageRow)
    .where(_MESSAGE.id == bindparam("message"))
    .values(state=bindparam("becomes"), instance_id=bindparam("receiver"))
)
_SUBSCRIBE: Final = insert(SubscriptionRow).returning(_SUBSCRIPTION.id)
_SUBSCRIPTIONS_OF_WAITS: Final = select(SubscriptionRow.__table__).where(
    _SUBSCRIPTION.instance_id == bindparam("run"), _SUBSCRIPTION.wait_id.in_(bindparam("waits", expanding=True))
)
_UNSUBSCRIBE: Final = (
    delete(SubscriptionRow)
    .where(_SUBSCRIPTION.instance_id == bindparam("run"), _SUBSCRIPTION.wait_id.in_(bindparam("waits", expanding=True)))
    .returning(_SUBSCRIPTION.message_id)
)
_RESERVED_SUBSCRIPTION: Final = select(_SUBSCRIPTION.id).where(
    _SUBSCRIPTION.instance_id == bindparam("run"),
    _SUBSCRIPTION.wait_id == bindparam("wait"),
    _SUBSCRIPTION.message_id == bindparam("message"),
)
_LISTENERS: Final = (
    select(
        _SUBSCRIPTION.instance_id,
        _SUBSCRIPTION.wait_id,
        _SUBSCRIPTION.part,
        _SUBSCRIPTION.element_id,
        _SUBSCRIPTION.definition_id,
    )
    .where(
        _SUBSCRIPTION.kind == "signal",
        _SUBSCRIPTION.name == bindparam("name"),
        _SUBSCRIPTION.instance_id.is_not(None),
        _IN_TENANT,
    )
    .order_by(_SUBSCRIPTION.instance_id, _SUBSCRIPTION.id)
)


def lock_correlation(tx: Transaction, pairs: Iterable[tuple[str, str | None]]) -> None:
    """Lock (name, key) pairs against publishing and subscribing until the transaction ends. None means any key."""
    if not tx.locks_rows:
        return  # SQLite has one writer at a time
    name_locks = set[int]()
    key_locks = set[tuple[int, int]]()
    for name, key in pairs:
        if not key:
            name_locks.add(_advisory_key(f"{len(name)}/{name}"))
        else:
            key_locks.add((_advisory_key(f"{len(name)}/{name}"), _advisory_key(f"{len(name)}:{name}{key}")))
    # Exclusive locks come first, because two holders of a shared lock cannot both upgrade it.
    for name_lock in sorted(name_locks):
        tx.connection.execute(_LOCK_NAME, {"name": name_lock})
    for name_lock, key_lock in sorted(key_locks):
        tx.connection.execute(_LOCK_KEY, {"name": name_lock, "key": key_lock})


def publish(
    tx: Transaction,
    name: str,
    key: str,
    variables: Mapping[str, object],
    *,
    time_to_live: dt.timedelta | None = None,
    message_id: str | None = None,
    tenant: str = "",
    check_start: Callable[[AnyRow], None] | None = None,
) -> AnyRow:
    """Publish a message and schedule its delivery.

    `message_id` is the sender's ID for detecting duplicates. If a delivered or still buffered message has the same ID,
    name, key and tenant, that message is returned and nothing is published. If no instance waits for the message,
    `check_start` gets the subscription of the start event that it would trigger, and can refuse it by raising.

    Returns:
        The row of `bpm_message`.
    """
    lock_correlation(tx, [(name, key)])
    if message_id is not None:
        parameters = {"name": name, "key": key, "message_id": message_id, "tenant": tenant}
        duplicate = tx.connection.execute(_DUPLICATE_MESSAGE, parameters).first()
        if duplicate is not None:
            is_waiting = duplicate.state == "buffered" and duplicate.expires_at > tx.now
            if is_waiting or duplicate.state in ("delivered", PURGED):
                return duplicate
            tx.connection.execute(_RELEASE_ID, {"message": duplicate.id})
    if check_start is not None:
        starts = find_start_events(tx, "message", name, tenant)
        if starts and not _is_awaited(tx, name, key, tenant):
            check_start(starts[0])
    lifetime = tx.config.message_time_to_live if time_to_live is None else time_to_live
    row_id: int = tx.connection.execute(
        _PUBLISH,
        {
            "name": name,
            "correlation_key": key,
            "message_id": message_id,
            "variables": codec.dumps(variables).decode(),
            "state": "buffered",
            "published_at": tx.now,
            "expires_at": tx.now + lifetime,
            "instance_id": None,
            "tenant": tenant,
        },
    ).scalar_one()
    receiver = _route_message(tx, row_id, name, key, tenant)
    if receiver is None and lifetime <= dt.timedelta(0):
        _set_message_state(tx, row_id, "expired", None)
    tx.emit(
        MessagePublished(
            at=tx.now,
            actor=tx.actor.id,
            capacity=tx.actor.capacity,
            message_id=row_id,
            name=name,
            correlation_key=key,
            receiver=receiver or None,
        )
    )
    return tx.connection.execute(_MESSAGE_BY_ID, {"message": row_id}).one()


def expire_buffered(tx: Transaction, key_prefix: str) -> None:
    """Expire the buffered messages that have no tenant, and whose correlation key has this prefix."""
    has_prefix = _MESSAGE.correlation_key.startswith(key_prefix, autoescape=True)
    tx.connection.execute(update(MessageRow).where(BUFFERED, has_prefix, _MESSAGE.tenant == "").values(state="expired"))


def subscribe(tx: Transaction, rows: list[dict[str, Any]]) -> None:
    """Insert subscriptions of running instances, and deliver any matching message that is already buffered."""
    for row in rows:
        subscription_id: int = tx.connection.execute(
            _SUBSCRIBE, {"message_id": None, "created_at": tx.now, **row}
        ).scalar_one()
        if row["kind"] == "message":
            deliver_buffered(tx, row["name"], row["correlation_key"], subscription_id, row)


def deliver_buffered(tx: Transaction, name: str, key: str | None, subscription: int, wait: Columns) -> None:
    """Deliver the oldest matching buffered message to a subscription that has no pending message."""
    parameters = {
        "name": name,
        "now": tx.now,
        "key": key,
        "run": wait["instance_id"],
        "protected": protected_process_ids(tx),
    }
    if key is None:
        query = _BUFFERED_BY_NAME
    elif key:
        query = _BUFFERED_BY_KEY
    else:
        query = _BUFFERED_FOR_INSTANCE
    message = tx.connection.execute(query, parameters).first()
    if message is not None:
        _deliver(tx, message.id, subscription, wait)


def unsubscribe(tx: Transaction, instance_id: int, wait_ids: list[str]) -> None:
    """Delete the subscriptions of finished waits, and reroute any message that was about to be delivered to them."""
    for row in tx.connection.execute(_UNSUBSCRIBE, {"run": instance_id, "waits": wait_ids}).all():
        if row.message_id is not None and row.message_id not in tx.messages_in_delivery:
            reroute_message(tx, row.message_id)


def reroute_message(tx: Transaction, message: int) -> None:
    """Return a message to the buffer because its receiver is gone, and look for another receiver."""
    row = tx.connection.execute(_MESSAGE_BY_ID, {"message": message}).one()
    _set_message_state(tx, message, "buffered", None)
    lock_correlation(tx, [(row.name, row.correlation_key)])
    _route_message(tx, message, row.name, row.correlation_key, row.tenant)


def release_subscription(tx: Transaction, instance_id: int, wait_id: str, message: int) -> None:
    """Free the subscription of a non-interrupting wait after a delivery, so that it can receive the next message."""
    for row in (
        tx.connection.execute(_SUBSCRIPTIONS_OF_WAITS, {"run": instance_id, "waits": [wait_id]}).mappings().all()
    ):
        lock_correlation(tx, [(row["name"], row["correlation_key"])])
        tx.connection.execute(_RELEASE_SUBSCRIPTION, {"key_id": row["id"], "message": message})
        deliver_buffered(tx, row["name"], row["correlation_key"], row["id"], row)


def start_next_by_message(tx: Transaction, name: str, key: str, *, ended_instance_id: int) -> None:
    """Route the next buffered message with this name and key, after the instance that the last one started ends."""
    lock_correlation(tx, [(name, key)])
    parameters = {
        "name": name,
        "key": key,
        "now": tx.now,
        "run": ended_instance_id,
        "protected": protected_process_ids(tx),
    }
    message = tx.connection.execute(_BUFFERED_BY_KEY, parameters).first()
    if message is not None:
        _route_message(tx, message.id, name, key, message.tenant, except_instance_id=ended_instance_id)


def has_instance_started_by(
    tx: Transaction, name: str, key: str, *, except_instance_id: int = 0, tenant: str = ""
) -> bool:
    """Return whether an instance that was started by this message name and key has not ended yet."""
    values = {"name": name, "key": key, "besides": except_instance_id, "tenant": tenant}
    return bool(key) and tx.connection.execute(_RUNNING, values).first() is not None


def broadcast(
    tx: Transaction,
    name: str,
    variables: Mapping[str, object],
    *,
    except_instance_id: int | None = None,
    tenant: str = "",
) -> int:
    """Send a signal to the subscribed instances and to the start events with its name.

    Returns:
        The number of receivers.
    """
    payload = {"signal": name, "variables": dict(variables), **({"tenant": tenant} if tenant else {})}
    parameters = {"name": name, "tenant": tenant, "protected": protected_process_ids(tx)}
    waits: dict[int, list[AnyRow]] = {}
    for row in tx.connection.execute(_LISTENERS, parameters):
        if row.instance_id != except_instance_id:
            waits.setdefault(row.instance_id, []).append(row)
    for instance_id, rows in waits.items():
        insert_immediate_job(
            tx,
            JobKind.SIGNAL,
            definition_id=rows[0].definition_id,
            instance_id=instance_id,
            payload={**payload, "waits": [[row.wait_id, row.part, row.element_id] for row in rows]},
        )
    starts = find_start_events(tx, "signal", name, tenant)
    for row in starts:
        insert_immediate_job(
            tx, JobKind.SIGNAL, definition_id=row.definition_id, element_id=row.element_id, payload=payload
        )
    return len(waits) + len(starts)


def find_start_events(tx: Transaction, kind: str, name: str, tenant: str) -> Sequence[AnyRow]:
    """Return the subscriptions of the start events that a tenant's `message` or `signal` can trigger, oldest first."""
    parameters = {"kind": kind, "name": name, "tenant": tenant, "protected": protected_process_ids(tx)}
    return tx.connection.execute(_STARTS, parameters).all()


def _is_awaited(tx: Transaction, name: str, key: str, tenant: str) -> bool:
    parameters = {"name": name, "key": key, "tenant": tenant, "protected": protected_process_ids(tx)}
    return any(tx.connection.execute(query, parameters).first() for query in (_WAITING, _WAITING_FOR_ANY))


def _route_message(
    tx: Transaction, message: int, name: str, key: str, tenant: str, *, except_instance_id: int = 0
) -> str | None:
    """Find a receiver for a buffered message and schedule the delivery.

    The result is the receiving instance's ID, "" if a new instance will be started, or None if there is no receiver.
    """
    parameters = {"name": name, "key": key, "tenant": tenant, "protected": protected_process_ids(tx)}
    for query in (_WAITING, _WAITING_FOR_ANY):
        while (wait := tx.connection.execute(query, parameters).mappings().first()) is not None:
            if _deliver(tx, message, wait["id"], wait):
                return str(wait["instance_id"])
    start = next(iter(find_start_events(tx, "message", name, tenant)), None)
    if start is None or has_instance_started_by(tx, name, key, except_instance_id=except_instance_id, tenant=tenant):
        return None
    _set_message_state(tx, message, "delivered", None)
    insert_immediate_job(
        tx,
        JobKind.MESSAGE,
        definition_id=start.definition_id,
        element_id=start.element_id,
        payload={"message": message},
    )
    return ""


def _deliver(tx: Transaction, message: int, subscription: int, wait: Columns) -> bool:
    """Schedule the delivery of a message to a wait. Return False if the wait has ended in the meantime.

    The delivery job checks whether the receiver is suspended, because the receiver is not locked until then.
    """
    if tx.connection.execute(_RESERVE_SUBSCRIPTION, {"key_id": subscription, "message": message}).rowcount != 1:
        return False
    _set_message_state(tx, message, "delivered", wait["instance_id"])
    insert_immediate_job(
        tx,
        JobKind.MESSAGE,
        definition_id=wait["definition_id"],
        instance_id=wait["instance_id"],
        element_id=wait["element_id"],
        wait_id=wait["wait_id"],
        part=wait["part"],
        payload={"message": message},
    )
    return True


def expects_message(tx: Transaction, instance_id: int, wait_id: str, message: int) -> bool:
    """Return whether the wait that a message was routed to still exists."""
    return (
        tx.connection.execute(_RESERVED_SUBSCRIPTION, {"run": instance_id, "wait": wait_id, "message": message}).first()
        is not None
    )


def read_message(tx: Transaction, message: int) -> AnyRow:
    """Read a message that is being delivered."""
    return tx.connection.execute(_MESSAGE_BY_ID, {"message": message}).one()


def set_receiver(tx: Transaction, message: int, instance_id: int) -> None:
    """Record which instance received a message."""
    _set_message_state(tx, message, "delivered", instance_id)


def return_to_buffer(tx: Transaction, message: int) -> None:
    """Keep a message in the buffer until it can start an instance."""
    _set_message_state(tx, message, "buffered", None)


def _set_message_state(tx: Transaction, message: int, state: str, receiver: int | None) -> None:
    tx.connection.execute(_SET_MESSAGE_STATE, {"message": message, "becomes": state, "receiver": receiver})


def _advisory_key(lock_name: str) -> int:
    """Hash a name to the signed 64-bit integer that identifies a PostgreSQL advisory lock."""
    return int.from_bytes(hashlib.sha256(lock_name.encode()).digest()[:8], "big", signed=True)
