"""Create the tables for screening results, ministries' answers and the governor's objections."""

from __future__ import annotations

from typing import Any

import sqlalchemy as sa
from alembic import op

revision = "20261231_0983"
down_revision = "20261231_0982"
branch_labels = None
depends_on = None

BIG = sa.BigInteger().with_variant(sa.Integer(), "sqlite")


def upgrade() -> None:
    _create(
        "action_screening",
        {"edition_id": "plan_edition"},
        "activity outcome reason source actor capacity",
        sa.Column("satang", BIG, nullable=False),
        sa.Column("at", sa.DateTime(timezone=True), nullable=False),
    )
    plan_references = {"document_id": "plan_document", "request_id": "approval_request"}
    _create(
        "action_ministry_answer",
        plan_references,
        "project answer reason letter",
        sa.Column("fiscal_year", sa.Integer()),
        sa.Column("satang", BIG),
        sa.Column("dated", sa.Date(), nullable=False),
    )
    _create("action_agency_plan", plan_references, "office reference")
    _create(
        "action_objection",
        {"agency_plan_id": "action_agency_plan", "request_id": "approval_request"},
        "instance_id reason letter outcome reply",
        sa.Column("dated", sa.Date(), nullable=False),
        sa.Column("due_on", sa.Date(), nullable=False),
        sa.Column("replied_on", sa.Date()),
        sa.Column(
            "reply_request_id", BIG, sa.ForeignKey("approval_request.id", name="fk_action_objection_reply_request_id")
        ),
    )
    op.create_index("ix_action_objection_instance_id", "action_objection", ["instance_id"])
    _append_only("action_screening")
    _append_only("action_ministry_answer")


def _create(table: str, references: dict[str, str], texts: str, *others: sa.Column[Any]) -> None:
    """Create a table with an index on its first reference."""
    op.create_table(
        table,
        sa.Column("id", BIG, nullable=False),
        *(
            sa.Column(name, BIG, sa.ForeignKey(f"{target}.id", name=f"fk_{table}_{name}"), nullable=False)
            for name, target in references.items()
        ),
        *(sa.Column(name, sa.Text(), nullable=False) for name in texts.split()),
        *others,
        sa.PrimaryKeyConstraint("id", name=f"pk_{table}"),
    )
    parent = next(iter(references))
    op.create_index(f"ix_{table}_{parent}", table, [parent])


def _append_only(table: str) -> None:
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


def downgrade() -> None:
    for table in ("action_objection", "action_agency_plan", "action_ministry_answer", "action_screening"):
        op.drop_table(table)
