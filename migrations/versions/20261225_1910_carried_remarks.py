"""Create the table that records which remarks a plan defers to a later edition, and why."""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = "20261225_1910"
down_revision = "20261224_2106"
branch_labels = None
depends_on = None

BIG = sa.BigInteger().with_variant(sa.Integer(), "sqlite")


def upgrade() -> None:
    op.create_table(
        "plan_carrying",
        sa.Column("id", BIG, nullable=False),
        sa.Column("observation_id", BIG, nullable=False),
        sa.Column("document_id", BIG, nullable=False),
        sa.Column("why", sa.Text(), nullable=False),
        sa.Column("reason", sa.Text(), nullable=False),
        sa.Column("actor", sa.Text(), nullable=False),
        sa.Column("capacity", sa.Text(), nullable=False),
        sa.Column("at", sa.DateTime(timezone=True), nullable=False),
        sa.ForeignKeyConstraint(["observation_id"], ["plan_observation.id"], name="fk_plan_carrying_observation_id"),
        sa.ForeignKeyConstraint(["document_id"], ["plan_document.id"], name="fk_plan_carrying_document_id"),
        sa.PrimaryKeyConstraint("id", name="pk_plan_carrying"),
    )
    op.create_index("ix_plan_carrying_observation_id", "plan_carrying", ["observation_id"], unique=False)
    op.create_index("ix_plan_carrying_document_id", "plan_carrying", ["document_id"], unique=False)


def downgrade() -> None:
    op.drop_table("plan_carrying")
