"""Create the table that records which sealed files a unit withholds from partners."""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = "20261229_2020"
down_revision = "20261229_1945"
branch_labels = None
depends_on = None

BIG = sa.BigInteger().with_variant(sa.Integer(), "sqlite")
MOMENT = sa.DateTime(timezone=True)


def upgrade() -> None:
    op.create_table(
        "plan_withholding",
        sa.Column("id", BIG, nullable=False),
        sa.Column("document_id", BIG, nullable=False),
        sa.Column("sha256", sa.Text(), nullable=False),
        sa.Column("name", sa.Text(), nullable=False),
        sa.Column("withholds", sa.Boolean(), nullable=False),
        sa.Column("reason", sa.Text(), nullable=False),
        sa.Column("actor", sa.Text(), nullable=False),
        sa.Column("capacity", sa.Text(), nullable=False),
        sa.Column("at", MOMENT, nullable=False),
        sa.ForeignKeyConstraint(["document_id"], ["plan_document.id"], name="fk_plan_withholding_document_id"),
        sa.PrimaryKeyConstraint("id", name="pk_plan_withholding"),
    )
    op.create_index("ix_plan_withholding_document_id", "plan_withholding", ["document_id", "sha256", "id"])


def downgrade() -> None:
    op.drop_index("ix_plan_withholding_document_id", table_name="plan_withholding")
    op.drop_table("plan_withholding")
