"""Create the table for the test scenarios of drafts, with their expected outcomes."""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = "20261219_1835"
down_revision = "20261219_1830"
branch_labels = None
depends_on = None

BIG = sa.BigInteger().with_variant(sa.Integer(), "sqlite")


def upgrade() -> None:
    op.create_table(
        "trial_scenario",
        sa.Column("id", BIG, nullable=False),
        sa.Column("draft_id", BIG, nullable=False),
        sa.Column("name", sa.Text(), nullable=False),
        sa.Column("script", sa.Text(), nullable=False),
        sa.Column("expected", sa.Text(), nullable=False),
        sa.Column("found", sa.Text(), nullable=False),
        sa.Column("played_with", sa.Text(), nullable=False),
        sa.Column("saved_by", sa.Text(), nullable=False),
        sa.Column("saved_at", sa.DateTime(timezone=True), nullable=False),
        sa.ForeignKeyConstraint(["draft_id"], ["bpm_draft.id"], name="fk_trial_scenario_draft_id"),
        sa.PrimaryKeyConstraint("id", name="pk_trial_scenario"),
        sa.UniqueConstraint("draft_id", "name", name="uq_trial_scenario_draft_id_name"),
    )


def downgrade() -> None:
    op.drop_table("trial_scenario")
