"""Create the tables for batches in which a worker migrates running instances to another process version."""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = "20261219_2230"
down_revision = "20261223_1250"
branch_labels = None
depends_on = None
tables = "engine"

BIG = sa.BigInteger().with_variant(sa.Integer(), "sqlite")
MOMENT = sa.DateTime(timezone=True)
UNFINISHED = sa.text("ended_at IS NULL")
WAITING = sa.text("state = 'waiting'")


def upgrade() -> None:
    op.create_table(
        "bpm_migration_batch",
        sa.Column("id", BIG, nullable=False),
        sa.Column("source_id", BIG, nullable=False),
        sa.Column("target_id", BIG, nullable=False),
        sa.Column("undoes", BIG, nullable=True),
        sa.Column("plan", sa.Text(), nullable=False),
        sa.Column("reason", sa.Text(), nullable=False),
        sa.Column("asked_by", sa.Text(), nullable=False),
        sa.Column("capacity", sa.Text(), nullable=False),
        sa.Column("asked_at", MOMENT, nullable=False),
        sa.Column("ended_at", MOMENT, nullable=True),
        sa.ForeignKeyConstraint(["source_id"], ["bpm_process_definition.id"], name="fk_bpm_migration_batch_source_id"),
        sa.ForeignKeyConstraint(["target_id"], ["bpm_process_definition.id"], name="fk_bpm_migration_batch_target_id"),
        sa.ForeignKeyConstraint(["undoes"], ["bpm_migration_batch.id"], name="fk_bpm_migration_batch_undoes"),
        sa.PrimaryKeyConstraint("id", name="pk_bpm_migration_batch"),
    )
    op.create_index(
        "ix_bpm_migration_batch_unfinished",
        "bpm_migration_batch",
        ["id"],
        sqlite_where=UNFINISHED,
        postgresql_where=UNFINISHED,
    )
    op.create_index("ix_bpm_migration_batch_source_id", "bpm_migration_batch", ["source_id", "id"])
    op.create_table(
        "bpm_migration_item",
        sa.Column("batch_id", BIG, nullable=False),
        sa.Column("instance_id", BIG, nullable=False),
        sa.Column("state", sa.Text(), nullable=False),
        sa.Column("obstacles", sa.Text(), nullable=True),
        sa.ForeignKeyConstraint(["batch_id"], ["bpm_migration_batch.id"], name="fk_bpm_migration_item_batch_id"),
        sa.ForeignKeyConstraint(["instance_id"], ["bpm_process_instance.id"], name="fk_bpm_migration_item_instance_id"),
        sa.PrimaryKeyConstraint("batch_id", "instance_id", name="pk_bpm_migration_item"),
    )
    op.create_index(
        "ix_bpm_migration_item_waiting",
        "bpm_migration_item",
        ["batch_id", "instance_id"],
        sqlite_where=WAITING,
        postgresql_where=WAITING,
    )


def downgrade() -> None:
    op.drop_table("bpm_migration_item")
    op.drop_table("bpm_migration_batch")
