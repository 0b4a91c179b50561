"""The tables of user tasks and of the candidates who may claim them.

A task's subject is the thing that its business key identifies, such as a plan.
"""

from __future__ import annotations

import datetime as dt
from typing import Final

from sqlalchemy import ForeignKey, Index, UniqueConstraint, text
from sqlalchemy.orm import Mapped, mapped_column

from saanphaen.engine.store.base import BIG, Base, Json, Key, Moment, Txt

# These are SQL literals, because a query uses a partial index only if it repeats the index's condition exactly.
OPEN = text("state IN ('created', 'assigned')")
TAKEN = text("state IN ('created', 'assigned') AND assignee IS NOT NULL")
DONE = text("state = 'completed'")
OPEN_WITH_SUBJECT = text("state IN ('created', 'assigned') AND business_key IS NOT NULL")
DONE_WITH_SUBJECT = text("state = 'completed' AND business_key IS NOT NULL")
NAMED = text("words IS NOT NULL")

SQLITE_INSTANCE_INDEX: Final = "sqlite_autoindex_bpm_task_1"
"""SQLite's name for the index of the unique instance and wait."""

NO_ASSIGNEE: Final = ""
"""The placeholder assignee of an unclaimed task."""

EXCLUDED: Final = "!"  # In such a candidate row, `assignee` names a person whose lists omit the task.
ANYBODY: Final = "*"
"""The placeholder candidate of a task that names no candidates."""

NEVER: Final = dt.datetime(9999, 12, 31, tzinfo=dt.UTC)
"""The placeholder due time of a task without a due date, so that it sorts last by urgency."""


class TaskRow(Base):
    """An open or ended user task. Its candidates are read from here, but searched in `TaskCandidateRow`."""

    __tablename__ = "bpm_task"
    __table_args__ = (
        UniqueConstraint("instance_id", "wait_id"),
        # For a user's own tasks, by urgency. Each index adds a page write to every commit, so the indexes cover only
        # the rows that are queried. Group tasks are found by their candidates, and other tasks by instance.
        Index("ix_bpm_task_open_assignee", "assignee", "due_at", "id", sqlite_where=TAKEN, postgresql_where=TAKEN),
        # For lists of everybody's open tasks, oldest first.
        Index("ix_bpm_task_open", "id", sqlite_where=OPEN, postgresql_where=OPEN),
        # A covering index by urgency, for oversight and for long "waiting for others" lists.
        Index(
            "ix_bpm_task_open_due_at",
            *("due_at", "id", "business_key", "assignee", "definition_id", "element_id", "state"),
            sqlite_where=OPEN,
            postgresql_where=OPEN,
        ),
        # For the archive of tasks that a user has completed, newest first.
        Index("ix_bpm_task_done_completed_by", "completed_by", "ended_at", sqlite_where=DONE, postgresql_where=DONE),
        # The next two serve the "waiting for others" list: the subjects on which a user has completed a task, and a
        # subject's open tasks by urgency. The state is constant, but without it SQLite would read each table row.
        Index(
            "ix_bpm_task_done_subject",
            *("completed_by", "business_key", "state"),
            sqlite_where=DONE_WITH_SUBJECT,
            postgresql_where=DONE_WITH_SUBJECT,
        ),
        Index(
            "ix_bpm_task_open_subject",
            "business_key",
            "due_at",
            "id",
            sqlite_where=OPEN_WITH_SUBJECT,
            postgresql_where=OPEN_WITH_SUBJECT,
        ),
        # A covering index for filtering a long "waiting for others" list by a few steps.
        Index(
            "ix_bpm_task_open_step",
            *("definition_id", "element_id", "due_at", "id", "business_key", "assignee", "state"),
            sqlite_where=OPEN_WITH_SUBJECT,
            postgresql_where=OPEN_WITH_SUBJECT,
        ),
        # For searching the few tasks whose name was calculated when they opened.
        Index("ix_bpm_task_named", "id", "words", "business_key", sqlite_where=NAMED, postgresql_where=NAMED),
    )

    id: Mapped[Key]
    instance_id: Mapped[int] = mapped_column(BIG, ForeignKey("bpm_process_instance.id"))
    definition_id: Mapped[int] = mapped_column(BIG, ForeignKey("bpm_process_definition.id"))
    business_key: Mapped[Txt | None]
    # The interpreter's ID for the point at which a token waits for this task.
    wait_id: Mapped[Txt]
    # The part of the instance's stored state that contains that token.
    part: Mapped[Txt]
    element_id: Mapped[Txt]
    name: Mapped[Txt]
    words: Mapped[Txt | None]  # The normalised name for searching, if it differs from the step's name.
    state: Mapped[Txt]
    assignee: Mapped[Txt | None]
    candidate_groups: Mapped[Json | None]
    candidate_users: Mapped[Json | None]
    handed_by: Mapped[Json | None]  # The former assignees from whom the task passed to someone else.
    form_id: Mapped[Txt | None]
    due_at: Mapped[Moment | None]
    follow_up_at: Mapped[Moment | None]
    priority: Mapped[int]
    created_at: Mapped[Moment]
    claimed_at: Mapped[Moment | None]
    ended_at: Mapped[Moment | None]
    completed_by: Mapped[Txt | None]


class TaskCandidateRow(Base):
    """A candidate of an open task: a group (`g:`), a user (`u:`), anybody (`*`) or a former assignee (`h:`).

    The rows are deleted when the task ends.

    The primary key includes the assignee and due time in the order that task lists need. A group's unclaimed tasks, and
    those that one person has claimed, each form one contiguous range with the most urgent first. The step and subject
    are copied here too, so that a search or filter reads only that range.
    """

    __tablename__ = "bpm_task_candidate"
    __table_args__ = ({"sqlite_with_rowid": False},)

    candidate: Mapped[Txt] = mapped_column(primary_key=True)
    assignee: Mapped[Txt] = mapped_column(primary_key=True)  # `NO_ASSIGNEE` while the task is unclaimed.
    due_at: Mapped[Moment] = mapped_column(primary_key=True)  # `NEVER` if the task has no due date.
    # No foreign key, because the database would check it by reading this whole table for each purged task.
    task_id: Mapped[int] = mapped_column(BIG, primary_key=True)
    definition_id: Mapped[int] = mapped_column(BIG)
    element_id: Mapped[Txt]
    business_key: Mapped[Txt | None]
