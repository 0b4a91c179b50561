"""Add a resubmission date to decisions, and make the date of an acting order optional."""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = "20261226_1210"
down_revision = "20261226_1100"
branch_labels = None
depends_on = None


def upgrade() -> None:
    op.add_column("plan_decision", sa.Column("fix_by", sa.Date(), nullable=True))
    _dated(nullable=True)


def downgrade() -> None:
    op.execute("UPDATE org_acting_order SET dated = date(recorded_at) WHERE dated IS NULL")
    _dated(nullable=False)
    op.drop_column("plan_decision", "fix_by")


def _dated(*, nullable: bool) -> None:
    """Set whether `org_acting_order.dated` is nullable."""
    if op.get_bind().dialect.name != "sqlite":
        op.alter_column("org_acting_order", "dated", nullable=nullable)
        return
    # Replace the column in place, because rebuilding the table would lose its triggers.
    op.execute("ALTER TABLE org_acting_order RENAME COLUMN dated TO dated_before")
    # SQLite needs a default to add a NOT NULL column; no row keeps it.
    default = None if nullable else "0001-01-01"
    op.add_column("org_acting_order", sa.Column("dated", sa.Date(), nullable=nullable, server_default=default))
    op.execute("UPDATE org_acting_order SET dated = dated_before")
    op.execute("ALTER TABLE org_acting_order DROP COLUMN dated_before")
