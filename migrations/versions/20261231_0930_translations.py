"""Create the table for administrators' English translations of the names in custom processes."""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = "20261231_0930"
down_revision = "20261231_0920"
branch_labels = None
depends_on = None


def upgrade() -> None:
    op.create_table(
        "name_translation",
        sa.Column("id", sa.BigInteger().with_variant(sa.Integer(), "sqlite"), nullable=False),
        *(sa.Column(name, sa.Text(), nullable=False) for name in ("source", "english")),
        sa.Column("saved_at", sa.DateTime(timezone=True), nullable=False),
        *(sa.Column(name, sa.Text(), nullable=False) for name in ("saved_by", "capacity")),
        sa.PrimaryKeyConstraint("id", name="pk_name_translation"),
    )


def downgrade() -> None:
    op.drop_table("name_translation")
