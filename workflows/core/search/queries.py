"""Finds index entries within the scopes that a reader may see.

A scope is the unit, plan or file that an entry belongs to. Its distance is its position in the reader's list of scopes,
which begins with the most relevant. Words of three or more characters (`long_words`) can use a trigram index, which in
SQLite is an FTS5 table. Shorter words need a scan.
"""

from __future__ import annotations

import re
from collections.abc import Callable, Collection, Iterable, Iterator, Sequence
from functools import cache
from itertools import islice
from typing import Final, NamedTuple
from weakref import WeakKeyDictionary

from sqlalchemy import (
    ColumnElement,
    Connection,
    Engine,
    Select,
    bindparam,
    func,
    inspect,
    literal,
    select,
)
from sqlalchemy.orm import Session, defer

from saanphaen.workflows.core.database.read_cache import once_per_key, once_per_reading
from saanphaen.workflows.core.jobs.models import QueuedJob
from saanphaen.workflows.core.search import failures
from saanphaen.workflows.core.search.models import (
    FTS_TABLE,
    INDEXED_CATEGORIES,
    TRIGRAM_INDEX_PREFIX,
    SearchChange,
    SearchEntry,
)
from saanphaen.workflows.core.search.statements import (
    MATCHING_IDS,
    Choices,
    Lookup,
    Shape,
    candidates_statement,
    fts_query,
    hits_statement,
    like_values,
    similar_statement,
    substring_value,
    titles_statement,
    word_values,
)
from saanphaen.workflows.core.search.terms import TRIGRAM_LENGTH, Rank, SearchTerms
from saanphaen.workflows.core.search.typing_errors import TypedWord

MAX_RESULTS: Final = 200
# The number of scopes that are scanned before the trigram index is used.
NEAR_SCOPES: Final = 10
# A search with at most this many matches in the whole index is rare, and its entries are read by ID.
_MAX_RARE: Final = 500
_MAX_SIMILAR: Final = 20  # entries of a category from which a word is corrected
_OWN_SCOPES: Final = 2  # These are scanned first, which is enough for a common word.
_UNTITLED_CATEGORIES: Final = ("opinion",)
_MAX_TITLES: Final = 100  # titles of a category from which a search is shortened
_MAX_ROWS: Final = 5_000
_TRIGRAM: Final = re.compile("[a-z0-9ก-ฮะ-\u0e39เ-ไ]{3}")  # PostgreSQL indexes only letters and digits.
_has_trigram_indexes: Final[WeakKeyDictionary[Engine, bool]] = WeakKeyDictionary()
_has_fts: Final[WeakKeyDictionary[Engine, bool]] = WeakKeyDictionary()


class SearchHit(NamedTuple):
    """A matching entry, without its text."""

    rank: Rank
    distance: int  # the position of its scope
    title_length: int  # 0 unless the title matches
    id: int
    record: int
    kind: str
    title_words: str
    category: str
    scope: str
    part: str


class ReadableEntries(NamedTuple):
    """The entries of one category that a reader may see. A request works them out once for all its queries."""

    category: str
    scopes: Iterable[str | int]  # The most relevant come first. They are read again for each query.
    conditions: Sequence[ColumnElement[bool]] = ()


def find_readable(
    session: Session,
    terms: SearchTerms,
    readable: Iterable[ReadableEntries],
    *conditions: ColumnElement[bool],
    limit: int,
) -> list[SearchHit]:
    """Return the best entries of each readable part of the index."""
    return [
        hit
        for part in readable
        for hit in find_entries(session, terms, part.category, part.scopes, *part.conditions, *conditions, limit=limit)
    ]


def similar_texts(
    session: Session, typed: TypedWord, readable: Iterable[ReadableEntries], *, distant: bool
) -> Iterator[str]:
    """Yield the words of some entries that have a word with at most one error, from the near or the distant scopes."""
    connection = session.connection()
    start, end = (substring_value(half, is_sqlite=connection.dialect.name == "sqlite") for half in typed.halves)
    choices = tuple(tuple(SearchTerms(parts).long_words) for parts in typed.intact_parts)
    rare = _rare_matches(session, choices)
    choices = tuple(filter(None, choices))
    for part in readable:
        keys: Sequence[str | int]
        if rare is not None and part.category in INDEXED_CATEGORIES:
            lookup = Lookup.IDS
            scopes = _distant_scopes(part) if distant and part.category in rare else _near_scopes(part)
            keys = _visible_ids(rare, part._replace(scopes=scopes))
        elif distant:
            lookup = _trigram_lookup(connection)
            keys = _distant_scopes(part) if choices else []
        else:
            lookup = Lookup.SCAN
            keys = _near_scopes(part)
        if keys:
            shape = _shape(connection, lookup, part, choices)
            values = shape.values(keys, choices, _MAX_SIMILAR) | {"start": start, "end": end, "pattern": typed.pattern}
            yield from connection.scalars(similar_statement(shape), values).all()


