"""Finds index entries within the scopes that a reader may see.

A scope is the unit, plan or file that an entry belongs to. Its distance is its position in the reader's list of scopes,
which begins with the most relevant. Words of three or more characters (`long_words`) can use a trigram index, which in
SQLite is an FTS5 table. Shorter words need a scan.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable, Sequence
from typing import Final, NamedTuple
from weakref import WeakKeyDictionary

import orjson
from sqlalchemy import (
    ColumnElement,
    Connection,
    Engine,
    Row,
    Select,
    any_,
    column,
    func,
    inspect,
    literal,
    literal_column,
    select,
    table,
)
from sqlalchemy.orm import Session, defer

from workflows.core.database.read_cache import once_per_reading
from workflows.core.search.models import FTS_TABLE, INDEXED_CATEGORIES, SearchChange, SearchEntry
from workflows.core.search.terms import ACRONYMS, TRIGRAM_LENGTH, Rank, SearchTerms

MAX_RESULTS: Final = 200
# The number of scopes that are scanned before the trigram index is used.
NEAR_SCOPES: Final = 10
# A search with at most this many matches in the whole index is rare, and its entries are read by ID.
_MAX_RARE: Final = 500
_Hits = Select[str, str, int, int, str]
_HITS: Final = select(SearchEntry.title_words, SearchEntry.scope, SearchEntry.id, SearchEntry.record, SearchEntry.kind)
_FTS: Final = table(FTS_TABLE, column("rowid"))
_has_fts: Final[WeakKeyDictionary[Engine, bool]] = WeakKeyDictionary()


class SearchHit(NamedTuple):
    """A matching entry, without its text."""

    rank: Rank
    distance: int  # the position of its scope
    id: int
    record: int
    kind: str
    title_words: str


def find_entries(
    session: Session,
    terms: SearchTerms,
    category: str,
    scopes: Iterable[str | int],
    *conditions: ColumnElement[bool],
    limit: int,
    distinct: Callable[[list[SearchHit]], list[SearchHit]] = list,
) -> list[SearchHit]:
    """Return the best entries of a category. `scopes` lists what the reader may see, the most relevant first.

    `distinct` removes hits that repeat others.
    """
    rare = _rare_matches(session, terms) if category in INDEXED_CATEGORIES else None
    if rare is not None and category not in rare:
        return []
    distances = {str(scope): distance for distance, scope in enumerate(scopes)}
    if not distances:
        return []
    connection = session.connection()
    entries = _HITS.where(*conditions, *(_begins_word(connection, word) for word in terms.prefixes))
    entries = entries.where(*(_contains_word(connection, word) for word in terms.words if word not in terms.long_words))
    if rare is None:
        rows = _nearest_rows(connection, entries, terms, category, list(distances), limit=limit)
    else:
        visible = [entry_id for entry_id, scope in rare[category] if scope in distances]
        rows = list(connection.execute(entries.where(SearchEntry.id.in_(visible)))) if visible else []
    hits = (
        SearchHit(terms.rank_normalised(title), distances[scope], key, record, kind, title)
        for title, scope, key, record, kind in rows
    )
    return distinct(sorted(hits))[:limit]


def may_match(session: Session, terms: SearchTerms, category: str) -> bool:
    """Return False if an indexed category surely has no match, so that a caller need not work out its scopes."""
    rare = _rare_matches(session, terms)
    return rare is None or category in rare


@once_per_reading
def _rare_matches(session: Session, terms: SearchTerms) -> dict[str, list[tuple[int, str]]] | None:
    """Return the ID and scope of all matches by category, or None if there are many or FTS5 is unusable."""
    connection = session.connection()
    if not terms.long_words or not _uses_fts(connection):
        return None
    entry_ids = connection.scalars(select(_FTS.c.rowid).where(_fts_match(terms)).limit(_MAX_RARE + 1)).all()
    if len(entry_ids) > _MAX_RARE:
        return None
    matches: dict[str, list[tuple[int, str]]] = {}
    entries = select(SearchEntry.category, SearchEntry.id, SearchEntry.scope).where(SearchEntry.id.in_(entry_ids))
    for category, entry_id, scope in connection.execute(entries).all():
        matches.setdefault(category, []).append((entry_id, scope))
    return matches


def _nearest_rows(
    connection: Connection, entries: _Hits, terms: SearchTerms, category: str, scopes: list[str], *, limit: int
) -> list[Row[str, str, int, int, str]]:
    """Scan the first scopes. The trigram index is slow for common words, so use it only if that finds too little."""
    split = NEAR_SCOPES if category in INDEXED_CATEGORIES else len(scopes)
    # PostgreSQL uses a partial index only for a literal.
    in_category = SearchEntry.category == literal(category, literal_execute=True)
    scans = (_contains_word(connection, word) for word in terms.long_words)
    rows = list(connection.execute(entries.where(in_category, SearchEntry.scope.in_(scopes[:split]), *scans)).all())
    if len(rows) >= limit or not scopes[split:] or not terms.long_words:
        return rows
    # The concatenation keeps the databases from reading every scope through the index of scopes.
    distant = entries.where(_is_among(connection, SearchEntry.scope + "", scopes[split:]))
    if _uses_fts(connection):
        distant = distant.select_from(_FTS).join(SearchEntry, SearchEntry.id == _FTS.c.rowid)
        # One trigram tells the categories apart, and is faster to look up than the whole name.
        distant = distant.where(
            _fts_match(terms, f'category:"{category[:TRIGRAM_LENGTH]}"'), SearchEntry.category + "" == category
        )
        distant = distant.order_by(_FTS.c.rowid.desc())
    else:
        likes = (SearchEntry.words.contains(word, autoescape=True) for word in terms.long_words)
        distant = distant.where(in_category, *likes)
    return [*rows, *connection.execute(distant.limit(limit * 3))]  # more than needed, to let matching titles go first


def load_entries(session: Session, hits: Sequence[SearchHit]) -> list[SearchEntry]:
    """Return the entries of some hits in the same order."""
    query = select(SearchEntry).where(SearchEntry.id.in_([hit.id for hit in hits])).options(defer(SearchEntry.words))
    entries = {entry.id: entry for entry in session.scalars(query)}
    return [entries[hit.id] for hit in hits]


def has_backlog(session: Session, *, more_than: int) -> bool:
    """Return whether more than this many changes are waiting to be indexed."""
    return session.scalar(select(SearchChange.id).offset(more_than).limit(1)) is not None


def _contains_word(connection: Connection, word: str) -> ColumnElement[bool]:
    position = func.instr if connection.dialect.name == "sqlite" else func.strpos
    return position(SearchEntry.words, word) > 0


def _begins_word(connection: Connection, letters: str) -> ColumnElement[bool]:
    """Match the start of a word, or a whole acronym. The plain test goes first because it is faster."""
    words = literal(" ") + SearchEntry.words + " "
    pattern = f"[^a-z]{letters}[^a-z]" if letters in ACRONYMS else f"[^a-z]{letters}"
    if connection.dialect.name == "sqlite":
        return _contains_word(connection, letters) & words.bool_op("GLOB")(f"*{pattern}*")
    return _contains_word(connection, letters) & words.regexp_match(pattern)


def _is_among(connection: Connection, value: ColumnElement[str], choices: list[str]) -> ColumnElement[bool]:
    """Pass a long list as one parameter, which is faster than a parameter for each item."""
    if connection.dialect.name == "sqlite":
        return value.in_(select(column("value")).select_from(func.json_each(orjson.dumps(choices).decode())))
    return value == any_(func.string_to_array(",".join(choices), ","))


def _fts_match(terms: SearchTerms, *filters: str) -> ColumnElement[bool]:
    phrases = ('words:"' + word.replace('"', '""') + '"' for word in terms.long_words)
    return literal_column(FTS_TABLE).bool_op("MATCH")(" AND ".join((*filters, *phrases)))


def _uses_fts(connection: Connection) -> bool:
    if connection.engine not in _has_fts:
        _has_fts[connection.engine] = connection.dialect.name == "sqlite" and inspect(connection).has_table(FTS_TABLE)
    return _has_fts[connection.engine]
