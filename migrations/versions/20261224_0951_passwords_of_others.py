"""Add a flag that makes a user replace a password that someone else set. It is off for existing accounts."""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = "20261224_0951"
down_revision = "20261224_0945"
branch_labels = None
depends_on = None


def upgrade() -> None:
    op.add_column("web_account", sa.Column("must_choose", sa.Boolean(), nullable=False, server_default=sa.false()))


def downgrade() -> None:
    op.drop_column("web_account", "must_choose")
