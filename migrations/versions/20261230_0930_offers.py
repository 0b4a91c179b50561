"""Create the table for the projects that provinces offer to their cluster, and the cluster's answers."""

from __future__ import annotations

from typing import Any

import sqlalchemy as sa
from alembic import op

revision = "20261230_0930"
down_revision = "20261229_2110"
branch_labels = None
depends_on = None

BIG = sa.BigInteger().with_variant(sa.Integer(), "sqlite")


def _of(kind: sa.types.TypeEngine[Any], names: str, *, nullable: bool = False) -> list[sa.Column[Any]]:
    """Return a column of the type for each space-separated name."""
    return [sa.Column(name, kind, nullable=nullable) for name in names.split()]


def upgrade() -> None:
    moment = sa.DateTime(timezone=True)
    op.create_table(
        "content_offer",
        *_of(BIG, "id document_id"),
        *_of(BIG, "input_id", nullable=True),
        *_of(sa.Text(), "province uid sha256 name note provinces state reason into_uid into_name"),
        *_of(sa.Text(), "sent_by answered_by", nullable=True),
        *_of(sa.Integer(), "edition turn"),
        *_of(moment, "sent_at"),
        *_of(moment, "answered_at", nullable=True),
        sa.ForeignKeyConstraint(["document_id"], ["plan_document.id"], name="fk_content_offer_document_id"),
        sa.ForeignKeyConstraint(["input_id"], ["plan_cluster_input.id"], name="fk_content_offer_input_id"),
        sa.PrimaryKeyConstraint("id", name="pk_content_offer"),
    )
    op.create_index("ix_content_offer_project", "content_offer", ["document_id", "province", "uid"])
    op.create_index("ix_content_offer_input_id", "content_offer", ["input_id"])


def downgrade() -> None:
    op.drop_table("content_offer")
