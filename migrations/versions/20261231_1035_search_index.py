"""Create the search index and the triggers that queue changed records. The worker indexes the existing records."""

from __future__ import annotations

from typing import NamedTuple

import sqlalchemy as sa
from alembic import op

revision = "20261231_1035"
down_revision = "20261231_1034"
branch_labels = None
depends_on = None

BIG = sa.BigInteger().with_variant(sa.Integer(), "sqlite")
_INDEXED = ("agreement", "budget", "letter", "measure", "meeting", "opinion", "passage", "project")


class _Watch(NamedTuple):
    """A trigger that queues a record for indexing when the listed columns of a table change."""

    source: str
    table: str
    columns: str
    record: str = "id"
    part: str = ""
    removes: bool = True  # whether the trigger also deletes the record's entries
    inserts: bool = True  # whether a new row matters


_RECORDS = (
    _Watch("opinion", "plan_opinion", "text, on_what, state, consultation_id"),
    _Watch("draft", "content_object", "body", "document_id", "uid"),
    _Watch("edition", "plan_document", "submitted_at", removes=False),
    _Watch("letter", "plan_document", "submitted_at"),
    _Watch("budget", "budget_project", "name, code, owner_name, district"),
    _Watch("measure", "data_measure", "name, meaning, unit"),
    _Watch("meeting", "committee_meeting", "number, place, day"),
    _Watch("consultation", "plan_consultation", "meeting_date, held_on, place, paper_id"),
    _Watch("agreement", "partnership", "title, purpose, reference, kind"),
)
_WATCHES = (
    *_RECORDS,
    _Watch("edition", "plan_edition", "state", "document_id", removes=False),
    _Watch("letter", "plan_step", "state", "document_id", removes=False, inserts=False),
    _Watch("letter", "plan_decision", "outcome", "document_id", removes=False),
    _Watch("letter", "plan_paper_record", "reference", "document_id", removes=False),
    _Watch("meeting", "committee_item", "title", "meeting_id"),
    _Watch("agreement", "partnership_commitment", "description, partner_code, removed", "partnership_id"),
)


def upgrade() -> None:
    texts = ("category", "scope", "kind", "audience", "title", "title_words", "facts", "words", "text")
    op.create_table(
        "search_entry",
        *_key_columns(),
        *(sa.Column(name, sa.Text(), nullable=False) for name in texts),
        sa.PrimaryKeyConstraint("id", name="pk_search_entry"),
    )
    op.create_index("ix_search_entry_record", "search_entry", ["source", "record", "part"])
    op.create_index("ix_search_entry_scope", "search_entry", ["category", "scope"])
    key = sa.PrimaryKeyConstraint("id", name="pk_search_change")
    op.create_table("search_change", *_key_columns(), key, sqlite_autoincrement=True)
    op.create_index("ix_search_change_record", "search_change", ["source", "record"])
    if op.get_bind().dialect.name == "sqlite":
        _watch_sqlite()
        _index_sqlite()
    else:
        _watch_postgresql()
        _index_postgresql()
    for watch in _RECORDS:
        op.execute(f"{_queue(watch, watch.table)} FROM {watch.table} ORDER BY {watch.record} DESC")


def downgrade() -> None:
    is_sqlite = op.get_bind().dialect.name == "sqlite"
    for watch in _WATCHES:
        if is_sqlite:
            for event in _events(watch):
                op.execute(f"DROP TRIGGER IF EXISTS {_name(watch)}_{event}")
        else:
            op.execute(f"DROP FUNCTION {_name(watch)} CASCADE")
    op.drop_table("search_change")
    op.drop_table("search_entry")
    op.execute("DROP TABLE IF EXISTS search_words")


def _key_columns() -> list[sa.schema.SchemaItem]:
    return [
        sa.Column("id", BIG, nullable=False),
        sa.Column("source", sa.Text(), nullable=False),
        sa.Column("record", BIG, nullable=False),
        sa.Column("part", sa.Text(), nullable=False),
    ]


def _name(watch: _Watch) -> str:
    return f"search_{watch.source}_{watch.table}"


def _events(watch: _Watch) -> dict[str, str]:
    events = {"update": f"UPDATE OF {watch.columns}", "delete": "DELETE"}
    return events | {"insert": "INSERT"} if watch.inserts else events


def _queue(watch: _Watch, row: str) -> str:
    """Return the SQL that queues a row's record for indexing."""
    part = f"{row}.{watch.part}" if watch.part else "''"
    return f"INSERT INTO search_change (source, record, part) SELECT '{watch.source}', {row}.{watch.record}, {part}"


def _statements(watch: _Watch, row: str) -> str:
    """Return the trigger body for the `new` or `old` row."""
    record = f"{row}.{watch.record}"
    queue = f"{_queue(watch, row)} WHERE {record} IS NOT NULL;"
    if row == "new" or not watch.removes:
        return queue
    part = f" AND part = old.{watch.part}" if watch.part else ""
    return f"{queue} DELETE FROM search_entry WHERE source = '{watch.source}' AND record = {record}{part};"  # noqa: S608


def _watch_sqlite() -> None:
    for watch in _WATCHES:
        for name, event in _events(watch).items():
            body = _statements(watch, "new" if name == "insert" else "old")
            op.execute(f"CREATE TRIGGER {_name(watch)}_{name} AFTER {event} ON {watch.table} BEGIN {body} END")


def _watch_postgresql() -> None:
    for watch in _WATCHES:
        name = _name(watch)
        body = f"IF TG_OP = 'INSERT' THEN {_statements(watch, 'new')} ELSE {_statements(watch, 'old')} END IF;"
        op.execute(f"CREATE FUNCTION {name}() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN {body} RETURN NULL; END $$")
        events = " OR ".join(_events(watch).values())
        op.execute(f"CREATE TRIGGER {name} AFTER {events} ON {watch.table} FOR EACH ROW EXECUTE FUNCTION {name}()")


def _index_sqlite() -> None:
    options = "content = '', tokenize = 'trigram case_sensitive 1'"
    try:
        op.execute(f"CREATE VIRTUAL TABLE search_words USING fts5(category, words, {options})")
    except sa.exc.DBAPIError:
        return  # Without FTS5, a search scans the entries.
    add = "INSERT INTO search_words (rowid, category, words) VALUES (new.id, new.category, new.words);"
    remove = (
        "INSERT INTO search_words (search_words, rowid, category, words)"
        " VALUES ('delete', old.id, old.category, old.words);"
    )
    for event, row, body in (("insert", "new", add), ("update", "old", remove + add), ("delete", "old", remove)):
        when = f"AFTER {event} ON search_entry WHEN {row}.category IN {_INDEXED}"
        op.execute(f"CREATE TRIGGER search_words_{event} {when} BEGIN {body} END")


def _index_postgresql() -> None:
    try:
        with op.get_bind().begin_nested():
            op.execute("CREATE EXTENSION IF NOT EXISTS pg_trgm")
            for category in _INDEXED:
                index = f"ix_search_words_{category} ON search_entry USING gin (words gin_trgm_ops)"
                op.execute(f"CREATE INDEX {index} WHERE category = '{category}'")
    except sa.exc.DBAPIError:
        return  # Without the extension, a search scans the entries, and `saanphaen doctor` warns.
