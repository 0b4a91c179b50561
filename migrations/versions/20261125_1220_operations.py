"""Create the table of worker heartbeats, and index the open jobs that have an error."""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = "20261125_1220"
down_revision = "20261125_1200"
branch_labels = None
depends_on = None
tables = "both"

MOMENT = sa.DateTime(timezone=True)
TROUBLED = sa.text("error IS NOT NULL AND state IN ('waiting', 'locked', 'failed')")


def upgrade(*, engine: bool = True, product: bool = True) -> None:
    if engine:
        op.create_index("ix_bpm_job_troubled", "bpm_job", ["id"], sqlite_where=TROUBLED, postgresql_where=TROUBLED)
    if not product:
        return
    op.create_table(
        "web_worker",
        sa.Column("name", sa.String(200), nullable=False),
        sa.Column("started_at", MOMENT, nullable=False),
        sa.Column("seen_at", MOMENT, nullable=False),
        sa.PrimaryKeyConstraint("name", name="pk_web_worker"),
    )


def downgrade() -> None:
    op.drop_index("ix_bpm_job_troubled", table_name="bpm_job")
    op.drop_table("web_worker")
