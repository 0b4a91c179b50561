"""Index plan steps by capacity, to find the steps that were completed under an acting order."""

from __future__ import annotations

from alembic import op

revision = "20261225_2310"
down_revision = "20261225_2200"
branch_labels = None
depends_on = None


def upgrade() -> None:
    op.create_index("ix_plan_step_capacity", "plan_step", ["capacity", "done_at"], unique=False)


def downgrade() -> None:
    op.drop_index("ix_plan_step_capacity", table_name="plan_step")
