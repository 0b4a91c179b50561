"""Owners' progress reports on their projects."""

from __future__ import annotations

revision = "20261231_0990"
down_revision = "20261231_0984"
branch_labels = None
depends_on = None


def upgrade() -> None:
    pass


def downgrade() -> None:
    pass
