"""Record whether a head decided a departure without an administrator.

Only an administrator can clear the departures that were recorded earlier.
"""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = "20270106_0715"
down_revision = "20270106_0710"
branch_labels = None
depends_on = None


def upgrade() -> None:
    op.add_column(
        "org_person", sa.Column("left_by_head_alone", sa.Boolean(), nullable=False, server_default=sa.false())
    )


def downgrade() -> None:
    op.drop_column("org_person", "left_by_head_alone")
