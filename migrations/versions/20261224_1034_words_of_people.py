"""Add text search for people and units by name, email address and office, indexed if the database supports it."""

from __future__ import annotations

import re
import unicodedata
from collections.abc import Iterator

import sqlalchemy as sa
from alembic import op

revision = "20261224_1034"
down_revision = "20261224_1021"
branch_labels = None
depends_on = None

BIG = sa.BigInteger().with_variant(sa.Integer(), "sqlite")
CHUNK = 1_000
# This copy of the text normalisation must not change when the application's normalisation does.
_SAME = str.maketrans({chr(0x0E50 + digit): str(digit) for digit in range(10)})
_INVISIBLE = re.compile("[\u00ad\u200b-\u200f\u2060\ufeff\\x00-\\x08\\x0e-\\x1f\\x7f]")
_TONE_AFTER_NIKHAHIT = re.compile("\u0e4d([\u0e48-\u0e4b])")
_TITLE = re.compile(r"^(นางสาว|นาง|นาย)(?=[^\s\u0e30-\u0e3a\u0e45-\u0e4e])")


def upgrade() -> None:
    op.create_table(
        "org_words",
        sa.Column("id", BIG, nullable=False),
        sa.Column("person_id", sa.Text(), nullable=True),
        sa.Column("unit", sa.Text(), nullable=True),
        sa.Column("words", sa.Text(), nullable=False),
        sa.ForeignKeyConstraint(["person_id"], ["org_person.id"], name="fk_org_words_person_id"),
        sa.ForeignKeyConstraint(["unit"], ["org_unit.code"], name="fk_org_words_unit"),
        sa.PrimaryKeyConstraint("id", name="pk_org_words"),
        sa.UniqueConstraint("person_id", name="uq_org_words_person_id"),
        sa.UniqueConstraint("unit", name="uq_org_words_unit"),
    )
    _write()
    _index()


def downgrade() -> None:
    if op.get_bind().dialect.name == "sqlite":
        op.execute("DROP TABLE IF EXISTS org_words_index")
    op.drop_table("org_words")


def _write() -> None:
    """Store the search text of all existing people and units."""
    connection = op.get_bind()
    units = {
        code: _fold(f"{thai} {english}")
        for code, thai, english in connection.execute(sa.text("SELECT code, name_th, name_en FROM org_unit"))
    }
    areas = {code: code[:5] if code[5:6] == "-" else code for code in units}  # for example, TH-52-PAO → TH-52
    names = {code: " ".join(dict.fromkeys((name, units.get(areas[code], "")))) for code, name in units.items()}
    _insert("unit", ((code, name) for code, name in names.items()))
    posts: dict[str, set[tuple[str, str]]] = {}
    posts_query = (
        "SELECT person_id, position, title FROM org_holding UNION SELECT person_id, position, '' FROM org_acting_order"
    )
    for person, position, title in connection.execute(sa.text(posts_query)):
        posts.setdefault(person, set()).add((position, title))
    people = connection.execute(sa.text("SELECT id, name, email FROM org_person ORDER BY id")).all()
    _insert("person_id", ((row[0], _of_person(row[1], row[2], posts.get(row[0], set()), names)) for row in people))


def _of_person(name: str, email: str | None, posts: set[tuple[str, str]], unit_names: dict[str, str]) -> str:
    """Return a person's search text: name, email address, positions, job titles and offices."""
    post_texts = dict.fromkeys(_fold(text) for post in sorted(posts) for text in post)
    offices = dict.fromkeys(unit_names.get(position.partition("@")[2], "") for position, _title in sorted(posts))
    return " ".join((_fold(_TITLE.sub(r"\1 ", name)), _fold(email or ""), *post_texts, *offices))


def _insert(key_column: str, search_texts: Iterator[tuple[str, str]]) -> None:
    rows = [{"key": owner_id, "words": "  " + "  ".join(text.split())} for owner_id, text in search_texts]
    for start in range(0, len(rows), CHUNK):
        statement = sa.text(f"INSERT INTO org_words ({key_column}, words) VALUES (:key, :words)")  # noqa: S608
        op.get_bind().execute(statement, rows[start : start + CHUNK])


def _index() -> None:
    """Create a trigram index if the database supports one. Otherwise, searches scan all rows."""
    connection = op.get_bind()
    if connection.dialect.name == "postgresql":
        try:
            with connection.begin_nested():
                op.execute("CREATE EXTENSION IF NOT EXISTS pg_trgm")
                op.execute("CREATE INDEX ix_org_words_words ON org_words USING gin (words gin_trgm_ops)")
        except sa.exc.DBAPIError:
            return  # The extension is missing and cannot be created. `saanphaen doctor` reports this.
        return
    try:
        op.execute(
            "CREATE VIRTUAL TABLE org_words_index USING fts5"
            "(words, content = 'org_words', content_rowid = 'id', tokenize = 'trigram case_sensitive 1')"
        )
    except sa.exc.DBAPIError:
        return  # SQLite without FTS5
    op.execute("INSERT INTO org_words_index(org_words_index) VALUES ('rebuild')")
    removed = "INSERT INTO org_words_index(org_words_index, rowid, words) VALUES ('delete', old.id, old.words);"
    added = "INSERT INTO org_words_index(rowid, words) VALUES (new.id, new.words);"
    for name, event, body in (
        ("added", "INSERT", added),
        ("changed", "UPDATE OF words", removed + added),
        ("removed", "DELETE", removed),
    ):
        op.execute(f"CREATE TRIGGER tr_org_words_{name} AFTER {event} ON org_words BEGIN {body} END")


def _fold(text: str) -> str:
    """Normalise a text for search."""
    plain = unicodedata.normalize("NFKC", _INVISIBLE.sub("", text)).casefold().translate(_SAME)
    plain = _TONE_AFTER_NIKHAHIT.sub("\\1\u0e4d", plain).replace("เเ", "แ")
    return " ".join(plain.split())
