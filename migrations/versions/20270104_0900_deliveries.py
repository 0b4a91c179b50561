"""Add the table of national decisions that the worker is recording plan by plan."""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = "20270104_0900"
down_revision = "20270103_1400"
branch_labels = None
depends_on = None


def upgrade() -> None:
    op.create_table(
        "plan_delivery",
        sa.Column("digest", sa.Text(), nullable=False),
        sa.Column("instance_id", sa.BigInteger().with_variant(sa.Integer(), "sqlite"), nullable=False),
        sa.Column("task_id", sa.Text(), nullable=True),
        sa.Column("words", sa.Text(), nullable=False),
        sa.Column("plans", sa.Text(), nullable=False),
        sa.Column("delivered", sa.Integer(), nullable=False),
        sa.Column("actor", sa.Text(), nullable=False),
        sa.Column("capacity", sa.Text(), nullable=False),
        sa.Column("at", sa.DateTime(timezone=True), nullable=False),
        sa.PrimaryKeyConstraint("digest", name=op.f("pk_plan_delivery")),
    )


def downgrade() -> None:
    op.drop_table("plan_delivery")
