"""Store the result that the preview showed for each instance of a migration batch."""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = "20261231_1025"
down_revision = "20261231_1021"
branch_labels = None
depends_on = None
tables = "engine"

_NEW_OBSTACLES = ("other_plan", "misses_step", "misses_variable", "gains_step", "cancels_step", "becomes_overdue")


def upgrade() -> None:
    op.add_column("bpm_migration_item", sa.Column("promise", sa.Text(), nullable=True))


def downgrade() -> None:
    # An older version cannot read these obstacles. Without any, it reports that the instance has moved on.
    items = sa.table("bpm_migration_item", sa.column("obstacles", sa.Text()))
    has_new_obstacle = sa.or_(*(items.c.obstacles.contains(f'["{code}"') for code in _NEW_OBSTACLES))
    op.execute(items.update().where(has_new_obstacle).values(obstacles=None))
    op.drop_column("bpm_migration_item", "promise")
