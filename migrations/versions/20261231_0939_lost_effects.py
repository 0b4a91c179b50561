"""Record why a later edition dropped a published change made for an opinion, and which senders to notify."""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = "20261231_0939"
down_revision = "20261231_0938"
branch_labels = None
depends_on = None

BIG = sa.BigInteger().with_variant(sa.Integer(), "sqlite")


def upgrade() -> None:
    op.create_table(
        "opinion_loss_reason",
        sa.Column("id", BIG, nullable=False),
        sa.Column("effect_id", BIG, nullable=False),
        sa.Column("loss", sa.Text(), nullable=False),
        sa.Column("text", sa.Text(), nullable=False),
        sa.ForeignKeyConstraint(["effect_id"], ["opinion_effect.id"], name="fk_opinion_loss_reason_effect_id"),
        sa.PrimaryKeyConstraint("id", name="pk_opinion_loss_reason"),
    )
    op.create_index("ix_opinion_loss_reason_effect_id", "opinion_loss_reason", ["effect_id"])
    op.add_column("opinion_effect", sa.Column("reported_loss", sa.Text(), nullable=True))
    op.add_column("opinion_contact", sa.Column("follows_plan", sa.Boolean(), nullable=False, server_default=sa.false()))
    op.add_column("opinion_contact", sa.Column("changed_at", sa.DateTime(timezone=True), nullable=True))


def downgrade() -> None:
    op.drop_column("opinion_contact", "changed_at")
    op.drop_column("opinion_contact", "follows_plan")
    op.drop_column("opinion_effect", "reported_loss")
    op.drop_table("opinion_loss_reason")
