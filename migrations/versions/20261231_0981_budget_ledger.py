"""Create the tables for budget years, their projects, and the append-only ledger."""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = "20261231_0981"
down_revision = "20261231_0970"
branch_labels = None
depends_on = None

BIG = sa.BigInteger().with_variant(sa.Integer(), "sqlite")
LEDGER = (
    "budget_event",
    "budget_reservation",
    "budget_movement",
    "budget_share",
    "budget_line",
    "budget_withdrawal",
    "budget_statement",
)


def upgrade() -> None:
    _create_years()
    _create_statements()
    _create_entries()
    for table in LEDGER:
        _guard(table)


def _create_years() -> None:
    op.create_table(
        "budget_year",
        sa.Column("id", BIG, nullable=False),
        sa.Column("unit", sa.Text(), nullable=False),
        sa.Column("fiscal_year", sa.Integer(), nullable=False),
        sa.Column("document_id", BIG, nullable=True),
        sa.Column("edition_number", sa.Integer(), nullable=True),
        sa.Column("process_instance_id", BIG, nullable=True),
        sa.Column("opened_at", sa.DateTime(timezone=True), nullable=False),
        sa.ForeignKeyConstraint(["document_id"], ["plan_document.id"], name="fk_budget_year_document_id"),
        sa.ForeignKeyConstraint(
            ["process_instance_id"], ["bpm_process_instance.id"], name="fk_budget_year_process_instance_id"
        ),
        sa.ForeignKeyConstraint(["unit"], ["org_unit.code"], name="fk_budget_year_unit"),
        sa.PrimaryKeyConstraint("id", name="pk_budget_year"),
        sa.UniqueConstraint("unit", "fiscal_year", name="uq_budget_year_unit_fiscal_year"),
    )
    op.create_index("ix_budget_year_document_id", "budget_year", ["document_id"])
    op.create_index("ix_budget_year_fiscal_year", "budget_year", ["fiscal_year"])
    op.create_index("ix_budget_year_process_instance_id", "budget_year", ["process_instance_id"])
    op.create_table(
        "budget_project",
        sa.Column("id", BIG, nullable=False),
        sa.Column("year_id", BIG, nullable=False),
        *_texts("uid", "code", "name", "issue_uid", "issue_name", "owner", "owner_name", "district"),
        sa.Column("rank", sa.Integer(), nullable=True),
        sa.Column("part", sa.Integer(), nullable=True),
        sa.Column("flagship", sa.Boolean(), nullable=False),
        sa.Column("administration", sa.Boolean(), nullable=False),
        *_texts("state", "brief"),
        sa.Column("codes", sa.JSON(), nullable=False),
        sa.Column("corrected", sa.JSON(), nullable=False),
        sa.Column("amended", sa.Boolean(), nullable=False),
        sa.Column("revision", sa.Integer(), nullable=False),
        sa.ForeignKeyConstraint(["year_id"], ["budget_year.id"], name="fk_budget_project_year_id"),
        sa.PrimaryKeyConstraint("id", name="pk_budget_project"),
        sa.UniqueConstraint("year_id", "uid", name="uq_budget_project_year_id_uid"),
    )
    op.create_index("ix_budget_project_owner", "budget_project", ["owner"])
    op.create_index("ix_budget_project_uid", "budget_project", ["uid"])
    op.create_table(
        "budget_activity",
        sa.Column("id", BIG, nullable=False),
        sa.Column("year_id", BIG, nullable=False),
        sa.Column("project_id", BIG, nullable=False),
        *_texts("uid", "name"),
        sa.Column("position", sa.Integer(), nullable=False),
        sa.Column("state", sa.Text(), nullable=False),
        sa.Column("requested", sa.BigInteger(), nullable=True),
        sa.Column("outcome", sa.Text(), nullable=True),
        sa.Column("supported", sa.BigInteger(), nullable=True),
        sa.Column("screened_on", sa.Date(), nullable=True),
        sa.ForeignKeyConstraint(["project_id"], ["budget_project.id"], name="fk_budget_activity_project_id"),
        sa.ForeignKeyConstraint(["year_id"], ["budget_year.id"], name="fk_budget_activity_year_id"),
        sa.PrimaryKeyConstraint("id", name="pk_budget_activity"),
        sa.UniqueConstraint("year_id", "uid", name="uq_budget_activity_year_id_uid"),
    )
    op.create_index("ix_budget_activity_project_id", "budget_activity", ["project_id"])


