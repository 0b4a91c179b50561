"""Site visits and checks after completion."""

from __future__ import annotations

revision = "20261231_1000"
down_revision = "20261231_0995"
branch_labels = None
depends_on = None


def upgrade() -> None:
    pass


def downgrade() -> None:
    pass
