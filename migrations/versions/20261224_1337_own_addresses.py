"""Store a hash of each account's unique email address, so that sign-in still works if it is later shared."""

from __future__ import annotations

import hashlib

import sqlalchemy as sa
from alembic import op

revision = "20261224_1337"
down_revision = "20261224_1331"
branch_labels = None
depends_on = None

CHUNK = 1_000


def upgrade() -> None:
    op.add_column("web_account", sa.Column("address_mark", sa.String(64), nullable=True))
    connection = op.get_bind()
    unique_addresses = connection.execute(
        sa.text(
            "SELECT min(id) AS person, email FROM org_person "
            "WHERE email IS NOT NULL AND left_at IS NULL GROUP BY email HAVING count(*) = 1"
        )
    ).all()
    address_hashes = [
        {"person": row.person, "mark": hashlib.sha256(row.email.encode()).hexdigest()} for row in unique_addresses
    ]
    update = sa.text(
        "UPDATE web_account SET address_mark = :mark WHERE person_id = :person AND password_hash IS NOT NULL"
    )
    for start in range(0, len(address_hashes), CHUNK):
        connection.execute(update, address_hashes[start : start + CHUNK])


def downgrade() -> None:
    op.drop_column("web_account", "address_mark")
