"""Create the table of absences, which names the substitute for each absent person."""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = "20261218_0111"
down_revision = "20261218_0110"
branch_labels = None
depends_on = None

BIG = sa.BigInteger().with_variant(sa.Integer(), "sqlite")
MOMENT = sa.DateTime(timezone=True)
BEGINNING = sa.text("handed_at IS NULL")


def upgrade() -> None:
    op.create_table(
        "org_absence",
        sa.Column("id", BIG, nullable=False),
        sa.Column("person_id", sa.Text(), nullable=False),
        sa.Column("substitute_id", sa.Text(), nullable=False),
        sa.Column("reason", sa.Text(), nullable=False),
        sa.Column("valid_from", MOMENT, nullable=False),
        sa.Column("valid_to", MOMENT, nullable=True),
        sa.Column("recorded_at", MOMENT, nullable=False),
        sa.Column("recorded_by", sa.Text(), nullable=False),
        sa.Column("ended_by", sa.Text(), nullable=True),
        sa.Column("end_reason", sa.Text(), nullable=False),
        sa.Column("handed_at", MOMENT, nullable=True),
        sa.ForeignKeyConstraint(["person_id"], ["org_person.id"], name="fk_org_absence_person_id"),
        sa.ForeignKeyConstraint(["substitute_id"], ["org_person.id"], name="fk_org_absence_substitute_id"),
        sa.PrimaryKeyConstraint("id", name="pk_org_absence"),
    )
    op.create_index("ix_org_absence_person_id", "org_absence", ["person_id", "valid_from"])
    op.create_index(
        "ix_org_absence_beginning", "org_absence", ["valid_from"], sqlite_where=BEGINNING, postgresql_where=BEGINNING
    )
    op.add_column("org_acting_order", sa.Column("absence_id", BIG, nullable=True))
    op.create_index("ix_org_acting_order_absence_id", "org_acting_order", ["absence_id"])


def downgrade() -> None:
    op.drop_index("ix_org_acting_order_absence_id", table_name="org_acting_order")
    op.drop_column("org_acting_order", "absence_id")
    op.drop_table("org_absence")
