"""Partnerships, commitments and offers."""

from __future__ import annotations

revision = "20261231_1013"
down_revision = "20261231_1012"
branch_labels = None
depends_on = None


def upgrade() -> None:
    pass


def downgrade() -> None:
    pass
