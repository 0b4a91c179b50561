"""Create the tables for the sealed files that a plan issues to other installations and imports from them."""

from __future__ import annotations

from typing import Any

import sqlalchemy as sa
from alembic import op

revision = "20261231_1041"
down_revision = "20261231_1040"
branch_labels = None
depends_on = None

BIG = sa.BigInteger().with_variant(sa.Integer(), "sqlite")


def _columns(kind: sa.types.TypeEngine[Any], names: str) -> list[sa.Column[Any]]:
    return [sa.Column(name, kind, nullable=False) for name in names.split()]


def upgrade() -> None:
    op.add_column("content_offer", sa.Column("reference", sa.Text(), nullable=False, server_default=""))
    op.create_table(
        "plan_issued_file",
        *_columns(BIG, "id document_id"),
        *_columns(sa.Integer(), "edition size"),
        *_columns(sa.Date(), "letter_date"),
        *_columns(sa.DateTime(timezone=True), "issued_at"),
        *_columns(sa.Text(), "kind recipient letter_number issued_by data"),
        *_columns(sa.LargeBinary(), "pdf"),
        sa.ForeignKeyConstraint(["document_id"], ["plan_document.id"], name="fk_plan_issued_file_document_id"),
        sa.PrimaryKeyConstraint("id", name="pk_plan_issued_file"),
    )
    op.create_index("ix_plan_issued_file_document_id", "plan_issued_file", ["document_id"])
    op.create_table(
        "plan_received_file",
        *_columns(BIG, "id document_id paper_id"),
        *_columns(sa.Text(), "kind sender sha256 content_sha256"),
        *_columns(sa.Integer(), "edition serial"),
        *_columns(sa.DateTime(timezone=True), "issued_at"),
        sa.ForeignKeyConstraint(["document_id"], ["plan_document.id"], name="fk_plan_received_file_document_id"),
        sa.ForeignKeyConstraint(["paper_id"], ["plan_paper_record.id"], name="fk_plan_received_file_paper_id"),
        sa.PrimaryKeyConstraint("id", name="pk_plan_received_file"),
        sa.UniqueConstraint("document_id", "sha256", name="uq_plan_received_file_document_id_sha256"),
    )


def downgrade() -> None:
    op.drop_table("plan_received_file")
    op.drop_table("plan_issued_file")
    op.drop_column("content_offer", "reference")
