"""Record which files a partner has received, which events it has forgotten, and what a restore leaves to do.

After a downgrade, forgotten events are gone.
"""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = "20270105_2200"
down_revision = "20270105_2150"
branch_labels = None
depends_on = None


def upgrade() -> None:
    op.add_column("plan_issued_file", sa.Column("is_received", sa.Boolean(), nullable=False, server_default=sa.false()))
    op.add_column("proposal_event", sa.Column("forgotten_in", sa.Text(), nullable=False, server_default=""))
    op.create_table(
        "plan_exchange_repair",
        sa.Column("document_id", sa.BigInteger().with_variant(sa.Integer(), "sqlite"), nullable=False),
        sa.Column("partner", sa.Text(), nullable=False),
        sa.Column("resend_reason", sa.Text(), nullable=False),
        sa.Column("is_restored", sa.Boolean(), nullable=False),
        sa.ForeignKeyConstraint(
            ["document_id"], ["plan_document.id"], name=op.f("fk_plan_exchange_repair_document_id_plan_document")
        ),
        sa.PrimaryKeyConstraint("document_id", "partner", name=op.f("pk_plan_exchange_repair")),
    )


def downgrade() -> None:
    op.drop_table("plan_exchange_repair")
    op.execute("DELETE FROM proposal_event WHERE forgotten_in <> ''")
    op.drop_column("proposal_event", "forgotten_in")
    op.drop_column("plan_issued_file", "is_received")
