"""Let personal links keep their codes when the secret key is replaced."""

import sqlalchemy as sa
from alembic import op

revision = "20270106_0710"
down_revision = "20270106_0700"
branch_labels = None
depends_on = None


def upgrade() -> None:
    op.add_column("invitation_link", sa.Column("code_offset", sa.Text()))
    op.add_column("invitation_link", sa.Column("earlier_key", sa.Text()))
    op.create_index(op.f("ix_invitation_link_earlier_key"), "invitation_link", ["earlier_key"])
    op.create_table(
        "invitation_link_key",
        sa.Column("id", sa.Integer(), autoincrement=False, nullable=False),
        sa.Column("fingerprint", sa.Text(), nullable=False),
        sa.PrimaryKeyConstraint("id", name=op.f("pk_invitation_link_key")),
    )


def downgrade() -> None:
    op.drop_table("invitation_link_key")
    op.drop_index(op.f("ix_invitation_link_earlier_key"), "invitation_link")
    op.drop_column("invitation_link", "earlier_key")
    op.drop_column("invitation_link", "code_offset")
