"""Store a consultation round's amended edition separately from the edition that was consulted on.

Closing a round used to overwrite the consulted edition's number. The upgrade restores that number where the recorded
submissions identify it.
"""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = "20261225_2200"
down_revision = "20261225_2010"
branch_labels = None
depends_on = None

CONSULTED = (
    "(SELECT sent.edition_number FROM plan_sending AS sent WHERE sent.document_id = plan_consultation.document_id "
    "AND sent.process_id <> 'consultation' AND sent.at <= plan_consultation.opened_at ORDER BY sent.id DESC LIMIT 1)"
)
AMENDED = (
    "EXISTS (SELECT 1 FROM plan_sending AS sent WHERE sent.document_id = plan_consultation.document_id "
    "AND sent.element_id = 'amend_draft' AND sent.at = plan_consultation.closed_at)"
)


def upgrade() -> None:
    op.add_column("plan_consultation", sa.Column("amended_number", sa.Integer(), nullable=True))
    op.execute(
        f"UPDATE plan_consultation SET amended_number = edition_number, edition_number = {CONSULTED} "  # noqa: S608
        f"WHERE {AMENDED} AND edition_number <> {CONSULTED}"
    )


def downgrade() -> None:
    op.execute("UPDATE plan_consultation SET edition_number = amended_number WHERE amended_number IS NOT NULL")
    op.drop_column("plan_consultation", "amended_number")
