"""Add a sort key that puts people in Thai dictionary order, ignoring their titles."""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = "20261224_1351"
down_revision = "20261224_1350"
branch_labels = None
depends_on = None

CHUNK = 1_000


def upgrade() -> None:
    op.add_column("org_person", sa.Column("name_order", sa.Text(), nullable=False, server_default=""))
    connection = op.get_bind()
    people = connection.execute(sa.text("SELECT id, name FROM org_person")).all()
    keys = [{"person": row.id, "key": _name_order(row.name)} for row in people]
    for start in range(0, len(keys), CHUNK):
        update = sa.text("UPDATE org_person SET name_order = :key WHERE id = :person")
        connection.execute(update, keys[start : start + CHUNK])
    op.create_index("ix_org_person_name_order", "org_person", ["name_order", "id"])


def downgrade() -> None:
    op.drop_index("ix_org_person_name_order", table_name="org_person")
    op.drop_column("org_person", "name_order")


def _name_order(name: str) -> str:
    # The keys must match the running release. The import is late because a host may have its own `workflows`.
    from saanphaen.workflows.core.names.name_order import name_order

    return name_order(name)
