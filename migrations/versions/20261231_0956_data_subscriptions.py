"""Create the tables for subscriptions to external data sets."""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = "20261231_0956"
down_revision = "20261231_0955"
branch_labels = None
depends_on = None

_BIG = sa.BigInteger().with_variant(sa.Integer(), "sqlite")


def upgrade() -> None:
    op.create_table(
        "data_subscription",
        sa.Column("id", _BIG, nullable=False),
        *_texts("catalogue", "site", "dataset", "title", "url", "publisher", "skipped", "owner_id"),
        sa.Column("interval_days", sa.Integer(), nullable=False),
        sa.Column("next_at", sa.DateTime(timezone=True), nullable=True),
        sa.Column("checked_at", sa.DateTime(timezone=True), nullable=True),
        *_texts("failure", "failure_detail", "reported_failure"),
        sa.Column("failures", sa.Integer(), nullable=False),
        sa.Column("notices", sa.Integer(), nullable=False),
        sa.PrimaryKeyConstraint("id", name="pk_data_subscription"),
        sqlite_autoincrement=True,
    )
    op.create_index("ix_data_subscription_dataset", "data_subscription", ["catalogue", "site", "dataset"], unique=True)
    op.create_index("ix_data_subscription_next_at", "data_subscription", ["next_at"])
    op.create_table(
        "data_subscription_table",
        sa.Column("id", _BIG, nullable=False),
        sa.Column("subscription_id", _BIG, sa.ForeignKey("data_subscription.id"), nullable=False),
        *_texts("resource", "name", "state"),
        sa.Column("import_id", _BIG, nullable=True),
        *_texts("sha256", "fingerprint", "answers", "failure", "failure_detail"),
        sa.PrimaryKeyConstraint("id", name="pk_data_subscription_table"),
    )
    for column in ("subscription_id", "state"):
        op.create_index(f"ix_data_subscription_table_{column}", "data_subscription_table", [column])


def downgrade() -> None:
    op.execute("DELETE FROM note_delivery WHERE kind = 'data_subscription'")
    op.execute("DELETE FROM note_notification WHERE kind = 'data_subscription'")
    op.execute("DELETE FROM job_queue WHERE kind = 'refresh_subscription'")
    op.drop_table("data_subscription_table")
    op.drop_table("data_subscription")


def _texts(*names: str) -> list[sa.Column[str]]:
    return [sa.Column(name, sa.Text(), nullable=False) for name in names]
