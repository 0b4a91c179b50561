"""Create the table for password reset requests, which the worker answers by email."""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = "20261224_1116"
down_revision = "20261224_1100"
branch_labels = None
depends_on = None

BIG = sa.BigInteger().with_variant(sa.Integer(), "sqlite")


def upgrade() -> None:
    op.create_table(
        "web_password_request",
        sa.Column("id", BIG, nullable=False),
        sa.Column("account_id", BIG, nullable=True),
        sa.Column("asked_at", sa.DateTime(timezone=True), nullable=False),
        sa.ForeignKeyConstraint(["account_id"], ["web_account.id"], name="fk_web_password_request_account_id"),
        sa.PrimaryKeyConstraint("id", name="pk_web_password_request"),
    )
    op.create_index("ix_web_password_request_asked_at", "web_password_request", ["asked_at"])


def downgrade() -> None:
    op.drop_index("ix_web_password_request_asked_at", table_name="web_password_request")
    op.drop_table("web_password_request")
