"""Index notification deliveries by creation time, so that the delivery log can be filtered by day."""

from __future__ import annotations

from alembic import op

revision = "20261219_2200"
down_revision = "20261219_1835"
branch_labels = None
depends_on = None


def upgrade() -> None:
    op.create_index("ix_note_delivery_created_at", "note_delivery", ["created_at"])


def downgrade() -> None:
    op.drop_index("ix_note_delivery_created_at", table_name="note_delivery")
