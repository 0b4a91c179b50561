"""Add an index that shows whether a working copy has changed without reading its rows."""

from __future__ import annotations

from alembic import op

revision = "20261229_1942"
down_revision = "20261229_1930"
branch_labels = None
depends_on = None


def upgrade() -> None:
    op.create_index("ix_content_object_standing", "content_object", ["document_id", "unseen", "revision"])


def downgrade() -> None:
    op.drop_index("ix_content_object_standing", "content_object")
