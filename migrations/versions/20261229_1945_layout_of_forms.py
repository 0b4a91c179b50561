"""Add a layout to form templates, which applies to PDF, Word and Excel output."""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = "20261229_1945"
down_revision = "20261229_1942"
branch_labels = None
depends_on = None


def upgrade() -> None:
    op.add_column("paper_template", sa.Column("layout", sa.Text(), nullable=False, server_default=""))


def downgrade() -> None:
    op.drop_column("paper_template", "layout")  # Rebuilding the table would lose its triggers.
