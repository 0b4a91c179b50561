"""Who may take a task stands beside its step and subject, so that lists are searched without looking at each task."""

from __future__ import annotations

from typing import Any

import sqlalchemy as sa
from alembic import op

revision = "20261219_2215"
down_revision = "20261219_2200"
branch_labels = None
depends_on = None
tables = "engine"

BIG = sa.BigInteger().with_variant(sa.Integer(), "sqlite")
KEY = ("candidate", "assignee", "due_at", "task_id")


def upgrade() -> None:
    _make_anew(
        [
            sa.Column("definition_id", BIG, nullable=False),
            sa.Column("element_id", sa.Text(), nullable=False),
            sa.Column("business_key", sa.Text(), nullable=True),
        ]
    )


def downgrade() -> None:
    _make_anew([])


def _make_anew(beside: list[sa.Column[Any]]) -> None:
    """Make the table with these columns beside its key, and write what it had; the rest stands in the tasks."""
    op.execute("CREATE TEMPORARY TABLE known_candidate AS SELECT * FROM bpm_task_candidate")
    op.drop_table("bpm_task_candidate")
    op.create_table(
        "bpm_task_candidate",
        sa.Column("candidate", sa.Text(), nullable=False),
        sa.Column("assignee", sa.Text(), nullable=False),
        sa.Column("due_at", sa.DateTime(timezone=True), nullable=False),
        sa.Column("task_id", BIG, nullable=False),
        *beside,
        sa.ForeignKeyConstraint(["task_id"], ["bpm_task.id"], name="fk_bpm_task_candidate_task_id"),
        sa.PrimaryKeyConstraint(*KEY, name="pk_bpm_task_candidate"),
        sqlite_with_rowid=False,
    )
    names = ", ".join([*KEY, *(column.name for column in beside)])
    found = ", ".join([*(f"k.{name}" for name in KEY), *(f"t.{column.name}" for column in beside)])
    op.execute(
        f"INSERT INTO bpm_task_candidate ({names})"  # noqa: S608 - our own words
        f" SELECT {found} FROM known_candidate k JOIN bpm_task t ON t.id = k.task_id ORDER BY 1, 2, 3, 4"
    )
    op.execute("DROP TABLE known_candidate")
