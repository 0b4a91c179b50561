"""Give an absence its own order number, and record the tasks that it moved."""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = "20270105_1440"
down_revision = "20270105_1430"
branch_labels = None
depends_on = None

BIG = sa.BigInteger().with_variant(sa.Integer(), "sqlite")
MOMENT = sa.DateTime(timezone=True)
ENDING = sa.text("returned_at IS NULL")


def upgrade() -> None:
    op.add_column("org_absence", sa.Column("number", sa.Text(), nullable=False, server_default=""))
    op.add_column("org_absence", sa.Column("dated", sa.Date(), nullable=True))
    op.add_column("org_absence", sa.Column("returned_at", MOMENT, nullable=True))
    op.execute(
        "UPDATE org_absence SET"
        " number = (SELECT max(number) FROM org_acting_order WHERE absence_id = org_absence.id),"
        " dated = (SELECT max(dated) FROM org_acting_order WHERE absence_id = org_absence.id)"
        " WHERE id IN (SELECT absence_id FROM org_acting_order)"
    )
    op.create_index("ix_org_absence_ending", "org_absence", ["valid_to"], sqlite_where=ENDING, postgresql_where=ENDING)
    op.create_index("ix_org_absence_substitute_id", "org_absence", ["substitute_id", "valid_to"])
    op.create_table(
        "org_moved_task",
        sa.Column("task_id", BIG, autoincrement=False, nullable=False),
        sa.Column("absence_id", BIG, nullable=False),
        sa.Column("assignee", sa.Text(), nullable=True),
        sa.Column("claimed_at", MOMENT, nullable=True),
        sa.Column("gap_ends_at", MOMENT, nullable=True),
        sa.ForeignKeyConstraint(["task_id"], ["bpm_task.id"], name="fk_org_moved_task_task_id"),
        sa.ForeignKeyConstraint(["absence_id"], ["org_absence.id"], name="fk_org_moved_task_absence_id"),
        sa.PrimaryKeyConstraint("task_id", name="pk_org_moved_task"),
    )
    for column in ("absence_id", "gap_ends_at"):
        op.create_index(f"ix_org_moved_task_{column}", "org_moved_task", [column])


def downgrade() -> None:
    op.drop_table("org_moved_task")
    op.drop_index("ix_org_absence_substitute_id", table_name="org_absence")
    op.drop_index("ix_org_absence_ending", table_name="org_absence")
    for column in ("returned_at", "dated", "number"):
        op.drop_column("org_absence", column)
    op.execute("DELETE FROM data_conversion WHERE number = 14")
