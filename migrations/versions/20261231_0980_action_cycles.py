"""The budget envelope of a unit's annual action plan."""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = "20261231_0980"
down_revision = "20261231_0970"
branch_labels = None
depends_on = None


def upgrade() -> None:
    op.add_column("plan_document", sa.Column("envelope", sa.BigInteger().with_variant(sa.Integer(), "sqlite")))


def downgrade() -> None:
    op.drop_column("plan_document", "envelope")
