"""Carry-over and the closing of a budget year."""

from __future__ import annotations

revision = "20261231_0992"
down_revision = "20261231_0991"
branch_labels = None
depends_on = None


def upgrade() -> None:
    pass


def downgrade() -> None:
    pass
