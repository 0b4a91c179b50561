"""Give the installation an identity, and record unused files and the access that a restore suspends."""

from __future__ import annotations

import secrets

import sqlalchemy as sa
from alembic import op

revision = "20270105_0900"
down_revision = "20270104_0900"
branch_labels = None
depends_on = None

_SUSPENDABLE = ("service_account", "web_one_time_link")
_SAMPLE_OF_UPLOADS = """
    SELECT sha256 FROM plan_file WHERE role <> 'content'
    UNION SELECT sha256 FROM plan_return_file UNION SELECT sha256 FROM content_image
    UNION SELECT sha256 FROM site_photo UNION SELECT sha256 FROM partnership_file
    UNION SELECT sha256 FROM case_file UNION SELECT sha256 FROM approval_file
    LIMIT 1000
"""


def upgrade() -> None:
    installation = op.create_table(
        "web_installation",
        sa.Column("id", sa.Text(), nullable=False),
        sa.Column("earlier_uploads", sa.Text(), nullable=False),
        sa.Column("decided_until", sa.DateTime(timezone=True), nullable=True),
        sa.Column("restores", sa.JSON(), nullable=False),
        sa.PrimaryKeyConstraint("id", name=op.f("pk_web_installation")),
    )
    uploads = op.get_bind().scalars(sa.text(_SAMPLE_OF_UPLOADS))
    op.bulk_insert(installation, [{"id": secrets.token_hex(16), "earlier_uploads": " ".join(uploads), "restores": {}}])
    op.create_table(
        "unused_file",
        sa.Column("sha256", sa.Text(), nullable=False),
        sa.Column("delete_at", sa.DateTime(timezone=True), nullable=False),
        sa.Column("uploaded_ns", sa.BigInteger().with_variant(sa.Integer(), "sqlite"), nullable=True),
        sa.PrimaryKeyConstraint("sha256", name=op.f("pk_unused_file")),
    )
    for table in _SUSPENDABLE:
        op.add_column(table, sa.Column("suspended_at", sa.DateTime(timezone=True), nullable=True))


def downgrade() -> None:
    # Earlier releases know no suspension, so they get the access as revoked.
    op.execute(
        "UPDATE service_account SET revoked_at = suspended_at, revoked_by = 'system'"
        " WHERE suspended_at IS NOT NULL AND revoked_at IS NULL"
    )
    op.execute("UPDATE web_one_time_link SET replaced_at = coalesce(replaced_at, suspended_at)")
    op.execute("UPDATE web_session SET end_reason = 'by_administrator' WHERE end_reason = 'restored'")
    for table in _SUSPENDABLE:
        op.drop_column(table, "suspended_at")
    op.drop_table("unused_file")
    op.drop_table("web_installation")
