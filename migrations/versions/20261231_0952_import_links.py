"""Record each import's file hash and item keys, and link remembered choices to their import."""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = "20261231_0952"
down_revision = "20261231_0951"
branch_labels = None
depends_on = None

BIG = sa.BigInteger().with_variant(sa.Integer(), "sqlite")


def upgrade() -> None:
    op.add_column("import_file", sa.Column("sha256", sa.Text(), nullable=True))
    op.add_column("import_file", sa.Column("item_keys", sa.Text(), nullable=True))
    op.add_column("import_remembered_choice", sa.Column("import_id", BIG, nullable=True))


def downgrade() -> None:
    op.drop_column("import_remembered_choice", "import_id")
    op.drop_column("import_file", "item_keys")
    op.drop_column("import_file", "sha256")
