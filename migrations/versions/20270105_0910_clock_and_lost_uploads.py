"""Add the latest time that the installation has seen, and the append-only log of the operator's confirmations."""

from __future__ import annotations

import datetime as dt

import sqlalchemy as sa
from alembic import op

from saanphaen.engine import SystemClock, UtcDateTime

revision = "20270105_0910"
down_revision = "20270105_0900"
branch_labels = None
depends_on = None

# The columns in which earlier releases stored the current time, and never a planned one.
TIMES_SEEN = {
    "bpm_anchor": "at",
    "bpm_deployment": "at",
    "bpm_history": "at",
    "note_notification": "created_at",
    "web_account": "created_at",
    "web_session": "last_seen_at",
    "web_worker": "seen_at",
}


def upgrade() -> None:
    clock = op.create_table(
        "web_clock",
        sa.Column("id", sa.Integer(), autoincrement=False, nullable=False),
        sa.Column("latest_at", UtcDateTime(), nullable=False),
        sa.Column("jumped_to", UtcDateTime(), nullable=True),
        sa.PrimaryKeyConstraint("id", name=op.f("pk_web_clock")),
    )
    op.bulk_insert(clock, [{"id": 1, "latest_at": _latest_stored_time() or SystemClock().now()}])
    op.create_table(
        "web_operator_action",
        sa.Column("id", sa.BigInteger().with_variant(sa.Integer(), "sqlite"), nullable=False),
        sa.Column("at", sa.DateTime(timezone=True), nullable=False),
        sa.Column("kind", sa.Text(), nullable=False),
        sa.Column("subject", sa.Text(), nullable=False),
        sa.Column("operator", sa.Text(), nullable=False),
        sa.Column("reason", sa.Text(), nullable=False),
        sa.PrimaryKeyConstraint("id", name=op.f("pk_web_operator_action")),
    )
    _make_log_append_only()


def downgrade() -> None:
    op.drop_table("web_operator_action")
    op.drop_table("web_clock")


def _latest_stored_time() -> dt.datetime | None:
    queries = (
        sa.select(sa.func.max(sa.column(column, UtcDateTime()))).select_from(sa.table(table))
        for table, column in TIMES_SEEN.items()
    )
    times: list[dt.datetime | None] = [op.get_bind().scalar(query) for query in queries]
    return max(filter(None, times), default=None)


def _make_log_append_only() -> None:
    if op.get_bind().dialect.name == "sqlite":
        for change in ("update", "delete"):
            op.execute(
                f"CREATE TRIGGER web_operator_action_no_{change} BEFORE {change.upper()} ON web_operator_action "
                "BEGIN SELECT RAISE(ABORT, 'web_operator_action is append-only'); END"
            )
        return
    op.execute(
        "CREATE TRIGGER web_operator_action_guard BEFORE UPDATE OR DELETE OR TRUNCATE ON web_operator_action "
        "FOR EACH STATEMENT EXECUTE FUNCTION privacy_ledger_stays()"
    )
