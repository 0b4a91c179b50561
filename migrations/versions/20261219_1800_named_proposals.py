"""Add a version tag to process drafts, and index drafts by deployment."""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = "20261219_1800"
down_revision = "20261218_1730"
branch_labels = None
depends_on = None
tables = "engine"


def upgrade() -> None:
    op.add_column("bpm_draft", sa.Column("version_tag", sa.Text(), nullable=True))
    op.create_index("ix_bpm_draft_deployment_id", "bpm_draft", ["deployment_id"])


def downgrade() -> None:
    op.drop_index("ix_bpm_draft_deployment_id", "bpm_draft")
    op.drop_column("bpm_draft", "version_tag")
