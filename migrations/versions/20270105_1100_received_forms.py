"""Add the table by which a form that arrives twice is recognised."""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = "20270105_1100"
down_revision = "20270105_1000"
branch_labels = None
depends_on = None


def upgrade() -> None:
    op.create_table(
        "web_received_form",
        sa.Column("id", sa.BigInteger().with_variant(sa.Integer(), "sqlite"), nullable=False),
        sa.Column("sender", sa.String(length=64), nullable=False),
        sa.Column("form", sa.String(length=64), nullable=False),
        sa.Column("content", sa.String(length=64), nullable=False),
        sa.Column("is_entry", sa.Boolean(), nullable=False),
        sa.Column("answer", sa.Text(), nullable=True),
        sa.Column("place", sa.String(length=64), nullable=True),
        sa.Column("created_at", sa.DateTime(timezone=True), nullable=False),
        sa.PrimaryKeyConstraint("id", name=op.f("pk_web_received_form")),
        sa.UniqueConstraint("content", name=op.f("uq_web_received_form_content")),
    )
    for column in ("sender", "form", "place", "created_at"):
        op.create_index(f"ix_web_received_form_{column}", "web_received_form", [column])


def downgrade() -> None:
    op.drop_table("web_received_form")
