"""Create the tables for early warnings and opportunities (signals), with their outcomes."""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = "20261231_0994"
down_revision = "20261231_0991"
branch_labels = None
depends_on = None

BIG = sa.BigInteger().with_variant(sa.Integer(), "sqlite")


def upgrade() -> None:
    op.create_table(
        "signal_check",
        _reference("signal_check", "year_id", "budget_year"),
        sa.Column("checked_at", sa.DateTime(timezone=True), nullable=False),
        sa.Column("due_at", sa.DateTime(timezone=True)),
        sa.Column("revision", sa.Integer(), nullable=False),
        sa.Column("coverage", sa.JSON(), nullable=False),
        sa.PrimaryKeyConstraint("year_id", name="pk_signal_check"),
    )
    op.create_index("ix_signal_check_due_at", "signal_check", ["due_at"])
    op.create_table(
        "signal",
        sa.Column("id", BIG, nullable=False),
        _reference("signal", "year_id", "budget_year"),
        *(sa.Column(name, sa.Text(), nullable=False) for name in ("rule", "state")),
        sa.Column("as_of", sa.Date(), nullable=False),
        sa.Column("count", sa.Integer(), nullable=False),
        sa.Column("amount", sa.BigInteger()),
        sa.Column("stale", sa.Boolean(), nullable=False),
        sa.PrimaryKeyConstraint("id", name="pk_signal"),
        sa.UniqueConstraint("year_id", "rule", name="uq_signal_year_id_rule"),
    )
    op.create_table(
        "signal_item",
        sa.Column("id", BIG, nullable=False),
        _reference("signal_item", "signal_id", "signal"),
        _reference("signal_item", "project_id", "budget_project", nullable=True),
        *(sa.Column(name, sa.Text(), nullable=False) for name in ("key", "name")),
        *(sa.Column(name, sa.Date(), nullable=False) for name in ("as_of", "raised_on")),
        *(sa.Column(name, sa.JSON(), nullable=False) for name in ("evidence", "first_evidence")),
        *(sa.Column(name, sa.Boolean(), nullable=False) for name in ("active", "stale")),
        sa.Column("amount", sa.BigInteger()),
        sa.Column("version", sa.Integer(), nullable=False),
        sa.Column("outcome", sa.Boolean()),
        sa.PrimaryKeyConstraint("id", name="pk_signal_item"),
        sa.UniqueConstraint("signal_id", "key", name="uq_signal_item_signal_id_key"),
    )
    op.create_table(
        "signal_decision",
        sa.Column("id", BIG, nullable=False),
        _reference("signal_decision", "signal_id", "signal"),
        _reference("signal_decision", "process_instance_id", "bpm_process_instance", nullable=True),
        *(sa.Column(name, sa.Text(), nullable=False) for name in ("state", "comment", "position", "recorded_by")),
        sa.Column("item_keys", sa.JSON(), nullable=False),
        sa.Column("until", sa.Date()),
        sa.Column("cancelled", sa.Boolean(), nullable=False),
        sa.Column("recorded_at", sa.DateTime(timezone=True), nullable=False),
        sa.PrimaryKeyConstraint("id", name="pk_signal_decision"),
    )
    for column in ("signal_id", "process_instance_id"):
        op.create_index(f"ix_signal_decision_{column}", "signal_decision", [column])


def _reference(table: str, column: str, target: str, *, nullable: bool = False) -> sa.Column[int]:
    return sa.Column(column, BIG, sa.ForeignKey(f"{target}.id", name=f"fk_{table}_{column}"), nullable=nullable)


def downgrade() -> None:
    for table in ("signal_decision", "signal_item", "signal", "signal_check"):
        op.drop_table(table)
