"""Stores outgoing entries in the transaction that produced them, and cleans up expired data."""

from __future__ import annotations

import datetime as dt
from collections.abc import Iterable, Mapping
from dataclasses import dataclass
from typing import Final

from sqlalchemy import bindparam, delete, insert, select, update

from saanphaen.engine import codec
from saanphaen.engine.execution.completion_journal import drop_expired_journals
from saanphaen.engine.execution.transaction import Transaction
from saanphaen.engine.services.pagination import bounded_page_size
from saanphaen.engine.store import CommandRow, MessageRow, OutboxRow
from saanphaen.engine.store.message import BUFFERED

_OUTBOX: Final = OutboxRow.__table__.c
_MESSAGE: Final = MessageRow.__table__.c
_COMMAND: Final = CommandRow.__table__.c
_PUT: Final = insert(OutboxRow)
_TAKE: Final = (
    select(OutboxRow.__table__).order_by(_OUTBOX.id).limit(bindparam("count")).with_for_update(skip_locked=True)
)
_DELETE_SENT: Final = delete(OutboxRow).where(_OUTBOX.id.in_(bindparam("ids", expanding=True)))
_EXPIRE: Final = update(MessageRow).where(BUFFERED, _MESSAGE.expires_at <= bindparam("now")).values(state="expired")
_DELETE_OLD_COMMANDS: Final = delete(CommandRow).where(_COMMAND.at < bindparam("before"))


@dataclass(frozen=True, slots=True)
class OutboxEntry:
    """An entry waiting to be sent. `topic` is an engine event's name or a name that the application chose."""

    id: int
    topic: str
    payload: Mapping[str, object]
    at: dt.datetime


class Outbox:
    """A transactional outbox, which stores entries for the application to send to other systems after the commit."""

    def __init__(self, tx: Transaction) -> None:
        self._tx = tx

    def put(self, topic: str, payload: Mapping[str, object]) -> None:
        """Add an entry to the outbox.

        Raises:
            InvalidVariables: The payload cannot be stored without loss.
        """
        text = codec.dumps(payload).decode()
        self._tx.connection.execute(_PUT, {"topic": topic, "payload": text, "at": self._tx.now})

    def take(self, limit: int = 100) -> list[OutboxEntry]:
        """Lock and return the oldest entries. They become available again unless this transaction calls `sent`.

        Each entry has an `id`, a `topic` such as an event's name, a `payload` mapping and its time `at`.
        """
        rows = self._tx.connection.execute(_TAKE, {"count": bounded_page_size(self._tx, limit)})
        return [OutboxEntry(row.id, row.topic, codec.loads(row.payload), row.at) for row in rows]

    def sent(self, ids: Iterable[int]) -> None:
        """Delete outbox entries that have been sent."""
        self._tx.connection.execute(_DELETE_SENT, {"ids": list(ids)})

    def tidy(self) -> None:
        """Mark expired buffered messages, and delete old idempotency keys and the snapshots of ended instances."""
        self._tx.connection.execute(_EXPIRE, {"now": self._tx.now})
        before = self._tx.now - self._tx.config.command_memory
        self._tx.connection.execute(_DELETE_OLD_COMMANDS, {"before": before})
        drop_expired_journals(self._tx)
