"""Extend the due-date index of open tasks to the columns that task lists need, and to tasks without a due date."""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = "20261223_2040"
down_revision = "20261223_1700"
branch_labels = None
depends_on = None
tables = "engine"

NAME = "ix_bpm_task_open_due_at"
OPEN = sa.text("state IN ('created', 'assigned')")
DUE = sa.text("state IN ('created', 'assigned') AND due_at IS NOT NULL")


def upgrade() -> None:
    op.drop_index(NAME, table_name="bpm_task")
    op.create_index(
        NAME,
        "bpm_task",
        ["due_at", "id", "business_key", "assignee", "definition_id", "element_id", "state"],
        unique=False,
        sqlite_where=OPEN,
        postgresql_where=OPEN,
    )


def downgrade() -> None:
    op.drop_index(NAME, table_name="bpm_task")
    op.create_index(NAME, "bpm_task", ["due_at", "id"], unique=False, sqlite_where=DUE, postgresql_where=DUE)
