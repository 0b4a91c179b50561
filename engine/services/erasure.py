"""Erases a person's name from the engine's data, including the audit log, which remains verifiable.

An edited audit entry keeps its original hash, so the chain stays intact. A later `values_erased` entry in the same
chain attests the new content and records who erased it and why. Verification accepts only that exact content. Anyone
who still has the old text, for example in a backup, can prove it against the original hash.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass
from typing import Any, Final

import orjson
from sqlalchemy import ColumnElement, Table, bindparam, func, literal, or_, select, update

from saanphaen.engine.audit.trail import GENESIS, ChainEntry, digest
from saanphaen.engine.audit.verification import ERASED
from saanphaen.engine.callbacks import synchronous_or_none
from saanphaen.engine.errors import InstanceNotFound
from saanphaen.engine.execution.run_locks import lock_instance
from saanphaen.engine.execution.text_replacement import TextReplacement, distinct_replacement, keys_in
from saanphaen.engine.execution.transaction import Transaction
from saanphaen.engine.search_text import fold
from saanphaen.engine.services.authority import check_permission
from saanphaen.engine.store import Base, HistoryRow

_HISTORY: Final = HistoryRow.__table__.c
_ENTRIES_PER_BATCH: Final = 500
_JSON_COLUMNS: Final[Mapping[str, tuple[str, ...]]] = {
    "bpm_process_instance": ("variables",),
    "bpm_state_part": ("data",),
    "bpm_job": ("payload",),
    "bpm_message": ("variables",),
    "bpm_outbox": ("payload",),
    "bpm_command": ("answer",),
}
_TEXT_COLUMNS: Final[Mapping[str, tuple[str, ...]]] = {
    "bpm_process_instance": ("end_reason",),
    "bpm_job": ("error",),
    "bpm_incident": ("message",),
    "bpm_deployment": ("note",),
    "bpm_process_definition": ("note",),
    "bpm_draft": ("title", "note"),
    "bpm_draft_event": ("note",),
    "bpm_migration_batch": ("reason",),
}
Progress = Callable[[int, int], None]
"""A callback that receives the number of finished audit chains and the total."""


@dataclass(frozen=True, slots=True)
class TableMatches:
    """The number of rows in a table that contain a text."""

    table: str
    rows: int


class Erasure:
    """Find and erase a text, such as a person's name, in the data that users have entered."""

    def __init__(self, tx: Transaction) -> None:
        self._tx = tx

    def find(self, text: str) -> list[TableMatches]:
        """Count the rows that contain a text, by table, starting with the audit log. Omit tables without a match."""
        counted = [("bpm_history", self._count(_table("bpm_history"), ("details",), _as_json(text)))]
        for name, columns in _JSON_COLUMNS.items():
            counted.append((name, self._count(_table(name), columns, _as_json(text))))
        for name, columns in _TEXT_COLUMNS.items():
            counted.append((name, self._count(_table(name), columns, text)))
        return [TableMatches(name, rows) for name, rows in counted if rows]

    def erase(self, text: str, instead: str, *, reason: str, progress: Progress | None = None) -> int:
        """Replace `text` with `instead` in the engine's data, and return the number of audit entries changed.

        A single ASCII word or number is not replaced in dates, names of variables and fields, or identifiers.
        If two variables or map keys would get the same name, as with two spellings of one person, `instead` gets a
        number such as " (2)". It gets it everywhere, so that a value which names a key still finds it.

        Raises:
            NotAuthorized: The actor lacks permission.
            ValueError: The text has fewer than four characters, so it would match inside unrelated words.
        """
        check_permission(self._tx, "erase")
        if len(text.strip()) < MIN_ERASED_LENGTH:
            raise ValueError(f"Expected at least {MIN_ERASED_LENGTH} characters to erase, but got {len(text.strip())}.")
        instead = distinct_replacement(self._keys_containing(text, instead), text, instead)
        return self.rewrite([text], lambda value: value.replace(text, instead), reason=reason, progress=progress)

    def rewrite(
        self, texts: Sequence[str], edit: Callable[[str], str], *, reason: str, progress: Progress | None = None
    ) -> int:
        """Like `erase`, but let `edit` choose what to replace, so that it can spare somebody with a similar name.

        `edit` receives the strings of all records that contain one of the `texts`, and returns each as it is to be
        stored. It must keep different map keys different.

        Raises:
            NotAuthorized: The actor lacks permission.
        """
        check_permission(self._tx, "erase")
        if not texts:
            return 0
        replacement = TextReplacement(texts, edit)
        changed_entries = self._erase_history(replacement, reason, synchronous_or_none("progress", progress))
        for name, columns in _JSON_COLUMNS.items():
            for column in columns:
                self._replace_in_json(_table(name), column, replacement)
        if replacement.applies_everywhere:
            self._replace(_table("bpm_state_part"), ("part",), texts, replacement.in_part_name)
        for name, columns in _TEXT_COLUMNS.items():
            self._replace(_table(name), columns, texts, edit)

        def edit_words(words: str) -> str:
            # Search words are folded, so a text that `edit` does not recognise in that form gets its spelling back.
            for text in texts:
                words = words.replace(fold(text), text)
            return fold(edit(words))

        self._replace(_table("bpm_subject"), ("words",), [fold(text) for text in texts], edit_words)
        return changed_entries

    def _keys_containing(self, *texts: str) -> Iterator[str]:
        """Yield the stored variable names and map keys that contain any of the texts."""
        for name, columns in {"bpm_history": ("details",), **_JSON_COLUMNS}.items():
            for column in _table(name).c[columns]:
                has_match = or_(*(self._contains(column, _as_json(text)) for text in texts))
                for document in self._tx.connection.scalars(select(column).where(has_match)):
                    yield from (key for key in keys_in(orjson.loads(document)) if any(text in key for text in texts))

    def _erase_history(self, replacement: TextReplacement, reason: str, progress: Progress | None) -> int:
        chains = self._tx.connection.scalars(
            select(_HISTORY.instance_id)
            .where(self._has_any(_HISTORY.details, replacement))
            .distinct()
            .order_by(_HISTORY.instance_id)
        ).all()
        total = 0
        for done, instance_id in enumerate(chains, 1):
            with suppress(InstanceNotFound):  # A concurrent purge has deleted the chain.
                total += self._erase_chain(instance_id, replacement, reason)
            if progress is not None:
                progress(done, len(chains))
        return total

    def _erase_chain(self, instance_id: int, replacement: TextReplacement, reason: str) -> int:
        """Erase a text from one instance's audit entries, attest their new content, and return their number."""
        instance = lock_instance(self._tx, instance_id)
        previous = func.lag(_HISTORY.hash).over(order_by=_HISTORY.seq).label("previous")
        entries = select(HistoryRow.__table__, previous).where(_HISTORY.instance_id == instance_id).subquery()
        matching = select(entries).where(self._has_any(entries.c.details, replacement)).order_by(entries.c.seq)
        changed: dict[int, str] = {}
        for rows in _batches(self._tx.connection.execute(matching).all()):
            attested = {}
            for row in rows:
                original = orjson.loads(row.details)
                edited = replacement.in_record(original)
                if edited == original:
                    continue
                details = _dumps(edited)
                entry = ChainEntry(
                    instance_id, row.seq, row.at, row.actor, row.capacity, row.kind, row.element_id, details
                )
                attested[str(row.seq)] = digest(bytes(row.previous or GENESIS), entry).hex()
                changed[row.seq] = details
            if attested:
                instance.record(ERASED, None, {"lines": attested, "reason": reason}, by=self._tx.actor)
        instance.save()
        change = (
            update(HistoryRow)
            .where(_HISTORY.instance_id == bindparam("run"), _HISTORY.seq == bindparam("line"))
            .values(details=bindparam("now"))
        )
        for seq, details in changed.items():
            self._tx.connection.execute(change, {"run": instance_id, "line": seq, "now": details})
        return len(changed)

    def _count(self, table: Table, columns: Iterable[str], text: str) -> int:
        has_match = or_(*(self._contains(table.c[column], text) for column in columns))
        statement = select(func.count()).select_from(table).where(has_match)
        return int(self._tx.connection.execute(statement).scalar_one())

    def _replace(self, table: Table, columns: Iterable[str], texts: Sequence[str], edit: Callable[[str], str]) -> None:
        for name in columns:
            column = table.c[name]
            has_match = or_(*(self._contains(column, text) for text in texts))
            for value in self._tx.connection.scalars(select(column).where(has_match).distinct()).all():
                if (edited := edit(value)) != value:
                    self._tx.connection.execute(update(table).where(column == value).values({name: edited}))

    def _replace_in_json(self, table: Table, name: str, replacement: TextReplacement) -> None:
        column = table.c[name]
        is_state = name == "data"
        has_match = self._has_any(column, replacement, as_bytes=is_state)
        if is_state:
            # Without the lock, a concurrent transaction would write the old state back.
            instance_ids = select(table.c.instance_id).where(has_match).distinct().order_by(table.c.instance_id)
            for instance_id in self._tx.connection.scalars(instance_ids).all():
                with suppress(InstanceNotFound):
                    lock_instance(self._tx, instance_id)
        keys = list(table.primary_key.columns)
        matching = select(*keys, column).where(has_match).order_by(*keys).with_for_update(key_share=True)
        for row in self._tx.connection.execute(matching).mappings().all():
            original = orjson.loads(row[name])
            if is_state:
                edited = replacement.in_state_part(row["part"], original)
            else:
                edited = replacement.in_variables(original) if name == "variables" else replacement.in_record(original)
            if edited != original:
                encoded = orjson.dumps(edited)
                statement = update(table).where(*(key == row[key.name] for key in keys))
                self._tx.connection.execute(statement.values({name: encoded if is_state else encoded.decode()}))

    def _has_any(
        self, column: ColumnElement[Any], replacement: TextReplacement, *, as_bytes: bool = False
    ) -> ColumnElement[bool]:
        """Return the condition that a column of JSON contains one of the texts."""
        texts = map(_as_json, replacement.texts)
        return or_(*(self._contains(column, text.encode() if as_bytes else text) for text in texts))

    def _contains(self, column: ColumnElement[Any], text: str | bytes) -> ColumnElement[bool]:
        if self._tx.connection.dialect.name == "sqlite":
            return func.instr(column, text) > 0
        if isinstance(text, bytes) or column.name == "data":
            needle = text if isinstance(text, bytes) else text.encode()
            return func.position(literal(needle).op("IN")(column)) > 0
        return func.strpos(column, text) > 0


MIN_ERASED_LENGTH: Final = 4
"""The minimum number of characters in a text to erase."""


def _table(name: str) -> Table:
    return Base.metadata.tables[name]


def _as_json(text: str) -> str:
    """Return a text as it appears inside a JSON string: escaped, but without the quotes."""
    return orjson.dumps(text).decode()[1:-1]


def _dumps(value: object) -> str:
    return orjson.dumps(value, option=orjson.OPT_SORT_KEYS).decode()


def _batches(rows: Sequence[Any]) -> Iterator[Sequence[Any]]:
    for start in range(0, len(rows), _ENTRIES_PER_BATCH):
        yield rows[start : start + _ENTRIES_PER_BATCH]
