"""Create the table of dated rules in which administrators set who may substitute for each role."""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = "20261224_2005"
down_revision = "20261224_1722"
branch_labels = None
depends_on = None

MOMENT = sa.DateTime(timezone=True)


def upgrade() -> None:
    op.create_table(
        "org_substitute_rule",
        sa.Column("id", sa.BigInteger().with_variant(sa.Integer(), "sqlite"), nullable=False),
        *(sa.Column(name, sa.Text(), nullable=False) for name in ("role", "office", "above")),
        *(sa.Column(name, MOMENT, nullable=False) for name in ("valid_from", "saved_at")),
        *(sa.Column(name, sa.Text(), nullable=False) for name in ("saved_by", "capacity", "reason")),
        sa.PrimaryKeyConstraint("id", name="pk_org_substitute_rule"),
    )
    op.create_index("ix_org_substitute_rule_role", "org_substitute_rule", ["role", "valid_from", "id"])


def downgrade() -> None:
    op.drop_table("org_substitute_rule")
