"""Project changes and their decisions."""

from __future__ import annotations

revision = "20261231_0984"
down_revision = "20261231_0983"
branch_labels = None
depends_on = None


def upgrade() -> None:
    pass


def downgrade() -> None:
    pass
