"""The search index and its queue. Both can be derived from other tables."""

from __future__ import annotations

from typing import Final

from sqlalchemy import Index
from sqlalchemy.orm import Mapped

from saanphaen.engine import Base
from saanphaen.workflows.core.database.columns import Key, Ref, Txt

FTS_TABLE: Final = "search_words"
TRIGRAM_INDEX_PREFIX: Final = "ix_search_words_"
INDEXED_CATEGORIES: Final = ("agreement", "budget", "letter", "measure", "meeting", "opinion", "passage", "project")
"""The categories that the migration gives a trigram index. Drafts have none: they change often and have few readers."""


class SearchEntry(Base):
    """A searchable record, or a part of one. `sources.IndexableEntry` explains the columns."""

    __tablename__ = "search_entry"
    __table_args__ = (
        Index("ix_search_entry_record", "source", "record", "part"),  # to replace the entries of a record
        Index("ix_search_entry_scope", "category", "scope"),  # to scan a reader's own records
    )

    id: Mapped[Key]
    source: Mapped[Txt]
    record: Mapped[Ref]
    part: Mapped[Txt]
    category: Mapped[Txt]
    scope: Mapped[Txt]
    kind: Mapped[Txt]
    audience: Mapped[Txt]
    title: Mapped[Txt]
    title_words: Mapped[Txt]  # the normalised title, with one line for each language
    facts: Mapped[Txt]  # JSON
    words: Mapped[Txt]  # the normalised title, text and keywords
    text: Mapped[Txt]


class SearchChange(Base):
    """A record that waits to be indexed. Database triggers add these rows, so no command can forget to."""

    __tablename__ = "search_change"
    __table_args__ = (Index("ix_search_change_record", "source", "record"), {"sqlite_autoincrement": True})

    id: Mapped[Key]
    source: Mapped[Txt]
    record: Mapped[Ref]
    part: Mapped[Txt]  # empty for the whole record
