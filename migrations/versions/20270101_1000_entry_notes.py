"""Store the withdrawals and corrections of entries, their returning tasks, and who may withdraw an assignment."""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = "20270101_1000"
down_revision = "20270101_0910"
branch_labels = None
depends_on = None

BIG = sa.BigInteger().with_variant(sa.Integer(), "sqlite")


def upgrade() -> None:
    texts = ("kind", "entry_key", "action", "reason", "value", "author", "capacity")
    op.create_table(
        "entry_note",
        sa.Column("id", BIG, nullable=False),
        *(sa.Column(name, sa.Text(), nullable=False) for name in texts),
        sa.Column("at", sa.DateTime(timezone=True), nullable=False),
        sa.PrimaryKeyConstraint("id", name="pk_entry_note"),
    )
    op.create_index("ix_entry_note_entry", "entry_note", ["kind", "entry_key"])
    op.create_table(
        "budget_reentry",
        sa.Column("process_instance_id", BIG, nullable=False),
        sa.Column("year_id", BIG, nullable=False),
        sa.Column("action", sa.Text(), nullable=False),
        sa.ForeignKeyConstraint(
            ["process_instance_id"], ["bpm_process_instance.id"], name="fk_budget_reentry_process_instance_id"
        ),
        sa.ForeignKeyConstraint(["year_id"], ["budget_year.id"], name="fk_budget_reentry_year_id"),
        sa.PrimaryKeyConstraint("process_instance_id", name="pk_budget_reentry"),
    )
    op.create_index("ix_budget_reentry_year_id", "budget_reentry", ["year_id"])
    op.add_column("signal_decision", sa.Column("capacity", sa.Text(), nullable=False, server_default=""))


def downgrade() -> None:
    op.drop_column("signal_decision", "capacity")
    op.drop_table("budget_reentry")
    op.drop_table("entry_note")
