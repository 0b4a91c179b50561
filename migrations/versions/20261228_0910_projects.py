"""Create the tables for searching the projects of sealed editions, and for lists that await import into a plan."""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = "20261228_0910"
down_revision = "20261228_0900"
branch_labels = None
depends_on = None

BIG = sa.BigInteger().with_variant(sa.Integer(), "sqlite")


def upgrade() -> None:
    op.create_table(
        "content_project",
        sa.Column("sha256", sa.Text(), nullable=False),
        sa.Column("uid", sa.Text(), nullable=False),
        sa.Column("position", sa.Integer(), nullable=False),
        sa.Column("name", sa.Text(), nullable=False),
        sa.Column("leads", sa.Text(), nullable=False),
        sa.Column("places", sa.Text(), nullable=False),
        sa.Column("satang", BIG, nullable=False),
        sa.Column("words", sa.Text(), nullable=False),
        sa.Column("offices", sa.Text(), nullable=False),
        sa.Column("areas", sa.Text(), nullable=False),
        sa.Column("points", sa.Text(), nullable=False),
        sa.PrimaryKeyConstraint("sha256", "uid", name="pk_content_project"),
    )
    op.create_table(
        "web_content_list",
        sa.Column("id", BIG, nullable=False),
        sa.Column("document_id", BIG, nullable=False),
        sa.Column("person_id", sa.Text(), nullable=False),
        sa.Column("name", sa.Text(), nullable=False),
        sa.Column("content", sa.Text(), nullable=False),
        sa.Column("outcome", sa.Text(), nullable=True),
        sa.Column("changed_at", sa.DateTime(timezone=True), nullable=False),
        sa.ForeignKeyConstraint(["document_id"], ["plan_document.id"], name="fk_web_content_list_document_id"),
        sa.PrimaryKeyConstraint("id", name="pk_web_content_list"),
    )
    op.create_index("ix_web_content_list_document_id", "web_content_list", ["document_id", "id"])


def downgrade() -> None:
    op.drop_table("web_content_list")
    op.drop_table("content_project")
