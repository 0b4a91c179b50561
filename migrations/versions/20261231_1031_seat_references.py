"""Record the staff position or organisation to which a committee seat refers."""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = "20261231_1031"
down_revision = "20261231_1030"
branch_labels = None
depends_on = None


def upgrade() -> None:
    op.add_column("committee_seat", sa.Column("reference", sa.Text()))


def downgrade() -> None:
    op.drop_column("committee_seat", "reference")
