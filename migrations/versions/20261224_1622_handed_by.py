"""Record a task's former assignees, so that they can find it in their list of tasks waiting for others."""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = "20261224_1622"
down_revision = "20261224_1438"
branch_labels = None
depends_on = None
tables = "engine"


def upgrade() -> None:
    op.add_column("bpm_task", sa.Column("handed_by", sa.Text(), nullable=True))


def downgrade() -> None:
    op.execute("DELETE FROM bpm_task_candidate WHERE candidate LIKE 'h:%'")
    op.drop_column("bpm_task", "handed_by")
