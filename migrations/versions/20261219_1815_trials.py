"""Create the table for test runs of drafts. A test run is stored as a script of its actions."""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = "20261219_1815"
down_revision = "20261219_1800"
branch_labels = None
depends_on = None

BIG = sa.BigInteger().with_variant(sa.Integer(), "sqlite")


def upgrade() -> None:
    op.create_table(
        "trial_run",
        sa.Column("id", BIG, nullable=False),
        sa.Column("draft_id", BIG, nullable=False),
        sa.Column("person_id", sa.Text(), nullable=False),
        sa.Column("revision", sa.Integer(), nullable=False),
        sa.Column("script", sa.Text(), nullable=False),
        sa.Column("changed_at", sa.DateTime(timezone=True), nullable=False),
        sa.ForeignKeyConstraint(["draft_id"], ["bpm_draft.id"], name="fk_trial_run_draft_id"),
        sa.PrimaryKeyConstraint("id", name="pk_trial_run"),
        sa.UniqueConstraint("draft_id", "person_id", name="uq_trial_run_draft_id_person_id"),
    )


def downgrade() -> None:
    op.drop_table("trial_run")
