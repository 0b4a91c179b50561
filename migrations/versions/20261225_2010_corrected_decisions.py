"""Record a decision's outcome label, remarks and task, and the earlier decision that it corrects."""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = "20261225_2010"
down_revision = "20261225_1920"
branch_labels = None
depends_on = None

TEXTS = ("word", "remarks", "correction")


def upgrade() -> None:
    # Alter the table in place, because rebuilding it would lose its triggers.
    for name in TEXTS:
        op.add_column("plan_decision", sa.Column(name, sa.Text(), nullable=False, server_default=""))
    op.add_column("plan_decision", sa.Column("task_id", sa.Text(), nullable=True))
    op.add_column("plan_decision", sa.Column("corrects", sa.BigInteger().with_variant(sa.Integer(), "sqlite")))
    op.create_index("ix_plan_decision_cycle_id", "plan_decision", ["cycle_id"])
    op.create_index("ix_plan_decision_task_id", "plan_decision", ["task_id"])
    op.create_index("ix_plan_decision_corrects", "plan_decision", ["corrects"], unique=True)


def downgrade() -> None:
    for name in ("corrects", "task_id", "cycle_id"):
        op.drop_index(f"ix_plan_decision_{name}", table_name="plan_decision")
    for name in ("corrects", "task_id", *TEXTS):
        op.drop_column("plan_decision", name)
