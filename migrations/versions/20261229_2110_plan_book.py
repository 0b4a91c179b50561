"""Create the table for plan books, which holds each requested rendering job and its PDF and Word files."""

from __future__ import annotations

from typing import Any

import sqlalchemy as sa
from alembic import op

revision = "20261229_2110"
down_revision = "20261229_2035"
branch_labels = None
depends_on = None


def _of(kind: sa.types.TypeEngine[Any], names: str) -> list[sa.Column[Any]]:
    """Return a NOT NULL column of the type for each space-separated name."""
    return [sa.Column(name, kind, nullable=False) for name in names.split()]


def upgrade() -> None:
    moment = sa.DateTime(timezone=True)
    op.create_table(
        "paper_book",
        sa.Column("file_id", sa.BigInteger().with_variant(sa.Integer(), "sqlite"), nullable=False, autoincrement=False),
        *_of(sa.Text(), "state version troubles content_sha256 pdf_sha256 docx_sha256"),
        *_of(sa.Integer(), "attempts turn made"),
        *_of(sa.Boolean(), "of_draft"),
        sa.Column("due_at", moment, nullable=True),
        *_of(moment, "changed_at"),
        *_of(sa.LargeBinary(), "pdf docx"),
        sa.ForeignKeyConstraint(["file_id"], ["plan_file.id"], name="fk_paper_book_file_id", ondelete="CASCADE"),
        sa.PrimaryKeyConstraint("file_id", name="pk_paper_book"),
    )
    op.create_index("ix_paper_book_due_at", "paper_book", ["due_at"])


def downgrade() -> None:
    op.drop_table("paper_book")
