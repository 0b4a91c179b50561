"""Create the table for service accounts."""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = "20261231_1021"
down_revision = "20261231_1020"
branch_labels = None
depends_on = None

BIG = sa.BigInteger().with_variant(sa.Integer(), "sqlite")


def upgrade() -> None:
    texts = ("name", "unit", "responsible", "scopes", "processes", "job_types", "messages", "created_by")
    op.create_table(
        "service_account",
        sa.Column("id", BIG, nullable=False),
        *(sa.Column(name, sa.Text(), nullable=False) for name in texts),
        *(sa.Column(name, sa.Text()) for name in ("token_hash", "revoked_by")),
        *(sa.Column(name, sa.DateTime(timezone=True), nullable=False) for name in ("created_at", "expires_at")),
        sa.Column("revoked_at", sa.DateTime(timezone=True)),
        sa.Column("request_id", BIG),
        sa.PrimaryKeyConstraint("id", name=op.f("pk_service_account")),
        sa.ForeignKeyConstraint(["unit"], ["org_unit.code"], name=op.f("fk_service_account_unit_org_unit")),
    )
    for column in ("name", "unit", "token_hash"):
        op.create_index(f"ix_service_account_{column}", "service_account", [column], unique=column == "token_hash")


def downgrade() -> None:
    op.drop_table("service_account")
