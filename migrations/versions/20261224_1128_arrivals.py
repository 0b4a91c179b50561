"""Add the event queue for notifications of new tasks, and record when new holders of a position were notified."""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = "20261224_1128"
down_revision = "20261224_1116"
branch_labels = None
depends_on = None

BIG = sa.BigInteger().with_variant(sa.Integer(), "sqlite")
MOMENT = sa.DateTime(timezone=True)
LATER = sa.text("later_at IS NOT NULL")
UNREAD = sa.text("task_id IS NOT NULL AND read_at IS NULL")
TOGETHER = sa.text("gathered_at IS NOT NULL")
NEW = sa.text("welcomed_at IS NULL")
AUTHORITY = ("org_holding", "org_acting_order")


def upgrade() -> None:
    op.create_table(
        "arrival_event",
        sa.Column("id", BIG, nullable=False),
        sa.Column("instance_id", BIG, nullable=False),
        sa.Column("task_id", BIG, nullable=True),
        sa.Column("kind", sa.Text(), nullable=False),
        sa.Column("at", MOMENT, nullable=False),
        sa.Column("actor", sa.Text(), nullable=False),
        sa.Column("detail", sa.Text(), nullable=False),
        sa.Column("later_at", MOMENT, nullable=True),
        sa.PrimaryKeyConstraint("id", name="pk_arrival_event"),
    )
    _index("ix_arrival_event_later_at", "arrival_event", ["later_at", "id"], LATER)
    op.add_column("note_notification", sa.Column("task_id", BIG, nullable=True))
    op.add_column("note_notification", sa.Column("gathered_at", MOMENT, nullable=True))
    _index("ix_note_notification_task", "note_notification", ["task_id", "person_id"], UNREAD)
    _index("ix_note_notification_gathered", "note_notification", ["person_id", "gathered_at", "id"], TOGETHER)
    op.add_column("note_preference", sa.Column("new_tasks", sa.Text(), nullable=True))
    for table in AUTHORITY:
        op.add_column(table, sa.Column("welcomed_at", MOMENT, nullable=True))
        terms = sa.table(table, sa.column("valid_from", MOMENT), sa.column("welcomed_at", MOMENT))
        # People who were already in their positions need no notification of the waiting work.
        has_started = terms.c.valid_from <= sa.func.current_timestamp()
        op.execute(terms.update().where(has_started).values(welcomed_at=terms.c.valid_from))
        _index(f"ix_{table}_new", table, ["valid_from"], NEW)


def downgrade() -> None:
    for table in AUTHORITY:
        op.drop_index(f"ix_{table}_new", table_name=table)
        op.drop_column(table, "welcomed_at")
    op.drop_column("note_preference", "new_tasks")
    for name, column in (("gathered", "gathered_at"), ("task", "task_id")):
        op.drop_index(f"ix_note_notification_{name}", table_name="note_notification")
        op.drop_column("note_notification", column)
    op.drop_table("arrival_event")


def _index(name: str, table: str, columns: list[str], where: sa.TextClause) -> None:
    op.create_index(name, table, columns, sqlite_where=where, postgresql_where=where)
