"""Seal editions when they are submitted for a decision, and record each submission in `plan_sending`.

Existing editions do not change: a draft remains a draft until it is submitted again.
"""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = "20261224_1640"
down_revision = "20261224_1622"
branch_labels = None
depends_on = None

MOMENT = sa.DateTime(timezone=True)
# The columns of a sealed edition that must not change.
KEPT = (
    "document_id",
    "number",
    "note",
    "hash",
    "created_at",
    "created_by",
    "capacity",
    "changed_at",
    "sealed_at",
)
WORDS = "a sealed edition does not change"
SENT_WITH = (
    "OLD.edition_id IS NULL AND EXISTS (SELECT 1 FROM plan_edition "
    "WHERE document_id = OLD.document_id AND sealed_at >= OLD.uploaded_at)"
)
SENT_WORDS = "files that were sent with an edition do not change"


def upgrade() -> None:
    op.add_column("plan_edition", sa.Column("changed_at", MOMENT, nullable=True))
    op.add_column("plan_edition", sa.Column("sealed_at", MOMENT, nullable=True))
    op.create_table(
        "plan_sending",
        sa.Column("id", sa.BigInteger().with_variant(sa.Integer(), "sqlite"), nullable=False),
        sa.Column("document_id", sa.BigInteger().with_variant(sa.Integer(), "sqlite"), nullable=False),
        sa.Column("edition_number", sa.Integer(), nullable=False),
        sa.Column("edition_hash", sa.Text(), nullable=False),
        sa.Column("process_id", sa.Text(), nullable=False),
        sa.Column("element_id", sa.Text(), nullable=False),
        sa.Column("missing", sa.Text(), nullable=False),
        sa.Column("reason", sa.Text(), nullable=False),
        sa.Column("answers", sa.BigInteger().with_variant(sa.Integer(), "sqlite"), nullable=True),
        sa.Column("actor", sa.Text(), nullable=False),
        sa.Column("capacity", sa.Text(), nullable=False),
        sa.Column("at", MOMENT, nullable=False),
        sa.ForeignKeyConstraint(["document_id"], ["plan_document.id"], name="fk_plan_sending_document_id"),
        sa.ForeignKeyConstraint(["answers"], ["plan_decision.id"], name="fk_plan_sending_answers"),
        sa.PrimaryKeyConstraint("id", name="pk_plan_sending"),
    )
    op.create_index("ix_plan_sending_document_id", "plan_sending", ["document_id"], unique=False)
    if op.get_bind().dialect.name == "sqlite":
        _guard_sqlite()
    else:
        _guard_postgresql()


def _guard_sqlite() -> None:
    """Create the SQLite triggers that protect submissions, sealed editions and the files submitted with them."""
    for operation in ("UPDATE", "DELETE"):
        op.execute(
            f"CREATE TRIGGER plan_sending_no_{operation.lower()} BEFORE {operation} ON plan_sending "
            "BEGIN SELECT RAISE(ABORT, 'plan_sending is append-only'); END"
        )
        op.execute(
            f"CREATE TRIGGER plan_file_sent_no_{operation.lower()} BEFORE {operation} ON plan_file WHEN {SENT_WITH} "
            f"BEGIN SELECT RAISE(ABORT, '{SENT_WORDS}'); END"
        )
    changed = " OR ".join(f"NEW.{name} IS NOT OLD.{name}" for name in KEPT)
    op.execute(
        "CREATE TRIGGER plan_edition_sealed_no_update BEFORE UPDATE ON plan_edition "
        f"WHEN OLD.state <> 'draft' AND (NEW.state = 'draft' OR {changed}) "
        f"BEGIN SELECT RAISE(ABORT, '{WORDS}'); END"
    )
    op.execute(
        "CREATE TRIGGER plan_edition_sealed_no_delete BEFORE DELETE ON plan_edition WHEN OLD.state <> 'draft' "
        f"BEGIN SELECT RAISE(ABORT, '{WORDS}'); END"
    )


def _guard_postgresql() -> None:
    """Create the PostgreSQL triggers that protect submissions, sealed editions and the files submitted with them."""
    op.execute(
        "CREATE TRIGGER plan_sending_guard BEFORE UPDATE OR DELETE OR TRUNCATE ON plan_sending "
        "FOR EACH STATEMENT EXECUTE FUNCTION plan_is_append_only()"
    )
    changed = " OR ".join(f"NEW.{name} IS DISTINCT FROM OLD.{name}" for name in KEPT)
    op.execute(
        "CREATE FUNCTION plan_sealed_edition_stays() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN "
        "IF OLD.state = 'draft' THEN IF TG_OP = 'DELETE' THEN RETURN OLD; END IF; RETURN NEW; END IF; "
        f"IF TG_OP = 'DELETE' THEN RAISE EXCEPTION '{WORDS}'; END IF; "
        f"IF NEW.state = 'draft' OR {changed} THEN RAISE EXCEPTION '{WORDS}'; END IF; "
        "RETURN NEW; END $$"
    )
    op.execute(
        "CREATE TRIGGER plan_edition_sealed_guard BEFORE UPDATE OR DELETE ON plan_edition "
        "FOR EACH ROW EXECUTE FUNCTION plan_sealed_edition_stays()"
    )
    op.execute(
        "CREATE FUNCTION plan_sent_files_stay() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN "
        f"IF {SENT_WITH} THEN RAISE EXCEPTION '{SENT_WORDS}'; END IF; "
        "IF TG_OP = 'DELETE' THEN RETURN OLD; END IF; RETURN NEW; END $$"
    )
    op.execute(
        "CREATE TRIGGER plan_file_sent_guard BEFORE UPDATE OR DELETE ON plan_file "
        "FOR EACH ROW EXECUTE FUNCTION plan_sent_files_stay()"
    )


def downgrade() -> None:
    if op.get_bind().dialect.name == "sqlite":
        for name in ("plan_edition_sealed_no_update", "plan_edition_sealed_no_delete"):
            op.execute(f"DROP TRIGGER {name}")
        for name in ("plan_file_sent_no_update", "plan_file_sent_no_delete"):
            op.execute(f"DROP TRIGGER {name}")
    else:
        op.execute("DROP TRIGGER plan_edition_sealed_guard ON plan_edition")
        op.execute("DROP FUNCTION plan_sealed_edition_stays()")
        op.execute("DROP TRIGGER plan_file_sent_guard ON plan_file")
        op.execute("DROP FUNCTION plan_sent_files_stay()")
    op.drop_index("ix_plan_sending_document_id", table_name="plan_sending")
    op.drop_table("plan_sending")
    op.drop_column("plan_edition", "sealed_at")
    op.drop_column("plan_edition", "changed_at")