def titles_with_any_word(session: Session, words: Sequence[str], readable: Iterable[ReadableEntries]) -> Iterator[str]:
    """Yield the normalised titles that have the most of some words. Only rare words reach the distant scopes."""
    connection = session.connection()
    values = word_values(SearchTerms(tuple(words)), is_sqlite=connection.dialect.name == "sqlite")
    rare_matches = [_rare_matches(session, ((word,),)) for word in words]
    for part in readable:
        if part.category in _UNTITLED_CATEGORIES:
            continue
        entry_ids = {entry_id for rare in rare_matches if rare for entry_id in _visible_ids(rare, part)}
        lookups: dict[Lookup, Sequence[str | int]] = {Lookup.IDS: list(entry_ids)}
        if None in rare_matches or part.category not in INDEXED_CATEGORIES:
            lookups[Lookup.TITLES] = _near_scopes(part)
        for lookup, keys in lookups.items():
            if keys:
                shape = _shape(connection, lookup, part, ())
                titles = titles_statement(shape, len(words))
                yield from connection.scalars(titles, values | shape.values(keys, (), _MAX_TITLES)).all()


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
    part = ReadableEntries(category, scopes, conditions)
    hits: dict[int, SearchHit] = {}
    for lookup, keys, row_limit in _lookups(session, terms, part, limit):
        if keys:
            hits |= {
                hit.id: hit for hit in _read_hits(session.connection(), terms, part, lookup, keys, limit=row_limit)
            }
        if len(distinct(list(hits.values()))) >= limit:
            break
    return distinct(sorted(hits.values()))[:limit]


def _lookups(
    session: Session, terms: SearchTerms, part: ReadableEntries, limit: int
) -> Iterator[tuple[Lookup, Sequence[str | int], int]]:
    """Yield the lookups with their keys and row limits. The best and cheapest come first, so callers can stop early."""
    rare = _rare_matches(session, (tuple(terms.long_words),)) if part.category in INDEXED_CATEGORIES else None
    if rare is not None:
        yield Lookup.IDS, _visible_ids(rare, part), _MAX_ROWS
        return
    near = _near_scopes(part)
    if part.category not in _UNTITLED_CATEGORIES:
        yield Lookup.TITLES, near, limit * 3
    scan_limit = _MAX_ROWS if len(terms.words) > 1 else limit * 3  # A title may have some of several words.
    yield Lookup.SCAN, near[:_OWN_SCOPES], scan_limit
    yield Lookup.SCAN, near[_OWN_SCOPES:], scan_limit
    if terms.long_words:
        yield _trigram_lookup(session.connection()), _distant_scopes(part), limit * 3


def _read_hits(
    connection: Connection,
    terms: SearchTerms,
    part: ReadableEntries,
    lookup: Lookup,
    keys: Sequence[str | int],
    *,
    limit: int,
) -> Iterator[SearchHit]:
    shape = _shape(connection, lookup, part, [terms.long_words])
    indexed = _covering_trigrams(terms.long_words) if lookup is Lookup.FTS else terms.long_words
    values = shape.values(keys, [indexed], limit) | word_values(terms, is_sqlite=shape.is_sqlite)
    rows = connection.execute(hits_statement(shape, len(terms.words), len(terms.prefixes)), values).all()
    scopes = _near_scopes(part) if lookup in (Lookup.TITLES, Lookup.SCAN) else map(str, part.scopes)
    distances = {scope: distance for distance, scope in enumerate(scopes)} if rows else {}
    for title, scope, key, record, kind, uid in rows:
        rank = terms.rank_normalised(title)
        length = len(title) if rank <= Rank.TITLE else 0
        yield SearchHit(rank, distances[scope], length, key, record, kind, title, part.category, scope, uid)


def _covering_trigrams(words: Iterable[str]) -> list[str]:
    """Cut common words into overlapping trigrams, which FTS5 finds faster. The statement checks the whole words."""
    return [
        word[: start + TRIGRAM_LENGTH][-TRIGRAM_LENGTH:]
        for word in words
        for start in range(0, len(word) - 1, TRIGRAM_LENGTH - 1)
    ]