def _create_statements() -> None:
    op.create_table(
        "budget_statement",
        sa.Column("id", BIG, nullable=False),
        sa.Column("year_id", BIG, nullable=False),
        sa.Column("kind", sa.Text(), nullable=False),
        sa.Column("as_of", sa.Date(), nullable=False),
        *_texts("reference", "file_name", "file_sha256", "sha256"),
        sa.Column("total", sa.BigInteger(), nullable=False),
        sa.Column("stated_total", sa.BigInteger(), nullable=True),
        sa.Column("supersedes_id", BIG, nullable=True),
        sa.Column("last_movement", BIG, nullable=False),
        *_texts("recorded_by", "capacity"),
        sa.Column("recorded_at", sa.DateTime(timezone=True), nullable=False),
        sa.ForeignKeyConstraint(["supersedes_id"], ["budget_statement.id"], name="fk_budget_statement_supersedes_id"),
        sa.ForeignKeyConstraint(["year_id"], ["budget_year.id"], name="fk_budget_statement_year_id"),
        sa.PrimaryKeyConstraint("id", name="pk_budget_statement"),
    )
    op.create_index("ix_budget_statement_supersedes_id", "budget_statement", ["supersedes_id"])
    op.create_index("ix_budget_statement_year_id", "budget_statement", ["year_id"])
    op.create_table(
        "budget_withdrawal",
        sa.Column("id", BIG, nullable=False),
        sa.Column("year_id", BIG, nullable=False),
        sa.Column("statement_id", BIG, nullable=False),
        *_texts("reason", "recorded_by", "capacity"),
        sa.Column("recorded_at", sa.DateTime(timezone=True), nullable=False),
        sa.ForeignKeyConstraint(["statement_id"], ["budget_statement.id"], name="fk_budget_withdrawal_statement_id"),
        sa.ForeignKeyConstraint(["year_id"], ["budget_year.id"], name="fk_budget_withdrawal_year_id"),
        sa.PrimaryKeyConstraint("id", name="pk_budget_withdrawal"),
        sa.UniqueConstraint("statement_id", name="uq_budget_withdrawal_statement_id"),
    )
    op.create_index("ix_budget_withdrawal_year_id", "budget_withdrawal", ["year_id"])
    op.create_table(
        "budget_line",
        sa.Column("id", BIG, nullable=False),
        sa.Column("statement_id", BIG, nullable=False),
        sa.Column("position", sa.Integer(), nullable=False),
        *_texts("key", "text", "umbrella", "category", "code"),
        sa.Column("as_of", sa.Date(), nullable=True),
        sa.Column("item_count", sa.Integer(), nullable=True),
        sa.Column("expense", sa.Text(), nullable=True),
        sa.Column("amount", sa.BigInteger(), nullable=False),
        sa.Column("committed", sa.BigInteger(), nullable=True),
        sa.Column("paid", sa.BigInteger(), nullable=True),
        sa.ForeignKeyConstraint(["statement_id"], ["budget_statement.id"], name="fk_budget_line_statement_id"),
        sa.PrimaryKeyConstraint("id", name="pk_budget_line"),
    )
    op.create_index("ix_budget_line_statement", "budget_line", ["statement_id", "position"])


