"""Maintains the search index of people and units, and prepares search text for comparison with it.

All text is "folded" first: `fold` normalises it, so that differences such as letter case do not affect a match.

Changes to ORM objects update the index. After a bulk SQL statement on people, appointments or units, call
`write_words`.
"""

from __future__ import annotations

from collections.abc import Callable, Collection, Iterable, Iterator, Mapping, Sequence
from contextlib import contextmanager
from functools import cache, lru_cache
from typing import Final, TypeVar

from sqlalchemy import Connection, event, literal, select, union
from sqlalchemy.dialects import postgresql, sqlite
from sqlalchemy.orm import InstrumentedAttribute, Session, UOWTransaction
from sqlalchemy.orm.attributes import get_history

from saanphaen.engine import fold
from saanphaen.workflows.core.names.name_titles import split_title
from saanphaen.workflows.core.places.geography import province_of
from saanphaen.workflows.organization.models import (
    ActingOrder,
    Person,
    Position,
    PositionAppointment,
    SearchableText,
    Unit,
)
from saanphaen.workflows.organization.roles import split_group

MAX_QUERY_LENGTH: Final = 100
MAX_QUERY_WORDS: Final = 8
TRIGRAM_LENGTH: Final = 3
"""The index finds this many characters anywhere. A shorter search word matches only the start of a word."""
WORD_START: Final = "  "
_BATCH_SIZE: Final = 500
_POSTPONED_KEY: Final = "people and units to index"
_NAME_CACHE_SIZE: Final = 10_000  # Each keystroke of a search examines the same names again.
_INDEXED_COLUMNS: Final[Mapping[type, tuple[str, ...]]] = {
    Person: ("name", "email"),
    PositionAppointment: ("person_id", "position", "title"),
    ActingOrder: ("person_id", "position"),
    Unit: ("name_th", "name_en", "parent"),
}
Item = TypeVar("Item")
Word = tuple[str, ...]
"""The forms of one search word: as typed, and without a personal title that was attached to it."""


def split_search_words(text: str) -> list[Word]:
    """Split search text into folded words. Personal titles are dropped, unless the text has nothing else."""
    parts = text[:MAX_QUERY_LENGTH].split()
    # A part is only a title if nothing of it remains when a dummy name (ก) follows and titles are stripped.
    significant_parts = [part for part in parts if split_title(f"{part} ก")[1] != "ก"] or parts
    forms = (tuple(dict.fromkeys((fold(part), fold(split_title(part)[1])))) for part in significant_parts)
    return [word for word in forms if word[0]][:MAX_QUERY_WORDS]


@lru_cache(maxsize=_NAME_CACHE_SIZE)
def split_titles_and_name(name: str) -> tuple[str, str]:
    """Return a person's titles as written, and the rest of their name, both folded."""
    name = " ".join(name.split())
    rest = split_title(name)[1]
    return fold(name[: len(name) - len(rest)]), fold(rest)


def to_index_text(*texts: str) -> str:
    """Join folded texts in the format of the index, in which two spaces precede each word."""
    return WORD_START + WORD_START.join(" ".join(texts).split())


def to_search_substring(form: str) -> str:
    """Return the substring to look for in index text. A short word must start a word; a longer one need not."""
    return form if len(form) >= TRIGRAM_LENGTH else WORD_START + form


def has_words(words: Iterable[Word], text: str) -> bool:
    """Return whether an index text contains all these words."""
    return all(any(to_search_substring(form) in text for form in word) for word in words)


@cache
def maintain_search_index() -> None:
    """From now on, update the search index after every flush that changes the staff register.

    Code that writes rows with its own SQL statements must call `write_words`.
    """
    event.listen(Session, "after_flush", _reindex_flushed_rows)


@contextmanager
def postponed_indexing(session: Session, *, is_rolled_back: bool = False) -> Iterator[None]:
    """Index the people and units that a block writes once at its end, instead of after each flush.

    Nothing is indexed for a block that `is_rolled_back`, such as a dry run.
    """
    if _POSTPONED_KEY in session.info:  # An enclosing block decides.
        yield
        return
    session.flush()
    session.info[_POSTPONED_KEY] = people, units = set[str](), set[str]()
    try:
        yield
        session.flush()
    finally:
        del session.info[_POSTPONED_KEY]
    if not is_rolled_back:
        write_words(session.connection(), people=people, units=units)


