"""The register of seal certificates, and the signature that a plan book states."""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = "20261231_1040"
down_revision = "20261231_1037"
branch_labels = None
depends_on = None

BIG = sa.BigInteger().with_variant(sa.Integer(), "sqlite")
MOMENT = sa.DateTime(timezone=True)


def upgrade() -> None:
    op.create_table(
        "seal_certificate",
        *(sa.Column(name, sa.Text(), nullable=False) for name in ("fingerprint", "unit", "pem", "subject")),
        *(sa.Column(name, MOMENT, nullable=False) for name in ("valid_from", "valid_until", "registered_at")),
        *(sa.Column(name, MOMENT) for name in ("replaced_at", "withdrawn_at")),
        sa.Column("request_id", BIG),
        sa.PrimaryKeyConstraint("fingerprint", "unit", name=op.f("pk_seal_certificate")),
    )
    op.create_index("ix_seal_certificate_unit", "seal_certificate", ["unit"])
    op.add_column("paper_book", sa.Column("signature_id", BIG))


def downgrade() -> None:
    op.drop_column("paper_book", "signature_id")
    op.drop_table("seal_certificate")
