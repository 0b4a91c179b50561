"""The decision tables that are pinned to a cycle."""

from __future__ import annotations

revision = "20261231_0982"
down_revision = "20261231_0981"
branch_labels = None
depends_on = None


def upgrade() -> None:
    pass


def downgrade() -> None:
    pass
