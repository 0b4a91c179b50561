"""Create the table that assigns parts of a plan to the offices that write them."""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = "20261228_0900"
down_revision = "20261228_0920"
branch_labels = None
depends_on = None

BIG = sa.BigInteger().with_variant(sa.Integer(), "sqlite")


def upgrade() -> None:
    op.create_table(
        "content_assignment",
        sa.Column("document_id", BIG, nullable=False),
        sa.Column("uid", sa.Text(), nullable=False),
        sa.Column("position", sa.Text(), nullable=False),
        sa.Column("run", sa.Text(), nullable=False),
        sa.ForeignKeyConstraint(["document_id"], ["plan_document.id"], name="fk_content_assignment_document_id"),
        sa.PrimaryKeyConstraint("document_id", "uid", name="pk_content_assignment"),
    )


def downgrade() -> None:
    op.drop_table("content_assignment")
