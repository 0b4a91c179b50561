"""Record for each cycle which review batch is collecting plans, and which body's rejection ends a plan."""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = "20261224_2033"
down_revision = "20261224_2020"
branch_labels = None
depends_on = None


def upgrade() -> None:
    op.add_column("plan_cycle", sa.Column("ending_body", sa.Text(), nullable=False, server_default="cabinet"))
    op.add_column("plan_cycle", sa.Column("gathering", sa.Integer(), nullable=False, server_default="0"))
    # Running reviews take every unfinished plan into their next batch, regardless of its previous batch.
    op.execute("UPDATE plan_cycle SET gathering = bundle")
    op.execute("UPDATE plan_document SET bundle = 0 WHERE review_stage <> 'final'")


def downgrade() -> None:
    op.drop_column("plan_cycle", "gathering")
    op.drop_column("plan_cycle", "ending_body")
