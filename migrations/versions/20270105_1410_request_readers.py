"""Add the tables from which the readers of a request are found. A conversion fills them for existing cases."""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

from saanphaen.migrations.refusals import refuse_downgrade

revision = "20270105_1410"
down_revision = "20270105_1300"
branch_labels = None
depends_on = None

_BIG = sa.BigInteger().with_variant(sa.Integer(), "sqlite")
_PROCESSES_WITH_PERSONAL_REQUESTS = """
SELECT DISTINCT definition.key FROM org_request JOIN bpm_process_instance started ON started.id = org_request.id
JOIN bpm_process_definition definition ON definition.id = started.definition_id
WHERE is_personal
"""


def _reference(table: str, column: str, target: str) -> sa.ForeignKeyConstraint:
    return sa.ForeignKeyConstraint([column], [f"{target}.id"], name=op.f(f"fk_{table}_{column}_{target}"))


def upgrade() -> None:
    op.create_table(
        "org_request",
        sa.Column("id", _BIG, autoincrement=False, nullable=False),
        sa.Column("requester", sa.Text(), nullable=False),
        sa.Column("position", sa.Text(), nullable=False),
        sa.Column("is_personal", sa.Boolean(), nullable=False),
        sa.PrimaryKeyConstraint("id", name=op.f("pk_org_request")),
        _reference("org_request", "id", "bpm_process_instance"),
    )
    op.create_index("ix_org_request_requester", "org_request", ["requester"])
    op.create_index("ix_org_request_position", "org_request", ["position"])
    op.create_table(
        "org_request_task",
        sa.Column("task_id", _BIG, autoincrement=False, nullable=False),
        sa.Column("request_id", _BIG, nullable=False),
        sa.Column("is_requesters", sa.Boolean(), nullable=False),
        sa.PrimaryKeyConstraint("task_id", name=op.f("pk_org_request_task")),
        _reference("org_request_task", "task_id", "bpm_task"),
        _reference("org_request_task", "request_id", "org_request"),
    )
    op.create_index("ix_org_request_task_request_id", "org_request_task", ["request_id"])
    op.create_table(
        "org_request_reader",
        sa.Column("request_id", _BIG, nullable=False),
        sa.Column("person_id", sa.Text(), nullable=False),
        sa.Column("position", sa.Text(), nullable=False),
        sa.PrimaryKeyConstraint("request_id", "person_id", "position", name=op.f("pk_org_request_reader")),
        _reference("org_request_reader", "request_id", "org_request"),
        sqlite_with_rowid=False,
    )


def downgrade() -> None:
    refuse_downgrade(
        "Earlier versions would let colleagues read and withdraw the personal requests of these processes",
        op.get_bind().scalars(sa.text(_PROCESSES_WITH_PERSONAL_REQUESTS)),
    )
    for table in ("org_request_reader", "org_request_task", "org_request"):
        op.drop_table(table)
    op.execute("DELETE FROM data_conversion WHERE number = 13")
