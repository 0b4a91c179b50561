"""Site visits, checks after completion, and released progress."""

from __future__ import annotations

revision = "20261231_0993"
down_revision = "20261231_0992"
branch_labels = None
depends_on = None


def upgrade() -> None:
    pass


def downgrade() -> None:
    pass
