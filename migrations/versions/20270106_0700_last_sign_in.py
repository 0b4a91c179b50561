"""Store last sign-ins and the warnings about service accounts' expiry, and end the links of closed accounts."""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = "20270106_0700"
down_revision = "20270106_0650"


def upgrade() -> None:
    op.add_column("web_account", sa.Column("last_sign_in_at", sa.DateTime(timezone=True), nullable=True))
    op.add_column("service_account", sa.Column("warned_at", sa.DateTime(timezone=True), nullable=True))
    op.create_index("ix_service_account_warned_at", "service_account", ["warned_at", "revoked_at", "expires_at"])
    # A session at the stage "code" never got past its second factor.
    op.execute(
        "UPDATE web_account SET last_sign_in_at = (SELECT max(created_at) FROM web_session"
        " WHERE web_session.account_id = web_account.id AND stage <> 'code')"
    )
    # Otherwise, reopening an account that is closed now would revive its links.
    op.execute(
        "UPDATE web_one_time_link SET replaced_at = (SELECT disabled_at FROM web_account"
        " WHERE web_account.id = web_one_time_link.account_id) WHERE used_at IS NULL AND replaced_at IS NULL"
    )


def downgrade() -> None:
    op.drop_index("ix_service_account_warned_at", "service_account")
    op.drop_column("service_account", "warned_at")
    op.drop_column("web_account", "last_sign_in_at")
