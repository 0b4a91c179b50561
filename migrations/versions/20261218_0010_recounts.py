"""Add working hours, unannounced holidays, deadline periods, and recalculations after a calendar change."""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = "20261218_0010"
down_revision = "20261126_0900"
branch_labels = None
depends_on = None

BIG = sa.BigInteger().with_variant(sa.Integer(), "sqlite")
MOMENT = sa.DateTime(timezone=True)
COUNTED = sa.text("period IS NOT NULL AND ended_at IS NULL")
UNFINISHED = sa.text("next_at IS NOT NULL")
# Royal Ploughing Day is always in May, but its date is chosen each year.
AWAITED = """
    INSERT INTO cal_holiday (date, until, area, name, kind, added_in)
    SELECT {first}, {last}, 'TH', 'วันพืชมงคล', 'awaited', (SELECT min(id) FROM cal_revision)
    WHERE EXISTS (SELECT 1 FROM cal_revision)
      AND NOT EXISTS (
        SELECT 1 FROM cal_holiday
        WHERE withdrawn_in IS NULL AND name = 'วันพืชมงคล' AND date BETWEEN {first} AND {last}
      )
"""
# A due date that was never moved equals the start day plus the period in the diagram.
COUNTED_SO_FAR = """
    UPDATE clock_clock SET period = rule, period_from = {day}
    WHERE (rule LIKE 'working-days:%' OR rule LIKE 'calendar-days:%')
      AND NOT EXISTS (SELECT 1 FROM clock_event WHERE clock_id = clock_clock.id AND kind = 'moved')
"""


def upgrade() -> None:
    op.add_column("cal_holiday", sa.Column("until", sa.Date(), nullable=True))
    op.create_table(
        "cal_hours",
        sa.Column("id", BIG, nullable=False),
        sa.Column("area", sa.Text(), nullable=False),
        sa.Column("valid_from", sa.Date(), nullable=False),
        sa.Column("opens", sa.Time(), nullable=False),
        sa.Column("closes", sa.Time(), nullable=False),
        sa.Column("due_at", sa.Time(), nullable=False),
        sa.Column("added_in", BIG, nullable=False),
        sa.Column("withdrawn_in", BIG, nullable=True),
        sa.ForeignKeyConstraint(["added_in"], ["cal_revision.id"], name="fk_cal_hours_added_in"),
        sa.ForeignKeyConstraint(["withdrawn_in"], ["cal_revision.id"], name="fk_cal_hours_withdrawn_in"),
        sa.PrimaryKeyConstraint("id", name="pk_cal_hours"),
    )
    op.add_column("clock_clock", sa.Column("period", sa.Text(), nullable=True))
    op.add_column("clock_clock", sa.Column("period_from", sa.Date(), nullable=True))
    sqlite = op.get_bind().dialect.name == "sqlite"
    op.execute(
        COUNTED_SO_FAR.format(
            day="date(started_at, '+7 hours')" if sqlite else "(started_at AT TIME ZONE 'Asia/Bangkok')::date"
        )
    )
    op.create_index("ix_clock_clock_counted", "clock_clock", ["id"], sqlite_where=COUNTED, postgresql_where=COUNTED)
    for year in range(2027, 2033):
        first, last = (f"{'' if sqlite else 'DATE '}'{year}-05-{day}'" for day in ("01", "31"))
        op.execute(AWAITED.format(first=first, last=last))
    op.create_table(
        "recount_run",
        sa.Column("id", BIG, nullable=False),
        sa.Column("revision_id", BIG, nullable=False),
        sa.Column("at", MOMENT, nullable=False),
        sa.Column("total", sa.Integer(), nullable=False),
        sa.Column("seen", sa.Integer(), nullable=False),
        sa.Column("moved", sa.Integer(), nullable=False),
        sa.Column("upto", BIG, nullable=False),
        sa.Column("next_at", MOMENT, nullable=True),
        sa.Column("ended_at", MOMENT, nullable=True),
        sa.ForeignKeyConstraint(["revision_id"], ["cal_revision.id"], name="fk_recount_run_revision_id"),
        sa.PrimaryKeyConstraint("id", name="pk_recount_run"),
        sa.UniqueConstraint("revision_id", name="uq_recount_run_revision_id"),
    )
    op.create_index(
        "ix_recount_run_next_at", "recount_run", ["next_at"], sqlite_where=UNFINISHED, postgresql_where=UNFINISHED
    )
    op.create_table(
        "recount_clock",
        sa.Column("recount_id", BIG, nullable=False),
        sa.Column("clock_id", BIG, nullable=False),
        sa.Column("old_due", MOMENT, nullable=False),
        sa.Column("due", MOMENT, nullable=False),
        sa.ForeignKeyConstraint(["recount_id"], ["recount_run.id"], name="fk_recount_clock_recount_id"),
        sa.ForeignKeyConstraint(["clock_id"], ["clock_clock.id"], name="fk_recount_clock_clock_id"),
        sa.PrimaryKeyConstraint("recount_id", "clock_id", name="pk_recount_clock"),
    )


def downgrade() -> None:
    op.drop_table("recount_clock")
    op.drop_index("ix_recount_run_next_at", table_name="recount_run")
    op.drop_table("recount_run")
    op.execute("DELETE FROM cal_holiday WHERE kind = 'awaited'")
    op.drop_index("ix_clock_clock_counted", table_name="clock_clock")
    op.drop_column("clock_clock", "period_from")
    op.drop_column("clock_clock", "period")
    op.drop_table("cal_hours")
    op.drop_column("cal_holiday", "until")
