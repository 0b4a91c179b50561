"""Record which sealed file a plan-level file supersedes."""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = "20261226_2010"
down_revision = "20261226_1210"
branch_labels = None
depends_on = None


def upgrade() -> None:
    op.add_column("plan_file", sa.Column("supersedes", sa.BigInteger().with_variant(sa.Integer(), "sqlite")))


def downgrade() -> None:
    op.drop_column("plan_file", "supersedes")  # Rebuilding the table would lose the triggers that seal files.
