"""Index plan steps by element, so that forecasts can find a step's latest durations."""

from __future__ import annotations

from alembic import op

revision = "20261218_0100"
down_revision = "20261218_0050"
branch_labels = None
depends_on = None


def upgrade() -> None:
    """Create the index."""
    op.create_index("ix_plan_step_element", "plan_step", ["process_id", "element_id", "state", "id"])


def downgrade() -> None:
    """Drop the index."""
    op.drop_index("ix_plan_step_element", "plan_step")
