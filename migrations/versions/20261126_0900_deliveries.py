"""Create the tables for notification deliveries, users' preferences and addresses, and versioned templates."""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = "20261126_0900"
down_revision = "20261125_1710"
branch_labels = None
depends_on = None

BIG = sa.BigInteger().with_variant(sa.Integer(), "sqlite")
MOMENT = sa.DateTime(timezone=True)
WAITING = sa.text("due_at IS NOT NULL")


def upgrade() -> None:
    op.create_table(
        "note_delivery",
        sa.Column("id", BIG, nullable=False),
        sa.Column("notification_id", BIG, nullable=False),
        sa.Column("person_id", sa.Text(), nullable=False),
        sa.Column("channel", sa.Text(), nullable=False),
        sa.Column("kind", sa.Text(), nullable=False),
        sa.Column("state", sa.Text(), nullable=False),
        sa.Column("digest", sa.Boolean(), nullable=False),
        sa.Column("created_at", MOMENT, nullable=False),
        sa.Column("due_at", MOMENT, nullable=True),
        sa.Column("attempts", sa.Integer(), nullable=False),
        sa.Column("parcel", BIG, nullable=True),
        sa.Column("packed_at", MOMENT, nullable=True),
        sa.Column("sent_at", MOMENT, nullable=True),
        sa.Column("trouble", sa.Text(), nullable=False),
        sa.Column("texts", sa.Text(), nullable=False),
        sa.Column("again_of", BIG, nullable=True),
        sa.Column("asked_by", sa.Text(), nullable=True),
        sa.PrimaryKeyConstraint("id", name="pk_note_delivery"),
    )
    op.create_index(
        "ix_note_delivery_due",
        "note_delivery",
        ["channel", "due_at", "id"],
        sqlite_where=WAITING,
        postgresql_where=WAITING,
    )
    op.create_index("ix_note_delivery_person", "note_delivery", ["person_id", "channel", "id"])
    op.create_index("ix_note_delivery_state", "note_delivery", ["state", "id"])
    op.create_index("ix_note_delivery_notification_id", "note_delivery", ["notification_id"])
    op.create_index("ix_note_delivery_parcel", "note_delivery", ["parcel"])
    op.create_table(
        "note_preference",
        sa.Column("person_id", sa.Text(), nullable=False),
        sa.Column("choices", sa.Text(), nullable=False),
        sa.Column("digest", sa.Boolean(), nullable=False),
        sa.Column("quiet_from", sa.Text(), nullable=True),
        sa.Column("quiet_to", sa.Text(), nullable=True),
        sa.Column("language", sa.Text(), nullable=False),
        sa.Column("changed_at", MOMENT, nullable=False),
        sa.PrimaryKeyConstraint("person_id", name="pk_note_preference"),
    )
    op.create_table(
        "note_mute",
        sa.Column("id", BIG, nullable=False),
        sa.Column("person_id", sa.Text(), nullable=False),
        sa.Column("business_key", sa.Text(), nullable=False),
        sa.Column("reason", sa.Text(), nullable=False),
        sa.Column("until", sa.Date(), nullable=False),
        sa.Column("created_at", MOMENT, nullable=False),
        sa.PrimaryKeyConstraint("id", name="pk_note_mute"),
        sa.UniqueConstraint("person_id", "business_key", name="uq_note_mute_person_id_business_key"),
    )
    op.create_table(
        "note_address",
        sa.Column("id", BIG, nullable=False),
        sa.Column("person_id", sa.Text(), nullable=False),
        sa.Column("channel", sa.Text(), nullable=False),
        sa.Column("lookup", sa.Text(), nullable=False),
        sa.Column("address", sa.Text(), nullable=False),
        sa.Column("secret", sa.Text(), nullable=False),
        sa.Column("name", sa.Text(), nullable=False),
        sa.Column("created_at", MOMENT, nullable=False),
        sa.Column("used_at", MOMENT, nullable=True),
        sa.PrimaryKeyConstraint("id", name="pk_note_address"),
        sa.UniqueConstraint("channel", "lookup", name="uq_note_address_channel_lookup"),
    )
    op.create_index("ix_note_address_person", "note_address", ["person_id", "channel"])
    op.create_table(
        "note_wording",
        sa.Column("id", BIG, nullable=False),
        sa.Column("name", sa.Text(), nullable=False),
        sa.Column("language", sa.Text(), nullable=False),
        sa.Column("version", sa.Integer(), nullable=False),
        sa.Column("subject", sa.Text(), nullable=False),
        sa.Column("body", sa.Text(), nullable=False),
        sa.Column("saved_at", MOMENT, nullable=False),
        sa.Column("saved_by", sa.Text(), nullable=False),
        sa.Column("capacity", sa.Text(), nullable=False),
        sa.Column("reason", sa.Text(), nullable=False),
        sa.PrimaryKeyConstraint("id", name="pk_note_wording"),
        sa.UniqueConstraint("name", "language", "version", name="uq_note_wording_name_language_version"),
    )


def downgrade() -> None:
    for name in ("note_wording", "note_address", "note_mute", "note_preference", "note_delivery"):
        op.drop_table(name)
