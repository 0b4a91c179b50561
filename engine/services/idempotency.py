"""Executes a command only once per idempotency key, and returns the same result when it is repeated."""

from __future__ import annotations

import hashlib
from collections.abc import Callable, Mapping
from enum import Enum
from typing import Any, Final, TypeVar

from sqlalchemy import bindparam, select, update
from sqlalchemy.dialects import postgresql, sqlite

from saanphaen.engine import codec
from saanphaen.engine.errors import IdempotencyMismatch, InvalidArgument
from saanphaen.engine.execution.transaction import Transaction
from saanphaen.engine.search_text import storable
from saanphaen.engine.states import DraftState, InstanceState, TaskState
from saanphaen.engine.store import CommandRow
from saanphaen.engine.store.prepared import Prepared
from saanphaen.engine.views import Draft, Instance, Message, MigrationBatch, Task

_COMMAND: Final = CommandRow.__table__.c
_FIND: Final = Prepared(select(_COMMAND.digest, _COMMAND.answer).where(_COMMAND.key == bindparam("key")))
_ADD: Final = {
    name: Prepared(insert(CommandRow).on_conflict_do_nothing().execution_options(preserve_rowcount=True))
    for name, insert in (("sqlite", sqlite.insert), ("postgresql", postgresql.insert))
}
_STORE_RESULT: Final = Prepared(
    update(CommandRow).where(_COMMAND.key == bindparam("this")).values(answer=bindparam("text"))
)

T = TypeVar("T", Task, Instance, Message, Draft, MigrationBatch)

_STATES: Final[Mapping[type, type[Enum]]] = {Task: TaskState, Instance: InstanceState, Draft: DraftState}


class Commands:
    """Tracks the idempotency keys of one unit of work. Commands that share its key are numbered in order."""

    def __init__(self, tx: Transaction, key: str | None) -> None:
        self._tx = tx
        self._key = _validate_key(key)
        self._command_count = 0
        # Whether any command returned a stored result instead of being executed.
        self.replayed = False

    def once(
        self,
        result_type: type[T],
        command_name: str,
        arguments: Mapping[str, object],
        execute: Callable[[], T],
        key: str | None,
    ) -> T:
        """Execute a command, or return its stored result if the key was already used for it.

        Raises:
            IdempotencyMismatch: The key was used for a different command.
            InvalidArgument: The key is empty or cannot be stored.
        """
        if _validate_key(key) is None and self._key is not None:
            self._command_count += 1
            key = f"{self._key}#{self._command_count}"
        if key is None:
            return execute()
        content = codec.dumps_canonical({"verb": command_name, "actor": self._tx.actor.id, **arguments})
        digest = hashlib.sha256(content).hexdigest()
        if not self._reserve(key, digest):
            return self._replay(result_type, key, digest)
        result = execute()
        _STORE_RESULT.put(self._tx.connection, {"this": key, "text": _serialize_result(result)})
        return result

    def _reserve(self, key: str, digest: str) -> bool:
        """Insert the key and return whether it is new. This waits for any transaction with the same key."""
        row = {"key": key, "digest": digest, "answer": None, "at": self._tx.now}
        statement = _ADD[self._tx.connection.dialect.name]
        return statement.run(self._tx.connection, row) == 1

    def _replay(self, result_type: type[T], key: str, digest: str) -> T:
        row = _FIND.row(self._tx.connection, {"key": key})
        assert row is not None
        if row["digest"] != digest:
            raise IdempotencyMismatch(idempotency_key=key)
        self.replayed = True
        return _deserialize_result(result_type, row["answer"])


def _validate_key(key: str | None) -> str | None:
    """Return the key if it is valid. An empty key would make different commands count as the same."""
    if key is not None and not (key and storable(key)):
        raise InvalidArgument(f"Expected an idempotency key that can be stored, but got {key!r}.")
    return key


def _serialize_result(result: Any) -> str:
    return codec.dumps_record(result).decode()


def _deserialize_result(result_type: type[T], text: str) -> T:
    values = codec.loads(text)
    if result_type in _STATES:
        values["state"] = _STATES[result_type](values["state"])
    for name in ("candidate_groups", "candidate_users"):
        if name in values:
            values[name] = tuple(values[name])
    return result_type(**values)
