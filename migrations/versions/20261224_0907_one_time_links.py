"""Create the table for one-time links with which users set their passwords."""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = "20261224_0907"
down_revision = "20261223_2040"
branch_labels = None
depends_on = None

BIG = sa.BigInteger().with_variant(sa.Integer(), "sqlite")
MOMENT = sa.DateTime(timezone=True)


def upgrade() -> None:
    op.create_table(
        "web_one_time_link",
        sa.Column("id", BIG, nullable=False),
        sa.Column("token_hash", sa.String(64), nullable=False),
        sa.Column("account_id", BIG, nullable=False),
        sa.Column("purpose", sa.String(20), nullable=False),
        sa.Column("created_at", MOMENT, nullable=False),
        sa.Column("ends_at", MOMENT, nullable=False),
        sa.Column("used_at", MOMENT, nullable=True),
        sa.Column("replaced_at", MOMENT, nullable=True),
        sa.Column("made_by", BIG, nullable=True),
        sa.ForeignKeyConstraint(["account_id"], ["web_account.id"], name="fk_web_one_time_link_account_id"),
        sa.PrimaryKeyConstraint("id", name="pk_web_one_time_link"),
        sa.UniqueConstraint("token_hash", name="uq_web_one_time_link_token_hash"),
    )
    op.create_index("ix_web_one_time_link_account_id", "web_one_time_link", ["account_id", "purpose"])
    op.create_index("ix_web_one_time_link_ends_at", "web_one_time_link", ["ends_at"])


def downgrade() -> None:
    op.drop_index("ix_web_one_time_link_ends_at", table_name="web_one_time_link")
    op.drop_index("ix_web_one_time_link_account_id", table_name="web_one_time_link")
    op.drop_table("web_one_time_link")
