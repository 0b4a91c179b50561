"""Add the start time to the deadline indexes, so that dashboards can identify tasks that were created overdue."""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = "20261226_0520"
down_revision = "20261226_0410"
branch_labels = None
depends_on = None

RUNNING = sa.text("ended_at IS NULL AND paused_on IS NULL")


def upgrade() -> None:
    _index("started_at")


def downgrade() -> None:
    _index()


def _index(*extra_columns: str) -> None:
    """Rebuild both deadline indexes with the extra columns at the end."""
    op.drop_index("ix_clock_clock_open", table_name="clock_clock")
    op.drop_index("ix_clock_clock_due", table_name="clock_clock")
    step_columns = ["unit", "process_id", "element_id", "due", *extra_columns]
    op.create_index("ix_clock_clock_open", "clock_clock", step_columns, sqlite_where=RUNNING, postgresql_where=RUNNING)
    op.create_index("ix_clock_clock_due", "clock_clock", ["due", "unit", "state", *extra_columns])