def _shape(connection: Connection, lookup: Lookup, part: ReadableEntries, choices: Choices) -> Shape:
    sizes = tuple(map(len, choices)) if lookup is Lookup.LIKE else ()
    return Shape(connection.dialect.name == "sqlite", lookup, part.category, tuple(part.conditions), sizes)


def _near_scopes(part: ReadableEntries) -> list[str]:
    return list(map(str, islice(part.scopes, NEAR_SCOPES if part.category in INDEXED_CATEGORIES else None)))


def _distant_scopes(part: ReadableEntries) -> list[str]:
    return list(map(str, islice(part.scopes, NEAR_SCOPES, None))) if part.category in INDEXED_CATEGORIES else []


def _trigram_lookup(connection: Connection) -> Lookup:
    return Lookup.FTS if _uses_fts(connection) else Lookup.LIKE


def _visible_ids(rare: dict[str, list[tuple[int, str]]], part: ReadableEntries) -> list[int]:
    if part.category not in rare:
        return []
    scopes = set(map(str, part.scopes))
    return [entry_id for entry_id, scope in rare[part.category] if scope in scopes]


@once_per_reading
def _rare_matches(session: Session, choices: Choices) -> dict[str, list[tuple[int, str]]] | None:
    """Return the ID and scope of all possible matches by category, or None if there are many or no index helps.

    All groups share this lookup, and those without a visible match run no query of their own.
    """
    connection = session.connection()
    if all(choices) and _uses_fts(connection):
        entry_ids = connection.scalars(MATCHING_IDS, {"match": fts_query(choices), "limit": _MAX_RARE + 1}).all()
        if len(entry_ids) > _MAX_RARE:
            return None
        entries = select(SearchEntry.category, SearchEntry.id, SearchEntry.scope).where(SearchEntry.id.in_(entry_ids))
        rows = connection.execute(entries).all() if entry_ids else []
    elif len(choices) == 1 and any(map(_TRIGRAM.search, choices[0])) and _uses_trigram_indexes(connection):
        # With several choices, PostgreSQL is slower than a scan of the near scopes.
        values = like_values(choices) | {"limit": _MAX_RARE + 1}
        rows = connection.execute(candidates_statement(tuple(map(len, choices))), values).all()
        if len(rows) > _MAX_RARE:
            return None
    else:
        return None
    matches: dict[str, list[tuple[int, str]]] = {}
    for category, entry_id, scope in rows:
        matches.setdefault(category, []).append((entry_id, scope))
    return matches


def load_entries(session: Session, hits: Sequence[SearchHit]) -> list[SearchEntry]:
    """Return the entries of some hits in the same order."""
    entries = _entries_by_id(session, [hit.id for hit in hits])
    return [entries[hit.id] for hit in hits]


@once_per_key
def _entries_by_id(session: Session, ids: Collection[int]) -> dict[int, SearchEntry]:
    return {entry.id: entry for entry in session.scalars(_entries_statement(), {"ids": list(ids)})}


@cache
def _entries_statement() -> Select[SearchEntry]:
    return (
        select(SearchEntry)
        .where(SearchEntry.id.in_(bindparam("ids", expanding=True)))
        .options(defer(SearchEntry.words))
    )


def has_backlog(session: Session, *, more_than: int) -> bool:
    """Return whether more than this many changes are waiting to be indexed, or to be tried again."""
    waiting = select(SearchChange.id).union_all(select(QueuedJob.id).filter_by(kind=failures.KIND))
    return session.scalar(waiting.offset(more_than).limit(1)) is not None


def _uses_fts(connection: Connection) -> bool:
    if connection.engine not in _has_fts:
        _has_fts[connection.engine] = connection.dialect.name == "sqlite" and inspect(connection).has_table(FTS_TABLE)
    return _has_fts[connection.engine]


def _uses_trigram_indexes(connection: Connection) -> bool:
    """Return whether PostgreSQL has all the indexes, and a locale in which they cover Thai."""
    if connection.dialect.name == "sqlite":
        return False
    if connection.engine not in _has_trigram_indexes:
        indexes = (func.to_regclass(TRIGRAM_INDEX_PREFIX + category).is_not(None) for category in INDEXED_CATEGORIES)
        checks = select(literal("ก").regexp_match("[[:alpha:]]"), *indexes)
        _has_trigram_indexes[connection.engine] = all(connection.execute(checks).one())
    return _has_trigram_indexes[connection.engine]
