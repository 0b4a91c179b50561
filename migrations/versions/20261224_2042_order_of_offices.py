"""Add a sort key that puts offices in Thai dictionary order."""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = "20261224_2042"
down_revision = "20261224_2033"
branch_labels = None
depends_on = None

CHUNK = 1_000


def upgrade() -> None:
    op.add_column("org_unit", sa.Column("name_order", sa.Text(), nullable=False, server_default=""))
    connection = op.get_bind()
    units = connection.execute(sa.text("SELECT code, name_th FROM org_unit")).all()
    keys = [{"unit": row.code, "key": _name_order(row.name_th)} for row in units]
    for start in range(0, len(keys), CHUNK):
        update = sa.text("UPDATE org_unit SET name_order = :key WHERE code = :unit")
        connection.execute(update, keys[start : start + CHUNK])


def downgrade() -> None:
    op.drop_column("org_unit", "name_order")


def _name_order(name: str) -> str:
    # The keys must match the running release. The import is late because a host may have its own `workflows`.
    from saanphaen.workflows.core.names.name_order import name_order

    return name_order(name)
