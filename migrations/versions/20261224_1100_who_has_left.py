"""Index people by the time they left, for the list of former staff."""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = "20261224_1100"
down_revision = "20261224_1034"
branch_labels = None
depends_on = None

HAS_LEFT = sa.text("left_at IS NOT NULL")


def upgrade() -> None:
    op.create_index(
        "ix_org_person_left_at", "org_person", ["left_at"], sqlite_where=HAS_LEFT, postgresql_where=HAS_LEFT
    )


def downgrade() -> None:
    op.drop_index("ix_org_person_left_at", table_name="org_person")
