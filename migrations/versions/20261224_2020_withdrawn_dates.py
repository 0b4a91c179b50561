"""Allow a cycle's rescheduled date to be withdrawn, and a unit to return to the date that applies to all units."""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = "20261224_2020"
down_revision = "20261224_2005"
branch_labels = None
depends_on = None

BIG = sa.BigInteger().with_variant(sa.Integer(), "sqlite")


def upgrade() -> None:
    op.add_column("plan_cycle_due", sa.Column("follows", sa.Boolean(), nullable=False, server_default=sa.false()))
    op.add_column("plan_cycle_reissue", sa.Column("withdraws", BIG, nullable=True))


def downgrade() -> None:
    op.drop_column("plan_cycle_reissue", "withdraws")
    op.drop_column("plan_cycle_due", "follows")
