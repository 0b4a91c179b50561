"""Create the opinion register. Existing opinions are kept, and each answered opinion gets a group of its own."""

from __future__ import annotations

from typing import Any

import sqlalchemy as sa
from alembic import op

revision = "20261231_0900"
down_revision = "20261230_1000"
branch_labels = None
depends_on = None

BIG = sa.BigInteger().with_variant(sa.Integer(), "sqlite")
MOMENT = sa.DateTime(timezone=True)
OF_ROUNDS = ("window_opens_at", "window_closes_at", "answered_at", "published_at")
INDEXES = {
    "alike": ["consultation_id", "state", "alike"],
    "state": ["consultation_id", "state", "id"],
    "digest": ["consultation_id", "digest"],
    "once": ["consultation_id", "once"],
    "group_id": ["group_id"],
}


def upgrade() -> None:
    for name in OF_ROUNDS:
        op.add_column("plan_consultation", sa.Column(name, MOMENT))
    op.create_index("ix_plan_consultation_window_closes_at", "plan_consultation", ["window_closes_at"])
    _groups()
    with op.batch_alter_table("plan_opinion") as batch:
        for column in _of_opinions():
            batch.add_column(column)
        batch.create_foreign_key("fk_plan_opinion_group_id", "plan_opinion_group", ["group_id"], ["id"])
    for name, columns in INDEXES.items():
        op.create_index(f"ix_plan_opinion_{name}", "plan_opinion", columns, unique=name == "once")
    _move_over()
    _forums()
    _counters()
    _receipts()
    _contacts()
    _effects()
    _reason_templates()
    _acts()
    _assignments()


def downgrade() -> None:
    op.drop_table("opinion_assignment")
    op.drop_table("opinion_act")
    op.drop_table("opinion_reason_template")
    op.drop_table("opinion_effect")
    op.drop_table("opinion_contact")
    op.drop_table("opinion_receipt")
    op.drop_table("opinion_counter")
    op.drop_table("opinion_forum")
    op.execute("DELETE FROM plan_opinion WHERE state <> 'in'")  # earlier versions would show them to all partners
    for name in INDEXES:
        op.drop_index(f"ix_plan_opinion_{name}", "plan_opinion")
    with op.batch_alter_table("plan_opinion") as batch:
        batch.drop_constraint("fk_plan_opinion_group_id", type_="foreignkey")
        for column in _of_opinions():
            batch.drop_column(column.name)
    op.drop_table("plan_opinion_group")
    op.drop_index("ix_plan_consultation_window_closes_at", "plan_consultation")
    for name in OF_ROUNDS:
        op.drop_column("plan_consultation", name)


def _texts(*names: str, default: str | None = None) -> list[sa.Column[Any]]:
    return [sa.Column(name, sa.Text(), nullable=False, server_default=default) for name in names]


def _optional(*names: str) -> list[sa.Column[Any]]:
    return [sa.Column(name, sa.Text()) for name in names]


def _table(name: str, parent_column: str, parent_table: str, *columns: sa.schema.SchemaItem, **options: bool) -> None:
    """Create a table with an ID and an indexed foreign key to its parent table."""
    op.create_table(
        name,
        sa.Column("id", BIG, nullable=False),
        sa.Column(parent_column, BIG, nullable=False),
        *columns,
        sa.ForeignKeyConstraint([parent_column], [f"{parent_table}.id"], name=f"fk_{name}_{parent_column}"),
        sa.PrimaryKeyConstraint("id", name=f"pk_{name}"),
        **options,
    )
    op.create_index(f"ix_{name}_{parent_column}", name, [parent_column])


def _of_opinions() -> list[sa.Column[Any]]:
    """Return the columns that this migration adds to `plan_opinion`."""
    return [
        *_texts("way", default="meeting"),
        *_texts("state", default="in"),
        *_texts("area", "digest", "alike", "held_for", "burst", "ground", "ground_note", default=""),
        *_optional("about", "once", "public_text", "entered_by"),
        sa.Column("edition", sa.Integer()),
        sa.Column("passage", sa.Integer()),
        sa.Column("group_id", BIG),
    ]


def _groups() -> None:
    _table(
        "plan_opinion_group",
        "consultation_id",
        "plan_consultation",
        *_texts("topic"),
        *_texts("owner", "reason", "passed_to", "reply", default=""),
        *_optional("about", "disposition", "answered_by"),
        sa.Column("answered_at", MOMENT),
        sa.Column("revision", sa.Integer(), nullable=False, server_default="1"),
        sqlite_autoincrement=True,
    )
    op.create_index("ix_plan_opinion_group_owner", "plan_opinion_group", ["owner"])


