"""Add jobs that search for duplicate projects, and record the ministries that a sealed project asks for money."""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = "20261230_1000"
down_revision = "20261230_0950"
branch_labels = None
depends_on = None


def upgrade() -> None:
    big = sa.BigInteger().with_variant(sa.Integer(), "sqlite")
    moment = sa.DateTime(timezone=True)
    op.create_table(
        "content_duplicates",
        sa.Column("id", big, nullable=False),
        sa.Column("document_id", big, nullable=False),
        sa.Column("sha256", sa.Text(), nullable=False),
        sa.Column("asked", sa.Text(), nullable=False),
        sa.Column("found", sa.Text(), nullable=True),
        sa.Column("due_at", moment, nullable=True),
        sa.Column("changed_at", moment, nullable=False),
        sa.ForeignKeyConstraint(["document_id"], ["plan_document.id"], name="fk_content_duplicates_document_id"),
        sa.PrimaryKeyConstraint("id", name="pk_content_duplicates"),
    )
    op.create_index("ix_content_duplicates_due_at", "content_duplicates", ["due_at"])
    op.create_index("ix_content_duplicates_question", "content_duplicates", ["document_id", "sha256"], unique=True)
    op.add_column("content_project", sa.Column("ministries", sa.Text(), nullable=False, server_default=""))


def downgrade() -> None:
    op.drop_column("content_project", "ministries")
    op.drop_table("content_duplicates")
