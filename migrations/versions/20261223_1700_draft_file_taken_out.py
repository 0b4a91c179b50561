"""Mark deleted draft files, so that a user who still has one open does not restore it by accident."""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = "20261223_1700"
down_revision = "20261223_1340"
branch_labels = None
depends_on = None
tables = "engine"


def upgrade() -> None:
    op.add_column("bpm_draft_file", sa.Column("taken_out", sa.Boolean(), nullable=False, server_default=sa.false()))


def downgrade() -> None:
    op.execute(sa.text("DELETE FROM bpm_draft_file WHERE taken_out"))
    op.drop_column("bpm_draft_file", "taken_out")
