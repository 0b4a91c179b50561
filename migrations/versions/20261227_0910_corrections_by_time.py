"""Index staff register corrections by time, so that auditors can page through them."""

from __future__ import annotations

from alembic import op

revision = "20261227_0910"
down_revision = "20261227_0900"
branch_labels = None
depends_on = None


def upgrade() -> None:
    op.create_index("ix_org_correction_recorded_at", "org_correction", ["recorded_at"])


def downgrade() -> None:
    op.drop_index("ix_org_correction_recorded_at", "org_correction")
