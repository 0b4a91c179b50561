"""Extend two-person approval beyond repairs: store requests, and record which actions each rule covers."""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = "20261224_1722"
down_revision = "20261224_1702"
branch_labels = None
depends_on = None

TEXTS = ("act", "says", "sent", "state", "asked_by", "capacity")
BIG = sa.BigInteger().with_variant(sa.Integer(), "sqlite")
# The actions that existing rules cover.
OF_BEFORE = "repair set_variables retry_incident cancel"


def upgrade() -> None:
    op.add_column("org_second_person_rule", sa.Column("known", sa.Text(), nullable=False, server_default=OF_BEFORE))
    with op.batch_alter_table("org_second_person_rule") as table:
        table.alter_column("known", server_default=None)
    op.create_table(
        "second_person_request",
        sa.Column("id", BIG, nullable=False),
        *(sa.Column(name, sa.Text(), nullable=False) for name in TEXTS),
        sa.Column("asked_at", sa.DateTime(timezone=True), nullable=False),
        sa.Column("answered_by", sa.Text(), nullable=True),
        sa.Column("answered_at", sa.DateTime(timezone=True), nullable=True),
        sa.Column("note", sa.Text(), nullable=False),
        sa.PrimaryKeyConstraint("id", name="pk_second_person_request"),
    )
    op.create_index("ix_second_person_request_state", "second_person_request", ["state", "id"])


def downgrade() -> None:
    op.drop_table("second_person_request")
    op.drop_column("org_second_person_rule", "known")
