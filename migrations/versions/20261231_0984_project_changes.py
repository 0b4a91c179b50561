"""Create the tables for project changes and the decisions on them."""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = "20261231_0984"
down_revision = "20261231_0983"
branch_labels = None
depends_on = None

BIG = sa.BigInteger().with_variant(sa.Integer(), "sqlite")


def upgrade() -> None:
    op.create_table(
        "project_change",
        sa.Column("id", BIG, nullable=False),
        sa.Column("year_id", BIG, nullable=False),
        sa.Column("number", sa.Integer(), nullable=False),
        *_texts("content", "sha256", "state", "instance_id", "requester", "recorded_by", "note"),
        sa.Column("recorded_at", sa.DateTime(timezone=True), nullable=False),
        sa.Column("effective_on", sa.Date(), nullable=True),
        sa.ForeignKeyConstraint(["year_id"], ["budget_year.id"], name="fk_project_change_year_id"),
        sa.PrimaryKeyConstraint("id", name="pk_project_change"),
        sa.UniqueConstraint("year_id", "number", name="uq_project_change_year_id_number"),
    )
    op.create_index("ix_project_change_instance_id", "project_change", ["instance_id"])
    op.create_table(
        "project_change_project",
        sa.Column("change_id", BIG, nullable=False),
        *_texts("uid"),
        sa.ForeignKeyConstraint(["change_id"], ["project_change.id"], name="fk_project_change_project_change_id"),
        sa.PrimaryKeyConstraint("change_id", "uid", name="pk_project_change_project"),
    )
    op.create_index("ix_project_change_project_uid", "project_change_project", ["uid"])
    op.create_table(
        "project_change_decision",
        sa.Column("id", BIG, nullable=False),
        sa.Column("change_id", BIG, nullable=False),
        *_texts("task_id", "step", "outcome", "reference", "comment", "recorded_by", "capacity"),
        sa.Column("dated", sa.Date(), nullable=False),
        sa.Column("request_id", BIG, nullable=True),
        sa.Column("recorded_at", sa.DateTime(timezone=True), nullable=False),
        sa.ForeignKeyConstraint(["change_id"], ["project_change.id"], name="fk_project_change_decision_change_id"),
        sa.ForeignKeyConstraint(["request_id"], ["approval_request.id"], name="fk_project_change_decision_request_id"),
        sa.PrimaryKeyConstraint("id", name="pk_project_change_decision"),
    )
    for column in ("change_id", "task_id"):
        op.create_index(f"ix_project_change_decision_{column}", "project_change_decision", [column])


def _texts(*names: str) -> list[sa.Column[str]]:
    return [sa.Column(name, sa.Text(), nullable=False) for name in names]


def downgrade() -> None:
    for table in ("project_change_decision", "project_change_project", "project_change"):
        op.drop_table(table)
