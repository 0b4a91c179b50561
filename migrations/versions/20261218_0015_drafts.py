"""Create the tables for process drafts, their files and their history."""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = "20261218_0015"
down_revision = "20261218_0010"
branch_labels = None
depends_on = None
tables = "engine"

BIG = sa.BigInteger().with_variant(sa.Integer(), "sqlite")
MOMENT = sa.DateTime(timezone=True)


def upgrade() -> None:
    op.create_table(
        "bpm_draft",
        sa.Column("id", BIG, nullable=False),
        sa.Column("title", sa.Text(), nullable=False),
        sa.Column("process_id", sa.Text(), nullable=False),
        sa.Column("base_id", BIG, nullable=True),
        sa.Column("revision", sa.Integer(), nullable=False),
        sa.Column("state", sa.Text(), nullable=False),
        sa.Column("created_at", MOMENT, nullable=False),
        sa.Column("created_by", sa.Text(), nullable=False),
        sa.Column("changed_at", MOMENT, nullable=False),
        sa.Column("changed_by", sa.Text(), nullable=False),
        sa.Column("note", sa.Text(), nullable=False),
        sa.Column("effective_at", MOMENT, nullable=True),
        sa.Column("proposed_by", sa.Text(), nullable=True),
        sa.Column("deployment_id", BIG, nullable=True),
        sa.ForeignKeyConstraint(["base_id"], ["bpm_process_definition.id"], name="fk_bpm_draft_base_id"),
        sa.ForeignKeyConstraint(["deployment_id"], ["bpm_deployment.id"], name="fk_bpm_draft_deployment_id"),
        sa.PrimaryKeyConstraint("id", name="pk_bpm_draft"),
    )
    op.create_index("ix_bpm_draft_state", "bpm_draft", ["state", "id"])
    op.create_table(
        "bpm_draft_file",
        sa.Column("draft_id", BIG, nullable=False),
        sa.Column("name", sa.Text(), nullable=False),
        sa.Column("content", sa.LargeBinary(), nullable=False),
        sa.ForeignKeyConstraint(["draft_id"], ["bpm_draft.id"], name="fk_bpm_draft_file_draft_id"),
        sa.PrimaryKeyConstraint("draft_id", "name", name="pk_bpm_draft_file"),
    )
    op.create_table(
        "bpm_draft_event",
        sa.Column("id", BIG, nullable=False),
        sa.Column("draft_id", BIG, nullable=False),
        sa.Column("at", MOMENT, nullable=False),
        sa.Column("kind", sa.Text(), nullable=False),
        sa.Column("actor", sa.Text(), nullable=False),
        sa.Column("capacity", sa.Text(), nullable=False),
        sa.Column("revision", sa.Integer(), nullable=False),
        sa.Column("note", sa.Text(), nullable=False),
        sa.ForeignKeyConstraint(["draft_id"], ["bpm_draft.id"], name="fk_bpm_draft_event_draft_id"),
        sa.PrimaryKeyConstraint("id", name="pk_bpm_draft_event"),
    )
    op.create_index("ix_bpm_draft_event_draft_id", "bpm_draft_event", ["draft_id"])


def downgrade() -> None:
    op.drop_table("bpm_draft_event")
    op.drop_table("bpm_draft_file")
    op.drop_table("bpm_draft")
