"""Replace `web_content_list` and `web_staff_list` with one table for all kinds of import.

Staff lists keep their ids, because approval requests refer to them. Another list with the same id gets a new one.
A downgrade restores only the imports that came from the old tables and have not been read again or applied since.
"""

from __future__ import annotations

import json

import sqlalchemy as sa
from alembic import op

revision = "20261231_0950"
down_revision = "20261231_0941"
branch_labels = None
depends_on = None

BIG = sa.BigInteger().with_variant(sa.Integer(), "sqlite")
MOMENT = sa.DateTime(timezone=True)
OLD_TABLES = ("web_staff_list", "web_content_list")
COPY_STAFF = """
    INSERT INTO import_file (id, former_id, kind, table_kind, scope, state, person_id, name, revision, choices, content,
        options, outcome, changed_at, applied_at)
    SELECT id, id, 'staff', 'staff', province, CASE WHEN taken_at IS NULL THEN 'preview' ELSE 'applied' END, person_id,
        name, 0, '{}', content, choice, outcome, changed_at, taken_at
    FROM web_staff_list
"""
COPY_LIST = """
    INSERT INTO import_file (id, former_id, kind, table_kind, scope, state, person_id, name, revision, choices, content,
        source, options, outcome, changed_at, applied_at)
    SELECT :new_id, id, :kind, :table_kind, :scope, CASE WHEN outcome IS NULL THEN 'preview' ELSE 'applied' END,
        person_id, name, 0, '{}', :content, :source, '{}', outcome, changed_at,
        CASE WHEN outcome IS NOT NULL THEN changed_at END
    FROM web_content_list WHERE id = :id
"""
RESTORE_STAFF = """
    INSERT INTO web_staff_list (id, person_id, province, name, content, choice, changed_at, taken_at, outcome)
    SELECT former_id, person_id, scope, name, content, options, changed_at, applied_at, outcome
    FROM import_file WHERE kind = 'staff'
"""
RESTORE_LISTS = """
    INSERT INTO web_content_list (id, document_id, person_id, name, content, outcome, changed_at)
    SELECT former_id,
        CASE WHEN kind = 'opinions'
            THEN (SELECT document_id FROM plan_consultation WHERE CAST(plan_consultation.id AS TEXT) = scope)
            ELSE CAST(scope AS BIGINT) END,
        person_id, name, content, outcome, changed_at
    FROM import_file WHERE kind <> 'staff'
"""


def upgrade() -> None:
    required = ("kind", "table_kind", "scope", "state", "person_id", "name", "choices", "content", "options")
    op.create_table(
        "import_file",
        sa.Column("id", BIG, nullable=False),
        sa.Column("former_id", BIG, nullable=True),
        sa.Column("revision", sa.Integer(), nullable=False),
        sa.Column("changed_at", MOMENT, nullable=False),
        sa.Column("applied_at", MOMENT, nullable=True),
        *(sa.Column(name, sa.Text(), nullable=False) for name in required),
        *(sa.Column(name, sa.Text()) for name in ("recalled", "source", "interpretation", "outcome", "undo")),
        sa.PrimaryKeyConstraint("id", name="pk_import_file"),
        sqlite_autoincrement=True,
    )
    op.create_index("ix_import_file_kind", "import_file", ["kind", "scope", "changed_at"])
    op.execute(COPY_STAFF)
    connection = op.get_bind()
    staff_ids, list_ids = (set(connection.scalars(sa.select(sa.table(name, sa.column("id"))))) for name in OLD_TABLES)
    last_id = max(staff_ids | list_ids, default=0)
    for old_id in sorted(list_ids):
        # A list whose ID is taken by a staff list gets the next free ID.
        last_id += old_id in staff_ids
        query = sa.text("SELECT document_id, content FROM web_content_list WHERE id = :id")
        values = _converted(*connection.execute(query, {"id": old_id}).one())
        connection.execute(
            sa.text(COPY_LIST), values | {"id": old_id, "new_id": last_id if old_id in staff_ids else old_id}
        )
    _continue_ids("import_file")
    for name in OLD_TABLES:
        op.drop_table(name)


def _converted(document_id: int, content: str) -> dict[str, object]:
    """Return the `import_file` values for a row of `web_content_list`."""
    try:
        stored = json.loads(content)
    except ValueError:  # A damaged preview is copied unchanged and must not stop the upgrade.
        stored = {}
    values: dict[str, object] = {"scope": str(document_id), "content": content, "source": None, "table_kind": ""}
    if "round" in stored:
        return values | {"kind": "opinions", "table_kind": "opinions", "scope": str(stored["round"])}
    if source := stored.pop("source", None):
        values["content"] = json.dumps(stored, ensure_ascii=False) if stored["lines"] else ""
        values |= {"source": json.dumps(source["opened"], ensure_ascii=False), "table_kind": source["kind"]}
    return values | {"kind": "text" if "text" in stored else "content"}


def _continue_ids(name: str) -> None:
    """Advance a table's PostgreSQL ID sequence to the highest ID that was copied into the table."""
    if op.get_bind().dialect.name == "postgresql":
        sequence = sa.func.pg_get_serial_sequence(name, "id")
        op.execute(sa.select(sa.func.setval(sequence, sa.func.max(sa.table(name, sa.column("id")).c.id))))


def downgrade() -> None:
    op.create_table(
        "web_staff_list",
        sa.Column("id", sa.Integer(), nullable=False),
        sa.Column("person_id", sa.String(64), nullable=False),
        sa.Column("province", sa.String(16), nullable=False),
        *(sa.Column(name, sa.Text(), nullable=False) for name in ("name", "content", "choice")),
        sa.Column("changed_at", MOMENT, nullable=False),
        sa.Column("taken_at", MOMENT, nullable=True),
        sa.Column("outcome", sa.Text(), nullable=False),
        sa.PrimaryKeyConstraint("id", name="pk_web_staff_list"),
    )
    op.create_index("ix_web_staff_list_province", "web_staff_list", ["province", "changed_at"])
    op.create_table(
        "web_content_list",
        sa.Column("id", BIG, nullable=False),
        sa.Column("document_id", BIG, nullable=False),
        *(sa.Column(name, sa.Text(), nullable=False) for name in ("person_id", "name", "content")),
        sa.Column("outcome", sa.Text(), nullable=True),
        sa.Column("changed_at", MOMENT, nullable=False),
        sa.ForeignKeyConstraint(["document_id"], ["plan_document.id"], name="fk_web_content_list_document_id"),
        sa.PrimaryKeyConstraint("id", name="pk_web_content_list"),
    )
    op.create_index("ix_web_content_list_document_id", "web_content_list", ["document_id", "id"])
    op.execute("DELETE FROM import_file WHERE former_id IS NULL OR revision > 0 OR content = ''")
    op.execute(RESTORE_STAFF)
    op.execute(RESTORE_LISTS)
    for name in OLD_TABLES:
        _continue_ids(name)
    op.drop_table("import_file")
