"""Create the tables for the Comptroller General's figures and the national spending targets."""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = "20261231_0991"
down_revision = "20261231_0990"
branch_labels = None
depends_on = None


def upgrade() -> None:
    big = sa.BigInteger().with_variant(sa.Integer(), "sqlite")
    op.create_table(
        "spending_report",
        sa.Column("id", big, nullable=False),
        sa.Column("scope", sa.Text(), nullable=False),
        sa.Column("fiscal_year", sa.Integer(), nullable=False),
        sa.Column("as_of", sa.Date(), nullable=False),
        sa.Column("file_name", sa.Text(), nullable=False),
        sa.Column("sha256", sa.Text(), nullable=False),
        sa.Column("targets", sa.JSON(), nullable=False),
        sa.Column("recorded_by", sa.Text(), nullable=False),
        sa.Column("recorded_at", sa.DateTime(timezone=True), nullable=False),
        sa.Column("withdrawn_at", sa.DateTime(timezone=True), nullable=True),
        sa.PrimaryKeyConstraint("id", name="pk_spending_report"),
    )
    op.create_index("ix_spending_report_year", "spending_report", ["fiscal_year", "scope", "as_of"])
    op.create_table(
        "spending_figure",
        sa.Column("report_id", big, nullable=False),
        sa.Column("unit", sa.Text(), nullable=False),
        sa.Column("budget", sa.BigInteger(), nullable=False),
        sa.Column("committed", sa.BigInteger(), nullable=False),
        sa.Column("paid", sa.BigInteger(), nullable=False),
        sa.Column("capital_budget", sa.BigInteger(), nullable=True),
        sa.Column("capital_committed", sa.BigInteger(), nullable=True),
        sa.Column("capital_paid", sa.BigInteger(), nullable=True),
        sa.ForeignKeyConstraint(["report_id"], ["spending_report.id"], name="fk_spending_figure_report_id"),
        sa.PrimaryKeyConstraint("report_id", "unit", name="pk_spending_figure"),
    )
    op.create_table(
        "spending_target",
        sa.Column("id", big, nullable=False),
        sa.Column("scope", sa.Text(), nullable=False),
        sa.Column("fiscal_year", sa.Integer(), nullable=False),
        sa.Column("month", sa.Integer(), nullable=False),
        sa.Column("expense", sa.Text(), nullable=False),
        sa.Column("measure", sa.Text(), nullable=False),
        sa.Column("percent", sa.Text(), nullable=True),
        sa.Column("source", sa.Text(), nullable=False),
        sa.Column("recorded_by", sa.Text(), nullable=False),
        sa.Column("recorded_at", sa.DateTime(timezone=True), nullable=False),
        sa.PrimaryKeyConstraint("id", name="pk_spending_target"),
    )
    op.create_index("ix_spending_target_year", "spending_target", ["fiscal_year", "scope"])


def downgrade() -> None:
    for table in ("spending_target", "spending_figure", "spending_report"):
        op.drop_table(table)
