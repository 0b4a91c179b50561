"""Mark the plans and cycles whose processes an administrator ended as cancelled."""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = "20270101_1020"
down_revision = "20270101_1000"
branch_labels = None
depends_on = None

MARK_CANCELLED = (
    """
    UPDATE plan_cycle SET state = 'cancelled'
    WHERE state IN ('preparing', 'issued')
      AND process_instance_id IN (SELECT id FROM bpm_process_instance WHERE state = 'cancelled')
    """,
    """
    UPDATE plan_document SET state = 'cancelled'
    WHERE state IN ('planned', 'drafting', 'submitted', 'returned', 'approved')
      AND (cycle_id IN (SELECT id FROM plan_cycle WHERE state = 'cancelled')
        OR process_instance_id IN (SELECT id FROM bpm_process_instance WHERE state = 'cancelled'))
    """,
    """
    UPDATE plan_step SET discarded = TRUE
    WHERE document_id IN (SELECT id FROM plan_document WHERE state = 'cancelled')
      OR (document_id IS NULL AND cycle_id IN (SELECT id FROM plan_cycle WHERE state = 'cancelled'))
    """,
    """
    UPDATE plan_consultation
    SET window_closes_at = (SELECT ended_at FROM bpm_process_instance WHERE id = process_instance_id)
    WHERE answered_at IS NULL AND closed_at IS NULL
      AND document_id IN (SELECT id FROM plan_document WHERE state = 'cancelled')
      AND window_closes_at > (SELECT ended_at FROM bpm_process_instance WHERE id = process_instance_id)
    """,
    """
    UPDATE plan_consultation
    SET answered_at = (SELECT ended_at FROM bpm_process_instance WHERE id = process_instance_id)
    WHERE answered_at IS NULL AND closed_at IS NULL
      AND document_id IN (SELECT id FROM plan_document WHERE state = 'cancelled')
      AND NOT EXISTS (SELECT 1 FROM plan_opinion WHERE consultation_id = plan_consultation.id)
    """,
)


def upgrade() -> None:
    op.add_column("plan_step", sa.Column("discarded", sa.Boolean(), nullable=False, server_default=sa.false()))
    for statement in MARK_CANCELLED:
        op.execute(statement)


def downgrade() -> None:
    op.execute(
        "UPDATE plan_document SET state = CASE WHEN submitted_at IS NULL THEN 'drafting' ELSE 'submitted' END "
        "WHERE state = 'cancelled'"
    )
    op.execute(
        "UPDATE plan_cycle SET state = CASE WHEN id IN (SELECT cycle_id FROM plan_document) THEN 'issued' "
        "ELSE 'preparing' END WHERE state = 'cancelled'"
    )
    op.drop_column("plan_step", "discarded")
