"""Add a column that holds an email's confidential content, encrypted, until the email is sent."""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = "20261224_1021"
down_revision = "20261224_1016"
branch_labels = None
depends_on = None


def upgrade() -> None:
    op.add_column("note_delivery", sa.Column("enclosed", sa.Text(), nullable=True))


def downgrade() -> None:
    op.drop_column("note_delivery", "enclosed")
