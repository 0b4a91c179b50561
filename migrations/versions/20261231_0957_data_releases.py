"""Create the tables for open data releases and their copies of series and values."""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = "20261231_0957"
down_revision = "20261231_0956"
branch_labels = None
depends_on = None

BIG = sa.BigInteger().with_variant(sa.Integer(), "sqlite")
TABLES = ("data_released_value", "data_released_series", "data_release")


def upgrade() -> None:
    op.create_table(
        "data_release",
        sa.Column("id", BIG, nullable=False),
        sa.Column("measure_id", BIG, nullable=False),
        sa.Column("withdrawn", sa.Boolean(), nullable=False),
        *_texts("catalogue", "title", "body", "sha256", "reason", "recorded_by", "capacity"),
        sa.Column("recorded_at", sa.DateTime(timezone=True), nullable=False),
        sa.ForeignKeyConstraint(["measure_id"], ["data_measure.id"], name="fk_data_release_measure_id"),
        sa.PrimaryKeyConstraint("id", name="pk_data_release"),
    )
    op.create_index("ix_data_release_measure", "data_release", ["measure_id", "id"])
    op.create_index("ix_data_release_catalogue", "data_release", ["catalogue", "measure_id"])
    op.create_table(
        "data_released_series",
        sa.Column("release_id", BIG, nullable=False),
        sa.Column("series_id", BIG, nullable=False),
        sa.Column("position", sa.Integer(), nullable=False),
        *_texts("area", "area_name", "label", "period_kind"),
        sa.Column("dimensions", sa.JSON(), nullable=False),
        sa.Column("is_total", sa.Boolean(), nullable=False),
        sa.Column("breaks", sa.JSON(), nullable=False),
        sa.ForeignKeyConstraint(["release_id"], ["data_release.id"], name="fk_data_released_series_release_id"),
        sa.PrimaryKeyConstraint("release_id", "series_id", name="pk_data_released_series"),
    )
    op.create_table(
        "data_released_value",
        sa.Column("release_id", BIG, nullable=False),
        sa.Column("series_id", BIG, nullable=False),
        *_texts("period", "status"),
        sa.Column("number", sa.Text(), nullable=True),
        sa.Column("source", sa.Integer(), nullable=False),
        sa.PrimaryKeyConstraint("release_id", "series_id", "period", name="pk_data_released_value"),
    )
    for table in TABLES:
        _guard(table)


def _texts(*names: str) -> list[sa.Column[str]]:
    return [sa.Column(name, sa.Text(), nullable=False) for name in names]


def _guard(table: str) -> None:
    """Create the triggers that make a table append-only."""
    if op.get_bind().dialect.name == "sqlite":
        refusal = f"BEGIN SELECT RAISE(ABORT, '{table} is append-only'); END"
        for operation in ("UPDATE", "DELETE"):
            op.execute(f"CREATE TRIGGER {table}_no_{operation.lower()} BEFORE {operation} ON {table} {refusal}")
    else:
        refusal = "FOR EACH STATEMENT EXECUTE FUNCTION plan_is_append_only()"
        op.execute(f"CREATE TRIGGER {table}_guard BEFORE UPDATE OR DELETE OR TRUNCATE ON {table} {refusal}")


def downgrade() -> None:
    for table in TABLES:
        op.drop_table(table)
