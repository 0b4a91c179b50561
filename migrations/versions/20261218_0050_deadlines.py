"""Add causes of delay, and indexes for the dashboards of open deadlines and deadlines by month."""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = "20261218_0050"
down_revision = "20261218_0015"
branch_labels = None
depends_on = None

_OPEN = sa.text("ended_at IS NULL")


def upgrade() -> None:
    """Create the table and the indexes."""
    id_type = sa.BigInteger().with_variant(sa.Integer(), "sqlite")
    op.create_table(
        "deadline_cause",
        sa.Column("clock_id", id_type, sa.ForeignKey("clock_clock.id"), primary_key=True, autoincrement=False),
        sa.Column("cause", sa.Text(), nullable=False),
        sa.Column("note", sa.Text(), nullable=False),
        sa.Column("actor", sa.Text(), nullable=False),
        sa.Column("capacity", sa.Text(), nullable=False),
        sa.Column("at", sa.DateTime(timezone=True), nullable=False),
    )
    op.create_index("ix_deadline_cause_cause", "deadline_cause", ["cause"])
    for name, columns in (
        ("ix_clock_clock_open", ["unit", "process_id", "element_id", "due"]),
        ("ix_clock_clock_open_due", ["due", "id"]),
    ):
        op.create_index(name, "clock_clock", columns, sqlite_where=_OPEN, postgresql_where=_OPEN)
    op.create_index("ix_clock_clock_due", "clock_clock", ["due", "unit", "state"])


def downgrade() -> None:
    """Drop the table and the indexes."""
    for name in ("ix_clock_clock_due", "ix_clock_clock_open_due", "ix_clock_clock_open"):
        op.drop_index(name, "clock_clock")
    op.drop_index("ix_deadline_cause_cause", "deadline_cause")
    op.drop_table("deadline_cause")
