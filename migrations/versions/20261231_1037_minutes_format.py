"""Record the style of digits and the edition codes with which a committee's minutes were finalised."""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = "20261231_1037"
down_revision = "20261231_1036"
branch_labels = None
depends_on = None


def upgrade() -> None:
    op.add_column("committee_meeting", sa.Column("minutes_format", sa.Text()))


def downgrade() -> None:
    op.drop_column("committee_meeting", "minutes_format")
