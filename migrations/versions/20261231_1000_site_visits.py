"""Create the tables for site visits and for checks after a project's completion."""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = "20261231_1000"
down_revision = "20261231_0995"
branch_labels = None
depends_on = None

BIG = sa.BigInteger().with_variant(sa.Integer(), "sqlite")
INDEXES = {
    "site_visit": ("year_id", "project_id", "process_instance_id"),
    "site_photo": ("visit_id", "sha256", "small_sha256"),
    "completion_request": ("year_id",),
    "completion_schedule": ("check_at",),
}


def upgrade() -> None:
    op.create_table(
        "site_visit",
        sa.Column("id", BIG, nullable=False),
        _reference("site_visit", "year_id", "budget_year"),
        _reference("site_visit", "project_id", "budget_project"),
        _reference("site_visit", "process_instance_id", "bpm_process_instance", nullable=True),
        sa.Column("visited_on", sa.Date(), nullable=False),
        *_texts("visitors", "finding", "verdict", "follow_up", "recorded_by", "capacity"),
        sa.Column("check_years", sa.Integer()),
        sa.Column("follow_up_result", sa.Text()),
        sa.Column("recorded_at", sa.DateTime(timezone=True), nullable=False),
        sa.Column("changed_by", sa.Text()),
        sa.Column("changed_at", sa.DateTime(timezone=True)),
        sa.Column("withdrawn", sa.Boolean(), nullable=False),
        sa.PrimaryKeyConstraint("id", name="pk_site_visit"),
    )
    op.create_table(
        "site_photo",
        sa.Column("id", BIG, nullable=False),
        _reference("site_photo", "visit_id", "site_visit"),
        *_texts("sha256", "small_sha256", "location", "caption", "recorded_by"),
        *(sa.Column(name, sa.Integer(), nullable=False) for name in ("width", "height")),
        sa.Column("taken_on", sa.Date()),
        sa.Column("approved_by", sa.Text()),
        sa.Column("approved_at", sa.DateTime(timezone=True)),
        sa.PrimaryKeyConstraint("id", name="pk_site_photo"),
        sqlite_autoincrement=True,
    )
    op.create_table(
        "completion_request",
        _reference("completion_request", "process_instance_id", "bpm_process_instance"),
        _reference("completion_request", "year_id", "budget_year"),
        *_texts("position"),
        sa.Column("checks", sa.JSON(), nullable=False),
        sa.Column("is_open", sa.Boolean(), nullable=False),
        sa.PrimaryKeyConstraint("process_instance_id", name="pk_completion_request"),
    )
    op.create_table(
        "completion_schedule",
        _reference("completion_schedule", "year_id", "budget_year"),
        sa.Column("check_at", sa.DateTime(timezone=True)),
        sa.PrimaryKeyConstraint("year_id", name="pk_completion_schedule"),
    )
    for table, columns in INDEXES.items():
        for column in columns:
            op.create_index(f"ix_{table}_{column}", table, [column])
    op.execute("INSERT INTO completion_schedule SELECT year_id, max(recorded_at) FROM progress_report GROUP BY year_id")


def _texts(*names: str) -> list[sa.Column[str]]:
    return [sa.Column(name, sa.Text(), nullable=False) for name in names]


def _reference(table: str, column: str, target: str, *, nullable: bool = False) -> sa.Column[int]:
    return sa.Column(column, BIG, sa.ForeignKey(f"{target}.id", name=f"fk_{table}_{column}"), nullable=nullable)


def downgrade() -> None:
    for table in reversed(INDEXES):
        op.drop_table(table)
