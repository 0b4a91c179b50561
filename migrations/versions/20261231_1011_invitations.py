"""Add personal invitations and attendance. Existing invitations get a link, but no email."""

from __future__ import annotations

import datetime as dt
import secrets

import sqlalchemy as sa
from alembic import op

revision = "20261231_1011"
down_revision = "20261231_1010"
branch_labels = None
depends_on = None

BIG = sa.BigInteger().with_variant(sa.Integer(), "sqlite")
MOMENT = sa.DateTime(timezone=True)


def upgrade() -> None:
    links = op.create_table(
        "invitation_link",
        sa.Column("id", BIG, nullable=False),
        sa.Column("purpose", sa.Text(), nullable=False),
        sa.Column("salt", sa.Text(), nullable=False),
        sa.Column("expires_at", MOMENT, nullable=False),
        sa.Column("revoked_at", MOMENT),
        sa.PrimaryKeyConstraint("id", name="pk_invitation_link"),
    )
    participations = op.create_table(
        "invitation_participation",
        _reference("invitation_participation", "invitation_id", "plan_invitation"),
        _reference("invitation_participation", "link_id", "invitation_link", ondelete=None),
        sa.Column("reply", sa.Text()),
        sa.Column("presence", sa.Text()),
        sa.Column("arrived_at", MOMENT),
        sa.PrimaryKeyConstraint("invitation_id", name="pk_invitation_participation"),
    )
    op.create_index("ix_invitation_participation_link_id", "invitation_participation", ["link_id"], unique=True)
    op.create_table(
        "invitation_contact",
        _reference("invitation_contact", "invitation_id", "plan_invitation"),
        sa.Column("representative", sa.Text(), nullable=False),
        sa.Column("email", sa.Text(), nullable=False),
        sa.Column("attempts", sa.Integer(), nullable=False),
        sa.Column("send_at", MOMENT),
        sa.Column("sent_at", MOMENT),
        sa.PrimaryKeyConstraint("invitation_id", name="pk_invitation_contact"),
    )
    op.create_index("ix_invitation_contact_send_at", "invitation_contact", ["send_at"])
    op.create_table(
        "invitation_walk_in",
        sa.Column("id", BIG, nullable=False),
        _reference("invitation_walk_in", "consultation_id", "plan_consultation"),
        sa.Column("name", sa.Text(), nullable=False),
        sa.Column("sector", sa.Text(), nullable=False),
        sa.Column("arrived_at", MOMENT, nullable=False),
        sa.PrimaryKeyConstraint("id", name="pk_invitation_walk_in"),
        sa.UniqueConstraint("consultation_id", "name", name="uq_invitation_walk_in_consultation_id_name"),
    )
    if not op.get_context().as_sql:
        _link_existing(links, participations)


def _link_existing(links: sa.Table, participations: sa.Table) -> None:
    """Give each existing invitation a link that expires 14 days after the meeting, or else after the invitation."""
    connection = op.get_bind()
    existing = sa.text(
        "SELECT i.id, i.invited_at, c.meeting_date FROM plan_invitation i "
        "JOIN plan_consultation c ON c.id = i.consultation_id"
    ).columns(id=BIG, invited_at=MOMENT, meeting_date=sa.Date())
    for invitation_id, invited_at, day in connection.execute(existing).all():
        midnight_in_bangkok = dt.datetime.combine(day or invited_at.date(), dt.time(17), dt.UTC)
        link = links.insert().values(
            purpose="consultation", salt=secrets.token_hex(16), expires_at=midnight_in_bangkok + dt.timedelta(days=14)
        )
        link_id = connection.scalar(link.returning(links.c.id))
        connection.execute(participations.insert().values(invitation_id=invitation_id, link_id=link_id))


def _reference(table: str, column: str, target: str, ondelete: str | None = "CASCADE") -> sa.Column[int]:
    key = sa.ForeignKey(f"{target}.id", name=f"fk_{table}_{column}", ondelete=ondelete)
    return sa.Column(column, BIG, key, nullable=False)


def downgrade() -> None:
    for table in ("invitation_walk_in", "invitation_contact", "invitation_participation", "invitation_link"):
        op.drop_table(table)
