"""Add a tenant to process instances and messages."""

from __future__ import annotations

import json

import sqlalchemy as sa
from alembic import op

revision = "20261231_1020"
down_revision = "20261231_1015"
branch_labels = None
depends_on = None
tables = "engine"

_INSTANCES = "bpm_process_instance"
_STARTS = sa.text(
    "SELECT i.id, i.parent_id, i.business_key, p.tenant AS inherited, h.details FROM bpm_process_instance i"
    " LEFT JOIN bpm_process_instance p ON p.id = i.parent_id"
    " LEFT JOIN bpm_history h ON h.instance_id = i.id AND h.seq = 1"
    " WHERE i.id > :after ORDER BY i.id LIMIT 500"
)
_ASSIGN = sa.text("UPDATE bpm_process_instance SET tenant = :tenant WHERE id = :id")


def upgrade() -> None:
    op.add_column(_INSTANCES, sa.Column("tenant", sa.Text(), nullable=True))
    op.add_column(_INSTANCES, sa.Column("isolated", sa.Boolean(), nullable=False, server_default=sa.false()))
    op.add_column("bpm_message", sa.Column("tenant", sa.Text(), nullable=False, server_default=""))
    op.create_index("ix_bpm_process_instance_tenant", _INSTANCES, ["tenant", "id"])
    _index_message_ids("tenant")
    _assign_units(op.get_bind())


def downgrade() -> None:
    op.execute("UPDATE bpm_message SET state = 'expired' WHERE tenant <> '' AND state = 'buffered'")
    op.execute("UPDATE bpm_message SET message_id = NULL WHERE tenant <> ''")
    _index_message_ids()
    op.drop_index("ix_bpm_process_instance_tenant", _INSTANCES)
    op.drop_column("bpm_message", "tenant")
    op.drop_column(_INSTANCES, "isolated")
    op.drop_column(_INSTANCES, "tenant")


def _index_message_ids(*extra_columns: str) -> None:
    """Rebuild the unique index of message IDs with the extra columns at the end."""
    name = "uq_bpm_message_message_id"
    has_message_id = sa.text("message_id IS NOT NULL")
    columns = ["name", "correlation_key", "message_id", *extra_columns]
    op.drop_index(name, "bpm_message")
    op.create_index(
        name, "bpm_message", columns, unique=True, sqlite_where=has_message_id, postgresql_where=has_message_id
    )


def _assign_units(connection: sa.Connection) -> None:
    """Give each instance the unit it was started for, or else its parent's unit, or else the nation."""
    if not sa.inspect(connection).has_table("org_unit"):
        return
    units = set(connection.scalars(sa.text("SELECT code FROM org_unit")))
    last_id = 0
    while units and (rows := connection.execute(_STARTS, {"after": last_id}).all()):
        tenants: dict[int, str] = {}
        for row in rows:
            named_units = (_unit_in(row.details), (row.business_key or "").partition("/")[2])
            candidates = (*named_units, tenants.get(row.parent_id), row.inherited)
            tenants[row.id] = next((code for code in candidates if code and code in units), "TH")
        connection.execute(_ASSIGN, [{"id": instance_id, "tenant": unit} for instance_id, unit in tenants.items()])
        last_id = rows[-1].id


def _unit_in(details: str) -> str | None:
    """Return the `unit` variable from the details of an instance's first audit entry, if it has one."""
    try:
        return str(json.loads(details)["variables"]["unit"])
    except (KeyError, TypeError, ValueError):
        return None
