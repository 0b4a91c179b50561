"""The tables (case_*) of the notes on tasks and their files. They are outside the audit log, so they can be erased."""

from __future__ import annotations

import datetime as dt
from enum import StrEnum
from typing import Final

from sqlalchemy import ForeignKey, Index, Text, cast, exists, text
from sqlalchemy.orm import Mapped, column_property, declared_attr, mapped_column

from saanphaen.engine import Base
from saanphaen.workflows.core.calendar import day_of
from saanphaen.workflows.core.database.columns import BIG, Day, Key, Moment, Ref, Txt
from saanphaen.workflows.core.database.entry_notes.models import EntryNote

AWAITS_ANSWER: Final = text("awaits_answer")
ENTRY_KIND: Final = "task_note"
"""The kind of the `EntryNote` that records a note's withdrawal."""


class NoteKind(StrEnum):
    """The kinds of note."""

    COMMENT = "comment"
    QUESTION = "question"
    ANSWER = "answer"
    REQUEST = "request"  # The holder gives a cause of delay, and may ask for a later date.
    GRANT = "grant"
    REFUSAL = "refusal"
    RETURN_REQUEST = "return_request"  # The sender of the work asks to have it back.
    RETURN = "return"


class CaseNote(Base):
    """One note in the conversation on a task. `permissions.py` explains the sides."""

    __tablename__ = "case_note"
    __table_args__ = (
        Index("ix_case_note_unanswered", "task_id", sqlite_where=AWAITS_ANSWER, postgresql_where=AWAITS_ANSWER),
    )

    id: Mapped[Key] = mapped_column()
    instance_id: Mapped[Ref] = mapped_column(ForeignKey("bpm_process_instance.id"), index=True)
    task_id: Mapped[Ref] = mapped_column(ForeignKey("bpm_task.id"), index=True)
    kind: Mapped[Txt]
    author: Mapped[Txt]
    capacity: Mapped[Txt]  # The position in which the author worked.
    at: Mapped[Moment]
    text: Mapped[Txt]
    side: Mapped[Txt] = mapped_column(default="")  # Empty for a question and its answer.
    # The comma-separated positions that had the task, which fix the task's side for this note.
    responsible: Mapped[Txt] = mapped_column(default="")
    shared_with: Mapped[Txt] = mapped_column(default="")  # Another side to which a comment is addressed.
    addressee: Mapped[Txt] = mapped_column(default="")  # The person who is asked or answered.
    # The comma-separated positions to which a request goes. Its answer repeats them.
    deciders: Mapped[Txt] = mapped_column(default="")
    cause: Mapped[Txt] = mapped_column(default="")
    until: Mapped[Day | None]  # The date that is wanted or granted.
    awaits_answer: Mapped[bool] = mapped_column(default=False)
    answers_id: Mapped[int | None] = mapped_column(BIG, ForeignKey("case_note.id"), index=True)

    @declared_attr
    @classmethod
    def is_withdrawn(cls) -> Mapped[bool]:
        """Whether the author has withdrawn the note. It is read with the note, and needs no statement of its own."""
        withdrawal = exists().where(EntryNote.kind == ENTRY_KIND, EntryNote.entry_key == cast(cls.id, Text))
        return column_property(withdrawal.correlate_except(EntryNote))


def is_unanswered(note: CaseNote, due: dt.datetime | None) -> bool:
    """Return whether a note on an open task needs an answer. A request lapses once the due date has reached it."""
    return note.awaits_answer and (note.until is None or (due is not None and day_of(due) < note.until))


class CaseFile(Base):
    """A file in the file store that is attached either to a note or to the form of a task."""

    __tablename__ = "case_file"

    id: Mapped[Key]
    note_id: Mapped[int | None] = mapped_column(BIG, ForeignKey("case_note.id"), index=True)
    task_id: Mapped[int | None] = mapped_column(BIG, ForeignKey("bpm_task.id"), index=True)
    author: Mapped[Txt]
    name: Mapped[Txt]
    sha256: Mapped[Txt]
    size: Mapped[int] = mapped_column(BIG)
    media_type: Mapped[Txt]