def _move_over() -> None:
    """Create a group for each answered opinion, and fill the new columns of opinions and consultation rounds."""
    op.execute(
        "INSERT INTO plan_opinion_group (id, consultation_id, topic, disposition, reason, answered_at, answered_by) "
        "SELECT id, consultation_id, on_what, disposition, reason, answered_at, answered_by FROM plan_opinion "
        "WHERE disposition IS NOT NULL"
    )
    if op.get_bind().dialect.name == "postgresql":
        op.execute("SELECT setval(pg_get_serial_sequence('plan_opinion_group', 'id'), max(id)) FROM plan_opinion_group")
    op.execute(
        "UPDATE plan_opinion SET way = CASE channel WHEN 'meeting' THEN 'meeting' ELSE 'invited' END, "
        "group_id = CASE WHEN disposition IS NOT NULL THEN id END, digest = CAST(id AS TEXT), "
        "edition = (SELECT edition_number FROM plan_consultation WHERE id = plan_opinion.consultation_id)"
    )
    op.execute(
        "UPDATE plan_consultation SET answered_at = coalesce("
        "(SELECT max(answered_at) FROM plan_opinion WHERE consultation_id = plan_consultation.id), closed_at)"
    )


def _forums() -> None:
    op.create_table(
        "opinion_forum",
        sa.Column("consultation_id", BIG, nullable=False),
        *_texts("for_whom", "joining", "assistance", "other_ways", "saved_by"),
        sa.Column("revision", sa.Integer(), nullable=False),
        sa.ForeignKeyConstraint(
            ["consultation_id"], ["plan_consultation.id"], name="fk_opinion_forum_consultation_id", ondelete="CASCADE"
        ),
        sa.PrimaryKeyConstraint("consultation_id", name="pk_opinion_forum"),
    )


def _counters() -> None:
    op.create_table(
        "opinion_counter",
        *_texts("label", "key"),
        sa.Column("sent", sa.Integer(), nullable=False),
        sa.Column("ends_at", MOMENT, nullable=False),
        sa.PrimaryKeyConstraint("label", name="pk_opinion_counter"),
    )
    for name in ("key", "ends_at"):
        op.create_index(f"ix_opinion_counter_{name}", "opinion_counter", [name], unique=name == "key")


def _contacts() -> None:
    op.create_table(
        "opinion_contact",
        sa.Column("opinion_id", BIG, nullable=False),
        *_texts("sealed", "mailbox"),
        sa.Column("attempts", sa.Integer(), nullable=False),
        sa.Column("given_at", MOMENT, nullable=False),
        sa.Column("next_at", MOMENT),
        sa.Column("told_at", MOMENT),
        sa.ForeignKeyConstraint(
            ["opinion_id"], ["plan_opinion.id"], name="fk_opinion_contact_opinion_id", ondelete="CASCADE"
        ),
        sa.PrimaryKeyConstraint("opinion_id", name="pk_opinion_contact"),
    )
    for name in ("mailbox", "next_at"):
        op.create_index(f"ix_opinion_contact_{name}", "opinion_contact", [name])


def _receipts() -> None:
    counter_key = sa.ForeignKeyConstraint(
        ["counter"], ["opinion_counter.label"], name="fk_opinion_receipt_counter", ondelete="SET NULL"
    )
    _table("opinion_receipt", "opinion_id", "plan_opinion", *_texts("code_hash"), *_optional("counter"), counter_key)
    op.create_index("ix_opinion_receipt_counter", "opinion_receipt", ["counter"])
    op.create_index("ix_opinion_receipt_code_hash", "opinion_receipt", ["code_hash"], unique=True)


def _effects() -> None:
    _table(
        "opinion_effect",
        "group_id",
        "plan_opinion_group",
        *_texts("kind", "text"),
        *_optional("uid", "proof"),
        sa.Column("year", sa.Integer()),
        sa.Column("observation_id", BIG),
        sa.ForeignKeyConstraint(["observation_id"], ["plan_observation.id"], name="fk_opinion_effect_observation_id"),
    )


def _acts() -> None:
    _table(
        "opinion_act",
        "consultation_id",
        "plan_consultation",
        *_texts("act", "text", "actor", "capacity"),
        sa.Column("group_id", BIG),
        sa.Column("count", sa.Integer(), nullable=False),
        sa.Column("at", MOMENT, nullable=False),
    )


def _assignments() -> None:
    op.create_table(
        "opinion_assignment",
        sa.Column("consultation_id", BIG, nullable=False),
        *_texts("position", "run"),
        sa.Column("stopped_at", MOMENT),
        sa.ForeignKeyConstraint(
            ["consultation_id"], ["plan_consultation.id"], name="fk_opinion_assignment_consultation_id"
        ),
        sa.PrimaryKeyConstraint("consultation_id", "position", name="pk_opinion_assignment"),
    )
    op.create_index("ix_opinion_assignment_run", "opinion_assignment", ["run"])


def _reason_templates() -> None:
    key = sa.PrimaryKeyConstraint("id", name="pk_opinion_reason_template")
    op.create_table("opinion_reason_template", sa.Column("id", BIG, nullable=False), *_texts("unit", "text"), key)
    op.create_index("ix_opinion_reason_template_unit", "opinion_reason_template", ["unit"])
