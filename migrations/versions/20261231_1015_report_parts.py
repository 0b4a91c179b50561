"""Add the progress of individual activities to reports, and an instruction for the task that follows a warning."""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = "20261231_1015"
down_revision = "20261231_1014"
branch_labels = None
depends_on = None


def upgrade() -> None:
    op.add_column("progress_report", sa.Column("parts", sa.Text(), nullable=True))
    op.add_column("signal_decision", sa.Column("instruction", sa.Text(), nullable=False, server_default=""))


def downgrade() -> None:
    op.drop_column("signal_decision", "instruction")
    op.drop_column("progress_report", "parts")
