"""Let a report lose an activity's payments without its total, or the other way round."""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import contextmanager

import sqlalchemy as sa
from alembic import op

from saanphaen.migrations.refusals import refuse_downgrade

revision = "20270105_1915"
down_revision = "20270105_1550"
branch_labels = None
depends_on = None

_TABLE = "budget_reported_spending"
_KEY = "pk_budget_reported_spending"
_KEY_COLUMNS = ["report_id", "activity_id", "is_withdrawal"]
_YEARS_WITH_PARTIAL_WITHDRAWALS = """
SELECT unit, fiscal_year FROM budget_year
WHERE id IN (SELECT year_id FROM budget_reported_spending WHERE withdrawn_amount <> '')
"""


def upgrade() -> None:
    with _without_triggers(), op.batch_alter_table(_TABLE) as table:
        table.add_column(sa.Column("withdrawn_amount", sa.Text(), nullable=False, server_default=""))
        table.drop_constraint(_KEY, type_="primary")
        table.create_primary_key(_KEY, [*_KEY_COLUMNS, "withdrawn_amount"])


def downgrade() -> None:
    years = op.get_bind().execute(sa.text(_YEARS_WITH_PARTIAL_WITHDRAWALS))
    refuse_downgrade(
        "Earlier versions would lose both figures of the reports from which only one was withdrawn in these years",
        (f"{unit} in {fiscal_year}" for unit, fiscal_year in years),
    )
    with _without_triggers():
        op.execute(
            "DELETE FROM budget_reported_spending AS own WHERE EXISTS (SELECT 1 FROM budget_reported_spending AS other"
            " WHERE other.report_id = own.report_id AND other.activity_id = own.activity_id"
            " AND other.is_withdrawal AND other.withdrawn_amount < own.withdrawn_amount)"
        )
        with op.batch_alter_table(_TABLE) as table:
            table.drop_constraint(_KEY, type_="primary")
            table.create_primary_key(_KEY, _KEY_COLUMNS)
            table.drop_column("withdrawn_amount")


@contextmanager
def _without_triggers() -> Iterator[None]:
    """Suspend the triggers that make the table append-only. SQLite also loses them when it copies the table."""
    if op.get_bind().dialect.name != "sqlite":
        op.execute(f"ALTER TABLE {_TABLE} DISABLE TRIGGER {_TABLE}_guard")
        yield
        op.execute(f"ALTER TABLE {_TABLE} ENABLE TRIGGER {_TABLE}_guard")
        return
    triggers = {f"{_TABLE}_no_{operation.lower()}": operation for operation in ("UPDATE", "DELETE")}
    for name in triggers:
        op.execute(f"DROP TRIGGER {name}")
    yield
    refusal = f"BEGIN SELECT RAISE(ABORT, '{_TABLE} is append-only'); END"
    for name, operation in triggers.items():
        op.execute(f"CREATE TRIGGER {name} BEFORE {operation} ON {_TABLE} {refusal}")
