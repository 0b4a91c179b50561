"""Create the tables of the stakeholder register."""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = "20261231_1010"
down_revision = "20261231_1001"
branch_labels = None
depends_on = None


def upgrade() -> None:
    details = ("added_for", "kind", "district", "contact", "phone", "email")
    op.create_table(
        "stakeholder_profile",
        *(sa.Column(name, sa.Text(), nullable=False) for name in ("unit", *details)),
        sa.PrimaryKeyConstraint("unit", name="pk_stakeholder_profile"),
        sa.ForeignKeyConstraint(["unit"], ["org_unit.code"], name="fk_stakeholder_profile_unit"),
    )
    op.create_table(
        "stakeholder_quota",
        *(sa.Column(name, sa.Text(), nullable=False) for name in ("unit", "key")),
        sa.Column("minimum", sa.Integer(), nullable=False),
        sa.PrimaryKeyConstraint("unit", "key", name="pk_stakeholder_quota"),
        sa.ForeignKeyConstraint(["unit"], ["org_unit.code"], name="fk_stakeholder_quota_unit"),
    )


def downgrade() -> None:
    op.drop_table("stakeholder_quota")
    op.drop_table("stakeholder_profile")
