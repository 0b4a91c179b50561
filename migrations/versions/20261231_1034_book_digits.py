"""Store the style of digits that a unit chooses for its plan books and forms."""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = "20261231_1034"
down_revision = "20261231_1033"
branch_labels = None
depends_on = None


def upgrade() -> None:
    op.add_column("paper_letterhead", sa.Column("book_digits", sa.Text()))


def downgrade() -> None:
    op.drop_column("paper_letterhead", "book_digits")
