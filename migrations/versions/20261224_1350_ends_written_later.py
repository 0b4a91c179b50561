"""Support backdated ends of appointments and acting orders.

`acted_until` records until when the person could actually act. `was_until` keeps the previous end, so that it can be
restored.
"""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = "20261224_1350"
down_revision = "20261224_1348"
branch_labels = None
depends_on = None

_TABLES = ("org_holding", "org_acting_order")
_COLUMNS = ("was_until", "acted_until")


def upgrade() -> None:
    for table in _TABLES:
        for column in _COLUMNS:
            op.add_column(table, sa.Column(column, sa.DateTime(timezone=True), nullable=True))


def downgrade() -> None:
    for table in _TABLES:
        for column in reversed(_COLUMNS):
            op.drop_column(table, column)
