"""Copy each task's step and business key into its candidate rows, so that inbox searches need not read the tasks."""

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


def _make_anew(extra_columns: list[sa.Column[Any]]) -> None:
    """Rebuild the candidates table with its existing rows, and fill the extra columns from `bpm_task`."""
    op.execute("CREATE TEMPORARY TABLE known_candidate AS SELECT * FROM bpm_task_candidate")
    op.drop_table("bpm_task_candidate")
    op.create_table(
        "bpm_task_candidate",
        sa.Column("candidate", sa.Text(), nullable=False),
        sa.Column("assignee", sa.Text(), nullable=False),
        sa.Column("due_at", sa.DateTime(timezone=True), nullable=False),
        sa.Column("task_id", BIG, nullable=False),
        *extra_columns,
        sa.ForeignKeyConstraint(["task_id"], ["bpm_task.id"], name="fk_bpm_task_candidate_task_id"),
        sa.PrimaryKeyConstraint(*KEY, name="pk_bpm_task_candidate"),
        sqlite_with_rowid=False,
    )
    target_columns = ", ".join([*KEY, *(column.name for column in extra_columns)])
    source_columns = ", ".join([*(f"k.{name}" for name in KEY), *(f"t.{column.name}" for column in extra_columns)])
    op.execute(
        f"INSERT INTO bpm_task_candidate ({target_columns})"  # noqa: S608 - our own words
        f" SELECT {source_columns} FROM known_candidate k JOIN bpm_task t ON t.id = k.task_id ORDER BY 1, 2, 3, 4"
    )
    op.execute("DROP TABLE known_candidate")
