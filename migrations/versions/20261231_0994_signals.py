"""Early warnings and opportunities, with their outcomes."""

from __future__ import annotations

revision = "20261231_0994"
down_revision = "20261231_0993"
branch_labels = None
depends_on = None


def upgrade() -> None:
    pass


def downgrade() -> None:
    pass
