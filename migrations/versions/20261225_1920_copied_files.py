"""Record whether a file was copied into its edition. A downgrade also deletes notifications of plan results."""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = "20261225_1920"
down_revision = "20261225_1910"
branch_labels = None
depends_on = None


def upgrade() -> None:
    op.add_column("plan_file", sa.Column("copied", sa.Boolean(), nullable=False, server_default=sa.false()))


def downgrade() -> None:
    op.drop_column("plan_file", "copied")  # Rebuilding the table would lose the triggers that seal files.
    op.execute("DELETE FROM note_delivery WHERE kind = 'plan_result'")
    op.execute("DELETE FROM note_notification WHERE kind = 'plan_result'")
