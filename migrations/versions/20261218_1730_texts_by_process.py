"""Allow a notification template to apply to one process, starting at a specific version."""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = "20261218_1730"
down_revision = "20261218_1640"
branch_labels = None
depends_on = None


def upgrade() -> None:
    """Add the columns. Existing templates apply to all processes."""
    op.add_column("note_wording", sa.Column("process_id", sa.Text(), nullable=False, server_default=""))
    op.add_column("note_wording", sa.Column("process_version", sa.Integer(), nullable=False, server_default="0"))


def downgrade() -> None:
    """Delete process-specific templates, which would otherwise apply to all processes, and drop the columns."""
    op.execute(sa.text("DELETE FROM note_wording WHERE process_id <> ''"))
    op.drop_column("note_wording", "process_version")
    op.drop_column("note_wording", "process_id")
