"""Create the tables for needs surveys and their replies."""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = "20261231_1012"
down_revision = "20261231_1011"
branch_labels = None
depends_on = None

BIG = sa.BigInteger().with_variant(sa.Integer(), "sqlite")


def upgrade() -> None:
    op.create_table(
        "survey",
        sa.Column("id", BIG, nullable=False),
        sa.Column("unit", sa.Text(), sa.ForeignKey("org_unit.code", name="fk_survey_unit"), nullable=False),
        *(sa.Column(name, sa.Text(), nullable=False) for name in ("title", "introduction", "questionnaire")),
        *(sa.Column(name, sa.Integer(), nullable=False) for name in ("smallest_group", "revision")),
        sa.Column("closes_at", sa.DateTime(timezone=True)),
        sa.PrimaryKeyConstraint("id", name="pk_survey"),
        sqlite_autoincrement=True,
    )
    op.create_index("ix_survey_unit", "survey", ["unit"])
    op.create_table(
        "survey_invitee",
        sa.Column("id", BIG, nullable=False),
        _reference("survey_invitee", "survey_id", "survey"),
        sa.Column("unit", sa.Text(), sa.ForeignKey("org_unit.code", name="fk_survey_invitee_unit"), nullable=False),
        _reference("survey_invitee", "link_id", "invitation_link"),
        sa.Column("has_replied", sa.Boolean(), nullable=False),
        sa.PrimaryKeyConstraint("id", name="pk_survey_invitee"),
        sa.UniqueConstraint("survey_id", "unit", name="uq_survey_invitee_survey_id_unit"),
        sa.UniqueConstraint("link_id", name="uq_survey_invitee_link_id"),
    )
    op.create_table(
        "survey_reply",
        sa.Column("id", BIG, nullable=False),
        _reference("survey_reply", "survey_id", "survey"),
        sa.Column("key", sa.Text(), nullable=False),
        sa.Column("invited", sa.Boolean(), nullable=False),
        *(sa.Column(name, sa.Text(), nullable=False) for name in ("district", "sector", "choices", "held")),
        sa.Column("import_id", BIG),
        sa.Column("recorded_at", sa.DateTime(timezone=True), nullable=False),
        sa.PrimaryKeyConstraint("id", name="pk_survey_reply"),
        sa.UniqueConstraint("survey_id", "key", name="uq_survey_reply_survey_id_key"),
    )
    op.create_index("ix_survey_reply_groups", "survey_reply", ["survey_id", "held", "invited", "district", "sector"])
    op.create_table(
        "survey_text",
        sa.Column("id", BIG, nullable=False),
        _reference("survey_text", "reply_id", "survey_reply"),
        sa.Column("question", sa.Integer(), nullable=False),
        sa.Column("text", sa.Text(), nullable=False),
        sa.Column("recorded_at", sa.DateTime(timezone=True), nullable=False),
        sa.PrimaryKeyConstraint("id", name="pk_survey_text"),
    )
    op.create_index("ix_survey_text_reply_id", "survey_text", ["reply_id"])


def _reference(table: str, column: str, target: str) -> sa.Column[int]:
    return sa.Column(column, BIG, sa.ForeignKey(f"{target}.id", name=f"fk_{table}_{column}"), nullable=False)


def downgrade() -> None:
    op.execute("DELETE FROM import_file WHERE kind = 'survey'")
    for table in ("survey_text", "survey_reply", "survey_invitee", "survey"):
        op.drop_table(table)
