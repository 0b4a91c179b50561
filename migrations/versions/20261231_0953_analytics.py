"""Create the analytics tables. They start empty, and the worker or the first reader fills them from the audit log."""

from __future__ import annotations

import sqlalchemy as sa
from alembic import context, op

revision = "20261231_0953"
down_revision = "20261231_0952"
branch_labels = None
depends_on = None

BIG = sa.BigInteger().with_variant(sa.Integer(), "sqlite")
MOMENT = sa.DateTime(timezone=True)


def upgrade() -> None:
    op.create_table(
        "analytics_case",
        sa.Column("instance_id", BIG, nullable=False, autoincrement=False),
        *(sa.Column(name, BIG, nullable=True) for name in ("parent_id", "cycle_id")),
        *(sa.Column(name, sa.Integer(), nullable=False) for name in ("version", "history_count")),
        sa.Column("calendar_revision", BIG, nullable=False),
        *(sa.Column(name, sa.Text(), nullable=False) for name in ("process_id", "unit", "region", "state", "path_key")),
        *(sa.Column(name, sa.Date(), nullable=False) for name in ("first_day", "last_day")),
        sa.PrimaryKeyConstraint("instance_id", name="pk_analytics_case"),
    )
    for column in ("parent_id", "process_id", "calendar_revision"):
        op.create_index(f"ix_analytics_case_{column}", "analytics_case", [column])
    op.create_table(
        "analytics_path",
        *(sa.Column(name, sa.Text(), nullable=False) for name in ("key", "steps", "flows")),
        sa.PrimaryKeyConstraint("key", name="pk_analytics_path"),
    )
    op.create_table(
        "analytics_step",
        sa.Column("instance_id", BIG, nullable=False),
        *(sa.Column(name, sa.Integer(), nullable=False) for name in ("number", "version")),
        *(sa.Column(name, sa.Text(), nullable=False) for name in ("process_id", "element_id", "kind", "state", "area")),
        *(sa.Column(name, BIG, nullable=True) for name in ("task_id", "child_id")),
        sa.Column("started_at", MOMENT, nullable=False),
        *(sa.Column(name, MOMENT, nullable=True) for name in ("claimed_at", "ended_at")),
        *(sa.Column(name, sa.Integer(), nullable=True) for name in ("total_days", "waiting_days")),
        *(sa.Column(name, sa.Boolean(), nullable=False) for name in ("is_return", "is_rework")),
        sa.PrimaryKeyConstraint("instance_id", "number", name="pk_analytics_step"),
    )
    groups = ("process_id", "element_id", "kind", "state", "total_days", "waiting_days", "is_return", "is_rework")
    op.create_index("ix_analytics_step_histogram", "analytics_step", [*groups, "instance_id", "version"])
    for name, column, where in (
        ("open", "process_id", sa.text("ended_at IS NULL")),
        ("child_id", "child_id", sa.text("child_id IS NOT NULL")),
    ):
        op.create_index(
            f"ix_analytics_step_{name}", "analytics_step", [column], sqlite_where=where, postgresql_where=where
        )
    op.create_table(
        "analytics_escalation",
        *(sa.Column(name, BIG, nullable=False) for name in ("instance_id", "event_id")),
        *(sa.Column(name, sa.Integer(), nullable=False) for name in ("number", "version", "level")),
        sa.Column("acted", sa.Boolean(), nullable=False),
        sa.PrimaryKeyConstraint("instance_id", "event_id", name="pk_analytics_escalation"),
    )
    op.create_index(
        "ix_analytics_escalation_level", "analytics_escalation", ["level", "acted", "instance_id", "version"]
    )


def downgrade() -> None:
    for table in ("analytics_escalation", "analytics_step", "analytics_path", "analytics_case"):
        op.drop_table(table)
    _delete_added_roles()


def _delete_added_roles() -> None:
    """Delete the roles that administrators added, because earlier versions fail on a role that they do not know."""
    # Alembic finds the earlier script, because this package has another name when it is installed.
    triggers_disabled = context.script.get_revision("20261224_2106").module._open_to_changes  # noqa: SLF001
    remove_role = sa.text(
        "UPDATE org_substitute_rule SET office = replace(office, :role, ''), above = replace(above, :role, '')"
    )
    for role in op.get_bind().scalars(sa.text("SELECT DISTINCT role FROM org_role_name")).all():
        if role.startswith("added_"):
            op.execute(remove_role.bindparams(role=role))
    for table in ("org_holding", "org_acting_order"):
        with triggers_disabled(table):
            op.execute(sa.delete(sa.table(table)).where(sa.column("position").startswith("added_")))
    for table in ("org_position", "org_substitute_rule", "org_role_name"):
        op.execute(sa.delete(sa.table(table)).where(sa.column("role").startswith("added_")))
