"""Exclude paused deadlines from the dashboard indexes, because a paused deadline is not overdue."""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = "20261218_1640"
down_revision = "20261218_0111"
branch_labels = None
depends_on = None

_INDEXES = (
    ("ix_clock_clock_open", ["unit", "process_id", "element_id", "due"]),
    ("ix_clock_clock_open_due", ["due", "id"]),
)


def upgrade() -> None:
    """Rebuild the indexes without paused deadlines."""
    _make_anew("ended_at IS NULL AND paused_on IS NULL")


def downgrade() -> None:
    """Rebuild the indexes with paused deadlines."""
    _make_anew("ended_at IS NULL")


def _make_anew(condition: str) -> None:
    where = sa.text(condition)
    for name, columns in _INDEXES:
        op.drop_index(name, "clock_clock")
        op.create_index(name, "clock_clock", columns, sqlite_where=where, postgresql_where=where)
