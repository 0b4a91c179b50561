"""Store the funders that writers confirm, and what the sealed editions of action plans have picked."""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = "20270105_2140"
down_revision = "20270105_2120"
branch_labels = None
depends_on = None


def upgrade() -> None:
    op.create_table(
        "content_funder_answer",
        sa.Column("id", sa.BigInteger().with_variant(sa.Integer(), "sqlite"), nullable=False),
        sa.Column("document_id", sa.BigInteger().with_variant(sa.Integer(), "sqlite"), nullable=False),
        *(sa.Column(name, sa.Text(), nullable=False) for name in ("source", "funder", "actor", "capacity")),
        sa.Column("at", sa.DateTime(timezone=True), nullable=False),
        sa.PrimaryKeyConstraint("id", name="pk_content_funder_answer"),
        sa.ForeignKeyConstraint(["document_id"], ["plan_document.id"], name="fk_content_funder_answer_document_id"),
    )
    op.create_index("ix_content_funder_answer_document_id", "content_funder_answer", ["document_id"])
    op.create_table(
        "content_pick",
        *(sa.Column(name, sa.Text(), nullable=False) for name in ("sha256", "key", "planned_key")),
        sa.PrimaryKeyConstraint("sha256", "key", "planned_key", name="pk_content_pick"),
    )
    op.create_index("ix_content_pick_planned_key", "content_pick", ["planned_key"])


def downgrade() -> None:
    op.drop_table("content_pick")
    op.drop_table("content_funder_answer")
