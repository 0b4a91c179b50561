"""Store the amounts that each side of a proposal states."""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = "20270105_2150"
down_revision = "20270105_2140"
branch_labels = None
depends_on = None

_KEY = ("province", "uid", "side")


def upgrade() -> None:
    op.create_table(
        "proposal_statement",
        sa.Column("document_id", sa.BigInteger().with_variant(sa.Integer(), "sqlite"), nullable=False),
        *(sa.Column(name, sa.Text(), nullable=False) for name in (*_KEY, "data")),
        sa.Column("is_confirmed", sa.Boolean(), nullable=False),
        sa.Column("changed_at", sa.DateTime(timezone=True)),
        sa.ForeignKeyConstraint(["document_id"], ["plan_document.id"], name="fk_proposal_statement_document_id"),
        sa.PrimaryKeyConstraint("document_id", *_KEY, name="pk_proposal_statement"),
    )


def downgrade() -> None:
    op.drop_table("proposal_statement")
