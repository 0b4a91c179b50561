"""Store what each line of an allotment letter means, and which letters an upgrade has inferred."""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import contextmanager

import sqlalchemy as sa
from alembic import op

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


def upgrade() -> None:
    op.add_column("budget_statement", sa.Column("is_inferred", sa.Boolean(), nullable=False, server_default=sa.false()))
    op.add_column("budget_line", sa.Column("meaning", sa.Text()))


def downgrade() -> None:
    """Delete the letters, which earlier versions would read as totals. The totals that they replaced count again."""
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
