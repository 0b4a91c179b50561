"""Create the table that links accounts to identities at single sign-on providers."""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = "20261224_1348"
down_revision = "20261224_1337"
branch_labels = None
depends_on = None

BIG = sa.BigInteger().with_variant(sa.Integer(), "sqlite")
MOMENT = sa.DateTime(timezone=True)


def upgrade() -> None:
    op.create_table(
        "web_identity",
        sa.Column("id", BIG, nullable=False),
        sa.Column("account_id", BIG, nullable=False),
        sa.Column("issuer", sa.String(300), nullable=False),
        sa.Column("subject", sa.String(255), nullable=False),
        sa.Column("shown", sa.String(200), nullable=False),
        sa.Column("linked_at", MOMENT, nullable=False),
        sa.Column("used_at", MOMENT, nullable=False),
        sa.ForeignKeyConstraint(["account_id"], ["web_account.id"], name="fk_web_identity_account_id"),
        sa.PrimaryKeyConstraint("id", name="pk_web_identity"),
    )
    op.create_index("ix_web_identity_subject", "web_identity", ["subject", "issuer"], unique=True)
    op.create_index("ix_web_identity_account_id", "web_identity", ["account_id", "issuer"], unique=True)


def downgrade() -> None:
    op.drop_index("ix_web_identity_account_id", table_name="web_identity")
    op.drop_index("ix_web_identity_subject", table_name="web_identity")
    op.drop_table("web_identity")
