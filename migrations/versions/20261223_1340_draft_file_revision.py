"""Each file of a draft knows the revision that changed it last: who works at another one is not disturbed."""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = "20261223_1340"
down_revision = "20261223_1300"
branch_labels = None
depends_on = None
tables = "engine"


def upgrade() -> None:
    """Nobody knows which file changed when: each counts as changed last."""
    op.add_column("bpm_draft_file", sa.Column("revision", sa.Integer(), nullable=False, server_default="0"))
    newest = "SELECT revision FROM bpm_draft WHERE bpm_draft.id = bpm_draft_file.draft_id"
    op.execute(sa.text(f"UPDATE bpm_draft_file SET revision = ({newest})"))  # noqa: S608 (no value in it)


def downgrade() -> None:
    op.drop_column("bpm_draft_file", "revision")
