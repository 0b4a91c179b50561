"""Replace `web_list_column` with a table that remembers import choices by header layout.

The existing columns have no layout, so they apply to every file with their heading. New headings are stored only as
hashes, so a downgrade restores only the mappings that came from the old table.
"""

from __future__ import annotations

import hashlib

import sqlalchemy as sa
from alembic import op

revision = "20261231_0951"
down_revision = "20261231_0950"
branch_labels = None
depends_on = None

MOMENT = sa.DateTime(timezone=True)


def upgrade() -> None:
    key = ("office", "kind", "layout", "aspect", "heading")
    table = op.create_table(
        "import_remembered_choice",
        *(sa.Column(name, sa.Text(), nullable=False) for name in (*key, "value")),
        sa.Column("former_heading", sa.Text(), nullable=True),
        sa.Column("former_field", sa.Text(), nullable=True),
        sa.Column("magnitude", sa.Integer(), nullable=True),
        sa.Column("changed_at", MOMENT, nullable=False),
        sa.PrimaryKeyConstraint(*key, name="pk_import_remembered_choice"),
    )
    old = sa.text("SELECT office, kind, heading, field, changed_at FROM web_list_column").columns(changed_at=MOMENT)
    rows = [
        {
            "office": row.office,
            "kind": row.kind,
            "layout": "",
            "aspect": "column",
            "heading": hashlib.sha256(row.heading.encode()).hexdigest(),
            "value": "ignore" if row.field == "remark" else row.field,
            "former_heading": row.heading,
            "former_field": row.field,
            "changed_at": row.changed_at,
        }
        for row in op.get_bind().execute(old)
    ]
    op.bulk_insert(table, rows)
    op.drop_table("web_list_column")


def downgrade() -> None:
    op.create_table(
        "web_list_column",
        *(sa.Column(name, sa.Text(), nullable=False) for name in ("office", "kind", "heading", "field")),
        sa.Column("changed_at", MOMENT, nullable=False),
        sa.PrimaryKeyConstraint("office", "kind", "heading", name="pk_web_list_column"),
    )
    op.execute(
        "INSERT INTO web_list_column (office, kind, heading, field, changed_at) "
        "SELECT office, kind, former_heading, former_field, changed_at FROM import_remembered_choice "
        "WHERE former_heading IS NOT NULL"
    )
    op.drop_table("import_remembered_choice")
