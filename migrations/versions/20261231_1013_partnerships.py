"""Create the tables for partnerships, commitments and offers."""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = "20261231_1013"
down_revision = "20261231_1012"
branch_labels = None
depends_on = None

BIG = sa.BigInteger().with_variant(sa.Integer(), "sqlite")


def upgrade() -> None:
    op.create_table(
        "partnership",
        sa.Column("id", BIG, nullable=False),
        sa.Column("is_public", sa.Boolean(), nullable=False),
        sa.Column("ends_on", sa.Date(), nullable=True),
        sa.Column("decided_on", sa.Date(), nullable=True),
        sa.Column("signed_on", sa.Date(), nullable=True),
        sa.Column("revision", sa.Integer(), nullable=False),
        *_texts("unit", "kind", "title", "purpose", "state", "reference", "result", "sha256", "instance_id"),
        sa.ForeignKeyConstraint(["unit"], ["org_unit.code"], name="fk_partnership_unit"),
        sa.PrimaryKeyConstraint("id", name="pk_partnership"),
    )
    op.create_index("ix_partnership_instance_id", "partnership", ["instance_id"])
    op.create_index("ix_partnership_unit", "partnership", ["unit"])
    op.create_table(
        "partnership_commitment",
        sa.Column("id", BIG, nullable=False),
        sa.Column("partnership_id", BIG, nullable=False),
        sa.Column("owner_code", sa.Text(), nullable=True),
        sa.Column("in_kind", sa.Boolean(), nullable=False),
        sa.Column("amount", sa.BigInteger(), nullable=False),
        sa.Column("due_on", sa.Date(), nullable=False),
        sa.Column("delivered", sa.BigInteger(), nullable=False),
        sa.Column("kept_on", sa.Date(), nullable=True),
        sa.Column("removed", sa.Boolean(), nullable=False),
        *_texts("partner_code", "description", "about", "about_name", "instance_id"),
        sa.ForeignKeyConstraint(["owner_code"], ["org_unit.code"], name="fk_partnership_commitment_owner_code"),
        sa.ForeignKeyConstraint(["partner_code"], ["org_unit.code"], name="fk_partnership_commitment_partner_code"),
        sa.ForeignKeyConstraint(
            ["partnership_id"], ["partnership.id"], name="fk_partnership_commitment_partnership_id"
        ),
        sa.PrimaryKeyConstraint("id", name="pk_partnership_commitment"),
    )
    op.create_index("ix_partnership_commitment_about", "partnership_commitment", ["about"])
    op.create_index("ix_partnership_commitment_instance_id", "partnership_commitment", ["instance_id"])
    op.create_index("ix_partnership_commitment_owner_code", "partnership_commitment", ["owner_code"])
    op.create_index("ix_partnership_commitment_partner_code", "partnership_commitment", ["partner_code"])
    op.create_index("ix_partnership_commitment_partnership_id", "partnership_commitment", ["partnership_id"])
    op.create_table(
        "partnership_file",
        sa.Column("id", BIG, nullable=False),
        sa.Column("partnership_id", BIG, nullable=False),
        sa.Column("is_agreement", sa.Boolean(), nullable=False),
        sa.Column("size", sa.BigInteger(), nullable=False),
        *_texts("name", "sha256", "media_type"),
        sa.ForeignKeyConstraint(["partnership_id"], ["partnership.id"], name="fk_partnership_file_partnership_id"),
        sa.PrimaryKeyConstraint("id", name="pk_partnership_file"),
    )
    op.create_index("ix_partnership_file_partnership_id", "partnership_file", ["partnership_id"])
    op.create_index("ix_partnership_file_sha256", "partnership_file", ["sha256"])
    op.create_table(
        "partnership_delivery",
        sa.Column("id", BIG, nullable=False),
        sa.Column("commitment_id", BIG, nullable=False),
        sa.Column("delivered_on", sa.Date(), nullable=False),
        sa.Column("amount", sa.BigInteger(), nullable=False),
        sa.Column("completes", sa.Boolean(), nullable=False),
        sa.Column("file_id", BIG, nullable=True),
        sa.Column("withdrawn", sa.Boolean(), nullable=False),
        *_texts("reference"),
        sa.ForeignKeyConstraint(
            ["commitment_id"], ["partnership_commitment.id"], name="fk_partnership_delivery_commitment_id"
        ),
        sa.ForeignKeyConstraint(["file_id"], ["partnership_file.id"], name="fk_partnership_delivery_file_id"),
        sa.PrimaryKeyConstraint("id", name="pk_partnership_delivery"),
    )
    op.create_index("ix_partnership_delivery_commitment_id", "partnership_delivery", ["commitment_id"])
    op.create_index("ix_partnership_delivery_file_id", "partnership_delivery", ["file_id"])
    op.create_table(
        "partnership_event",
        sa.Column("id", BIG, nullable=False),
        sa.Column("partnership_id", BIG, nullable=False),
        sa.Column("recorded_at", sa.DateTime(timezone=True), nullable=False),
        *_texts("action", "detail", "recorded_by", "capacity"),
        sa.ForeignKeyConstraint(["partnership_id"], ["partnership.id"], name="fk_partnership_event_partnership_id"),
        sa.PrimaryKeyConstraint("id", name="pk_partnership_event"),
    )
    op.create_index("ix_partnership_event_partnership_id", "partnership_event", ["partnership_id"])
    op.create_table(
        "partnership_offer",
        sa.Column("id", BIG, nullable=False),
        sa.Column("amount", sa.BigInteger(), nullable=False),
        sa.Column("received_at", sa.DateTime(timezone=True), nullable=False),
        sa.Column("decided_at", sa.DateTime(timezone=True), nullable=True),
        sa.Column("partnership_id", BIG, nullable=True),
        *_texts("unit", "key", "about", "about_name", "organisation", "contact", "text", "state", "instance_id"),
        sa.ForeignKeyConstraint(["partnership_id"], ["partnership.id"], name="fk_partnership_offer_partnership_id"),
        sa.ForeignKeyConstraint(["unit"], ["org_unit.code"], name="fk_partnership_offer_unit"),
        sa.PrimaryKeyConstraint("id", name="pk_partnership_offer"),
        sa.UniqueConstraint("key", name="uq_partnership_offer_key"),
    )
    op.create_index("ix_partnership_offer_instance_id", "partnership_offer", ["instance_id"])
    op.create_index("ix_partnership_offer_partnership_id", "partnership_offer", ["partnership_id"])
    op.create_index("ix_partnership_offer_unit_state", "partnership_offer", ["unit", "state"])


def downgrade() -> None:
    op.drop_table("partnership_offer")
    op.drop_table("partnership_event")
    op.drop_table("partnership_delivery")
    op.drop_table("partnership_file")
    op.drop_table("partnership_commitment")
    op.drop_table("partnership")


def _texts(*names: str) -> list[sa.Column[str]]:
    return [sa.Column(name, sa.Text(), nullable=False) for name in names]
