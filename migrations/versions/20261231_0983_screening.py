"""Screening results, ministries' answers and the governor's objections."""

from __future__ import annotations

revision = "20261231_0983"
down_revision = "20261231_0982"
branch_labels = None
depends_on = None


def upgrade() -> None:
    pass


def downgrade() -> None:
    pass
