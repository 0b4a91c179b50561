"""Store a typed command with its old and new values in change requests. Existing rows keep their form data."""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = "20261231_0936"
down_revision = "20261231_0935"
branch_labels = None
depends_on = None

_DEFAULTS = {"kind": "", "differences": "[]", "answered_capacity": ""}


def upgrade() -> None:
    for name, default in _DEFAULTS.items():
        op.add_column("second_person_request", sa.Column(name, sa.Text(), nullable=False, server_default=default))
    with op.batch_alter_table("second_person_request") as table:
        for name in _DEFAULTS:
            table.alter_column(name, server_default=None)


def downgrade() -> None:
    # Earlier releases can neither read nor apply a command.
    op.execute("UPDATE second_person_request SET state = 'outdated' WHERE kind <> '' AND state = 'waiting'")
    op.execute("""UPDATE second_person_request SET sent = '["", {}, {}]' WHERE kind <> ''""")
    for name in _DEFAULTS:
        op.drop_column("second_person_request", name)
