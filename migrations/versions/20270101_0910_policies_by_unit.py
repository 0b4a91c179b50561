"""Let an escalation policy be assigned to a unit."""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = "20270101_0910"
down_revision = "20270101_0900"
branch_labels = None
depends_on = None


def upgrade() -> None:
    op.add_column("clock_ladder_use", sa.Column("unit", sa.Text(), nullable=False, server_default=""))


def downgrade() -> None:
    # Without the column, one unit's assignments would apply everywhere.
    op.execute("DELETE FROM clock_ladder_use WHERE unit <> ''")
    op.drop_column("clock_ladder_use", "unit")
