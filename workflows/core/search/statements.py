"""Builds the statements that read the search index. They are cached, because building one is slower than running it."""

from __future__ import annotations

import re
from collections.abc import Sequence
from enum import Enum, auto
from functools import lru_cache
from typing import Any, Final, NamedTuple, TypeVarTuple

import orjson
from sqlalchemy import (
    ARRAY,
    BigInteger,
    ColumnElement,
    Integer,
    Select,
    SQLColumnExpression,
    Text,
    and_,
    any_,
    bindparam,
    case,
    column,
    false,
    func,
    literal,
    literal_column,
    or_,
    select,
    table,
    union_all,
)
from sqlalchemy.types import TypeEngine

from saanphaen.workflows.core.search.models import FTS_TABLE, INDEXED_CATEGORIES, SearchEntry
from saanphaen.workflows.core.search.terms import ACRONYMS, TRIGRAM_LENGTH, SearchTerms
from saanphaen.workflows.core.search.typing_errors import TypedWord

Choices = Sequence[Sequence[str]]
"""An entry must have all the words of any one choice."""
Columns = TypeVarTuple("Columns")
Values = dict[str, object]

_MAX_CANDIDATES: Final = 100  # distant entries of a category that are compared with a misspelt word
_FTS: Final = table(FTS_TABLE, column("rowid", Integer()))
_FTS_MATCH: Final = literal_column(FTS_TABLE).bool_op("MATCH")(bindparam("match", type_=Text()))
_KEYS: Final = bindparam("keys", type_=Text())
_LIMIT: Final = bindparam("limit", type_=Integer())
_HITS: Final = select(
    SearchEntry.title_words, SearchEntry.scope, SearchEntry.id, SearchEntry.record, SearchEntry.kind, SearchEntry.part
)
MATCHING_IDS: Final = select(_FTS.c.rowid).where(_FTS_MATCH).limit(_LIMIT)


class Lookup(Enum):
    """How a statement reaches its entries. The parameter `keys` lists scopes, except for `IDS`."""

    IDS = auto()
    TITLES = auto()  # scans only the titles
    SCAN = auto()
    FTS = auto()
    LIKE = auto()  # uses PostgreSQL's trigram index, if there is one


class Shape(NamedTuple):
    """The entries that a statement reads, apart from its parameters."""

    is_sqlite: bool
    lookup: Lookup
    category: str
    conditions: tuple[ColumnElement[bool], ...]
    choice_sizes: tuple[int, ...]

    def values(self, keys: Sequence[str | int], choices: Choices, limit: int) -> Values:
        """Return the parameters of the lookup. A list is one parameter, which is faster than one for each item."""
        listed = orjson.dumps(keys).decode() if self.is_sqlite else ",".join(map(str, keys))
        values: Values = {"keys": listed, "limit": limit}
        if self.lookup is Lookup.FTS:
            # One trigram tells the categories apart, and is faster to look up than the whole name.
            values["match"] = f'category:"{self.category[:TRIGRAM_LENGTH]}" AND ({fts_query(choices)})'
        if self.lookup is Lookup.LIKE:
            values |= like_values(choices)
        return values


def constant(code: str) -> ColumnElement[str]:
    """Write a code, never input, into the SQL. A reused query plan needs it to estimate rows or use a partial index."""
    return literal_column(f"'{code}'", Text())


def like_values(choices: Choices) -> Values:
    """Return the parameters for PostgreSQL's trigram indexes."""
    return {
        f"like{choice}_{index}": like_pattern(word)
        for choice, words in enumerate(choices)
        for index, word in enumerate(words)
    }


@lru_cache(maxsize=64)
def candidates_statement(choice_sizes: tuple[int, ...]) -> Select[Any, Any, Any]:
    """Select matches from all of PostgreSQL's trigram indexes at once. Passages are long, so they are read last."""
    entries = select(SearchEntry.category, SearchEntry.id, SearchEntry.scope)
    categories = sorted(INDEXED_CATEGORIES, key=lambda category: category == "passage")
    matches = union_all(*(entries.where(_is_like(category, choice_sizes)) for category in categories)).subquery()
    return select(matches.c.category, matches.c.id, matches.c.scope).limit(_LIMIT)


def fts_query(choices: Choices) -> str:
    """Return the FTS5 query. The words are quoted, so no character acts as an operator."""
    return " OR ".join(" AND ".join('words:"' + word.replace('"', '""') + '"' for word in words) for words in choices)


def word_values(terms: SearchTerms, *, is_sqlite: bool) -> Values:
    """Return the parameters of `hits_statement`. A prefix matches the start of a word, or a whole acronym."""
    values: Values = {
        f"word{index}": substring_value(word, is_sqlite=is_sqlite) for index, word in enumerate(terms.words)
    }
    for index, letters in enumerate(terms.prefixes):
        pattern = f"[^a-z]{letters}[^a-z]" if letters in ACRONYMS else f"[^a-z]{letters}"
        values[f"prefix{index}"] = f"*{pattern}*" if is_sqlite else pattern
    return values


