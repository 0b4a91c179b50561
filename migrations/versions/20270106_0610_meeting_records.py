"""Record the representative who was checked in, and the withdrawal of a typed agenda item.

After a downgrade, the minutes of a consultation take a representative's name from the reply again.
"""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

from saanphaen.migrations.refusals import refuse_downgrade

revision = "20270106_0610"
down_revision = "20270105_2200"
branch_labels = None
depends_on = None

_UNITS_WITH_WITHDRAWN_ITEMS = """
SELECT unit FROM committee_meeting WHERE id IN (SELECT meeting_id FROM committee_item WHERE is_withdrawn)
"""


def upgrade() -> None:
    op.add_column("committee_item", sa.Column("is_withdrawn", sa.Boolean(), nullable=False, server_default=sa.false()))
    op.add_column(
        "invitation_contact", sa.Column("arrived_representative", sa.Text(), nullable=False, server_default="")
    )
    op.execute(
        "UPDATE invitation_contact SET arrived_representative = representative "
        "WHERE invitation_id IN (SELECT invitation_id FROM invitation_participation WHERE presence = 'represented')"
    )


def downgrade() -> None:
    refuse_downgrade(
        "Earlier versions would put withdrawn agenda items before the committees of these units again",
        op.get_bind().scalars(sa.text(_UNITS_WITH_WITHDRAWN_ITEMS)),
    )
    op.drop_column("invitation_contact", "arrived_representative")
    op.drop_column("committee_item", "is_withdrawn")
