"""Create the tables for the notes on tasks and their files."""

from __future__ import annotations

from typing import Any

import sqlalchemy as sa
from alembic import op

revision = "20270101_0900"
down_revision = "20261231_1041"
branch_labels = None
depends_on = None

BIG = sa.BigInteger().with_variant(sa.Integer(), "sqlite")


def _columns(kind: sa.types.TypeEngine[Any], names: str) -> list[sa.Column[Any]]:
    return [sa.Column(name, kind, nullable=False) for name in names.split()]


def upgrade() -> None:
    op.create_table(
        "case_note",
        *_columns(BIG, "id instance_id task_id"),
        *_columns(sa.Text(), "kind author capacity text side responsible shared_with addressee deciders cause"),
        *_columns(sa.DateTime(timezone=True), "at"),
        *_columns(sa.Boolean(), "awaits_answer"),
        sa.Column("until", sa.Date()),
        sa.Column("answers_id", BIG),
        sa.ForeignKeyConstraint(["instance_id"], ["bpm_process_instance.id"], name="fk_case_note_instance_id"),
        sa.ForeignKeyConstraint(["task_id"], ["bpm_task.id"], name="fk_case_note_task_id"),
        sa.ForeignKeyConstraint(["answers_id"], ["case_note.id"], name="fk_case_note_answers_id"),
        sa.PrimaryKeyConstraint("id", name="pk_case_note"),
        sa.UniqueConstraint("answers_id", name="uq_case_note_answers_id"),
    )
    op.create_index("ix_case_note_instance_id", "case_note", ["instance_id"])
    op.create_index("ix_case_note_task_id", "case_note", ["task_id"])
    awaits = sa.text("awaits_answer")
    op.create_index("ix_case_note_unanswered", "case_note", ["task_id"], sqlite_where=awaits, postgresql_where=awaits)
    op.create_table(
        "case_file",
        *_columns(BIG, "id note_id size"),
        *_columns(sa.Text(), "author name sha256 media_type"),
        sa.ForeignKeyConstraint(["note_id"], ["case_note.id"], name="fk_case_file_note_id"),
        sa.PrimaryKeyConstraint("id", name="pk_case_file"),
    )
    op.create_index("ix_case_file_note_id", "case_file", ["note_id"])


def downgrade() -> None:
    # Earlier versions cannot show the notifications about notes.
    op.execute("DELETE FROM note_delivery WHERE kind = 'task_note'")
    op.execute("DELETE FROM note_notification WHERE kind = 'task_note'")
    op.drop_table("case_file")
    op.drop_table("case_note")
