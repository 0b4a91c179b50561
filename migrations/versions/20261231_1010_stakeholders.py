"""The stakeholder register."""

from __future__ import annotations

revision = "20261231_1010"
down_revision = "20261231_1001"
branch_labels = None
depends_on = None


def upgrade() -> None:
    pass


def downgrade() -> None:
    pass
