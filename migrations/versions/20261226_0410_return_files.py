"""Create the table for the files that agencies submit with their data."""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = "20261226_0410"
down_revision = "20261226_0200"
branch_labels = None
depends_on = None

BIG = sa.BigInteger().with_variant(sa.Integer(), "sqlite")


def upgrade() -> None:
    op.create_table(
        "plan_return_file",
        sa.Column("id", BIG, nullable=False),
        sa.Column("document_id", BIG, nullable=False),
        sa.Column("unit", sa.Text(), nullable=False),
        sa.Column("name", sa.Text(), nullable=False),
        sa.Column("media_type", sa.Text(), nullable=False),
        sa.Column("size", BIG, nullable=False),
        sa.Column("sha256", sa.Text(), nullable=False),
        sa.Column("uploaded_at", sa.DateTime(timezone=True), nullable=False),
        sa.Column("uploaded_by", sa.Text(), nullable=False),
        sa.Column("capacity", sa.Text(), nullable=False),
        sa.ForeignKeyConstraint(["document_id"], ["plan_document.id"], name="fk_plan_return_file_document_id"),
        sa.PrimaryKeyConstraint("id", name="pk_plan_return_file"),
    )
    op.create_index("ix_plan_return_file_document_id", "plan_return_file", ["document_id", "unit"])
    op.create_index("ix_plan_return_file_sha256", "plan_return_file", ["sha256"])


def downgrade() -> None:
    op.drop_table("plan_return_file")
