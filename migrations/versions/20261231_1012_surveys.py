"""Needs surveys and their replies."""

from __future__ import annotations

revision = "20261231_1012"
down_revision = "20261231_1011"
branch_labels = None
depends_on = None


def upgrade() -> None:
    pass


def downgrade() -> None:
    pass
