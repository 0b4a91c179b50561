"""Evaluations and their lessons."""

from __future__ import annotations

revision = "20261231_0995"
down_revision = "20261231_0994"
branch_labels = None
depends_on = None


def upgrade() -> None:
    pass


def downgrade() -> None:
    pass
