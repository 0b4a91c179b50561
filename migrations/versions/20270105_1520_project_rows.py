"""Mark the shares of a spending line that is one row for several activities of a project."""

from __future__ import annotations

from collections.abc import Sequence
from itertools import accumulate, groupby, pairwise

import sqlalchemy as sa
from alembic import op

revision = "20270105_1520"
down_revision = "20270105_1510"
branch_labels = None
depends_on = None

_SHARES_OF_ROWS = """
SELECT part.id, part.line_id, part.amount, budget_line.committed, budget_line.paid
FROM budget_share part JOIN budget_line ON budget_line.id = part.line_id
WHERE part.is_project_row AND part.version = (SELECT max(version) FROM budget_share WHERE line_id = part.line_id)
ORDER BY part.line_id, part.id
"""
_COPY_SHARE = """
INSERT INTO budget_share
    (year_id, recorded_by, capacity, recorded_at, line_id, activity_id, amount, version, committed, paid)
SELECT year_id, recorded_by, capacity, recorded_at, line_id, activity_id, amount, version + 1, :committed, :paid
FROM budget_share WHERE id = :id
"""


def upgrade() -> None:
    op.add_column("budget_share", sa.Column("is_project_row", sa.Boolean(), nullable=False, server_default=sa.false()))


def downgrade() -> None:
    """Divide each row's spending by budget, because earlier versions would otherwise count it for no project."""
    connection = op.get_bind()
    copy = sa.text(_COPY_SHARE).bindparams(*(sa.bindparam(name, type_=sa.BigInteger) for name in ("committed", "paid")))
    for _line_id, group in groupby(connection.execute(sa.text(_SHARES_OF_ROWS)).all(), lambda share: share.line_id):
        shares = list(group)
        budgets = [abs(share.amount) for share in shares]
        parts = zip(shares, _divide(shares[0].committed, budgets), _divide(shares[0].paid, budgets), strict=True)
        for share, committed, paid in parts:
            connection.execute(copy, {"id": share.id, "committed": committed, "paid": paid})
    op.drop_column("budget_share", "is_project_row")
    op.execute("DELETE FROM data_conversion WHERE number = 18")


def _divide(satang: int | None, budgets: Sequence[int]) -> Sequence[int | None]:
    """Return parts that add up exactly. They are equal if no activity has a budget."""
    if satang is None:
        return [None] * len(budgets)
    weights = budgets if any(budgets) else [1] * len(budgets)
    bounds = (satang * weight // sum(weights) for weight in accumulate(weights, initial=0))
    return [end - start for start, end in pairwise(bounds)]
