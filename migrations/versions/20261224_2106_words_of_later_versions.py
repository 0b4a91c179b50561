"""On downgrade, delete or replace the stored values that earlier releases cannot read."""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import contextmanager

import sqlalchemy as sa
from alembic import op

revision = "20261224_2106"
down_revision = "20261224_2042"
branch_labels = None
depends_on = None

OF_MESSAGES = "kind IN ('new_task', 'left_out', 'acted_for', 'invitation', 'new_password')"
OF_DISTRICTS = "position IN (SELECT code FROM org_position WHERE role = 'district_office')"
# The rows to delete, as (table, condition).
TAKEN_OUT = (
    ("note_delivery", OF_MESSAGES),
    ("note_notification", OF_MESSAGES),
    ("org_holding", OF_DISTRICTS),
    ("org_acting_order", OF_DISTRICTS),
    ("org_position", "role = 'district_office'"),
    ("repair_request", "plan LIKE '%leave_out%'"),
)
# The values to replace, as (table, column, later value, earlier value).
SAID_OTHERWISE = (
    ("web_session", "end_reason", "identity_removed", "by_owner"),
    ("clock_event", "kind", "reopened", "begun_again"),
    ("clock_event", "kind", "remarked", "explained"),
)


def upgrade() -> None:
    """Change nothing, because the new values are written only by users' actions."""


def downgrade() -> None:
    for name, condition in TAKEN_OUT:
        with _open_to_changes(name):
            op.execute(sa.delete(sa.table(name)).where(sa.text(condition)))
    for name, column, later, earlier in SAID_OTHERWISE:
        table = sa.table(name, sa.column(column))
        with _open_to_changes(name):
            op.execute(sa.update(table).where(table.c[column] == later).values({column: earlier}))


@contextmanager
def _open_to_changes(table: str) -> Iterator[None]:
    """Disable a table's triggers temporarily, so that a downgrade can change protected rows."""
    if op.get_bind().dialect.name != "sqlite":
        op.execute(f"ALTER TABLE {table} DISABLE TRIGGER USER")
        yield
        op.execute(f"ALTER TABLE {table} ENABLE TRIGGER USER")
        return
    query = sa.text("SELECT name, sql FROM sqlite_master WHERE type = 'trigger' AND tbl_name = :table")
    triggers = op.get_bind().execute(query, {"table": table}).all()
    for name, _sql in triggers:
        op.execute(f"DROP TRIGGER {name}")
    yield
    for _name, sql in triggers:
        op.get_bind().exec_driver_sql(sql)
