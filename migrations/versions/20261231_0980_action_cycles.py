"""The settings of a unit's annual action plan."""

from __future__ import annotations

revision = "20261231_0980"
down_revision = "20261231_0970"
branch_labels = None
depends_on = None


def upgrade() -> None:
    pass


def downgrade() -> None:
    pass
