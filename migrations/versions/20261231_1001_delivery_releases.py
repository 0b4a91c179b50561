"""Store published snapshots of project progress and spending, and add a district to budget activities."""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = "20261231_1001"
down_revision = "20261231_1000"
branch_labels = None
depends_on = None


def upgrade() -> None:
    big = sa.BigInteger().with_variant(sa.Integer(), "sqlite")
    op.create_table(
        "delivery_release",
        sa.Column("id", big, nullable=False),
        sa.Column("year_id", big, nullable=False),
        sa.Column("sha256", sa.Text(), nullable=False),
        sa.Column("content", sa.Text(), nullable=False),
        sa.Column("ended_at", sa.DateTime(timezone=True), nullable=True),
        sa.Column("recorded_by", sa.Text(), nullable=False),
        sa.Column("capacity", sa.Text(), nullable=False),
        sa.Column("recorded_at", sa.DateTime(timezone=True), nullable=False),
        sa.ForeignKeyConstraint(["year_id"], ["budget_year.id"], name="fk_delivery_release_year_id"),
        sa.PrimaryKeyConstraint("id", name="pk_delivery_release"),
    )
    op.create_index("ix_delivery_release_year_id", "delivery_release", ["year_id"])
    op.add_column("budget_activity", sa.Column("district", sa.Text(), nullable=False, server_default=""))


def downgrade() -> None:
    op.drop_column("budget_activity", "district")
    op.drop_table("delivery_release")
