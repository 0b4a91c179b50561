"""Record which of a recipient's addresses have already received a delivery."""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = "20261224_1315"
down_revision = "20261224_1128"
branch_labels = None
depends_on = None


def upgrade() -> None:
    op.add_column("note_delivery", sa.Column("taken_by", sa.Text(), nullable=True))


def downgrade() -> None:
    op.drop_column("note_delivery", "taken_by")
