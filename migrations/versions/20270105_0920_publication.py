"""Add the tables that keep a plan's files off the public site until they are known to hold no citizen number."""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = "20270105_0920"
down_revision = "20270105_0910"
branch_labels = None
depends_on = None

_BIG = sa.BigInteger().with_variant(sa.Integer(), "sqlite")


def upgrade() -> None:
    op.create_table(
        "plan_file_search",
        sa.Column("sha256", sa.Text(), nullable=False),
        sa.Column("media_type", sa.Text(), nullable=False),
        sa.Column("searched_at", sa.DateTime(timezone=True), nullable=True),
        sa.Column("is_clean", sa.Boolean(), nullable=False),
        sa.Column("findings", sa.JSON(none_as_null=True), nullable=True),
        sa.PrimaryKeyConstraint("sha256", name=op.f("pk_plan_file_search")),
    )
    op.create_table(
        "plan_publication_decision",
        sa.Column("id", _BIG, nullable=False),
        sa.Column("document_id", _BIG, nullable=False),
        sa.Column("sha256", sa.Text(), nullable=False),
        sa.Column("name", sa.Text(), nullable=False),
        sa.Column("ruling", sa.Text(), nullable=False),
        sa.Column("reason", sa.Text(), nullable=False),
        sa.Column("copy_sha256", sa.Text(), nullable=True),
        sa.Column("copy_media_type", sa.Text(), nullable=True),
        sa.Column("copy_size", _BIG, nullable=True),
        sa.Column("actor", sa.Text(), nullable=False),
        sa.Column("capacity", sa.Text(), nullable=False),
        sa.Column("at", sa.DateTime(timezone=True), nullable=False),
        sa.Column("withdrawn_at", sa.DateTime(timezone=True), nullable=True),
        sa.ForeignKeyConstraint(
            ["document_id"], ["plan_document.id"], name=op.f("fk_plan_publication_decision_document_id_plan_document")
        ),
        sa.PrimaryKeyConstraint("id", name=op.f("pk_plan_publication_decision")),
    )
    for column in ("document_id", "copy_sha256"):
        op.create_index(op.f(f"ix_plan_publication_decision_{column}"), "plan_publication_decision", [column])
    op.create_table(
        "plan_publication_task",
        sa.Column("document_id", _BIG, nullable=False, autoincrement=False),
        sa.Column("instance_id", sa.Text(), nullable=False),
        sa.ForeignKeyConstraint(
            ["document_id"], ["plan_document.id"], name=op.f("fk_plan_publication_task_document_id_plan_document")
        ),
        sa.PrimaryKeyConstraint("document_id", name=op.f("pk_plan_publication_task")),
    )
    op.create_index(op.f("ix_plan_publication_task_instance_id"), "plan_publication_task", ["instance_id"])
    # An older generated book may show a number that table cells divide. It is hidden until the worker has checked it.
    op.execute(sa.table("paper_public_book", sa.column("stamp")).update().values(stamp=""))


def downgrade() -> None:
    for table in ("plan_publication_task", "plan_publication_decision", "plan_file_search"):
        op.drop_table(table)
