"""Tenants of instances and messages."""

from __future__ import annotations

revision = "20261231_1020"
down_revision = "20261231_1015"
branch_labels = None
depends_on = None


def upgrade() -> None:
    pass


def downgrade() -> None:
    pass
