"""Add the table that records the conversions of old data."""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = "20270105_1000"
down_revision = "20270105_0990"
branch_labels = None
depends_on = None


def upgrade() -> None:
    op.create_table(
        "data_conversion",
        sa.Column("number", sa.Integer(), autoincrement=False, nullable=False),
        sa.Column("last_key", sa.Text(), nullable=True),
        sa.Column("finished_at", sa.DateTime(timezone=True), nullable=True),
        sa.PrimaryKeyConstraint("number", name=op.f("pk_data_conversion")),
    )


def downgrade() -> None:
    op.drop_table("data_conversion")
