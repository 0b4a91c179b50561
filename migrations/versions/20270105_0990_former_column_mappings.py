"""Drop the copy of older column mappings, which only a return to a development build used."""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = "20270105_0990"
down_revision = "20270105_0920"
branch_labels = None
depends_on = None

_TABLE = "import_remembered_choice"
_COLUMNS = ("former_heading", "former_field")


def upgrade() -> None:
    with op.batch_alter_table(_TABLE) as table:
        for column in _COLUMNS:
            table.drop_column(column)


def downgrade() -> None:
    for column in _COLUMNS:
        op.add_column(_TABLE, sa.Column(column, sa.Text(), nullable=True))
