"""A task whose name was worked out when it opened is found by that name."""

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
    own = [{"key": key, "words": _fold(name)} for key, name, of_step in tasks if _fold(name) != of_step]
    if own:
        connection.execute(sa.text("UPDATE bpm_task SET words = :words WHERE id = :key"), own)
    op.create_index(
        "ix_bpm_task_named", "bpm_task", ["id", "words", "business_key"], sqlite_where=NAMED, postgresql_where=NAMED
    )
    if connection.dialect.name == "postgresql":  # else it takes most tasks to have such a name, and reads them all
        op.execute("ANALYZE bpm_task")


def downgrade() -> None:
    op.drop_index("ix_bpm_task_named", table_name="bpm_task")
    op.drop_column("bpm_task", "words")


@cache
def _fold(text: str) -> str:
    """Return a name as it was searched when this was written."""
    return " ".join(unicodedata.normalize("NFKC", text).casefold().translate(_DIGITS).split())
