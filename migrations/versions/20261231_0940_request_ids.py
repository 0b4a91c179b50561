"""Link records to the change request that wrote them. Existing rows are unchanged, because some are append-only."""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = "20261231_0940"
down_revision = "20261231_0939"
branch_labels = None
depends_on = None

_TERMS = ("org_holding", "org_acting_order")
_OTHERS = (
    "cal_revision",
    "clock_ladder_revision",
    "content_finding_rule",
    "note_wording",
    "org_correction",
    "org_substitute_rule",
    "paper_template",
    "plan_enclosure_rule",
)
_COLUMNS = [(table, "request_id") for table in (*_TERMS, *_OTHERS)] + [(table, "ended_request_id") for table in _TERMS]


def upgrade() -> None:
    for table, name in _COLUMNS:
        op.add_column(table, sa.Column(name, sa.BigInteger().with_variant(sa.Integer(), "sqlite"), nullable=True))


def downgrade() -> None:
    for table, name in _COLUMNS:
        op.drop_column(table, name)
