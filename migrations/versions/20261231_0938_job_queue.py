"""Create a shared queue for background jobs, and add lease columns to duplicate searches."""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = "20261231_0938"
down_revision = "20261231_0937"
branch_labels = None
depends_on = None

_BIG = sa.BigInteger().with_variant(sa.Integer(), "sqlite")


def upgrade() -> None:
    op.create_table(
        "job_queue",
        sa.Column("id", _BIG, nullable=False),
        sa.Column("kind", sa.Text(), nullable=False),
        sa.Column("key", sa.Text(), nullable=False),
        sa.Column("payload", sa.Text(), nullable=False),
        sa.Column("done", _BIG, nullable=False),
        sa.Column("total", _BIG, nullable=False),
        sa.Column("error", sa.Text(), nullable=False),
        sa.Column("due_at", sa.DateTime(timezone=True), nullable=True),
        sa.Column("attempts", sa.Integer(), nullable=False),
        sa.Column("turn", sa.Integer(), nullable=False),
        sa.Column("changed_at", sa.DateTime(timezone=True), nullable=False),
        sa.PrimaryKeyConstraint("id", name="pk_job_queue"),
    )
    op.create_index("ix_job_queue_due_at", "job_queue", ["due_at"])
    op.create_index("ix_job_queue_kind_key", "job_queue", ["kind", "key"], unique=True)
    for name in ("attempts", "turn"):
        op.add_column("content_duplicates", sa.Column(name, sa.Integer(), nullable=False, server_default="0"))


def downgrade() -> None:
    for name in ("attempts", "turn"):
        op.drop_column("content_duplicates", name)
    op.drop_table("job_queue")
