"""Keep corrected answers and offices' phone numbers, and queue the answers to invitees' earlier comments.

Answers that are already published are not emailed now, but their corrections will be.
After a downgrade, the corrected answers stand without the earlier ones, and invitees get no email.
"""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = "20270106_0620"
down_revision = "20270106_0610"
branch_labels = None
depends_on = None

_BIG = sa.BigInteger().with_variant(sa.Integer(), "sqlite")
# A comment's key reads like "invitation/12/4f0c…".
_ADDRESS_COMMENTS = """
INSERT INTO opinion_contact (opinion_id, sealed, mailbox, attempts, given_at, next_at, invitee_email, invitation_id)
SELECT comment.id, '', 'invitation.' || CAST(invitation.id AS TEXT), 0, comment.given_at,
    CASE WHEN consultation.published_at IS NULL THEN comment.given_at END,
    contact.email, CASE WHEN contact.sent_at IS NOT NULL OR contact.send_at IS NOT NULL THEN invitation.id END
FROM invitation_contact AS contact
JOIN plan_invitation AS invitation ON invitation.id = contact.invitation_id
JOIN plan_consultation AS consultation ON consultation.id = invitation.consultation_id
JOIN plan_opinion AS comment ON comment.consultation_id = invitation.consultation_id AND comment.way = 'invited'
    AND comment.once LIKE 'invitation/' || CAST(invitation.id AS TEXT) || '/%'
WHERE contact.email <> '' AND comment.state <> 'withdrawn'
    AND comment.id NOT IN (SELECT opinion_id FROM opinion_contact)
"""


def upgrade() -> None:
    op.add_column("plan_opinion", sa.Column("corrected_at", sa.DateTime(timezone=True), nullable=True))
    op.add_column("plan_opinion_group", sa.Column("confirmed_phones", sa.Text(), nullable=False, server_default=""))
    op.add_column("opinion_contact", sa.Column("invitee_email", sa.Text(), nullable=False, server_default=""))
    op.add_column("opinion_contact", sa.Column("invitation_id", _BIG, nullable=True))
    op.create_table(
        "opinion_correction",
        sa.Column("id", _BIG, nullable=False),
        sa.Column("consultation_id", _BIG, nullable=False),
        sa.Column("group_id", _BIG, nullable=False),
        sa.Column("earlier_group_id", _BIG, nullable=False),
        sa.Column("opinion_id", _BIG, nullable=True),
        sa.Column("opens_topic", sa.Boolean(), nullable=False),
        *(
            sa.Column(name, sa.Text(), nullable=False)
            for name in ("topic", "disposition", "reason", "passed_to", "reply")
        ),
        sa.Column("at", sa.DateTime(timezone=True), nullable=False),
        sa.ForeignKeyConstraint(
            ["consultation_id"], ["plan_consultation.id"], name="fk_opinion_correction_consultation_id"
        ),
        sa.ForeignKeyConstraint(["group_id"], ["plan_opinion_group.id"], name="fk_opinion_correction_group_id"),
        sa.ForeignKeyConstraint(
            ["earlier_group_id"], ["plan_opinion_group.id"], name="fk_opinion_correction_earlier_group_id"
        ),
        sa.PrimaryKeyConstraint("id", name="pk_opinion_correction"),
    )
    op.create_index("ix_opinion_correction_consultation_id", "opinion_correction", ["consultation_id"])
    op.execute(_ADDRESS_COMMENTS)


def downgrade() -> None:
    op.drop_table("opinion_correction")
    op.execute("DELETE FROM opinion_contact WHERE invitee_email <> ''")
    op.drop_column("opinion_contact", "invitation_id")
    op.drop_column("opinion_contact", "invitee_email")
    op.drop_column("plan_opinion_group", "confirmed_phones")
    op.drop_column("plan_opinion", "corrected_at")
