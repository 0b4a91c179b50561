"""Let a case's file belong to the form of a task instead of a note."""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = "20270101_1030"
down_revision = "20270101_1020"
branch_labels = None
depends_on = None

BIG = sa.BigInteger().with_variant(sa.Integer(), "sqlite")


def upgrade() -> None:
    with op.batch_alter_table("case_file") as table:
        table.alter_column("note_id", existing_type=BIG, nullable=True)
        table.add_column(sa.Column("task_id", BIG))
        table.create_foreign_key("fk_case_file_task_id", "bpm_task", ["task_id"], ["id"])
    op.create_index("ix_case_file_task_id", "case_file", ["task_id"])


def downgrade() -> None:
    op.execute("DELETE FROM case_file WHERE note_id IS NULL")
    op.drop_index("ix_case_file_task_id", "case_file")
    with op.batch_alter_table("case_file") as table:
        table.drop_constraint("fk_case_file_task_id", type_="foreignkey")
        table.drop_column("task_id")
        table.alter_column("note_id", existing_type=BIG, nullable=False)
