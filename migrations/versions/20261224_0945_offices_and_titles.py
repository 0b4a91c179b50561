"""Add closing dates of offices, job titles, successors, and a log of corrections to the staff register."""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = "20261224_0945"
down_revision = "20261224_0907"
branch_labels = None
depends_on = None

BIG = sa.BigInteger().with_variant(sa.Integer(), "sqlite")
MOMENT = sa.DateTime(timezone=True)
FOLLOWING = sa.text("replaces IS NOT NULL")


def upgrade() -> None:
    op.add_column("org_unit", sa.Column("closed_at", MOMENT, nullable=True))
    op.add_column("org_holding", sa.Column("title", sa.Text(), nullable=False, server_default=""))
    op.add_column("org_holding", sa.Column("replaces", BIG, nullable=True))
    op.create_index(
        "ix_org_holding_replaces", "org_holding", ["replaces"], sqlite_where=FOLLOWING, postgresql_where=FOLLOWING
    )
    op.create_table(
        "org_correction",
        sa.Column("id", BIG, nullable=False),
        sa.Column("unit", sa.Text(), nullable=True),
        sa.Column("person_id", sa.Text(), nullable=True),
        sa.Column("what", sa.Text(), nullable=False),
        sa.Column("before", sa.Text(), nullable=False),
        sa.Column("reason", sa.Text(), nullable=False),
        sa.Column("recorded_at", MOMENT, nullable=False),
        sa.Column("recorded_by", sa.Text(), nullable=False),
        sa.ForeignKeyConstraint(["unit"], ["org_unit.code"], name="fk_org_correction_unit"),
        sa.ForeignKeyConstraint(["person_id"], ["org_person.id"], name="fk_org_correction_person_id"),
        sa.PrimaryKeyConstraint("id", name="pk_org_correction"),
    )
    op.create_index("ix_org_correction_unit", "org_correction", ["unit", "id"])
    op.create_index("ix_org_correction_person", "org_correction", ["person_id", "id"])


def downgrade() -> None:
    op.drop_table("org_correction")
    op.drop_index("ix_org_holding_replaces", table_name="org_holding")
    op.drop_column("org_holding", "replaces")
    op.drop_column("org_holding", "title")
    op.drop_column("org_unit", "closed_at")
