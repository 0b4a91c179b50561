"""Store the responses to form submissions briefly, so that browsers can fetch them after a redirect."""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = "20261231_0935"
down_revision = "20261231_0930"
branch_labels = None
depends_on = None


def upgrade() -> None:
    op.create_table(
        "web_kept_page",
        sa.Column("token", sa.String(64), nullable=False),
        sa.Column("status", sa.Integer(), nullable=False),
        sa.Column("sealed", sa.Text(), nullable=False),
        sa.Column("created_at", sa.DateTime(timezone=True), nullable=False),
        sa.PrimaryKeyConstraint("token", name="pk_web_kept_page"),
    )
    op.create_index("ix_web_kept_page_created_at", "web_kept_page", ["created_at"])


def downgrade() -> None:
    op.drop_table("web_kept_page")
