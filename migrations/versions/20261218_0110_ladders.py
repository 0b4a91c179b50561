"""Add escalation policies, their automatic actions, and orders that change deadlines.

In table and column names, `ladder` is an escalation policy, `rung` a level, `deed` an action and `clock` a deadline.
"""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = "20261218_0110"
down_revision = "20261218_0100"
branch_labels = None
depends_on = None

BIG = sa.BigInteger().with_variant(sa.Integer(), "sqlite")
MOMENT = sa.DateTime(timezone=True)
OPEN = sa.text("ended_at IS NULL")
WAITING = sa.text("next_at IS NOT NULL")


def upgrade() -> None:
    op.create_table(
        "clock_ladder_revision",
        sa.Column("id", BIG, nullable=False),
        sa.Column("stamp", sa.Text(), nullable=False),
        sa.Column("at", MOMENT, nullable=False),
        sa.Column("actor", sa.Text(), nullable=False),
        sa.Column("capacity", sa.Text(), nullable=False),
        sa.Column("reason", sa.Text(), nullable=False),
        sa.PrimaryKeyConstraint("id", name="pk_clock_ladder_revision"),
        sa.UniqueConstraint("stamp", name="uq_clock_ladder_revision_stamp"),
    )
    op.create_table(
        "clock_ladder",
        sa.Column("id", BIG, nullable=False),
        sa.Column("revision_id", BIG, nullable=False),
        sa.Column("name", sa.Text(), nullable=False),
        sa.Column("version", sa.Integer(), nullable=False),
        sa.Column("title", sa.Text(), nullable=False),
        sa.Column("rungs", sa.Text(), nullable=False),
        sa.ForeignKeyConstraint(["revision_id"], ["clock_ladder_revision.id"], name="fk_clock_ladder_revision_id"),
        sa.PrimaryKeyConstraint("id", name="pk_clock_ladder"),
        sa.UniqueConstraint("name", "version", name="uq_clock_ladder_name_version"),
    )
    op.create_table(
        "clock_ladder_use",
        sa.Column("id", BIG, nullable=False),
        sa.Column("revision_id", BIG, nullable=False),
        sa.Column("process_id", sa.Text(), nullable=False),
        sa.Column("element_id", sa.Text(), nullable=False),
        sa.Column("role", sa.Text(), nullable=False),
        sa.Column("ladder", sa.Text(), nullable=False),
        sa.ForeignKeyConstraint(["revision_id"], ["clock_ladder_revision.id"], name="fk_clock_ladder_use_revision_id"),
        sa.PrimaryKeyConstraint("id", name="pk_clock_ladder_use"),
    )
    op.create_table(
        "clock_deed",
        sa.Column("id", BIG, nullable=False),
        sa.Column("clock_id", BIG, nullable=False),
        sa.Column("due", MOMENT, nullable=False),
        sa.Column("rung", sa.Integer(), nullable=False),
        sa.Column("deed", sa.Text(), nullable=False),
        sa.Column("value", sa.Text(), nullable=False),
        sa.Column("created_at", MOMENT, nullable=False),
        sa.Column("next_at", MOMENT, nullable=True),
        sa.Column("done_at", MOMENT, nullable=True),
        sa.Column("outcome", sa.Text(), nullable=False),
        sa.ForeignKeyConstraint(["clock_id"], ["clock_clock.id"], name="fk_clock_deed_clock_id"),
        sa.PrimaryKeyConstraint("id", name="pk_clock_deed"),
        sa.UniqueConstraint(
            "clock_id", "due", "rung", "deed", "value", name="uq_clock_deed_clock_id_due_rung_deed_value"
        ),
    )
    op.create_index(
        "ix_clock_deed_next_at", "clock_deed", ["next_at", "id"], sqlite_where=WAITING, postgresql_where=WAITING
    )
    op.create_table(
        "clock_order",
        sa.Column("id", BIG, nullable=False),
        sa.Column("clock_id", BIG, nullable=False),
        sa.Column("kind", sa.Text(), nullable=False),
        sa.Column("number", sa.Text(), nullable=False),
        sa.Column("dated", sa.Date(), nullable=False),
        sa.Column("authority", sa.Text(), nullable=False),
        sa.Column("reason", sa.Text(), nullable=False),
        sa.Column("old_due", MOMENT, nullable=False),
        sa.Column("due", MOMENT, nullable=True),
        sa.Column("recorded_at", MOMENT, nullable=False),
        sa.Column("recorded_by", sa.Text(), nullable=False),
        sa.Column("capacity", sa.Text(), nullable=False),
        sa.ForeignKeyConstraint(["clock_id"], ["clock_clock.id"], name="fk_clock_order_clock_id"),
        sa.PrimaryKeyConstraint("id", name="pk_clock_order"),
    )
    op.create_index("ix_clock_order_clock_id", "clock_order", ["clock_id"])
    op.add_column("clock_event", sa.Column("ladder", sa.Text(), nullable=True))
    _extend_clocks()


def _extend_clocks() -> None:
    """Add escalation columns to deadlines, and fill in each deadline's role and the highest level in its history."""
    op.add_column("clock_clock", sa.Column("role", sa.Text(), nullable=False, server_default=""))
    op.add_column("clock_clock", sa.Column("ladder", sa.Text(), nullable=False, server_default=""))
    op.add_column("clock_clock", sa.Column("laddered_since", MOMENT, nullable=True))
    op.add_column("clock_clock", sa.Column("climbed", sa.Integer(), nullable=True))
    op.add_column("clock_clock", sa.Column("paused_on", sa.Date(), nullable=True))
    first_role = "split_part(groups, '@', 1)"
    if op.get_bind().dialect.name == "sqlite":
        first_role = "substr(groups, 1, instr(groups, '@') - 1)"
    op.execute(sa.text(f"UPDATE clock_clock SET role = {first_role} WHERE groups LIKE '%@%'"))  # noqa: S608 (our own words)
    op.execute(
        "UPDATE clock_clock SET climbed = (SELECT max(rung) FROM clock_event "
        "WHERE clock_id = clock_clock.id AND kind = 'rung' AND clock_event.due = clock_clock.due)"
    )
    op.create_index(
        "ix_clock_clock_step",
        "clock_clock",
        ["process_id", "element_id", "role"],
        sqlite_where=OPEN,
        postgresql_where=OPEN,
    )


def downgrade() -> None:
    op.drop_index("ix_clock_clock_step", table_name="clock_clock")
    for column in ("paused_on", "climbed", "laddered_since", "ladder", "role"):
        op.drop_column("clock_clock", column)
    op.drop_column("clock_event", "ladder")
    op.drop_index("ix_clock_order_clock_id", table_name="clock_order")
    op.drop_table("clock_order")
    op.drop_index("ix_clock_deed_next_at", table_name="clock_deed")
    op.drop_table("clock_deed")
    op.drop_table("clock_ladder_use")
    op.drop_table("clock_ladder")
    op.drop_table("clock_ladder_revision")
