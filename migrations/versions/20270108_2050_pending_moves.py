"""Queue the tasks that an absence or the end of a term has yet to move."""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = "20270108_2050"
down_revision = "20270108_1750"
branch_labels = None
depends_on = None

BIG = sa.BigInteger().with_variant(sa.Integer(), "sqlite")


def upgrade() -> None:
    op.create_table(
        "org_pending_move",
        sa.Column("id", BIG, nullable=False),
        sa.Column("task_id", BIG, nullable=False),
        sa.Column("absence_id", BIG, nullable=True),
        sa.Column("appointment_id", BIG, nullable=True),
        sa.Column("order_id", BIG, nullable=True),
        sa.Column("queued_at", sa.DateTime(timezone=True), nullable=False),
        sa.PrimaryKeyConstraint("id", name="pk_org_pending_move"),
    )
    op.create_index("ix_org_pending_move_absence_id", "org_pending_move", ["absence_id", "queued_at"])


def downgrade() -> None:
    # The earlier code then processes the unfinished absences and terms again.
    op.execute(
        "UPDATE org_absence SET handed_at = NULL, returned_at = NULL"
        " WHERE id IN (SELECT absence_id FROM org_pending_move)"
    )
    for table, column in (("org_holding", "appointment_id"), ("org_acting_order", "order_id")):
        op.execute(f"UPDATE {table} SET settled_at = NULL WHERE id IN (SELECT {column} FROM org_pending_move)")  # noqa: S608
    op.drop_table("org_pending_move")
