"""Create the table in which administrators set the files required at each step that submits an edition."""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = "20261224_1702"
down_revision = "20261224_1656"
branch_labels = None
depends_on = None

MOMENT = sa.DateTime(timezone=True)


def upgrade() -> None:
    op.create_table(
        "plan_enclosure_rule",
        sa.Column("id", sa.BigInteger().with_variant(sa.Integer(), "sqlite"), nullable=False),
        sa.Column("process_id", sa.Text(), nullable=False),
        sa.Column("element_id", sa.Text(), nullable=False),
        sa.Column("role", sa.Text(), nullable=False),
        sa.Column("demand", sa.Text(), nullable=False),
        sa.Column("actor", sa.Text(), nullable=False),
        sa.Column("capacity", sa.Text(), nullable=False),
        sa.Column("at", MOMENT, nullable=False),
        sa.PrimaryKeyConstraint("id", name="pk_plan_enclosure_rule"),
    )
    op.create_index(
        "ix_plan_enclosure_rule_step", "plan_enclosure_rule", ["process_id", "element_id", "role", "id"], unique=False
    )
    if op.get_bind().dialect.name == "sqlite":
        for operation in ("UPDATE", "DELETE"):
            op.execute(
                f"CREATE TRIGGER plan_enclosure_rule_no_{operation.lower()} BEFORE {operation} ON plan_enclosure_rule "
                "BEGIN SELECT RAISE(ABORT, 'plan_enclosure_rule is append-only'); END"
            )
    else:
        op.execute(
            "CREATE TRIGGER plan_enclosure_rule_guard BEFORE UPDATE OR DELETE OR TRUNCATE ON plan_enclosure_rule "
            "FOR EACH STATEMENT EXECUTE FUNCTION plan_is_append_only()"
        )


def downgrade() -> None:
    op.drop_index("ix_plan_enclosure_rule_step", table_name="plan_enclosure_rule")
    op.drop_table("plan_enclosure_rule")
