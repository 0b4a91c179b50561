"""Protect a plan-level file that was uploaded after sealing, once the plan has advanced with that file."""

from __future__ import annotations

from alembic import op

revision = "20261226_0110"
down_revision = "20261225_2310"
branch_labels = None
depends_on = None

# The events that advance a plan. Each SQL fragment ends with the column that holds the event's time.
ACTS = (
    "plan_document WHERE id = OLD.document_id AND submitted_at",
    "plan_sending WHERE document_id = OLD.document_id AND at",
    "plan_decision WHERE document_id = OLD.document_id AND edition_number IS NOT NULL AND at",
    "plan_step WHERE document_id = OLD.document_id AND element_id = 'sign_invitation' AND state = 'done' AND done_at",
)
ANY_ACT = " OR ".join(f"EXISTS (SELECT 1 FROM {event} >= OLD.uploaded_at)" for event in ACTS)  # noqa: S608 (constants)
WENT_ON = f"OLD.edition_id IS NULL AND ({ANY_ACT})"
WORDS = "files that were before a body do not change"


def upgrade() -> None:
    if op.get_bind().dialect.name == "sqlite":
        for operation in ("UPDATE", "DELETE"):
            op.execute(
                f"CREATE TRIGGER plan_file_late_no_{operation.lower()} BEFORE {operation} ON plan_file WHEN {WENT_ON} "
                f"BEGIN SELECT RAISE(ABORT, '{WORDS}'); END"
            )
        return
    op.execute(
        "CREATE FUNCTION plan_late_files_stay() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN "
        f"IF {WENT_ON} THEN RAISE EXCEPTION '{WORDS}'; END IF; "
        "IF TG_OP = 'DELETE' THEN RETURN OLD; END IF; RETURN NEW; END $$"
    )
    op.execute(
        "CREATE TRIGGER plan_file_late_guard BEFORE UPDATE OR DELETE ON plan_file "
        "FOR EACH ROW EXECUTE FUNCTION plan_late_files_stay()"
    )


def downgrade() -> None:
    if op.get_bind().dialect.name == "sqlite":
        op.execute("DROP TRIGGER plan_file_late_no_update")
        op.execute("DROP TRIGGER plan_file_late_no_delete")
    else:
        op.execute("DROP TRIGGER plan_file_late_guard ON plan_file")
        op.execute("DROP FUNCTION plan_late_files_stay()")
