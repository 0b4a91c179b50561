"""Remove process-specific notification templates from `note_wording`. They are now files of a process version."""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = "20261223_1300"
down_revision = "20261223_1310"
branch_labels = None
depends_on = None


def upgrade() -> None:
    """Delete process-specific templates, which would otherwise apply to all processes, and drop the columns."""
    op.execute(sa.text("DELETE FROM note_wording WHERE process_id <> ''"))
    op.drop_column("note_wording", "process_version")
    op.drop_column("note_wording", "process_id")


def downgrade() -> None:
    op.add_column("note_wording", sa.Column("process_id", sa.Text(), nullable=False, server_default=""))
    op.add_column("note_wording", sa.Column("process_version", sa.Integer(), nullable=False, server_default="0"))
