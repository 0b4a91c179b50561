"""Finds index entries within the scopes that a reader may see."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Sequence
from typing import Final, NamedTuple
from weakref import WeakKeyDictionary

import orjson
from sqlalchemy import (
    ColumnElement,
    Connection,
    Engine,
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

from workflows.core.search.models import FTS_TABLE, INDEXED_CATEGORIES, SearchChange, SearchEntry
from workflows.core.search.terms import Rank, Terms

MAX_RESULTS: Final = 200
NEAR_SCOPES: Final = 10
_FTS: Final = table(FTS_TABLE, column("rowid"))
_has_fts: Final[WeakKeyDictionary[Engine, bool]] = WeakKeyDictionary()


class Hit(NamedTuple):
    """A matching entry, without its text."""

    rank: Rank
    distance: int  # the position of its scope
    id: int
    record: int
    kind: str
    title_words: str


def find_entries(
    session: Session,
    terms: Terms,
    category: str,
    scopes: Iterable[str | int],
    *conditions: ColumnElement[bool],
    limit: int,
    distinct: Callable[[list[Hit]], list[Hit]] = list,
) -> list[Hit]:
    """Return the best entries of a category. `scopes` lists what the reader may see, the most relevant first.

    A trigram index is slow for common words, and a scan is slow for rare ones. So this scans the first scopes, and asks
    the index about the others only if that finds too little. `distinct` removes hits that repeat others.
    """
    distances = {str(scope): distance for distance, scope in enumerate(scopes)}
    if not distances:
        return []
    connection = session.connection()
    ordered = list(distances)
    split = NEAR_SCOPES if category in INDEXED_CATEGORIES else len(ordered)
    entries = select(SearchEntry.title_words, SearchEntry.scope, SearchEntry.id, SearchEntry.record, SearchEntry.kind)
    entries = entries.where(*conditions, *(_begins_word(connection, word) for word in terms.prefixes))
    # PostgreSQL uses a partial index only for a literal.
    in_category = SearchEntry.category == literal(category, literal_execute=True)
    position = func.instr if connection.dialect.name == "sqlite" else func.strpos
    scans = {word: position(SearchEntry.words, word) > 0 for word in terms.words}
    rows = list(connection.execute(entries.where(in_category, SearchEntry.scope.in_(ordered[:split]), *scans.values())))
    if len(rows) < limit and ordered[split:] and terms.long_words:
        # The concatenation keeps the databases from reading every scope through the index of scopes.
        distant = entries.where(_is_among(connection, SearchEntry.scope + "", ordered[split:]))
        distant = distant.where(*(scan for word, scan in scans.items() if word not in terms.long_words))
        if _uses_fts(connection):
            distant = distant.select_from(_FTS).join(SearchEntry, SearchEntry.id == _FTS.c.rowid)
            distant = distant.where(_fts_match(category, terms), SearchEntry.category + "" == category)
            distant = distant.order_by(_FTS.c.rowid.desc())
        else:
            likes = (SearchEntry.words.contains(word, autoescape=True) for word in terms.long_words)
            distant = distant.where(in_category, *likes)
        rows += connection.execute(distant.limit(limit * 3))  # more than needed, to let matching titles go first
    hits = (
        Hit(terms.rank_normalised(title), distances[scope], key, record, kind, title)
        for title, scope, key, record, kind in rows
    )
    return distinct(sorted(hits))[:limit]


def load_entries(session: Session, hits: Sequence[Hit]) -> list[SearchEntry]:
    """Return the entries of some hits in the same order."""
    wanted = select(SearchEntry).where(SearchEntry.id.in_([hit.id for hit in hits])).options(defer(SearchEntry.words))
    entries = {entry.id: entry for entry in session.scalars(wanted)}
    return [entries[hit.id] for hit in hits]


def has_backlog(session: Session, *, more_than: int) -> bool:
    """Tell whether more than this many changes wait to be indexed."""
    return session.scalar(select(SearchChange.id).offset(more_than).limit(1)) is not None


def _begins_word(connection: Connection, letters: str) -> ColumnElement[bool]:
    """Match the start of a word. The plain test goes first because it is faster than the pattern."""
    words = literal(" ") + SearchEntry.words
    if connection.dialect.name == "sqlite":
        return (func.instr(SearchEntry.words, letters) > 0) & words.bool_op("GLOB")(f"*[^a-z]{letters}*")
    return (func.strpos(SearchEntry.words, letters) > 0) & words.regexp_match(f"[^a-z]{letters}")


def _is_among(connection: Connection, value: ColumnElement[str], choices: list[str]) -> ColumnElement[bool]:
    """Pass a long list as one parameter, which is faster than a parameter for each item."""
    if connection.dialect.name == "sqlite":
        return value.in_(select(column("value")).select_from(func.json_each(orjson.dumps(choices).decode())))
    return value == any_(func.string_to_array(",".join(choices), ","))


def _fts_match(category: str, terms: Terms) -> ColumnElement[bool]:
    phrases = ('words:"' + word.replace('"', '""') + '"' for word in terms.long_words)
    return literal_column(FTS_TABLE).bool_op("MATCH")(" AND ".join((f'category:"{category}"', *phrases)))


def _uses_fts(connection: Connection) -> bool:
    if connection.engine not in _has_fts:
        _has_fts[connection.engine] = connection.dialect.name == "sqlite" and inspect(connection).has_table(FTS_TABLE)
    return _has_fts[connection.engine]
