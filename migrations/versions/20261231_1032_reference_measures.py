"""Record whether a measure is kept only for reference, and how its values are aggregated into a year."""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = "20261231_1032"
down_revision = "20261231_1031"
branch_labels = None
depends_on = None

# A measure stays maintained if an office owns it, its schedule was edited, it got values after its first import or
# in another way, or a running task asks for it.
_MARK_IMPORTED_HISTORY = """
UPDATE data_measure SET reference_only = true
WHERE owner = catalogue
AND id IN (
    SELECT series.measure_id FROM data_series series
    JOIN data_value stored_value ON stored_value.series_id = series.id
    JOIN data_batch batch ON batch.id = stored_value.batch_id
    GROUP BY series.measure_id
    HAVING min(batch.channel) = 'import' AND max(batch.channel) = 'import' AND count(DISTINCT batch.recorded_at) = 1
)
AND id NOT IN (SELECT measure_id FROM data_measure_change WHERE field IN ('owner', 'every', 'delay_days', 'grace_days'))
AND id NOT IN (SELECT measure_id FROM data_expiry_state WHERE request_id IS NOT NULL)
"""


def upgrade() -> None:
    op.add_column("data_measure", sa.Column("reference_only", sa.Boolean(), nullable=False, server_default=sa.false()))
    op.add_column("data_measure", sa.Column("aggregation", sa.Text(), nullable=False, server_default=""))
    op.execute(_MARK_IMPORTED_HISTORY)


def downgrade() -> None:
    op.drop_column("data_measure", "aggregation")
    op.drop_column("data_measure", "reference_only")
