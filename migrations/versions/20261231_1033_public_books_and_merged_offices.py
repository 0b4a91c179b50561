"""Store the public books of approved plans, and the office into which a duplicate office was merged."""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = "20261231_1033"
down_revision = "20261231_1032"
branch_labels = None
depends_on = None

BIG = sa.BigInteger().with_variant(sa.Integer(), "sqlite")
_TABLE = "paper_public_book"


def upgrade() -> None:
    op.create_table(
        _TABLE,
        sa.Column("document_id", BIG, nullable=False, autoincrement=False),
        sa.Column("stamp", sa.Text(), nullable=False),
        sa.Column("source_sha256", sa.Text(), nullable=False),
        sa.Column("size", sa.Integer(), nullable=False),
        sa.Column("due_at", sa.DateTime(timezone=True)),
        sa.Column("attempts", sa.Integer(), nullable=False),
        sa.Column("turn", sa.Integer(), nullable=False),
        sa.Column("changed_at", sa.DateTime(timezone=True), nullable=False),
        sa.Column("pdf", sa.LargeBinary(), nullable=False),
        sa.ForeignKeyConstraint(["document_id"], ["plan_document.id"], name=f"fk_{_TABLE}_document_id"),
        sa.PrimaryKeyConstraint("document_id", name=f"pk_{_TABLE}"),
    )
    op.create_index(f"ix_{_TABLE}_due_at", _TABLE, ["due_at"])
    op.add_column("org_unit", sa.Column("merged_into", sa.Text()))


def downgrade() -> None:
    op.drop_column("org_unit", "merged_into")
    op.drop_table(_TABLE)
