"""The Comptroller General's figures and the national spending targets."""

from __future__ import annotations

revision = "20261231_0991"
down_revision = "20261231_0990"
branch_labels = None
depends_on = None


def upgrade() -> None:
    pass


def downgrade() -> None:
    pass
