"""Create the table that records who has a process draft open."""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = "20261223_1310"
down_revision = "20261219_2230"
branch_labels = None
depends_on = None

BIG = sa.BigInteger().with_variant(sa.Integer(), "sqlite")


def upgrade() -> None:
    op.create_table(
        "web_draft_presence",
        sa.Column("id", BIG, nullable=False),
        sa.Column("draft_id", BIG, nullable=False),
        sa.Column("person_id", sa.Text(), nullable=False),
        sa.Column("seen_at", sa.DateTime(timezone=True), nullable=False),
        sa.ForeignKeyConstraint(["draft_id"], ["bpm_draft.id"], name="fk_web_draft_presence_draft_id"),
        sa.PrimaryKeyConstraint("id", name="pk_web_draft_presence"),
    )
    op.create_index("ix_web_draft_presence_draft_id_person_id", "web_draft_presence", ["draft_id", "person_id"])
    op.create_index("ix_web_draft_presence_seen_at", "web_draft_presence", ["seen_at"])


def downgrade() -> None:
    op.drop_table("web_draft_presence")
