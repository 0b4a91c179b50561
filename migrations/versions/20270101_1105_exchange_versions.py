"""Store the format version of each exchanged file."""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = "20270101_1105"
down_revision = "20270101_1100"
branch_labels = None
depends_on = None

TABLES = ("plan_issued_file", "plan_received_file")


def upgrade() -> None:
    for table in TABLES:
        op.add_column(table, sa.Column("version", sa.Integer(), nullable=False, server_default="1"))


def downgrade() -> None:
    for table in TABLES:
        op.drop_column(table, "version")
