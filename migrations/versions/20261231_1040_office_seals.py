"""Store seal certificates, operators' key changes, and the signatures and earlier renderings of plan books."""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = "20261231_1040"
down_revision = "20261231_1038"
branch_labels = None
depends_on = None

BIG = sa.BigInteger().with_variant(sa.Integer(), "sqlite")
APPEND_ONLY = ("seal_key_change", "paper_earlier_book")
MOMENT = sa.DateTime(timezone=True)


def upgrade() -> None:
    op.create_table(
        "seal_certificate",
        *(sa.Column(name, sa.Text(), nullable=False) for name in ("fingerprint", "unit", "pem", "subject")),
        *(sa.Column(name, MOMENT, nullable=False) for name in ("valid_from", "valid_until", "registered_at")),
        *(sa.Column(name, MOMENT) for name in ("replaced_at", "withdrawn_at")),
        sa.Column("request_id", BIG),
        sa.PrimaryKeyConstraint("fingerprint", "unit", name=op.f("pk_seal_certificate")),
    )
    op.create_index("ix_seal_certificate_unit", "seal_certificate", ["unit"])
    op.add_column("paper_book", sa.Column("signature_id", BIG))
    op.create_table(
        "seal_key_change",
        sa.Column("id", BIG, nullable=False),
        *(sa.Column(name, sa.Text(), nullable=False) for name in ("state", "fingerprint", "actor", "capacity")),
        sa.Column("at", MOMENT, nullable=False),
        sa.PrimaryKeyConstraint("id", name="pk_seal_key_change"),
    )
    op.create_table(
        "paper_earlier_book",
        *(sa.Column(name, BIG, nullable=False) for name in ("id", "file_id")),
        *(sa.Column(name, sa.Text(), nullable=False) for name in ("pdf_sha256", "docx_sha256")),
        *(sa.Column(name, sa.LargeBinary(), nullable=False) for name in ("pdf", "docx")),
        sa.Column("at", MOMENT, nullable=False),
        sa.ForeignKeyConstraint(["file_id"], ["plan_file.id"], name="fk_paper_earlier_book_file_id"),
        sa.PrimaryKeyConstraint("id", name="pk_paper_earlier_book"),
    )
    op.create_index("ix_paper_earlier_book_file_id", "paper_earlier_book", ["file_id"])
    is_sqlite = op.get_bind().dialect.name == "sqlite"
    for table in APPEND_ONLY:
        for event in ("UPDATE", "DELETE") if is_sqlite else ("UPDATE OR DELETE OR TRUNCATE",):
            name = f"no_{event.lower()}" if is_sqlite else "guard"
            refusal = f"BEGIN SELECT RAISE(ABORT, '{table} is append-only'); END"
            body = refusal if is_sqlite else "FOR EACH STATEMENT EXECUTE FUNCTION plan_is_append_only()"
            op.execute(f"CREATE TRIGGER {table}_{name} BEFORE {event} ON {table} {body}")


def downgrade() -> None:
    for table in APPEND_ONLY:
        op.drop_table(table)
    op.drop_column("paper_book", "signature_id")
    op.drop_table("seal_certificate")
