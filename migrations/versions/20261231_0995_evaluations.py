"""Create the tables for evaluations and their lessons."""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op
from sqlalchemy.schema import SchemaItem

revision = "20261231_0995"
down_revision = "20261231_0994"
branch_labels = None
depends_on = None

BIG = sa.BigInteger().with_variant(sa.Integer(), "sqlite")


def upgrade() -> None:
    _create(
        "evaluation",
        ("unit", "first_year", "last_year"),
        sa.Column("unit", sa.Text(), sa.ForeignKey("org_unit.code", name="fk_evaluation_unit"), nullable=False),
        *(sa.Column(name, sa.Integer(), nullable=False) for name in ("first_year", "last_year")),
        sa.Column("concluded_on", sa.Date()),
        sa.Column("figures", sa.Text()),
    )
    _create(
        "evaluation_note",
        ("evaluation_id", "is_lesson", "key"),
        _reference("evaluation_note", "evaluation_id", "evaluation"),
        sa.Column("is_lesson", sa.Boolean(), nullable=False),
        *(sa.Column(name, sa.Text(), nullable=False) for name in ("key", "about", "about_name", "text")),
    )
    _create(
        "evaluation_answer",
        ("note_id", "document_id"),
        _reference("evaluation_answer", "note_id", "evaluation_note"),
        _reference("evaluation_answer", "document_id", "plan_document"),
        sa.Column("used", sa.Boolean(), nullable=False),
        *(sa.Column(name, sa.Text(), nullable=False) for name in ("lesson", "reason")),
    )
    op.create_index("ix_evaluation_answer_document_id", "evaluation_answer", ["document_id"])


def _create(table: str, unique: tuple[str, ...], *columns: SchemaItem) -> None:
    op.create_table(
        table,
        sa.Column("id", BIG, nullable=False),
        *columns,
        sa.Column("revision", sa.Integer(), nullable=False),
        *(sa.Column(name, sa.Text(), nullable=False) for name in ("recorded_by", "capacity")),
        sa.Column("recorded_at", sa.DateTime(timezone=True), nullable=False),
        sa.PrimaryKeyConstraint("id", name=f"pk_{table}"),
        sa.UniqueConstraint(*unique, name="_".join(("uq", table, *unique))),
    )


def _reference(table: str, column: str, target: str) -> sa.Column[int]:
    return sa.Column(column, BIG, sa.ForeignKey(f"{target}.id", name=f"fk_{table}_{column}"), nullable=False)


def downgrade() -> None:
    for table in ("evaluation_answer", "evaluation_note", "evaluation"):
        op.drop_table(table)
