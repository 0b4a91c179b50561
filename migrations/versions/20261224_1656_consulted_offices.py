"""Index invitations by unit, so that an office can find all plans on which it is consulted."""

from __future__ import annotations

from alembic import op

revision = "20261224_1656"
down_revision = "20261224_1652"
branch_labels = None
depends_on = None


def upgrade() -> None:
    op.create_index("ix_plan_invitation_unit", "plan_invitation", ["unit"])


def downgrade() -> None:
    op.drop_index("ix_plan_invitation_unit", table_name="plan_invitation")
