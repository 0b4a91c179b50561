"""Create the tables for comments on a plan's working copy, and for who is currently editing each part."""

from __future__ import annotations

from typing import Any

import sqlalchemy as sa
from alembic import op

revision = "20261230_0940"
down_revision = "20261230_0930"
branch_labels = None
depends_on = None

BIG = sa.BigInteger().with_variant(sa.Integer(), "sqlite")
MOMENT = sa.DateTime(timezone=True)


def _table(name: str, texts: str, *other_columns: sa.Column[Any]) -> None:
    """Create a table whose rows belong to a plan. The names of the text columns are separated by spaces."""
    op.create_table(
        name,
        sa.Column("id", BIG, nullable=False),
        sa.Column("document_id", BIG, nullable=False),
        *(sa.Column(column_name, sa.Text(), nullable=False) for column_name in texts.split()),
        *other_columns,
        sa.ForeignKeyConstraint(["document_id"], ["plan_document.id"], name=f"fk_{name}_document_id"),
        sa.PrimaryKeyConstraint("id", name=f"pk_{name}"),
    )


def upgrade() -> None:
    _table(
        "content_comment",
        "uid quote text owner owner_position asked_by asked_as answer",
        sa.Column("asked_at", MOMENT, nullable=False),
        sa.Column("settled_by", sa.Text(), nullable=True),
        sa.Column("settled_at", MOMENT, nullable=True),
    )
    op.create_index("ix_content_comment_document_id", "content_comment", ["document_id", "settled_at"])
    _table("content_presence", "person_id uid spot", sa.Column("seen_at", MOMENT, nullable=False))
    op.create_index("ix_content_presence_document_id", "content_presence", ["document_id", "seen_at"])
    op.create_index("ix_content_presence_seen_at", "content_presence", ["seen_at"])


def downgrade() -> None:
    op.drop_table("content_presence")
    op.drop_table("content_comment")
