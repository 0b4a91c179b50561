"""Create the tables for generated documents: form templates, fonts, and each sealed edition's rendered files."""

from __future__ import annotations

from typing import Any

import sqlalchemy as sa
from alembic import op

revision = "20261228_0920"
down_revision = "20261228_0930"
branch_labels = None
depends_on = None

BIG = sa.BigInteger().with_variant(sa.Integer(), "sqlite")
# The append-only tables.
KEPT = ("paper_file", "paper_font", "paper_template")


def _of(kind: sa.types.TypeEngine[Any], names: str) -> list[sa.Column[Any]]:
    """Return a NOT NULL column of the type for each space-separated name."""
    return [sa.Column(name, kind, nullable=False) for name in names.split()]


def upgrade() -> None:
    moment = sa.DateTime(timezone=True)
    op.create_table(
        "paper_template",
        *_of(BIG, "id"),
        *_of(sa.Integer(), "from_year"),
        *_of(sa.Text(), "unit source digits money font note actor capacity"),
        *_of(moment, "at"),
        sa.PrimaryKeyConstraint("id", name="pk_paper_template"),
    )
    op.create_table(
        "paper_font",
        *_of(sa.Text(), "sha256 family"),
        *_of(moment, "at"),
        *_of(sa.LargeBinary(), "body"),
        sa.PrimaryKeyConstraint("sha256", name="pk_paper_font"),
    )
    op.create_table(
        "paper_printing",
        sa.Column("file_id", BIG, nullable=False, autoincrement=False),
        *_of(sa.Text(), "code state version troubles reason actor capacity"),
        *_of(sa.Integer(), "attempts turn made"),
        sa.Column("due_at", moment, nullable=True),
        *_of(moment, "changed_at"),
        sa.ForeignKeyConstraint(["file_id"], ["plan_file.id"], name="fk_paper_printing_file_id"),
        sa.PrimaryKeyConstraint("file_id", name="pk_paper_printing"),
    )
    for column in ("code", "due_at"):
        op.create_index(f"ix_paper_printing_{column}", "paper_printing", [column])
    op.create_table(
        "paper_file",
        *_of(BIG, "file_id"),
        *_of(sa.Text(), "format name sha256"),
        *_of(sa.Integer(), "size"),
        *_of(sa.LargeBinary(), "body"),
        sa.ForeignKeyConstraint(["file_id"], ["paper_printing.file_id"], name="fk_paper_file_file_id"),
        sa.PrimaryKeyConstraint("file_id", "format", name="pk_paper_file"),
    )
    is_sqlite = op.get_bind().dialect.name == "sqlite"
    for table in KEPT:
        for operation in ("UPDATE", "DELETE") if is_sqlite else ("UPDATE OR DELETE OR TRUNCATE",):
            name = f"no_{operation.lower()}" if is_sqlite else "guard"
            refusal = f"BEGIN SELECT RAISE(ABORT, '{table} is append-only'); END"
            trigger_body = refusal if is_sqlite else "FOR EACH STATEMENT EXECUTE FUNCTION plan_is_append_only()"
            op.execute(f"CREATE TRIGGER {table}_{name} BEFORE {operation} ON {table} {trigger_body}")


def downgrade() -> None:
    for table in (*KEPT, "paper_printing"):
        op.drop_table(table)
