"""Create the table for the withdrawals and corrections of entries."""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = "20270101_1000"
down_revision = "20270101_0900"
branch_labels = None
depends_on = None


def upgrade() -> None:
    texts = ("kind", "entry_key", "action", "reason", "value", "author", "capacity")
    op.create_table(
        "entry_note",
        sa.Column("id", sa.BigInteger().with_variant(sa.Integer(), "sqlite"), nullable=False),
        *(sa.Column(name, sa.Text(), nullable=False) for name in texts),
        sa.Column("at", sa.DateTime(timezone=True), nullable=False),
        sa.PrimaryKeyConstraint("id", name="pk_entry_note"),
    )
    op.create_index("ix_entry_note_entry", "entry_note", ["kind", "entry_key"])


def downgrade() -> None:
    op.drop_table("entry_note")
