"""Drafts that other systems submit."""

from __future__ import annotations

revision = "20261231_1022"
down_revision = "20261231_1021"
branch_labels = None
depends_on = None


def upgrade() -> None:
    pass


def downgrade() -> None:
    pass
