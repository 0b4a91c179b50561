"""Index editions by hash, so that the document verification page can find an edition by a hash prefix."""

from __future__ import annotations

from alembic import op

revision = "20261229_2035"
down_revision = "20261229_2020"
branch_labels = None
depends_on = None


def upgrade() -> None:
    op.create_index("ix_plan_edition_hash", "plan_edition", ["hash"])


def downgrade() -> None:
    op.drop_index("ix_plan_edition_hash", table_name="plan_edition")