def _create_entries() -> None:
    op.create_table(
        "budget_share",
        sa.Column("id", BIG, nullable=False),
        sa.Column("year_id", BIG, nullable=False),
        sa.Column("line_id", BIG, nullable=False),
        sa.Column("version", sa.Integer(), nullable=False),
        sa.Column("activity_id", BIG, nullable=True),
        sa.Column("amount", sa.BigInteger(), nullable=False),
        sa.Column("committed", sa.BigInteger(), nullable=True),
        sa.Column("paid", sa.BigInteger(), nullable=True),
        *_texts("recorded_by", "capacity"),
        sa.Column("recorded_at", sa.DateTime(timezone=True), nullable=False),
        sa.ForeignKeyConstraint(["activity_id"], ["budget_activity.id"], name="fk_budget_share_activity_id"),
        sa.ForeignKeyConstraint(["line_id"], ["budget_line.id"], name="fk_budget_share_line_id"),
        sa.ForeignKeyConstraint(["year_id"], ["budget_year.id"], name="fk_budget_share_year_id"),
        sa.PrimaryKeyConstraint("id", name="pk_budget_share"),
    )
    op.create_index("ix_budget_share_line_id", "budget_share", ["line_id"])
    op.create_index("ix_budget_share_year_id", "budget_share", ["year_id"])
    op.create_table(
        "budget_movement",
        sa.Column("id", BIG, nullable=False),
        sa.Column("year_id", BIG, nullable=False),
        sa.Column("kind", sa.Text(), nullable=False),
        sa.Column("source_id", BIG, nullable=True),
        sa.Column("target_id", BIG, nullable=True),
        sa.Column("amount", sa.BigInteger(), nullable=False),
        sa.Column("effective_on", sa.Date(), nullable=False),
        sa.Column("until", sa.Date(), nullable=True),
        *_texts("reference", "basis", "recorded_by", "capacity"),
        sa.Column("recorded_at", sa.DateTime(timezone=True), nullable=False),
        sa.ForeignKeyConstraint(["source_id"], ["budget_activity.id"], name="fk_budget_movement_source_id"),
        sa.ForeignKeyConstraint(["target_id"], ["budget_activity.id"], name="fk_budget_movement_target_id"),
        sa.ForeignKeyConstraint(["year_id"], ["budget_year.id"], name="fk_budget_movement_year_id"),
        sa.PrimaryKeyConstraint("id", name="pk_budget_movement"),
    )
    op.create_index("ix_budget_movement_year_id", "budget_movement", ["year_id"])
    op.create_table(
        "budget_reservation",
        sa.Column("id", BIG, nullable=False),
        sa.Column("year_id", BIG, nullable=False),
        sa.Column("reference", sa.Text(), nullable=False),
        sa.Column("activity_id", BIG, nullable=True),
        sa.Column("amount", sa.BigInteger(), nullable=False),
        *_texts("recorded_by", "capacity"),
        sa.Column("recorded_at", sa.DateTime(timezone=True), nullable=False),
        sa.ForeignKeyConstraint(["activity_id"], ["budget_activity.id"], name="fk_budget_reservation_activity_id"),
        sa.ForeignKeyConstraint(["year_id"], ["budget_year.id"], name="fk_budget_reservation_year_id"),
        sa.PrimaryKeyConstraint("id", name="pk_budget_reservation"),
    )
    op.create_index("ix_budget_reservation_year_id", "budget_reservation", ["year_id"])
    op.create_table(
        "budget_event",
        sa.Column("id", BIG, nullable=False),
        sa.Column("year_id", BIG, nullable=False),
        *_texts("action", "detail"),
        sa.Column("amount", sa.BigInteger(), nullable=True),
        *_texts("recorded_by", "capacity"),
        sa.Column("recorded_at", sa.DateTime(timezone=True), nullable=False),
        sa.ForeignKeyConstraint(["year_id"], ["budget_year.id"], name="fk_budget_event_year_id"),
        sa.PrimaryKeyConstraint("id", name="pk_budget_event"),
    )
    op.create_index("ix_budget_event_year_id", "budget_event", ["year_id"])


def _texts(*names: str) -> list[sa.Column[str]]:
    return [sa.Column(name, sa.Text(), nullable=False) for name in names]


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
    for table in (*LEDGER, "budget_activity", "budget_project", "budget_year"):
        op.drop_table(table)
