"""Create the tables for repair requests and for the rule that says which repairs need two-person approval."""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = "20261223_1250"
down_revision = "20261219_2215"
branch_labels = None
depends_on = None

BIG = sa.BigInteger().with_variant(sa.Integer(), "sqlite")


def upgrade() -> None:
    op.create_table(
        "org_second_person_rule",
        sa.Column("id", BIG, nullable=False),
        sa.Column("acts", sa.Text(), nullable=False),
        sa.Column("saved_at", sa.DateTime(timezone=True), nullable=False),
        sa.Column("saved_by", sa.Text(), nullable=False),
        sa.Column("capacity", sa.Text(), nullable=False),
        sa.Column("reason", sa.Text(), nullable=False),
        sa.PrimaryKeyConstraint("id", name="pk_org_second_person_rule"),
    )
    op.create_table(
        "repair_request",
        sa.Column("id", BIG, nullable=False),
        sa.Column("instance_id", BIG, nullable=False),
        sa.Column("plan", sa.Text(), nullable=False),
        sa.Column("places", sa.Text(), nullable=False),
        sa.Column("reason", sa.Text(), nullable=False),
        sa.Column("state", sa.Text(), nullable=False),
        sa.Column("asked_by", sa.Text(), nullable=False),
        sa.Column("capacity", sa.Text(), nullable=False),
        sa.Column("asked_at", sa.DateTime(timezone=True), nullable=False),
        sa.Column("answered_by", sa.Text(), nullable=True),
        sa.Column("answered_capacity", sa.Text(), nullable=False),
        sa.Column("answered_at", sa.DateTime(timezone=True), nullable=True),
        sa.Column("note", sa.Text(), nullable=False),
        sa.ForeignKeyConstraint(["instance_id"], ["bpm_process_instance.id"], name="fk_repair_request_instance_id"),
        sa.PrimaryKeyConstraint("id", name="pk_repair_request"),
    )
    op.create_index("ix_repair_request_state", "repair_request", ["state", "id"])
    op.create_index("ix_repair_request_instance_id", "repair_request", ["instance_id", "id"])


def downgrade() -> None:
    op.drop_table("repair_request")
    op.drop_table("org_second_person_rule")
