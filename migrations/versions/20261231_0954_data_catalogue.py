"""Create the data catalogue: measures, series, and append-only values with their sources."""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = "20261231_0954"
down_revision = "20261231_0953"
branch_labels = None
depends_on = None

BIG = sa.BigInteger().with_variant(sa.Integer(), "sqlite")
MOMENT = sa.DateTime(timezone=True)
ALTERNATIVE = sa.text("kind = 'alternative'")


def upgrade() -> None:
    op.create_table(
        "data_measure",
        sa.Column("id", BIG, nullable=False),
        sa.Column("catalogue", sa.Text(), nullable=False),
        sa.Column("name", sa.Text(), nullable=False),
        sa.Column("unit", sa.Text(), nullable=False),
        sa.Column("meaning", sa.Text(), nullable=False),
        sa.Column("direction", sa.Text(), nullable=False),
        sa.Column("method", sa.Text(), nullable=False),
        sa.Column("method_since", sa.Date(), nullable=True),
        sa.Column("owner", sa.Text(), nullable=False),
        sa.Column("period_kind", sa.Text(), nullable=False),
        sa.Column("every", sa.Integer(), nullable=True),
        sa.Column("delay_days", sa.Integer(), nullable=True),
        sa.Column("grace_days", sa.Integer(), nullable=False),
        sa.Column("discontinued", sa.Boolean(), nullable=False),
        sa.Column("invented", sa.Boolean(), nullable=False),
        sa.Column("created_at", MOMENT, nullable=False),
        sa.Column("updated_at", MOMENT, nullable=False),
        sa.Column("archived_at", MOMENT, nullable=True),
        sa.Column("revision", sa.Integer(), nullable=False),
        sa.Column("latest_period", sa.Text(), nullable=True),
        sa.Column("next_period", sa.Text(), nullable=True),
        sa.Column("expected_on", sa.Date(), nullable=True),
        sa.Column("expires_on", sa.Date(), nullable=True),
        sa.ForeignKeyConstraint(["catalogue"], ["org_unit.code"], name="fk_data_measure_catalogue"),
        sa.ForeignKeyConstraint(["owner"], ["org_unit.code"], name="fk_data_measure_owner"),
        sa.PrimaryKeyConstraint("id", name="pk_data_measure"),
    )
    op.create_index("ix_data_measure_catalogue", "data_measure", ["catalogue", "id"])
    op.create_index("ix_data_measure_expires_on", "data_measure", ["expires_on"])
    op.create_table(
        "data_measure_name",
        sa.Column("catalogue", sa.Text(), nullable=False),
        sa.Column("key", sa.Text(), nullable=False),
        sa.Column("measure_id", BIG, nullable=False),
        sa.ForeignKeyConstraint(["measure_id"], ["data_measure.id"], name="fk_data_measure_name_measure_id"),
        sa.PrimaryKeyConstraint("catalogue", "key", name="pk_data_measure_name"),
    )
    op.create_table(
        "data_measure_change",
        sa.Column("id", BIG, nullable=False),
        sa.Column("measure_id", BIG, nullable=False),
        sa.Column("field", sa.Text(), nullable=False),
        sa.Column("before", sa.Text(), nullable=False),
        sa.Column("after", sa.Text(), nullable=False),
        sa.Column("recorded_by", sa.Text(), nullable=False),
        sa.Column("capacity", sa.Text(), nullable=False),
        sa.Column("recorded_at", MOMENT, nullable=False),
        sa.ForeignKeyConstraint(["measure_id"], ["data_measure.id"], name="fk_data_measure_change_measure_id"),
        sa.PrimaryKeyConstraint("id", name="pk_data_measure_change"),
    )
    op.create_index("ix_data_measure_change_measure_id", "data_measure_change", ["measure_id"])
    op.create_table(
        "data_series",
        sa.Column("id", BIG, nullable=False),
        sa.Column("measure_id", BIG, nullable=False),
        sa.Column("area", sa.Text(), nullable=False),
        sa.Column("level", sa.Text(), nullable=False),
        sa.Column("place", sa.Text(), nullable=False),
        sa.Column("within", sa.Text(), nullable=False),
        sa.Column("dimensions", sa.JSON(), nullable=False),
        sa.Column("dimension_key", sa.Text(), nullable=False),
        sa.Column("period_kind", sa.Text(), nullable=False),
        sa.Column("is_total", sa.Boolean(), nullable=False),
        sa.Column("label", sa.Text(), nullable=False),
        sa.Column("latest_period", sa.Text(), nullable=True),
        sa.ForeignKeyConstraint(["measure_id"], ["data_measure.id"], name="fk_data_series_measure_id"),
        sa.PrimaryKeyConstraint("id", name="pk_data_series"),
        sa.UniqueConstraint(
            "measure_id", "area", "place", "within", "dimension_key", "period_kind", name="uq_data_series_identity"
        ),
    )
    op.create_index("ix_data_series_area", "data_series", ["area", "measure_id"])
    op.create_index("ix_data_series_peers", "data_series", ["measure_id", "dimension_key", "period_kind", "level"])
    op.create_table(
        "data_batch",
        sa.Column("id", BIG, nullable=False),
        sa.Column("catalogue", sa.Text(), nullable=False),
        sa.Column("channel", sa.Text(), nullable=False),
        sa.Column("source", sa.Text(), nullable=False),
        sa.Column("url", sa.Text(), nullable=False),
        sa.Column("file_name", sa.Text(), nullable=False),
        sa.Column("published_on", sa.Date(), nullable=True),
        sa.Column("reference", sa.Text(), nullable=False),
        sa.Column("note", sa.Text(), nullable=False),
        sa.Column("undoes_id", BIG, nullable=True),
        sa.Column("recorded_by", sa.Text(), nullable=False),
        sa.Column("capacity", sa.Text(), nullable=False),
        sa.Column("recorded_at", MOMENT, nullable=False),
        sa.ForeignKeyConstraint(["catalogue"], ["org_unit.code"], name="fk_data_batch_catalogue"),
        sa.ForeignKeyConstraint(["undoes_id"], ["data_batch.id"], name="fk_data_batch_undoes_id"),
        sa.PrimaryKeyConstraint("id", name="pk_data_batch"),
        sa.UniqueConstraint("undoes_id", name="uq_data_batch_undoes_id"),
    )
    op.create_index("ix_data_batch_catalogue", "data_batch", ["catalogue", "id"])
    op.create_table(
        "data_value",
        sa.Column("series_id", BIG, nullable=False),
        sa.Column("period", sa.Text(), nullable=False),
        sa.Column("version", sa.Integer(), nullable=False),
        sa.Column("kind", sa.Text(), nullable=False),
        sa.Column("number", sa.Text(), nullable=True),
        sa.Column("missing", sa.Text(), nullable=True),
        sa.Column("expected_on", sa.Date(), nullable=True),
        sa.Column("status", sa.Text(), nullable=False),
        sa.Column("late", sa.Boolean(), nullable=False),
        sa.Column("batch_id", BIG, nullable=False),
        sa.Column("decision_id", BIG, nullable=True),
        sa.PrimaryKeyConstraint("series_id", "period", "version", name="pk_data_value"),
    )
    op.create_index(
        "ix_data_value_alternative", "data_value", ["series_id"], sqlite_where=ALTERNATIVE, postgresql_where=ALTERNATIVE
    )
    op.create_index("ix_data_value_batch_id", "data_value", ["batch_id"])
    for table in ("data_measure_change", "data_batch"):
        op.create_index(f"ix_{table}_recorded_at", table, ["recorded_at"])
    for table in ("data_measure_change", "data_batch", "data_value"):
        _refuse(table, "UPDATE", "DELETE")
    _refuse("data_series", "DELETE")


def _refuse(table: str, *actions: str) -> None:
    """Create the triggers that reject the specified SQL operations on a table."""
    if op.get_bind().dialect.name == "sqlite":
        for action in actions:
            op.execute(
                f"CREATE TRIGGER {table}_no_{action.lower()} BEFORE {action} ON {table} "
                f"BEGIN SELECT RAISE(ABORT, '{table} is append-only'); END"
            )
    else:
        op.execute(
            f"CREATE TRIGGER {table}_guard BEFORE {' OR '.join(actions)} OR TRUNCATE ON {table} "
            "FOR EACH STATEMENT EXECUTE FUNCTION plan_is_append_only()"
        )


def downgrade() -> None:
    for table in ("value", "batch", "series", "measure_change", "measure_name", "measure"):
        op.drop_table(f"data_{table}")
