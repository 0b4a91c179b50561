"""Create an append-only log of a plan's skipped decision steps, with who skipped them, why and on what basis."""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = "20261224_1652"
down_revision = "20261224_1640"
branch_labels = None
depends_on = None

BIG = sa.BigInteger().with_variant(sa.Integer(), "sqlite")
TEXTS = ("task_id", "element_id", "name", "body", "reason", "legal_basis", "asked_by", "approved_by", "capacity")


def upgrade() -> None:
    op.create_table(
        "plan_left_out",
        sa.Column("id", BIG, nullable=False),
        sa.Column("business_key", sa.Text(), nullable=False),
        sa.Column("instance_id", BIG, nullable=False),
        *(sa.Column(name, sa.Text(), nullable=False) for name in TEXTS),
        sa.Column("at", sa.DateTime(timezone=True), nullable=False),
        sa.PrimaryKeyConstraint("id", name="pk_plan_left_out"),
    )
    op.create_index("ix_plan_left_out_business_key", "plan_left_out", ["business_key"])
    if op.get_bind().dialect.name == "sqlite":
        for operation in ("UPDATE", "DELETE"):
            op.execute(
                f"CREATE TRIGGER plan_left_out_no_{operation.lower()} BEFORE {operation} ON plan_left_out "
                "BEGIN SELECT RAISE(ABORT, 'plan_left_out is append-only'); END"
            )
    else:
        op.execute(
            "CREATE TRIGGER plan_left_out_guard BEFORE UPDATE OR DELETE OR TRUNCATE ON plan_left_out "
            "FOR EACH STATEMENT EXECUTE FUNCTION plan_is_append_only()"
        )


def downgrade() -> None:
    op.drop_table("plan_left_out")
