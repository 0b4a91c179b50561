"""Create the tables for reference code trees, rules on blocking findings, and remarks pinned to plan content."""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = "20261228_0930"
down_revision = "20261227_0910"
branch_labels = None
depends_on = None

BIG = sa.BigInteger().with_variant(sa.Integer(), "sqlite")
APPEND_ONLY = ("content_finding_rule", "reference_node", "reference_tree")


def upgrade() -> None:
    op.create_table(
        "reference_tree",
        sa.Column("id", BIG, nullable=False),
        *_texts("code", "title", "area", "source", "sha256"),
        sa.Column("from_year", sa.Integer(), nullable=False),
        sa.Column("imported_at", sa.DateTime(timezone=True), nullable=False),
        sa.PrimaryKeyConstraint("id", name="pk_reference_tree"),
    )
    op.create_table(
        "reference_node",
        sa.Column("tree_id", BIG, nullable=False),
        *_texts("code", "name", "kpi"),
        sa.Column("parent", sa.Text(), nullable=True),
        sa.Column("position", sa.Integer(), nullable=False),
        sa.Column("selectable", sa.Boolean(), nullable=False),
        sa.ForeignKeyConstraint(["tree_id"], ["reference_tree.id"], name="fk_reference_node_tree_id"),
        sa.PrimaryKeyConstraint("tree_id", "code", name="pk_reference_node"),
    )
    op.create_table(
        "content_finding_rule",
        sa.Column("id", BIG, nullable=False),
        *_texts("process_id", "element_id", "code", "demand", "actor", "capacity"),
        sa.Column("at", sa.DateTime(timezone=True), nullable=False),
        sa.PrimaryKeyConstraint("id", name="pk_content_finding_rule"),
    )
    op.create_index("ix_content_finding_rule_step", "content_finding_rule", ["process_id", "element_id", "code", "id"])
    op.create_table(
        "plan_pin",
        sa.Column("id", BIG, nullable=False),
        sa.Column("document_id", BIG, nullable=False),
        sa.Column("edition", sa.Integer(), nullable=False),
        *_texts("body", "task_id", "uid", "name", "text", "actor", "capacity"),
        sa.Column("at", sa.DateTime(timezone=True), nullable=False),
        sa.Column("decision_id", BIG, nullable=True),
        sa.ForeignKeyConstraint(["document_id"], ["plan_document.id"], name="fk_plan_pin_document_id"),
        sa.PrimaryKeyConstraint("id", name="pk_plan_pin"),
    )
    op.create_index("ix_plan_pin_document_id", "plan_pin", ["document_id"])
    op.create_index("ix_plan_pin_task_id", "plan_pin", ["task_id"])
    op.add_column("plan_observation", sa.Column("about", sa.Text(), nullable=True))
    for table in APPEND_ONLY:
        _guard(table)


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
    op.drop_column("plan_observation", "about")
    for table in ("plan_pin", *APPEND_ONLY):
        op.drop_table(table)
