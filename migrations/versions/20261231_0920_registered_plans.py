"""Create the table for registering plans that were approved before their unit adopted the installation."""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = "20261231_0920"
down_revision = "20261231_0901"
branch_labels = None
depends_on = None

BIG = sa.BigInteger().with_variant(sa.Integer(), "sqlite")
TABLE = "plan_registration"


def upgrade() -> None:
    op.create_table(
        TABLE,
        sa.Column("document_id", BIG, nullable=False, autoincrement=False),
        sa.Column("request_id", BIG, nullable=False),
        sa.Column("instance_id", BIG, nullable=False),
        sa.Column("letter", sa.Text(), nullable=False),
        sa.Column("approved_on", sa.Date(), nullable=False),
        sa.Column("supersedes_id", BIG, nullable=True),
        sa.ForeignKeyConstraint(["document_id"], ["plan_document.id"], name=f"fk_{TABLE}_document_id"),
        sa.ForeignKeyConstraint(["request_id"], ["approval_request.id"], name=f"fk_{TABLE}_request_id"),
        sa.ForeignKeyConstraint(["instance_id"], ["bpm_process_instance.id"], name=f"fk_{TABLE}_instance_id"),
        sa.ForeignKeyConstraint(["supersedes_id"], ["plan_document.id"], name=f"fk_{TABLE}_supersedes_id"),
        sa.PrimaryKeyConstraint("document_id", name=f"pk_{TABLE}"),
        sa.UniqueConstraint("supersedes_id", name=f"uq_{TABLE}_supersedes_id"),
    )
    if op.get_bind().dialect.name == "sqlite":
        for action in ("UPDATE", "DELETE"):
            op.execute(
                f"CREATE TRIGGER {TABLE}_no_{action.lower()} BEFORE {action} ON {TABLE} "
                f"BEGIN SELECT RAISE(ABORT, '{TABLE} is append-only'); END"
            )
    else:
        op.execute(
            f"CREATE TRIGGER {TABLE}_guard BEFORE UPDATE OR DELETE OR TRUNCATE ON {TABLE} "
            "FOR EACH STATEMENT EXECUTE FUNCTION plan_is_append_only()"
        )


def downgrade() -> None:
    op.drop_table(TABLE)
