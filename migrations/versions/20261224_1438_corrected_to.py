"""Record the new value of each staff register correction, so that the history shows both values."""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = "20261224_1438"
down_revision = "20261224_1351"
branch_labels = None
depends_on = None


def upgrade() -> None:
    op.add_column("org_correction", sa.Column("after", sa.Text(), nullable=True))


def downgrade() -> None:
    op.drop_column("org_correction", "after")
