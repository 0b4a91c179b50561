"""Create the tables for committees and their meetings."""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op
from sqlalchemy.schema import SchemaItem

revision = "20261231_1014"
down_revision = "20261231_1013"
branch_labels = None
depends_on = None

BIG = sa.BigInteger().with_variant(sa.Integer(), "sqlite")


def upgrade() -> None:
    _create("committee", "unit", "unit settings", ("unit", "org_unit.code"))
    _create("committee_seat", "id", "unit title holder", ("unit", "committee.unit"), sa.Column("id", BIG))
    _create(
        "committee_meeting",
        "id",
        "unit number place reason stage settings instance_id guests correction recorded_by signed_by sha256",
        ("unit", "committee.unit"),
        sa.Column("id", BIG),
        sa.Column("day", sa.Date(), nullable=False),
        sa.Column("starts", sa.Time(), nullable=False),
        sa.Column("ends", sa.Time(), nullable=True),
        sa.Column("called_on", sa.Date()),
        sa.Column("postponed_from", sa.Date()),
        sa.Column("chair", sa.Integer(), nullable=False),
        sa.Column("signed_at", sa.DateTime(timezone=True)),
    )
    meeting = ("meeting_id", "committee_meeting.id")
    _create(
        "committee_member",
        "meeting_id seat",
        "title holder presence representative",
        meeting,
        sa.Column("meeting_id", BIG),
        sa.Column("seat", sa.Integer()),
    )
    _create(
        "committee_item",
        "id",
        "source title summary shown discussion dissent recusals outcome result",
        meeting,
        *(sa.Column(name, BIG, nullable=False) for name in ("id", "meeting_id")),
        *(sa.Column(name, sa.Integer(), nullable=False) for name in ("section", "position", "chair")),
        sa.Column("revised", sa.Boolean(), nullable=False),
    )
    _create(
        "committee_pack",
        "meeting_id",
        "agenda_mark omitted",
        meeting,
        sa.Column("meeting_id", BIG),
        sa.Column("made_at", sa.DateTime(timezone=True), nullable=False),
        sa.Column("body", sa.LargeBinary(), nullable=False),
    )
    for table, columns in {"seat": "unit", "meeting": "unit instance_id", "item": "meeting_id source"}.items():
        for column in columns.split():
            op.create_index(f"ix_committee_{table}_{column}", f"committee_{table}", [column])


def _create(table: str, key: str, texts: str, parent: tuple[str, str], *columns: SchemaItem) -> None:
    """Create a table. `key` and `texts` are space-separated column names; `parent` is a column and its target."""
    op.create_table(
        table,
        *columns,
        *(sa.Column(name, sa.Text(), nullable=False) for name in texts.split()),
        sa.PrimaryKeyConstraint(*key.split(), name=f"pk_{table}"),
        sa.ForeignKeyConstraint([parent[0]], [parent[1]], name=f"fk_{table}_{parent[0]}"),
    )


def downgrade() -> None:
    for table in ("pack", "item", "member", "meeting", "seat"):
        op.drop_table(f"committee_{table}")
    op.drop_table("committee")
