"""By what people and units are found: their words as they are kept, and what was typed as it is compared with them."""

from __future__ import annotations

from collections.abc import Callable, Collection, Iterable, Iterator, Mapping, Sequence
from functools import cache, lru_cache
from typing import Final, TypeVar

from sqlalchemy import Connection, bindparam, event, insert, literal, select, union, update
from sqlalchemy.orm import InstrumentedAttribute, Session, UOWTransaction
from sqlalchemy.orm.attributes import get_history

from engine import fold
from workflows.imports.readers.values.name_titles import split_title
from workflows.organization.geography import province_of
from workflows.organization.models import ActingOrder, Holding, Person, Position, Unit, Words
from workflows.organization.roles import split_group

LONGEST: Final = 100
MOST_WORDS: Final = 8
PART: Final = 3
"""Letters that an index finds anywhere; a shorter word is looked for where one begins: two blanks stand there."""
START: Final = "  "
_AT_ONCE: Final = 500
_AT_HAND: Final = 10_000  # names: letter after letter the same people are looked at
_SAID: Final[Mapping[type, tuple[str, ...]]] = {
    Person: ("name", "email"),
    Holding: ("person_id", "position", "title"),
    ActingOrder: ("person_id", "position"),
    Unit: ("name_th", "name_en", "parent"),
}
Item = TypeVar("Item")
Word = tuple[str, ...]
"""One word in the forms in which it may stand: as typed, and without the title that was typed with it."""


def typed_words(text: str) -> list[Word]:
    """Return the words that somebody has typed, as they are compared; a title alone says nothing of a name."""
    parts = text[:LONGEST].split()
    said = [part for part in parts if split_title(f"{part} ก")[1] != "ก"] or parts
    forms = (tuple(dict.fromkeys((fold(part), fold(split_title(part)[1])))) for part in said)
    return [word for word in forms if word[0]][:MOST_WORDS]


@lru_cache(maxsize=_AT_HAND)
def name_words(name: str) -> tuple[str, str]:
    """Return the titles before the name of a person as they are written, and the name, both folded."""
    name = " ".join(name.split())
    rest = split_title(name)[1]
    return fold(name[: len(name) - len(rest)]), fold(rest)


def spaced(*texts: str) -> str:
    """Return folded texts as words are looked for in them: each begins after two blanks."""
    return START + START.join(" ".join(texts).split())


def as_kept(form: str) -> str:
    """Return a word as it is looked for in a spaced text: a short one where a word begins, a longer one anywhere."""
    return form if len(form) >= PART else START + form


def has_words(words: Iterable[Word], text: str) -> bool:
    """Tell whether a spaced text has all these words."""
    return all(any(as_kept(form) in text for form in word) for word in words)


@cache
def keep_words() -> None:
    """From now on write anew by what somebody is found, whoever changes the register, and all of a flush at once.

    Who writes rows by statements of their own calls `write_words`.
    """
    event.listen(Session, "after_flush", _note)


def _note(session: Session, _flush: UOWTransaction) -> None:
    rows = [*session.new, *filter(_is_called_otherwise, session.dirty)]
    units = [row for row in rows if isinstance(row, Unit)]
    people = {row.person_id for row in rows if isinstance(row, Holding | ActingOrder)}
    people |= {row.id for row in rows if isinstance(row, Person)}
    renamed = [unit.code for unit in units if any(get_history(unit, name).deleted for name in ("name_th", "name_en"))]
    if renamed:
        had = (
            select(kind.person_id).join(Position, Position.code == kind.position).where(Position.unit.in_(renamed))
            for kind in (Holding, ActingOrder)
        )
        people |= set(session.connection().scalars(union(*had)))
    if people or units:
        write_words(session.connection(), people=people, units=[unit.code for unit in units])


def _is_called_otherwise(row: object) -> bool:
    """Tell whether a change of a row changes by what somebody is found."""
    return any(
        get_history(row, name).has_changes() for kind, names in _SAID.items() if isinstance(row, kind) for name in names
    )


def write_words(connection: Connection, *, people: Collection[str] = (), units: Collection[str] = ()) -> None:
    """Write by what these are found; what says the same as before stays as it is."""
    for some in _chunks(sorted(set(units))):
        _put(connection, Words.unit, some, _of_units)
    for some in _chunks(sorted(set(people))):
        _put(connection, Words.person_id, some, _of_people)


def _of_units(connection: Connection, codes: Sequence[str]) -> Iterator[tuple[str, str]]:
    yield from ((code, spaced(name)) for code, name in _names(connection, codes).items())


def _of_people(connection: Connection, ids: Sequence[str]) -> Iterator[tuple[str, str]]:
    """Yield the words of people: name, address, and every position that they have had, by its code, title and unit.

    What is over, and what the roles are called today, is told apart by whoever searches.
    """
    had: dict[str, set[tuple[str, str]]] = {}
    for kind, title in ((Holding, Holding.title), (ActingOrder, literal(""))):
        wanted = select(kind.person_id, kind.position, title).where(kind.person_id.in_(ids))
        for person, position, job in connection.execute(wanted):
            had.setdefault(person, set()).add((position, job))
    units = {split_group(position)[1] for posts in had.values() for position, _title in posts}
    names = _names(connection, units)
    people = select(Person.id, Person.name, Person.email).where(Person.id.in_(ids))
    for person, name, email in connection.execute(people):
        posts = sorted(had.get(person, ()))
        offices = dict.fromkeys(names.get(split_group(position)[1], "") for position, _title in posts)
        said = dict.fromkeys(fold(text) for post in posts for text in post)
        yield person, spaced(*name_words(name), fold(email or ""), *said, *offices)


def _names(connection: Connection, units: Collection[str]) -> Mapping[str, str]:
    """Return units in all that they are called, with the province that they are in."""
    homes = {unit: province_of(unit) or unit for unit in units}
    wanted = select(Unit.code, Unit.name_th, Unit.name_en).where(Unit.code.in_({*homes, *homes.values()}))
    names = {code: fold(f"{thai} {english}") for code, thai, english in connection.execute(wanted)}
    return {
        unit: " ".join(dict.fromkeys(names[each] for each in (unit, home) if each in names))
        for unit, home in homes.items()
    }


def _put(
    connection: Connection,
    key: InstrumentedAttribute[str | None],
    some: Sequence[str],
    words_of: Callable[[Connection, Sequence[str]], Iterable[tuple[str, str]]],
) -> None:
    """Write the words of some people or units; who writes them at the same time waits, and then reads what is so."""
    kept = select(key, Words.words).where(key.in_(some)).with_for_update()
    known: dict[str | None, str] = {row[0]: row[1] for row in connection.execute(kept)}
    now = dict(words_of(connection, some))
    changed = [{"whose": each, "said": said} for each, said in now.items() if known.get(each, said) != said]
    if changed:
        anew = update(Words).where(key == bindparam("whose")).values(words=bindparam("said"))
        connection.execute(anew, changed)
    if new := [{key.key: each, "words": said} for each, said in now.items() if each not in known]:
        connection.execute(insert(Words), new)


def _chunks(items: Sequence[Item]) -> Iterator[Sequence[Item]]:
    yield from (items[start : start + _AT_ONCE] for start in range(0, len(items), _AT_ONCE))
