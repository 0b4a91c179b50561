"""Store the images of chapters, and the place in a chapter to which a comment refers."""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = "20261231_0970"
down_revision = "20261231_0957"
branch_labels = None
depends_on = None

_BIG = sa.BigInteger().with_variant(sa.Integer(), "sqlite")


def upgrade() -> None:
    op.create_table(
        "content_image",
        sa.Column("document_id", _BIG, sa.ForeignKey("plan_document.id"), nullable=False),
        sa.Column("sha256", sa.Text(), nullable=False),
        sa.Column("holder", sa.Text(), nullable=False),
        sa.Column("size", sa.Integer(), nullable=False),
        sa.Column("uploaded_at", sa.DateTime(timezone=True), nullable=True),
        sa.PrimaryKeyConstraint("document_id", "sha256", "holder", name="pk_content_image"),
    )
    for column in ("sha256", "uploaded_at"):
        op.create_index(f"ix_content_image_{column}", "content_image", [column])
    op.add_column("content_comment", sa.Column("anchor", sa.Text(), nullable=False, server_default=""))


def downgrade() -> None:
    op.drop_column("content_comment", "anchor")
    op.drop_table("content_image")
