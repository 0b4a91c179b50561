"""Record which version of the decision tables is pinned to each planning cycle."""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = "20261231_0982"
down_revision = "20261231_0981"
branch_labels = None
depends_on = None


def upgrade() -> None:
    big = sa.BigInteger().with_variant(sa.Integer(), "sqlite")
    op.create_table(
        "plan_cycle_rules",
        sa.Column("id", big, nullable=False),
        sa.Column("cycle_id", big, nullable=False),
        sa.Column("version", sa.Integer(), nullable=False),
        sa.Column("actor", sa.Text(), nullable=False),
        sa.Column("at", sa.DateTime(timezone=True), nullable=False),
        sa.ForeignKeyConstraint(["cycle_id"], ["plan_cycle.id"], name="fk_plan_cycle_rules_cycle_id"),
        sa.PrimaryKeyConstraint("id", name="pk_plan_cycle_rules"),
    )
    op.create_index("ix_plan_cycle_rules_cycle_id", "plan_cycle_rules", ["cycle_id"])


def downgrade() -> None:
    op.drop_table("plan_cycle_rules")
