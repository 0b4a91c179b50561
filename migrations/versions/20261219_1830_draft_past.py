"""Store the earlier contents of a draft's files, so that changes can be undone."""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = "20261219_1830"
down_revision = "20261219_1815"
branch_labels = None
depends_on = None
tables = "engine"

BIG = sa.BigInteger().with_variant(sa.Integer(), "sqlite")


def upgrade() -> None:
    op.create_table(
        "bpm_draft_past",
        sa.Column("draft_id", BIG, nullable=False),
        sa.Column("revision", sa.Integer(), nullable=False),
        sa.Column("name", sa.Text(), nullable=False),
        sa.Column("content", sa.LargeBinary(), nullable=True),
        sa.Column("digest", sa.Text(), nullable=False),
        sa.ForeignKeyConstraint(["draft_id"], ["bpm_draft.id"], name="fk_bpm_draft_past_draft_id"),
        sa.PrimaryKeyConstraint("draft_id", "revision", "name", name="pk_bpm_draft_past"),
    )


def downgrade() -> None:
    op.drop_table("bpm_draft_past")
