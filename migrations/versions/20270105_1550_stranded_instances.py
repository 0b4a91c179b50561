"""Reopen the incident of each instance that still waits for a failed job. Earlier releases let anybody close it."""

from __future__ import annotations

from alembic import op

revision = "20270105_1550"
down_revision = "20270105_1520"
branch_labels = None
depends_on = None
tables = "engine"


def upgrade() -> None:
    op.execute(
        "UPDATE bpm_incident SET state = 'open', resolved_at = NULL, resolved_by = NULL WHERE id IN ("
        " SELECT max(incident.id) FROM bpm_incident incident JOIN bpm_job job ON job.id = incident.job_id"
        " WHERE job.state = 'failed' AND job.instance_id IS NOT NULL"
        " GROUP BY job.id HAVING count(CASE WHEN incident.state = 'open' THEN 1 END) = 0)"
    )
    op.execute(
        "UPDATE bpm_process_instance SET incidents ="
        " (SELECT count(*) FROM bpm_incident WHERE instance_id = bpm_process_instance.id AND state = 'open')"
        " WHERE id IN (SELECT instance_id FROM bpm_incident WHERE state = 'open')"
    )


def downgrade() -> None:
    """Leave the incidents open, which every release can read."""
