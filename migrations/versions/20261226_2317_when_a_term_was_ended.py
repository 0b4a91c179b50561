"""Record when the end of an appointment or acting order was entered, to match it with its approval request."""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = "20261226_2317"
down_revision = "20261226_2010"
branch_labels = None
depends_on = None

_TABLES = ("org_holding", "org_acting_order")


def upgrade() -> None:
    answer_times = sa.select(sa.table("second_person_request", sa.column("answered_at")))
    for name in _TABLES:
        op.add_column(name, sa.Column("ended_at", sa.DateTime(timezone=True), nullable=True))
        terms = sa.table(name, *map(sa.column, ("ended_at", "ended_by", "acted_until", "valid_to")))
        end_time = sa.func.coalesce(terms.c.acted_until, terms.c.valid_to)  # for an immediate or backdated end
        op.execute(
            terms.update().where(terms.c.ended_by.is_not(None), end_time.in_(answer_times)).values(ended_at=end_time)
        )
    op.create_index("ix_org_absence_recorded_at", "org_absence", ["recorded_at"])


def downgrade() -> None:
    op.drop_index("ix_org_absence_recorded_at", "org_absence")
    for name in _TABLES:
        op.drop_column(name, "ended_at")
