"""Record shortened comment periods, including those that an earlier release closed before their advertised date."""

from __future__ import annotations

import datetime as dt
import json
from contextlib import suppress

import sqlalchemy as sa
from alembic import op

revision = "20261231_0937"
down_revision = "20261231_0936"
branch_labels = None
depends_on = None

BIG = sa.BigInteger().with_variant(sa.Integer(), "sqlite")
MOMENT = sa.DateTime(timezone=True)
THAILAND = dt.timezone(dt.timedelta(hours=7))
END_OF_DAY = dt.time(23, 59, 59)
ROUNDS = sa.table(
    "plan_consultation",
    sa.column("id"),
    sa.column("process_instance_id"),
    sa.column("meeting_date", sa.Date()),
    sa.column("window_closes_at", MOMENT),
    sa.column("shortened_at", MOMENT),
)
INVITATION_STEPS = sa.text(
    "SELECT element_id, details FROM bpm_history WHERE instance_id = :run AND kind = 'task_completed'"
    " AND element_id IN ('plan_meeting', 'sign_invitation') ORDER BY seq"
)


def upgrade() -> None:
    op.add_column("plan_consultation", sa.Column("shortened_at", MOMENT, nullable=True))
    shortenings = op.create_table(
        "opinion_shortening",
        sa.Column("id", BIG, nullable=False),
        sa.Column("consultation_id", BIG, nullable=False),
        sa.Column("advertised_day", sa.Date(), nullable=False),
        sa.Column("last_day", sa.Date(), nullable=False),
        sa.Column("order_number", sa.Text(), nullable=True),
        sa.Column("order_date", sa.Date(), nullable=True),
        sa.Column("reason", sa.Text(), nullable=True),
        sa.Column("paper_id", BIG, nullable=True),
        sa.ForeignKeyConstraint(
            ["consultation_id"], ["plan_consultation.id"], name="fk_opinion_shortening_consultation_id"
        ),
        sa.PrimaryKeyConstraint("id", name="pk_opinion_shortening"),
    )
    op.create_index("ix_opinion_shortening_consultation_id", "opinion_shortening", ["consultation_id"])
    connection = op.get_bind()
    for row in connection.execute(sa.select(ROUNDS).where(ROUNDS.c.window_closes_at.is_not(None))).all():
        closed = row.window_closes_at.replace(tzinfo=row.window_closes_at.tzinfo or dt.UTC).astimezone(THAILAND)
        if closed.time() == END_OF_DAY:
            continue
        advertised = max(_advertised_days(connection, row.process_instance_id), default=row.meeting_date)
        if advertised is not None and closed.date() < advertised:
            days = {"advertised_day": advertised, "last_day": closed.date()}
            connection.execute(shortenings.insert().values(consultation_id=row.id, **days))
            connection.execute(ROUNDS.update().filter_by(id=row.id).values(shortened_at=ROUNDS.c.window_closes_at))


def downgrade() -> None:
    op.drop_table("opinion_shortening")
    op.drop_column("plan_consultation", "shortened_at")


def _advertised_days(connection: sa.Connection, instance_id: int | None) -> list[dt.date]:
    """Read the closing date of each invitation from the audit log, because closing early overwrote it."""
    signed = list[dt.date]()
    proposed = list[dt.date]()
    for element, details in connection.execute(INVITATION_STEPS, {"run": instance_id}):
        variables = json.loads(details).get("variables") or {}
        if element == "plan_meeting":
            day = variables.get("last_day") or variables.get("meeting_date")
            with suppress(ValueError):
                proposed = [dt.date.fromisoformat(str(day.get("$date") if isinstance(day, dict) else day))]
        else:
            signed += proposed if variables.get("outcome") != "return" else []
            proposed = []
    return signed or proposed  # an invitation also goes out when its signature is skipped
