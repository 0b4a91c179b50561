"""Create the table for the forms of working copies, which holds each requested rendering job and its files.

An index lets the worker see whether any summary form was printed in the last seconds.
"""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = "20270108_1745"
down_revision = "20270106_0715"
branch_labels = None
depends_on = None

_REQUIRED_COLUMNS = (
    (sa.Text, ("state", "version", "troubles", "content_sha256", "formats")),
    (sa.Integer, ("attempts", "turn", "made")),
    (sa.Boolean, ("of_draft",)),
    (sa.LargeBinary, ("pdf", "docx", "xlsx", "summary")),
)


def upgrade() -> None:
    op.create_table(
        "paper_requested_forms",
        sa.Column("file_id", sa.BigInteger().with_variant(sa.Integer(), "sqlite"), nullable=False, autoincrement=False),
        sa.Column("due_at", sa.DateTime(timezone=True), nullable=True),
        sa.Column("changed_at", sa.DateTime(timezone=True), nullable=False),
        *(sa.Column(name, kind(), nullable=False) for kind, names in _REQUIRED_COLUMNS for name in names),
        sa.ForeignKeyConstraint(
            ["file_id"], ["plan_file.id"], name="fk_paper_requested_forms_file_id", ondelete="CASCADE"
        ),
        sa.PrimaryKeyConstraint("file_id", name="pk_paper_requested_forms"),
    )
    op.create_index("ix_paper_requested_forms_due_at", "paper_requested_forms", ["due_at"])
    op.create_index("ix_paper_printing_changed_at", "paper_printing", ["changed_at"])


def downgrade() -> None:
    op.drop_index("ix_paper_printing_changed_at", "paper_printing")
    op.drop_table("paper_requested_forms")
