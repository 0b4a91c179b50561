"""The tables for text search: the subjects that business keys identify, and the names of user tasks.

Thousands of tasks share one element name and one subject. Each name and subject is therefore stored once, in normalised
form (`engine.search_text`). A search reads these few rows instead of every task, and opening or ending a task writes
nothing here.

Where the database supports it, the schema migration adds a trigram index that the models do not declare: FTS5 on SQLite
(`bpm_subject_words`) or pg_trgm on PostgreSQL.
"""

from __future__ import annotations

from typing import Final

from sqlalchemy import ForeignKey
from sqlalchemy.orm import Mapped, mapped_column

from saanphaen.engine.store.base import BIG, Base, Key, Txt

WORDS_TABLE: Final = "bpm_subject_words"
"""The trigram index on SQLite, if the library includes FTS5. Triggers keep it up to date."""

WORDS_INDEX: Final = "ix_bpm_subject_words"
"""The trigram index on PostgreSQL, if the pg_trgm extension is available."""

TRIGRAM_LENGTH: Final = 3
"""A shorter search term has no trigram, so searching for it scans every row."""


class SubjectRow(Base):
    """A business key with the searchable text of its subject. Initially, the text is the key itself."""

    __tablename__ = "bpm_subject"

    id: Mapped[Key]
    key: Mapped[Txt] = mapped_column(unique=True)
    words: Mapped[Txt]


class TaskNameRow(Base):
    """The searchable name of a user task in one process version. It is written at deployment."""

    __tablename__ = "bpm_task_name"
    __table_args__ = ({"sqlite_with_rowid": False},)

    definition_id: Mapped[int] = mapped_column(BIG, ForeignKey("bpm_process_definition.id"), primary_key=True)
    element_id: Mapped[Txt] = mapped_column(primary_key=True)
    words: Mapped[Txt]
