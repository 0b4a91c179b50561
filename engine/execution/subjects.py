"""Maintains the search text of subjects, which are the things that business keys identify.

A key is indexed when an instance starts, and the application can add a description.
"""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any, Final

from sqlalchemy import Text, bindparam, select
from sqlalchemy.dialects import postgresql, sqlite
from sqlalchemy.orm import Session

from saanphaen.engine.execution.transaction import Transaction
from saanphaen.engine.search_text import fold
from saanphaen.engine.store import SubjectRow
from saanphaen.engine.store.prepared import Prepared

_NEW: Final[dict[str, Any]] = {"key": bindparam("new_key", type_=Text()), "words": bindparam("new_words", type_=Text())}
# The shared lock keeps a concurrent purge from deleting the subject of the instance that is starting.
_KEPT: Final = select(SubjectRow.id).where(SubjectRow.key == _NEW["key"]).with_for_update(read=True, key_share=True)
_UNLESS_KEPT: Final = select(*_NEW.values()).where(~_KEPT.exists())
_INSERT_IF_MISSING: Final = {
    "sqlite": Prepared(sqlite.insert(SubjectRow).values(_NEW).on_conflict_do_nothing(index_elements=["key"])),
    "postgresql": Prepared(
        postgresql.insert(SubjectRow)
        .from_select(list(_NEW), _UNLESS_KEPT)
        .on_conflict_do_nothing(index_elements=["key"])
    ),
}


def index_subject(tx: Transaction, key: str | None) -> None:
    """Make a business key searchable, and keep any description that the application has already set."""
    if key:
        # `fold` normalises a text for searching.
        values = {"new_key": key, "new_words": fold(key)}
        _INSERT_IF_MISSING[tx.connection.dialect.name].put(tx.connection, values)


def describe_subjects(session: Session, words: Mapping[str, str]) -> None:
    """Set the searchable text for business keys. `words` maps each key to a text, such as a document's title.

    You can describe a key before any process instance uses it. Another call replaces the text.
    """
    if words:
        rows = [{"key": key, "words": fold(f"{key} {text}")} for key, text in words.items()]
        connection = session.connection()
        dialect = postgresql if connection.dialect.name == "postgresql" else sqlite
        insert = dialect.insert(SubjectRow)
        upsert = insert.on_conflict_do_update(index_elements=["key"], set_={"words": insert.excluded.words})
        connection.execute(upsert, rows)