@lru_cache(maxsize=256)
def hits_statement(shape: Shape, word_count: int, prefix_count: int) -> Select[str, str, int, int, str, str]:
    """Select the entries that have all words."""
    searched = SearchEntry.title_words if shape.lookup is Lookup.TITLES else SearchEntry.words
    matches = (literal(" ") + searched + " ").bool_op("GLOB" if shape.is_sqlite else "~")
    hits = _restrict(_HITS, shape).where(
        *(_contains(shape, searched, f"word{index}") for index in range(word_count)),
        *(matches(bindparam(f"prefix{index}", type_=Text())) for index in range(prefix_count)),
    )
    if shape.lookup is Lookup.TITLES:
        # The shortest titles have the least besides the words.
        hits = hits.order_by(func.length(SearchEntry.title), SearchEntry.id.desc())
    return hits.limit(_LIMIT)


@lru_cache(maxsize=64)
def titles_statement(shape: Shape, word_count: int) -> Select[str]:
    """Select the distinct titles that have any of the words, those with the most first."""
    title = SearchEntry.title_words
    has_word = [_contains(shape, title, f"word{index}") for index in range(word_count)]
    matched: ColumnElement[int] = literal(0)
    for condition in has_word:
        matched += case((condition, 1), else_=0)
    titles = _restrict(select(title), shape).where(or_(*has_word))
    return titles.group_by(title).order_by(matched.desc(), title).limit(_LIMIT)


@lru_cache(maxsize=64)
def similar_statement(shape: Shape) -> Select[str]:
    """Select the words of the entries that have the half `start` or `end` of a word, and match its `pattern`."""
    entries = _restrict(select(SearchEntry.words), shape)
    if shape.lookup in (Lookup.FTS, Lookup.LIKE):
        entries = entries.limit(_MAX_CANDIDATES)
    words = entries.subquery().c.words
    has_half = _contains(shape, words, "start") | _contains(shape, words, "end")
    is_similar = case((has_half, words.regexp_match(bindparam("pattern", type_=Text()))), else_=false())
    return select(words).where(is_similar).limit(_LIMIT)


def has_similar_word(words: SQLColumnExpression[str], typed: TypedWord) -> ColumnElement[bool]:
    """Match a word with at most one error in any table. CASE makes the databases try the faster test first."""
    has_half = or_(*(words.contains(half, autoescape=True) for half in typed.halves))
    return case((has_half, words.regexp_match(typed.pattern)), else_=false())


def _restrict(query: Select[*Columns], shape: Shape) -> Select[*Columns]:
    query = query.where(*shape.conditions)
    if shape.lookup is Lookup.IDS:
        return query.where(_is_key(shape, SearchEntry.id))
    if shape.lookup in (Lookup.TITLES, Lookup.SCAN):
        return query.where(SearchEntry.category == shape.category, _is_key(shape, SearchEntry.scope))
    # The concatenation keeps the databases from reading every scope through the index of scopes.
    query = query.where(_is_key(shape, SearchEntry.scope + ""))
    if shape.lookup is Lookup.FTS:
        query = query.select_from(_FTS).join(SearchEntry, SearchEntry.id == _FTS.c.rowid)
        return query.where(_FTS_MATCH, SearchEntry.category + "" == shape.category).order_by(_FTS.c.rowid.desc())
    return query.where(_is_like(shape.category, shape.choice_sizes))


def _is_like(category: str, choice_sizes: tuple[int, ...]) -> ColumnElement[bool]:
    likes = (
        and_(*(SearchEntry.words.like(bindparam(f"like{choice}_{index}"), escape="/") for index in range(size)))
        for choice, size in enumerate(choice_sizes)
    )
    return and_(SearchEntry.category == constant(category), or_(*likes))


def _is_key(shape: Shape, value: SQLColumnExpression[Any]) -> ColumnElement[bool]:
    if shape.is_sqlite:
        return value.in_(select(column("value")).select_from(func.json_each(_KEYS)))
    item_type: TypeEngine[Any] = BigInteger() if shape.lookup is Lookup.IDS else Text()
    # Without the subquery, a generic query plan splits the list again for each row.
    keys = select(func.string_to_array(_KEYS, ",").cast(ARRAY(item_type))).scalar_subquery()
    return value == any_(keys.cast(ARRAY(item_type)))


def _contains(shape: Shape, text: SQLColumnExpression[str], parameter: str) -> ColumnElement[bool]:
    substring = bindparam(parameter, type_=Text())
    return text.bool_op("GLOB")(substring) if shape.is_sqlite else func.strpos(text, substring) > literal_column("0")


def substring_value(word: str, *, is_sqlite: bool) -> str:
    """Return the parameter for a text that contains a word. SQLite's GLOB scans faster than its `instr`."""
    return "*" + re.sub(r"[*?\[]", r"[\g<0>]", word) + "*" if is_sqlite else word


def like_pattern(word: str) -> str:
    """Return the LIKE pattern for a text that contains a word. The escape character is a slash."""
    return "%" + re.sub("[/%_]", r"/\g<0>", word) + "%"
