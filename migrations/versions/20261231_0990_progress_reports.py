"""Create the tables for projects' progress reports, and for requesting them on a schedule."""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = "20261231_0990"
down_revision = "20261231_0984"
branch_labels = None
depends_on = None

BIG = sa.BigInteger().with_variant(sa.Integer(), "sqlite")


def upgrade() -> None:
    op.create_table(
        "progress_report",
        sa.Column("id", BIG, nullable=False),
        _reference("progress_report", "year_id", "budget_year"),
        _reference("progress_report", "project_id", "budget_project"),
        sa.Column("as_of", sa.Date(), nullable=False),
        sa.Column("percent", sa.Integer()),
        sa.Column("expected_end", sa.Date()),
        *(sa.Column(name, sa.Text()) for name in ("milestone", "outputs", "obstacles", "risks", "note")),
        sa.Column("after_due", sa.Boolean(), nullable=False),
        sa.Column("withdraws_id", BIG, sa.ForeignKey("progress_report.id", name="fk_progress_report_withdraws_id")),
        *(sa.Column(name, sa.Text(), nullable=False) for name in ("source", "recorded_by", "capacity")),
        sa.Column("recorded_at", sa.DateTime(timezone=True), nullable=False),
        sa.PrimaryKeyConstraint("id", name="pk_progress_report"),
    )
    op.create_index("ix_progress_report_year_id", "progress_report", ["year_id"])
    op.create_index("ix_progress_report_project_id", "progress_report", ["project_id"])
    _guard("progress_report")
    op.create_table(
        "progress_request",
        sa.Column("id", BIG, nullable=False),
        _reference("progress_request", "year_id", "budget_year"),
        sa.Column("period_end", sa.Date(), nullable=False),
        sa.Column("office", sa.Text(), nullable=False),
        _reference("progress_request", "process_instance_id", "bpm_process_instance"),
        sa.Column("task_id", sa.Text()),
        sa.PrimaryKeyConstraint("id", name="pk_progress_request"),
        sa.UniqueConstraint("process_instance_id", name="uq_progress_request_process_instance_id"),
    )
    op.create_index("ix_progress_request_year_id", "progress_request", ["year_id"])
    op.create_table(
        "progress_schedule",
        _reference("progress_schedule", "year_id", "budget_year"),
        sa.Column("period_end", sa.Date(), nullable=False),
        sa.Column("last_event", BIG),
        sa.Column("check_at", sa.DateTime(timezone=True)),
        sa.PrimaryKeyConstraint("year_id", name="pk_progress_schedule"),
    )
    op.create_index("ix_progress_schedule_check_at", "progress_schedule", ["check_at"])
    op.create_table(
        "progress_setting",
        sa.Column("unit", sa.Text(), sa.ForeignKey("org_unit.code", name="fk_progress_setting_unit"), nullable=False),
        sa.Column("monthly", sa.Boolean(), nullable=False),
        sa.PrimaryKeyConstraint("unit", name="pk_progress_setting"),
    )


def _reference(table: str, column: str, target: str) -> sa.Column[int]:
    return sa.Column(column, BIG, sa.ForeignKey(f"{target}.id", name=f"fk_{table}_{column}"), nullable=False)


def _guard(table: str) -> None:
    """Create the triggers that make a table append-only."""
    if op.get_bind().dialect.name == "sqlite":
        refusal = f"BEGIN SELECT RAISE(ABORT, '{table} is append-only'); END"
        for operation in ("UPDATE", "DELETE"):
            op.execute(f"CREATE TRIGGER {table}_no_{operation.lower()} BEFORE {operation} ON {table} {refusal}")
    else:
        refusal = "FOR EACH STATEMENT EXECUTE FUNCTION plan_is_append_only()"
        op.execute(f"CREATE TRIGGER {table}_guard BEFORE UPDATE OR DELETE OR TRUNCATE ON {table} {refusal}")


def downgrade() -> None:
    for table in ("progress_setting", "progress_schedule", "progress_request", "progress_report"):
        op.drop_table(table)
