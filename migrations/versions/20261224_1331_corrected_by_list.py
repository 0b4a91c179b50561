"""Record whether a staff list import made a correction, so that manual corrections survive the next import."""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = "20261224_1331"
down_revision = "20261224_1315"
branch_labels = None
depends_on = None


def upgrade() -> None:
    op.add_column("org_correction", sa.Column("by_list", sa.Boolean(), nullable=False, server_default=sa.false()))


def downgrade() -> None:
    op.drop_column("org_correction", "by_list")
