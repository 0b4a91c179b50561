"""Record which units the installation serves, and add paper records that a second person confirms."""

from __future__ import annotations

import datetime as dt

import sqlalchemy as sa
from alembic import op

revision = "20261231_0901"
down_revision = "20261231_0900"
branch_labels = None
depends_on = None

BIG = sa.BigInteger().with_variant(sa.Integer(), "sqlite")
MOMENT = sa.DateTime(timezone=True)
THAILAND = dt.timezone(dt.timedelta(hours=7))
WITH_SOURCE = ("plan_step", "plan_decision", "plan_data_return", "plan_cluster_input", "plan_consultation")
APPEND_ONLY = ("plan_wet_signature_consent", "plan_paper_record", "org_adoption", "org_scope")


def upgrade() -> None:
    _create_scope()
    _create_requests()
    _create_records()
    for table in WITH_SOURCE:
        op.add_column(table, sa.Column("paper_id", BIG, nullable=True))
    for table in APPEND_ONLY:
        _guard(table)


def downgrade() -> None:
    for table in WITH_SOURCE:
        op.drop_column(table, "paper_id")
    for table in (*APPEND_ONLY, "approval_file", "approval_request"):
        op.drop_table(table)


def _texts(names: str) -> list[sa.Column[str]]:
    return [sa.Column(name, sa.Text(), nullable=False) for name in names.split()]


def _create_scope() -> None:
    op.create_table(
        "org_scope",
        sa.Column("id", BIG, nullable=False),
        *_texts("serves actor capacity"),
        sa.Column("at", MOMENT, nullable=False),
        sa.PrimaryKeyConstraint("id", name="pk_org_scope"),
    )
    adoption = op.create_table(
        "org_adoption",
        *_texts("unit"),
        sa.Column("adopted_on", sa.Date(), nullable=False),
        sa.PrimaryKeyConstraint("unit", name="pk_org_adoption"),
    )
    # A unit that already plans here adopted the installation when its first plan was opened.
    plans = sa.table("plan_document", sa.column("unit"), sa.column("opened_at", MOMENT))
    first_openings = sa.select(plans.c.unit, sa.func.min(plans.c.opened_at)).where(plans.c.opened_at.is_not(None))
    rows = [
        {"unit": unit, "adopted_on": at.replace(tzinfo=at.tzinfo or dt.UTC).astimezone(THAILAND).date()}
        for unit, at in op.get_bind().execute(first_openings.group_by(plans.c.unit))
    ]
    op.bulk_insert(adoption, rows)


def _create_requests() -> None:
    op.create_table(
        "approval_request",
        sa.Column("id", BIG, nullable=False),
        *_texts("kind unit subject title payload state asked_by capacity operator answered_capacity note"),
        sa.Column("asked_at", MOMENT, nullable=False),
        sa.Column("answered_by", sa.Text(), nullable=True),
        sa.Column("answered_at", MOMENT, nullable=True),
        sa.PrimaryKeyConstraint("id", name="pk_approval_request"),
    )
    op.create_index("ix_approval_request_state", "approval_request", ["state", "unit", "id"])
    op.create_index("ix_approval_request_unit", "approval_request", ["unit"])
    op.create_index("ix_approval_request_subject", "approval_request", ["subject"])
    op.create_table(
        "approval_file",
        sa.Column("id", BIG, nullable=False),
        sa.Column("request_id", BIG, nullable=False),
        *_texts("name media_type sha256"),
        sa.Column("size", BIG, nullable=False),
        sa.ForeignKeyConstraint(["request_id"], ["approval_request.id"], name="fk_approval_file_request_id"),
        sa.PrimaryKeyConstraint("id", name="pk_approval_file"),
    )
    op.create_index("ix_approval_file_request_id", "approval_file", ["request_id"])
    op.create_index("ix_approval_file_sha256", "approval_file", ["sha256"])


def _create_records() -> None:
    op.create_table(
        "plan_paper_record",
        sa.Column("id", BIG, nullable=False),
        sa.Column("document_id", BIG, nullable=False),
        sa.Column("request_id", BIG, nullable=False),
        *_texts("kind stage sender reference recorded_by capacity"),
        sa.Column("dated", sa.Date(), nullable=False),
        sa.Column("scan_id", BIG, nullable=True),
        sa.Column("confirmed_by", sa.Text(), nullable=True),
        sa.Column("entered_at", MOMENT, nullable=False),
        sa.ForeignKeyConstraint(["document_id"], ["plan_document.id"], name="fk_plan_paper_record_document_id"),
        sa.ForeignKeyConstraint(["request_id"], ["approval_request.id"], name="fk_plan_paper_record_request_id"),
        sa.ForeignKeyConstraint(["scan_id"], ["approval_file.id"], name="fk_plan_paper_record_scan_id"),
        sa.PrimaryKeyConstraint("id", name="pk_plan_paper_record"),
    )
    op.create_index("ix_plan_paper_record_document_id", "plan_paper_record", ["document_id"])
    op.create_table(
        "plan_wet_signature_consent",
        sa.Column("id", BIG, nullable=False),
        *_texts("position person_id"),
        sa.Column("allowed", sa.Boolean(), nullable=False),
        sa.Column("at", MOMENT, nullable=False),
        sa.PrimaryKeyConstraint("id", name="pk_plan_wet_signature_consent"),
    )
    op.create_index("ix_plan_wet_signature_consent_position", "plan_wet_signature_consent", ["position"])


def _guard(table: str) -> None:
    """Create the triggers that make a table append-only."""
    if op.get_bind().dialect.name == "sqlite":
        for action in ("UPDATE", "DELETE"):
            op.execute(
                f"CREATE TRIGGER {table}_no_{action.lower()} BEFORE {action} ON {table} "
                f"BEGIN SELECT RAISE(ABORT, '{table} is append-only'); END"
            )
    else:
        op.execute(
            f"CREATE TRIGGER {table}_guard BEFORE UPDATE OR DELETE OR TRUNCATE ON {table} "
            "FOR EACH STATEMENT EXECUTE FUNCTION plan_is_append_only()"
        )
