"""Store uploaded staff lists for import, and convert people's email addresses to lower case and index them."""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = "20261224_1016"
down_revision = "20261224_1015"
branch_labels = None
depends_on = None

MOMENT = sa.DateTime(timezone=True)


def upgrade() -> None:
    op.create_table(
        "web_staff_list",
        sa.Column("id", sa.Integer(), nullable=False),
        sa.Column("person_id", sa.String(64), nullable=False),
        sa.Column("province", sa.String(16), nullable=False),
        sa.Column("name", sa.Text(), nullable=False),
        sa.Column("content", sa.Text(), nullable=False),
        sa.Column("choice", sa.Text(), nullable=False),
        sa.Column("changed_at", MOMENT, nullable=False),
        sa.Column("taken_at", MOMENT, nullable=True),
        sa.Column("outcome", sa.Text(), nullable=False),
        sa.PrimaryKeyConstraint("id", name="pk_web_staff_list"),
    )
    op.create_index("ix_web_staff_list_province", "web_staff_list", ["province", "changed_at"])
    op.execute("UPDATE org_person SET email = lower(email) WHERE email <> lower(email)")
    op.create_index("ix_org_person_email", "org_person", ["email"])


def downgrade() -> None:
    op.drop_index("ix_org_person_email", "org_person")
    op.drop_table("web_staff_list")
