"""Create the tables for custom role names and for comments on the steps of a process draft."""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = "20261226_0810"
down_revision = "20261226_0120"
branch_labels = None
depends_on = None

BIG = sa.BigInteger().with_variant(sa.Integer(), "sqlite")
MOMENT = sa.DateTime(timezone=True)


def upgrade() -> None:
    op.create_table(
        "org_role_name",
        sa.Column("id", BIG, nullable=False),
        *(
            sa.Column(name, sa.Text(), nullable=False)
            for name in ("role", "name_th", "name_en", "title_th", "title_en")
        ),
        sa.Column("saved_at", MOMENT, nullable=False),
        *(sa.Column(name, sa.Text(), nullable=False) for name in ("saved_by", "capacity", "reason")),
        sa.PrimaryKeyConstraint("id", name="pk_org_role_name"),
    )
    op.create_index("ix_org_role_name_role", "org_role_name", ["role", "id"])
    op.create_table(
        "web_draft_comment",
        sa.Column("id", BIG, nullable=False),
        sa.Column("draft_id", BIG, nullable=False),
        *(sa.Column(name, sa.Text(), nullable=False) for name in ("element_id", "step", "text", "asked_by")),
        sa.Column("asked_at", MOMENT, nullable=False),
        sa.Column("answer", sa.Text(), nullable=False),
        sa.Column("answered_by", sa.Text(), nullable=True),
        sa.Column("answered_at", MOMENT, nullable=True),
        sa.ForeignKeyConstraint(["draft_id"], ["bpm_draft.id"], name="fk_web_draft_comment_draft_id"),
        sa.PrimaryKeyConstraint("id", name="pk_web_draft_comment"),
    )
    op.create_index("ix_web_draft_comment_draft_id", "web_draft_comment", ["draft_id", "id"])


def downgrade() -> None:
    op.drop_table("web_draft_comment")
    op.drop_table("org_role_name")
