"""Let a plan's change log be read by person, and find the objects that were removed from a chapter or project."""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import contextmanager

import sqlalchemy as sa
from alembic import op

revision = "20270105_2120"
down_revision = "20270105_2110"
branch_labels = None
depends_on = None

_TABLE = "content_change"
_INDEXES = {
    "ix_content_change_author": ["document_id", "actor", "id"],
    "ix_content_change_author_uid": ["document_id", "actor", "uid", "id"],
    "ix_content_change_removed_from": ["document_id", "removed_from", "uid"],
}


def upgrade() -> None:
    op.add_column(_TABLE, sa.Column("removed_from", sa.Text(), nullable=True))
    is_sqlite = op.get_bind().dialect.name == "sqlite"
    parent = "json_extract(\"old\", '$.parent')" if is_sqlite else "CAST(\"old\" AS json) ->> 'parent'"
    with _allowing_updates(is_sqlite=is_sqlite):
        op.execute(f"UPDATE content_change SET removed_from = {parent} WHERE act IN ('removed', 'removed by list')")  # noqa: S608
    for name, columns in _INDEXES.items():
        op.create_index(name, _TABLE, columns)


def downgrade() -> None:
    for name in _INDEXES:
        op.drop_index(name, _TABLE)
    op.execute(f"ALTER TABLE {_TABLE} DROP COLUMN removed_from")


@contextmanager
def _allowing_updates(*, is_sqlite: bool) -> Iterator[None]:
    """Suspend the trigger that makes the table append-only."""
    if not is_sqlite:
        op.execute(f"ALTER TABLE {_TABLE} DISABLE TRIGGER {_TABLE}_guard")
        yield
        op.execute(f"ALTER TABLE {_TABLE} ENABLE TRIGGER {_TABLE}_guard")
        return
    op.execute(f"DROP TRIGGER {_TABLE}_no_update")
    yield
    refusal = f"BEGIN SELECT RAISE(ABORT, '{_TABLE} is append-only'); END"
    op.execute(f"CREATE TRIGGER {_TABLE}_no_update BEFORE UPDATE ON {_TABLE} {refusal}")
