"""Budget years with their projects, and the append-only ledger."""

from __future__ import annotations

revision = "20261231_0981"
down_revision = "20261231_0980"
branch_labels = None
depends_on = None


def upgrade() -> None:
    pass


def downgrade() -> None:
    pass
