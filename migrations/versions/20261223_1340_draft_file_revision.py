"""Record the revision that last changed each draft file, so that edits to different files do not conflict."""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = "20261223_1340"
down_revision = "20261223_1300"
branch_labels = None
depends_on = None
tables = "engine"


def upgrade() -> None:
    """Give existing files their draft's latest revision, because it is unknown when they changed."""
    op.add_column("bpm_draft_file", sa.Column("revision", sa.Integer(), nullable=False, server_default="0"))
    newest = "SELECT revision FROM bpm_draft WHERE bpm_draft.id = bpm_draft_file.draft_id"
    op.execute(sa.text(f"UPDATE bpm_draft_file SET revision = ({newest})"))  # noqa: S608 (no value in it)


def downgrade() -> None:
    op.drop_column("bpm_draft_file", "revision")
