"""Index open tasks, open jobs and running instances by ID, so that their lists read no ended ones."""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = "20270108_1750"
down_revision = "20270108_1745"
branch_labels = None
depends_on = None
tables = "engine"

OPEN = sa.text("state IN ('created', 'assigned')")
OPEN_JOB = sa.text("state IN ('waiting', 'locked', 'failed')")
RUNNING = sa.text("state IN ('active', 'suspended')")


def upgrade() -> None:
    op.create_index("ix_bpm_task_open", "bpm_task", ["id"], sqlite_where=OPEN, postgresql_where=OPEN)
    op.create_index("ix_bpm_job_open", "bpm_job", ["id"], sqlite_where=OPEN_JOB, postgresql_where=OPEN_JOB)
    op.create_index(
        "ix_bpm_process_instance_running",
        "bpm_process_instance",
        ["state", "id"],
        sqlite_where=RUNNING,
        postgresql_where=RUNNING,
    )


def downgrade() -> None:
    op.drop_index("ix_bpm_process_instance_running", table_name="bpm_process_instance")
    op.drop_index("ix_bpm_job_open", table_name="bpm_job")
    op.drop_index("ix_bpm_task_open", table_name="bpm_task")
