"""Store each office's column mappings for imports, and index content assignments by position."""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = "20261229_1930"
down_revision = "20261228_0910"
branch_labels = None
depends_on = None


def upgrade() -> None:
    op.create_table(
        "web_list_column",
        sa.Column("office", sa.Text(), nullable=False),
        sa.Column("kind", sa.Text(), nullable=False),
        sa.Column("heading", sa.Text(), nullable=False),
        sa.Column("field", sa.Text(), nullable=False),
        sa.Column("changed_at", sa.DateTime(timezone=True), nullable=False),
        sa.PrimaryKeyConstraint("office", "kind", "heading", name="pk_web_list_column"),
    )
    op.create_index("ix_content_assignment_position", "content_assignment", ["position"])


def downgrade() -> None:
    op.drop_index("ix_content_assignment_position", "content_assignment")
    op.drop_table("web_list_column")
