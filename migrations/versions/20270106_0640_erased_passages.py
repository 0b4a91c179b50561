"""Record which doubtful passages an anonymisation erased, so that a restore can repeat it exactly."""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = "20270106_0640"
down_revision = "20270106_0630"
branch_labels = None
depends_on = None


def upgrade() -> None:
    op.add_column("web_privacy_act", sa.Column("passages", sa.Text(), nullable=True))


def downgrade() -> None:
    op.drop_column("web_privacy_act", "passages")
