"""Add element instances, a flag for which variables a version's jobs can see, and an index of leased jobs."""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = "20261231_1038"
down_revision = "20261231_1037"
branch_labels = None
depends_on = None
tables = "engine"

_BIG = sa.BigInteger().with_variant(sa.Integer(), "sqlite")
_ACTIVE = sa.text("ended_at IS NULL")
_LEASED = sa.text("state = 'locked'")


def upgrade() -> None:
    op.add_column(
        "bpm_process_definition", sa.Column("jobs_see_scope", sa.Boolean(), nullable=False, server_default=sa.false())
    )
    op.create_index(
        "ix_bpm_job_leased", "bpm_job", ["type", "lock_until"], sqlite_where=_LEASED, postgresql_where=_LEASED
    )
    op.create_table(
        "bpm_element_instance",
        sa.Column("id", _BIG, nullable=False),
        sa.Column("instance_id", _BIG, nullable=False),
        *(sa.Column(name, sa.Text(), nullable=False) for name in ("token", "element_id", "name", "kind", "state")),
        sa.Column("started_at", sa.DateTime(timezone=True), nullable=False),
        sa.Column("ended_at", sa.DateTime(timezone=True)),
        sa.ForeignKeyConstraint(
            ["instance_id"], ["bpm_process_instance.id"], name="fk_bpm_element_instance_instance_id"
        ),
        sa.PrimaryKeyConstraint("instance_id", "token", name="pk_bpm_element_instance"),
        sqlite_with_rowid=False,
    )
    op.create_index("ix_bpm_element_instance_id", "bpm_element_instance", ["id"])
    op.create_index(
        "ix_bpm_element_instance_active", "bpm_element_instance", ["id"], sqlite_where=_ACTIVE, postgresql_where=_ACTIVE
    )


def downgrade() -> None:
    op.drop_table("bpm_element_instance")
    op.drop_index("ix_bpm_job_leased", "bpm_job")
    op.drop_column("bpm_process_definition", "jobs_see_scope")
