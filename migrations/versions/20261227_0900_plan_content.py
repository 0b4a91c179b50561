"""Create the tables for plan content: the working copy, its change log, and the content files of sealed editions."""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = "20261227_0900"
down_revision = "20261226_2317"
branch_labels = None
depends_on = None

BIG = sa.BigInteger().with_variant(sa.Integer(), "sqlite")
APPEND_ONLY = ("content_change", "content_file")


def upgrade() -> None:
    op.create_table(
        "content_object",
        sa.Column("document_id", BIG, nullable=False),
        sa.Column("uid", sa.Text(), nullable=False),
        sa.Column("kind", sa.Text(), nullable=False),
        sa.Column("parent", sa.Text(), nullable=True),
        sa.Column("position", sa.Integer(), nullable=False),
        sa.Column("body", sa.Text(), nullable=False),
        sa.Column("derived_from", sa.Text(), nullable=True),
        sa.Column("revision", sa.Integer(), nullable=False),
        sa.Column("unseen", sa.Boolean(), nullable=False),
        sa.ForeignKeyConstraint(["document_id"], ["plan_document.id"], name="fk_content_object_document_id"),
        sa.PrimaryKeyConstraint("document_id", "uid", name="pk_content_object"),
    )
    op.create_table(
        "content_change",
        sa.Column("id", BIG, nullable=False),
        sa.Column("document_id", BIG, nullable=False),
        sa.Column("edition", sa.Integer(), nullable=False),
        sa.Column("uid", sa.Text(), nullable=False),
        sa.Column("revision", sa.Integer(), nullable=False),
        sa.Column("act", sa.Text(), nullable=False),
        sa.Column("field", sa.Text(), nullable=False),
        sa.Column("old", sa.Text(), nullable=True),
        sa.Column("new", sa.Text(), nullable=True),
        sa.Column("actor", sa.Text(), nullable=False),
        sa.Column("capacity", sa.Text(), nullable=False),
        sa.Column("at", sa.DateTime(timezone=True), nullable=False),
        sa.ForeignKeyConstraint(["document_id"], ["plan_document.id"], name="fk_content_change_document_id"),
        sa.PrimaryKeyConstraint("id", name="pk_content_change"),
    )
    op.create_index("ix_content_change_document_id", "content_change", ["document_id", "id"])
    op.create_index("ix_content_change_uid", "content_change", ["document_id", "uid", "id"])
    op.create_index("ix_content_change_actor", "content_change", ["document_id", "actor", "edition"])
    op.create_table(
        "content_file",
        sa.Column("sha256", sa.Text(), nullable=False),
        sa.Column("body", sa.Text(), nullable=False),
        sa.PrimaryKeyConstraint("sha256", name="pk_content_file"),
    )
    for table in APPEND_ONLY:
        _guard(table)


def _guard(table: str) -> None:
    """Create the triggers that make a table append-only."""
    if op.get_bind().dialect.name != "sqlite":
        op.execute(
            f"CREATE TRIGGER {table}_guard BEFORE UPDATE OR DELETE OR TRUNCATE ON {table} "
            "FOR EACH STATEMENT EXECUTE FUNCTION plan_is_append_only()"
        )
        return
    for operation in ("UPDATE", "DELETE"):
        op.execute(
            f"CREATE TRIGGER {table}_no_{operation.lower()} BEFORE {operation} ON {table} "
            f"BEGIN SELECT RAISE(ABORT, '{table} is append-only'); END"
        )


def downgrade() -> None:
    for table in (*APPEND_ONLY, "content_object"):
        op.drop_table(table)
