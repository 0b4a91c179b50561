"""Store the keys that hash citizen numbers in account links, and the providers that may omit `auth_time`.

The hashing itself needs the installation's settings, so `saanphaen db upgrade` does it after the migrations.
"""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = "20261231_0941"
down_revision = "20261231_0940"
branch_labels = None
depends_on = None

BIG = sa.BigInteger().with_variant(sa.Integer(), "sqlite")


def upgrade() -> None:
    op.create_table(
        "web_subject_key",
        sa.Column("id", BIG, nullable=False),
        sa.Column("sealed", sa.Text(), nullable=False),
        sa.PrimaryKeyConstraint("id", name="pk_web_subject_key"),
    )
    op.create_table(
        "web_auth_time_exception",
        sa.Column("id", BIG, nullable=False),
        sa.Column("issuer", sa.Text(), nullable=False),
        sa.Column("client_id", sa.Text(), nullable=True),
        sa.PrimaryKeyConstraint("id", name="pk_web_auth_time_exception"),
    )
    op.execute("INSERT INTO web_auth_time_exception (issuer) SELECT DISTINCT issuer FROM web_identity")


def downgrade() -> None:
    op.execute("DELETE FROM web_identity WHERE substr(subject, 1, 5) = 'hmac/'")  # useless without their keys
    op.drop_table("web_auth_time_exception")
    op.drop_table("web_subject_key")
