"""Service accounts."""

from __future__ import annotations

revision = "20261231_1021"
down_revision = "20261231_1020"
branch_labels = None
depends_on = None


def upgrade() -> None:
    pass


def downgrade() -> None:
    pass
