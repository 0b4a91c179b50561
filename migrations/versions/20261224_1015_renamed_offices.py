"""Count the renamings of offices, so that server processes know when to reload their cached names."""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = "20261224_1015"
down_revision = "20261224_0951"
branch_labels = None
depends_on = None


def upgrade() -> None:
    op.add_column("org_unit", sa.Column("renamed", sa.Integer(), nullable=False, server_default="0"))


def downgrade() -> None:
    op.drop_column("org_unit", "renamed")
