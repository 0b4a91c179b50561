"""Index the audit log for search, and record account actions, audit verifications and audit exports."""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = "20261226_0120"
down_revision = "20261226_0520"
branch_labels = None
depends_on = None
tables = "both"

BIG = sa.BigInteger().with_variant(sa.Integer(), "sqlite")
MOMENT = sa.DateTime(timezone=True)
BY_PEOPLE = sa.text("actor <> 'system'")
NO_ROUTINE = sa.text("kind <> 'element_entered' AND kind <> 'task_created'")
KEPT = "id, person_id, kind, actor, approved_by, at"
WORDS = "web_account_act is append-only"


def upgrade(*, engine: bool = True, product: bool = True) -> None:
    if engine:
        op.create_index(
            "ix_bpm_history_kind_at",
            "bpm_history",
            ["kind", "at"],
            sqlite_where=NO_ROUTINE,
            postgresql_where=NO_ROUTINE,
        )
        op.create_index(
            "ix_bpm_history_actor_at",
            "bpm_history",
            ["actor", "at"],
            sqlite_where=BY_PEOPLE,
            postgresql_where=BY_PEOPLE,
        )
    if not product:
        return
    op.create_table(
        "web_audit_run",
        sa.Column("id", BIG, nullable=False),
        sa.Column("kind", sa.Text(), nullable=False),
        sa.Column("person_id", sa.Text(), nullable=False),
        sa.Column("started_at", MOMENT, nullable=False),
        sa.Column("seen_at", MOMENT, nullable=False),
        sa.Column("ended_at", MOMENT, nullable=True),
        sa.Column("done", BIG, nullable=False),
        sa.Column("total", BIG, nullable=False),
        sa.Column("result", sa.Text(), nullable=False),
        sa.PrimaryKeyConstraint("id", name="pk_web_audit_run"),
    )
    op.create_index("ix_web_audit_run_kind_id", "web_audit_run", ["kind", "id"])
    op.create_table(
        "web_account_act",
        sa.Column("id", BIG, nullable=False),
        sa.Column("person_id", sa.String(64), nullable=False),
        sa.Column("kind", sa.String(20), nullable=False),
        sa.Column("actor", sa.String(64), nullable=False),
        sa.Column("approved_by", sa.String(64), nullable=False),
        sa.Column("operator", sa.Text(), nullable=False),
        sa.Column("reason", sa.Text(), nullable=False),
        sa.Column("at", MOMENT, nullable=False),
        sa.PrimaryKeyConstraint("id", name="pk_web_account_act"),
    )
    for column in ("person_id", "actor", "approved_by", "at"):
        op.create_index(f"ix_web_account_act_{column}", "web_account_act", [column])
    _guard()


def _guard() -> None:
    """Make `web_account_act` append-only, except for the text columns that anonymisation may change."""
    if op.get_bind().dialect.name == "sqlite":
        for name, operation in (("update", f"UPDATE OF {KEPT}"), ("delete", "DELETE")):
            op.execute(
                f"CREATE TRIGGER web_account_act_no_{name} BEFORE {operation} ON web_account_act "
                f"BEGIN SELECT RAISE(ABORT, '{WORDS}'); END"
            )
        return
    op.execute(
        "CREATE FUNCTION web_account_acts_stay() RETURNS trigger LANGUAGE plpgsql AS $$ "
        f"BEGIN RAISE EXCEPTION '{WORDS}'; END $$"
    )
    op.execute(
        f"CREATE TRIGGER web_account_act_guard BEFORE UPDATE OF {KEPT} OR DELETE OR TRUNCATE ON web_account_act "
        "FOR EACH STATEMENT EXECUTE FUNCTION web_account_acts_stay()"
    )


def downgrade() -> None:
    op.drop_table("web_account_act")
    if op.get_bind().dialect.name == "postgresql":
        op.execute("DROP FUNCTION web_account_acts_stay()")
    op.drop_table("web_audit_run")
    op.drop_index("ix_bpm_history_actor_at", table_name="bpm_history")
    op.drop_index("ix_bpm_history_kind_at", table_name="bpm_history")
    # The previous release cannot display some of these.
    op.execute("DELETE FROM note_delivery WHERE kind = 'way_in'")
    op.execute("DELETE FROM note_notification WHERE kind = 'way_in'")
