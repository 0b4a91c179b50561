"""Create the tables for data requests and for tracking the overdue updates of measures."""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = "20261231_0955"
down_revision = "20261231_0954"
branch_labels = None
depends_on = None

BIG = sa.BigInteger().with_variant(sa.Integer(), "sqlite")
MOMENT = sa.DateTime(timezone=True)


def upgrade() -> None:
    op.create_table(
        "data_request",
        sa.Column("id", BIG, nullable=False),
        sa.Column("catalogue", sa.Text(), nullable=False),
        sa.Column("office", sa.Text(), nullable=False),
        sa.Column("plan_key", sa.Text(), nullable=True),
        sa.Column("task_id", sa.Text(), nullable=True),
        sa.Column("instance_id", sa.Text(), nullable=True),
        sa.Column("measure_ids", sa.JSON(), nullable=False),
        sa.Column("rows", sa.JSON(), nullable=False),
        sa.Column("answers", sa.JSON(), nullable=False),
        sa.Column("asked", sa.Integer(), nullable=False),
        sa.Column("omitted", sa.Integer(), nullable=False),
        sa.Column("answered", sa.Integer(), nullable=False),
        sa.Column("late", sa.Boolean(), nullable=False),
        sa.Column("created_at", MOMENT, nullable=False),
        sa.Column("answered_at", MOMENT, nullable=True),
        sa.Column("closed_at", MOMENT, nullable=True),
        sa.PrimaryKeyConstraint("id", name="pk_data_request"),
    )
    op.create_index("ix_data_request_catalogue", "data_request", ["catalogue", "id"])
    for column in ("plan_key", "task_id", "instance_id"):
        op.create_index(f"ix_data_request_{column}", "data_request", [column])
    op.create_table(
        "data_expiry_state",
        sa.Column("measure_id", BIG, nullable=False, autoincrement=False),
        sa.Column("owner", sa.Text(), nullable=False),
        sa.Column("expires_on", sa.Date(), nullable=True),
        sa.Column("request_id", BIG, nullable=True),
        sa.Column("postponed_until", sa.Date(), nullable=True),
        sa.ForeignKeyConstraint(["measure_id"], ["data_measure.id"], name="fk_data_expiry_state_measure_id"),
        sa.ForeignKeyConstraint(["request_id"], ["data_request.id"], name="fk_data_expiry_state_request_id"),
        sa.PrimaryKeyConstraint("measure_id", name="pk_data_expiry_state"),
    )
    op.create_index("ix_data_expiry_state_request_id", "data_expiry_state", ["request_id"])


def downgrade() -> None:
    op.drop_table("data_expiry_state")
    op.drop_table("data_request")
