"""Record the order in which units joined a planning cycle."""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = "20261226_0200"
down_revision = "20261226_0510"
branch_labels = None
depends_on = None


def upgrade() -> None:
    op.add_column("plan_cycle_unit", sa.Column("joining", sa.Integer(), nullable=False, server_default="0"))


def downgrade() -> None:
    with op.batch_alter_table("plan_cycle_unit") as batch:
        batch.drop_column("joining")
