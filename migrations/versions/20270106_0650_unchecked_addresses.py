"""Record which head supplied an unchecked email address, and when to see again who can answer a waiting request.

A downgrade forgets which addresses administrators have checked.
"""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = "20270106_0650"
down_revision = "20270106_0640"
branch_labels = None
depends_on = None


def upgrade() -> None:
    op.add_column("org_person", sa.Column("email_supplied_by", sa.Text(), nullable=False, server_default=""))
    op.add_column("second_person_request", sa.Column("recheck_at", sa.DateTime(timezone=True), nullable=True))
    op.execute("UPDATE second_person_request SET recheck_at = asked_at WHERE state = 'waiting'")


def downgrade() -> None:
    op.drop_column("second_person_request", "recheck_at")
    op.drop_column("org_person", "email_supplied_by")
    op.execute("DELETE FROM data_conversion WHERE number = 30")
