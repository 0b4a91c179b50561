"""Store generated official letters and letterheads, and add letter texts and a last valid year to templates."""

from __future__ import annotations

from typing import Any

import sqlalchemy as sa
from alembic import op

revision = "20261230_0950"
down_revision = "20261230_0940"
branch_labels = None
depends_on = None

BIG = sa.BigInteger().with_variant(sa.Integer(), "sqlite")
# The append-only tables.
KEPT = ("paper_letter", "paper_letterhead")


def _of(kind: sa.types.TypeEngine[Any], names: str) -> list[sa.Column[Any]]:
    """Return a NOT NULL column of the type for each space-separated name."""
    return [sa.Column(name, kind, nullable=False) for name in names.split()]


def upgrade() -> None:
    op.add_column("paper_template", sa.Column("letters", sa.Text(), nullable=False, server_default=""))
    op.add_column("paper_template", sa.Column("to_year", sa.Integer(), nullable=True))
    op.create_table(
        "paper_letterhead",
        *_of(BIG, "id"),
        *_of(sa.Text(), "unit address prefix owner contact signer post actor capacity"),
        *_of(sa.DateTime(timezone=True), "at"),
        *_of(sa.LargeBinary(), "emblem"),
        sa.PrimaryKeyConstraint("id", name="pk_paper_letterhead"),
    )
    op.create_index("ix_paper_letterhead_unit", "paper_letterhead", ["unit"])
    op.create_table(
        "paper_letter",
        *_of(BIG, "id document_id letterhead"),
        *_of(sa.Text(), "task_id kind mark version pdf_sha256 docx_sha256 actor capacity"),
        *_of(sa.DateTime(timezone=True), "at"),
        *_of(sa.LargeBinary(), "pdf docx"),
        sa.ForeignKeyConstraint(["document_id"], ["plan_document.id"], name="fk_paper_letter_document_id"),
        sa.PrimaryKeyConstraint("id", name="pk_paper_letter"),
    )
    op.create_index("ix_paper_letter_document_id", "paper_letter", ["document_id"])
    is_sqlite = op.get_bind().dialect.name == "sqlite"
    for table in KEPT:
        for operation in ("UPDATE", "DELETE") if is_sqlite else ("UPDATE OR DELETE OR TRUNCATE",):
            name = f"no_{operation.lower()}" if is_sqlite else "guard"
            refusal = f"BEGIN SELECT RAISE(ABORT, '{table} is append-only'); END"
            trigger_body = refusal if is_sqlite else "FOR EACH STATEMENT EXECUTE FUNCTION plan_is_append_only()"
            op.execute(f"CREATE TRIGGER {table}_{name} BEFORE {operation} ON {table} {trigger_body}")


def downgrade() -> None:
    for table in KEPT:
        op.drop_table(table)
    for column in ("letters", "to_year"):
        op.drop_column("paper_template", column)  # Rebuilding the table would lose its triggers.
