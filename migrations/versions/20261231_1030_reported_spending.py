"""Store the contracts and payments that offices report, and who replied to a warning."""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = "20261231_1030"
down_revision = "20261231_1025"
branch_labels = None
depends_on = None

BIG = sa.BigInteger().with_variant(sa.Integer(), "sqlite")
_TABLE = "budget_reported_spending"


def upgrade() -> None:
    op.create_table(
        _TABLE,
        _reference("report_id", "progress_report"),
        _reference("activity_id", "budget_activity"),
        sa.Column("is_withdrawal", sa.Boolean(), nullable=False),
        _reference("year_id", "budget_year"),
        sa.Column("as_of", sa.Date(), nullable=False),
        sa.Column("contracted", sa.BigInteger(), nullable=False),
        sa.Column("paid", sa.BigInteger(), nullable=False),
        sa.PrimaryKeyConstraint("report_id", "activity_id", "is_withdrawal", name=f"pk_{_TABLE}"),
    )
    op.create_index(f"ix_{_TABLE}_year_id", _TABLE, ["year_id"])
    if op.get_bind().dialect.name == "sqlite":
        refusal = f"BEGIN SELECT RAISE(ABORT, '{_TABLE} is append-only'); END"
        for operation in ("UPDATE", "DELETE"):
            op.execute(f"CREATE TRIGGER {_TABLE}_no_{operation.lower()} BEFORE {operation} ON {_TABLE} {refusal}")
    else:
        refusal = "FOR EACH STATEMENT EXECUTE FUNCTION plan_is_append_only()"
        op.execute(f"CREATE TRIGGER {_TABLE}_guard BEFORE UPDATE OR DELETE OR TRUNCATE ON {_TABLE} {refusal}")
    op.add_column("signal_decision", sa.Column("replied_by", sa.Text()))
    op.add_column("signal_decision", sa.Column("replied_at", sa.DateTime(timezone=True)))


def _reference(column: str, target: str) -> sa.Column[int]:
    return sa.Column(column, BIG, sa.ForeignKey(f"{target}.id", name=f"fk_{_TABLE}_{column}"), nullable=False)


def downgrade() -> None:
    op.drop_column("signal_decision", "replied_at")
    op.drop_column("signal_decision", "replied_by")
    op.drop_table(_TABLE)
