"""Index appointments, acting orders and their approvals by time, for the auditors' list of permission changes."""

from __future__ import annotations

from alembic import op

revision = "20261226_1100"
down_revision = "20261226_0810"
branch_labels = None
depends_on = None

INDEXED = (
    ("org_holding", "recorded_at"),
    ("org_acting_order", "recorded_at"),
    ("second_person_request", "answered_at"),
)


def upgrade() -> None:
    for table, column in INDEXED:
        op.create_index(f"ix_{table}_{column}", table, [column])


def downgrade() -> None:
    for table, column in INDEXED:
        op.drop_index(f"ix_{table}_{column}", table_name=table)
