"""Replaces the passages that name a person, in the engine, the plans' change logs and all other tables."""

from __future__ import annotations

import json
from collections import defaultdict
from collections.abc import Callable, Sequence
from typing import Final

from sqlalchemy import JSON, Table, UniqueConstraint, bindparam, select, tuple_, update

from saanphaen.engine import UnitOfWork
from saanphaen.web.administration.privacy.mentions import Cell, FoundText, Mentions, as_text, passage_scope, texts_in
from saanphaen.web.administration.privacy.passages import CONTEXT_LENGTH, Answers, Passage, replace_passages
from saanphaen.web.administration.privacy.tables import table
from saanphaen.workflows.core.search.indexing import remove_name_from_index
from saanphaen.workflows.plans.content.storage.change_log import Spared, note_erasure

Progress = Callable[[int, int], None]
_BATCH_SIZE: Final = 500


class Replacement:
    """Puts one reference in the place of all certain and confirmed passages."""

    def __init__(self, mentions: Mentions, answers: Answers, reference: str) -> None:
        self._mentions = mentions
        self._answers = answers
        self._reference = reference
        self._cells = [cell for cell in mentions.cells if not cell.is_kept and not cell.is_own]
        # Two spellings must stay two keys of a map or a unique column. A value that names a key gets its number, too.
        self._numbered: dict[str, str] = {}
        for cell in self._cells:
            is_unique = _is_unique(table(cell.description.table), cell.column)
            for found in (found for found in cell.texts if found.is_key or is_unique):
                self._number(found)

    def apply(self, uow: UnitOfWork, *, reason: str, progress: Progress | None = None) -> None:
        """Change the stored data.

        Raises:
            NotAuthorized: The actor is not an administrator.
        """
        in_engine = [cell for cell in self._cells if cell.description.table.startswith("bpm_")]
        # The full names also reach the engine's search words, which the search for mentions leaves out.
        texts = self._erased_texts(in_engine) | {name for name in self._mentions.finder.names if " " in name}
        uow.erasure.rewrite(sorted(texts), self._in_string, reason=reason, progress=progress)
        in_logs: dict[int, list[Cell]] = defaultdict(list)
        in_columns: dict[tuple[str, str], list[Cell]] = defaultdict(list)
        for cell in self._cells:
            if cell.plan_id is not None:
                in_logs[cell.plan_id].append(cell)
            elif not cell.description.table.startswith("bpm_") and cell.names_the_person(self._answers):
                in_columns[cell.description.table, cell.column].append(cell)
        for (name, column), cells in in_columns.items():
            for start in range(0, len(cells), _BATCH_SIZE):
                self._update(uow, table(name), column, cells[start : start + _BATCH_SIZE])
        for plan_id, cells in in_logs.items():
            passages = (passage for cell in cells for passage in cell.passages())
            spared = {_spared(passage) for passage in passages if not passage.is_the_person(self._answers)}
            note_erasure(uow.session, plan_id, self._erased_texts(cells), self._reference, spared=spared, now=uow.now)
        found = self._erased_texts(self._mentions.cells)
        for name in sorted(found | set(self._mentions.finder.names)):
            remove_name_from_index(uow.session, name)

    def _in_value(self, value: str, texts: Sequence[FoundText]) -> str:
        """Return a stored value with its texts edited. JSON keeps its field names, numbers and layout."""
        for found in reversed(texts):
            edited = self._edited(found)
            if edited == found.text:
                continue
            if not found.spans:
                return edited
            for start, end in reversed(found.spans):
                string = edited if (start, end) == found.spans[0] else ""
                value = value[:start] + json.dumps(string, ensure_ascii=False) + value[end:]
        return value

    def _update(self, uow: UnitOfWork, sql_table: Table, column: str, cells: Sequence[Cell]) -> None:
        """Edit some cells of one column."""
        keys = list(sql_table.primary_key.columns)
        by_key = {tuple(cell.row_key[key.name] for key in keys): cell for cell in cells}
        # A colleague may have saved a row since the search, and that change must stay.
        query = select(*keys, sql_table.c[column]).where(tuple_(*keys).in_(by_key), sql_table.c[column].is_not(None))
        is_parsed = isinstance(sql_table.c[column].type, JSON)
        edits = []
        for *row_key, value in uow.session.execute(query.order_by(*keys).with_for_update(key_share=True)):
            cell, stored = by_key[tuple(row_key)], as_text(value)
            record = passage_scope(sql_table.name, cell.row_key)
            texts = cell.texts if stored == cell.value else texts_in(stored, self._mentions.finder, record)
            edited = self._in_value(stored, texts)
            parameters = {f"old_{key.name}": part for key, part in zip(keys, row_key, strict=True)}
            edits.append(parameters | {column: json.loads(edited) if is_parsed else edited})
        statement = update(sql_table).where(*(key == bindparam(f"old_{key.name}") for key in keys))
        if sql_table.name == "content_object":  # A new revision invalidates the copies that processes have cached.
            statement = statement.values(revision=sql_table.c.revision + 1)
        if edits:
            uow.session.execute(statement, edits)

    def _erased_texts(self, cells: Sequence[Cell]) -> set[str]:
        return {passage.text for cell in cells for passage in cell.passages() if passage.is_the_person(self._answers)}

    def _in_string(self, text: str) -> str:
        return self._edited(FoundText(text, self._mentions.finder.find(text)))

    def _edited(self, found: FoundText) -> str:
        erased = [passage for passage in found.passages if passage.is_the_person(self._answers)]
        edited = replace_passages(found.text, erased, self._reference)
        return self._numbered.get(found.text, edited) if erased else found.text

    def _number(self, found: FoundText) -> None:
        edited = self._edited(found)
        if found.text in self._numbered or edited == found.text:
            return
        candidate, number = edited, 1
        while candidate in self._numbered.values():
            number += 1
            candidate = edited.replace(self._reference, f"{self._reference} ({number})")
        self._numbered[found.text] = candidate


def _is_unique(sql_table: Table, column: str) -> bool:
    keys = [sql_table.primary_key.columns, *(index.columns for index in sql_table.indexes if index.unique)]
    keys += [constraint.columns for constraint in sql_table.constraints if isinstance(constraint, UniqueConstraint)]
    return any(column in key for key in keys)


def _spared(passage: Passage) -> Spared:
    """Return a passage as a change log stores it. A quote marks where its string starts or ends."""
    before, text, after = (
        json.dumps(part, ensure_ascii=False) for part in (passage.before, passage.text, passage.after)
    )
    starts_string, ends_string = len(passage.before) < CONTEXT_LENGTH, len(passage.after) < CONTEXT_LENGTH
    return Spared(before[:-1] if starts_string else before[1:-1], text[1:-1], after[1:] if ends_string else after[1:-1])
