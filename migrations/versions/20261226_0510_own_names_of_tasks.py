"""Make a task searchable by its own name if that name was computed when the task was created."""

from __future__ import annotations

import unicodedata
from functools import cache

import sqlalchemy as sa
from alembic import op

revision = "20261226_0510"
down_revision = "20261226_0110"
branch_labels = None
depends_on = None
tables = "engine"

NAMED = sa.text("words IS NOT NULL")
_DIGITS = str.maketrans("๐๑๒๓๔๕๖๗๘๙", "0123456789")


def upgrade() -> None:
    op.add_column("bpm_task", sa.Column("words", sa.Text(), nullable=True))
    connection = op.get_bind()
    tasks = connection.execute(
        sa.text(
            "SELECT t.id, t.name, n.words FROM bpm_task t"
            " JOIN bpm_task_name n ON n.definition_id = t.definition_id AND n.element_id = t.element_id"
        )
    )
    named_tasks = [
        {"key": task_id, "words": _fold(name)} for task_id, name, step_name in tasks if _fold(name) != step_name
    ]
    if named_tasks:
        connection.execute(sa.text("UPDATE bpm_task SET words = :words WHERE id = :key"), named_tasks)
    op.create_index(
        "ix_bpm_task_named", "bpm_task", ["id", "words", "business_key"], sqlite_where=NAMED, postgresql_where=NAMED
    )
    if connection.dialect.name == "postgresql":  # Without statistics, the query planner would scan all tasks.
        op.execute("ANALYZE bpm_task")


def downgrade() -> None:
    op.drop_index("ix_bpm_task_named", table_name="bpm_task")
    op.drop_column("bpm_task", "words")


@cache
def _fold(text: str) -> str:
    """Normalise a name for search, as the application did at this revision."""
    return " ".join(unicodedata.normalize("NFKC", text).casefold().translate(_DIGITS).split())
