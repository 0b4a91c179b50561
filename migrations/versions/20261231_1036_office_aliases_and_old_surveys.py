"""Store the confirmed aliases of offices, and close the surveys of plans that are already announced."""

from __future__ import annotations

import datetime as dt

import sqlalchemy as sa
from alembic import op

revision = "20261231_1036"
down_revision = "20261231_1035"
branch_labels = None
depends_on = None

# A survey without replies from before a plan's submission may serve the next plan, so it stays open.
_FINISHED = """
    SELECT survey.id FROM survey
    JOIN plan_document ON plan_document.unit = survey.unit AND plan_document.state = 'announced'
    JOIN plan_cycle ON plan_cycle.id = plan_document.cycle_id AND plan_cycle.kind <> 'action_plan'
    WHERE survey.closes_at > :now AND plan_document.process_instance_id IS NOT NULL AND EXISTS (
        SELECT 1 FROM survey_reply WHERE survey_id = survey.id AND recorded_at <= plan_document.submitted_at
    )
"""
_CLOSINGS = (
    """UPDATE invitation_link SET expires_at = :now
    WHERE id IN (SELECT link_id FROM survey_invitee WHERE survey_id IN ({}))""",
    "UPDATE survey SET closes_at = :now WHERE id IN ({})",
)


def upgrade() -> None:
    op.add_column("stakeholder_profile", sa.Column("aliases", sa.Text()))
    close_surveys(op.get_bind(), dt.datetime.now(dt.UTC))  # noqa: TID251 (a migration has no clock port)


def downgrade() -> None:
    op.drop_column("stakeholder_profile", "aliases")


def close_surveys(connection: sa.Connection, now: dt.datetime) -> None:
    moment = sa.bindparam("now", now.astimezone(dt.UTC), type_=sa.DateTime(timezone=True))
    for statement in _CLOSINGS:
        connection.execute(sa.text(statement.format(_FINISHED)).bindparams(moment))
