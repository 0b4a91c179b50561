"""Store what each line of an allotment letter means, and which letters an upgrade has inferred."""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import contextmanager

import sqlalchemy as sa
from alembic import op

from saanphaen.engine import SYSTEM
from saanphaen.migrations.refusals import refuse_downgrade

revision = "20270105_1510"
down_revision = "20270105_1440"
branch_labels = None
depends_on = None

_LETTERS = "SELECT id FROM budget_statement WHERE kind = 'allotment' AND is_partial"
_ROWS_OF_LETTERS = {
    "budget_share": f"line_id IN (SELECT id FROM budget_line WHERE statement_id IN ({_LETTERS}))",  # noqa: S608
    "budget_line": f"statement_id IN ({_LETTERS})",
    "budget_withdrawal": f"statement_id IN ({_LETTERS})",
    "budget_statement": f"id IN ({_LETTERS})",
}
# The years with a letter that somebody has entered, or with a converted one that somebody has changed.
_YEARS_WITH_NEW_WORK = """
SELECT DISTINCT budget_year.unit, budget_year.fiscal_year
FROM budget_statement letter JOIN budget_year ON budget_year.id = letter.year_id
WHERE letter.kind = 'allotment' AND letter.is_partial AND (
    letter.is_inferred = (
        letter.id IN (SELECT statement_id FROM budget_withdrawal)
        OR EXISTS (SELECT 1 FROM budget_statement later WHERE later.supersedes_id = letter.id)
    )
    OR letter.is_inferred AND letter.id IN (
        SELECT statement_id FROM budget_line JOIN budget_share ON budget_share.line_id = budget_line.id
        WHERE budget_share.recorded_by <> :system
    )
)
ORDER BY 1, 2
"""


def upgrade() -> None:
    op.add_column("budget_statement", sa.Column("is_inferred", sa.Boolean(), nullable=False, server_default=sa.false()))
    op.add_column("budget_line", sa.Column("meaning", sa.Text()))


def downgrade() -> None:
    """Delete the converted letters, which earlier versions would read as totals. The old totals count again."""
    years = op.get_bind().execute(sa.text(_YEARS_WITH_NEW_WORK), {"system": SYSTEM.id})
    refuse_downgrade(
        "Earlier versions cannot hold the allotment letters that were entered or changed for these years",
        (f"{unit} in {fiscal_year}" for unit, fiscal_year in years),
    )
    for table, condition in _ROWS_OF_LETTERS.items():
        with _deletion_allowed(table):
            op.execute(f"DELETE FROM {table} WHERE {condition}")  # noqa: S608
    op.drop_column("budget_line", "meaning")
    op.drop_column("budget_statement", "is_inferred")
    op.execute("DELETE FROM data_conversion WHERE number = 17")


@contextmanager
def _deletion_allowed(table: str) -> Iterator[None]:
    """Suspend the trigger that makes a table append-only."""
    if op.get_bind().dialect.name == "sqlite":
        op.execute(f"DROP TRIGGER {table}_no_delete")
        yield
        refusal = f"BEGIN SELECT RAISE(ABORT, '{table} is append-only'); END"
        op.execute(f"CREATE TRIGGER {table}_no_delete BEFORE DELETE ON {table} {refusal}")
    else:
        op.execute(f"ALTER TABLE {table} DISABLE TRIGGER {table}_guard")
        yield
        op.execute(f"ALTER TABLE {table} ENABLE TRIGGER {table}_guard")