def _reindex_flushed_rows(session: Session, _flush: UOWTransaction) -> None:
    rows = [*session.new, *filter(_has_indexed_changes, session.dirty)]
    units = [row for row in rows if isinstance(row, Unit)]
    people = {row.person_id for row in rows if isinstance(row, PositionAppointment | ActingOrder)}
    people |= {row.id for row in rows if isinstance(row, Person)}
    renamed = [unit.code for unit in units if any(get_history(unit, name).deleted for name in ("name_th", "name_en"))]
    if renamed:
        staff_queries = (
            select(kind.person_id).join(Position, Position.code == kind.position).where(Position.unit.in_(renamed))
            for kind in (PositionAppointment, ActingOrder)
        )
        people |= set(session.connection().scalars(union(*staff_queries)))
    if postponed := session.info.get(_POSTPONED_KEY):
        postponed_people, postponed_units = postponed
        postponed_people.update(people)
        postponed_units.update(unit.code for unit in units)
    elif people or units:
        write_words(session.connection(), people=people, units=[unit.code for unit in units])


def _has_indexed_changes(row: object) -> bool:
    """Return whether any indexed column of a row has changed."""
    names = _INDEXED_COLUMNS.get(type(row), ())
    return any(get_history(row, name).has_changes() for name in names)


def write_words(connection: Connection, *, people: Collection[str] = (), units: Collection[str] = ()) -> None:
    """Update the search index for these people and units. Unchanged entries are not rewritten."""
    for batch in _chunks(sorted(set(units))):
        _write_index_rows(connection, SearchableText.unit, batch, _unit_index_texts)
    for batch in _chunks(sorted(set(people))):
        _write_index_rows(connection, SearchableText.person_id, batch, _person_index_texts)


def _unit_index_texts(connection: Connection, codes: Sequence[str]) -> Iterator[tuple[str, str]]:
    yield from ((code, to_index_text(name)) for code, name in _folded_unit_names(connection, codes).items())


def _person_index_texts(connection: Connection, ids: Sequence[str]) -> Iterator[tuple[str, str]]:
    """Yield each person's index text: name, email, and the code, job title and unit of every position they had.

    The search itself filters out past positions and applies the current names of roles.
    """
    posts_by_person: dict[str, set[tuple[str, str]]] = {}
    for kind, title in ((PositionAppointment, PositionAppointment.title), (ActingOrder, literal(""))):
        query = select(kind.person_id, kind.position, title).where(kind.person_id.in_(ids))
        for person, position, job_title in connection.execute(query):
            posts_by_person.setdefault(person, set()).add((position, job_title))
    units = {split_group(position)[1] for posts in posts_by_person.values() for position, _title in posts}
    names = _folded_unit_names(connection, units)
    fold_post = cache(fold)  # Colleagues share positions and job titles.
    people = select(Person.id, Person.name, Person.email).where(Person.id.in_(ids))
    for person, name, email in connection.execute(people):
        posts = sorted(posts_by_person.get(person, ()))
        offices = dict.fromkeys(names.get(split_group(position)[1], "") for position, _title in posts)
        post_texts = dict.fromkeys(fold_post(text) for post in posts for text in post)
        yield person, to_index_text(*split_titles_and_name(name), fold(email or ""), *post_texts, *offices)


def _folded_unit_names(connection: Connection, units: Collection[str]) -> Mapping[str, str]:
    """Return the folded Thai and English names of each unit and of its province."""
    province_by_unit = {unit: province_of(unit) or unit for unit in units}
    query = select(Unit.code, Unit.name_th, Unit.name_en).where(
        Unit.code.in_({*province_by_unit, *province_by_unit.values()})
    )
    names = {code: fold(f"{thai} {english}") for code, thai, english in connection.execute(query)}
    return {
        unit: " ".join(dict.fromkeys(names[code] for code in (unit, province) if code in names))
        for unit, province in province_by_unit.items()
    }


def _write_index_rows(
    connection: Connection,
    key: InstrumentedAttribute[str | None],
    owners: Sequence[str],
    words_of: Callable[[Connection, Sequence[str]], Iterable[tuple[str, str]]],
) -> None:
    """Write the index rows of some people or units. Concurrent writers wait, and then read the current data."""
    query = select(key, SearchableText.words).where(key.in_(owners)).with_for_update()
    stored_texts: dict[str | None, str] = {row[0]: row[1] for row in connection.execute(query)}
    texts = words_of(connection, owners)
    if rows := [{key.key: owner, "words": text} for owner, text in texts if stored_texts.get(owner) != text]:
        insert = (postgresql if connection.dialect.name == "postgresql" else sqlite).insert(SearchableText)
        upsert = insert.on_conflict_do_update(index_elements=[key], set_={"words": insert.excluded.words})
        # With RETURNING, all rows go into one statement. SQLite writes a segment of its index for each statement.
        connection.execute(upsert.returning(SearchableText.id), rows)


def _chunks(items: Sequence[Item]) -> Iterator[Sequence[Item]]:
    yield from (items[start : start + _BATCH_SIZE] for start in range(0, len(items), _BATCH_SIZE))
