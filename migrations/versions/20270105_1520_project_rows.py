"""Mark the shares of a spending line that is one row for several activities of a project."""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = "20270105_1520"
down_revision = "20270105_1510"
branch_labels = None
depends_on = None


def upgrade() -> None:
    op.add_column("budget_share", sa.Column("is_project_row", sa.Boolean(), nullable=False, server_default=sa.false()))


def downgrade() -> None:
    op.drop_column("budget_share", "is_project_row")
    op.execute("DELETE FROM data_conversion WHERE number = 18")
