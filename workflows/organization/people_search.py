"""People to choose from, as many as there are: found by name, position, office or address, the likely ones first."""

from __future__ import annotations

import datetime as dt
from collections.abc import Callable, Collection, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from enum import StrEnum
from functools import cache, lru_cache
from typing import Final
from weakref import WeakKeyDictionary

from sqlalchemy import (
    ColumnElement,
    CompoundSelect,
    Connection,
    Engine,
    Text,
    and_,
    bindparam,
    column,
    exists,
    false,
    inspect,
    literal_column,
    or_,
    select,
    table,
    true,
    union,
)
from sqlalchemy.orm import Session, aliased

from engine import Prepared, PreparedOfSome, UtcDateTime, fold, mended
from workflows.organization.geography import province_of
from workflows.organization.models import ActingOrder, Holding, Person, Position, Unit, Words, comes_later, covers
from workflows.organization.positions.acting_orders import ActingKind, signing_kind
from workflows.organization.positions.role_names import names_at_hand
from workflows.organization.positions.titles import position_titles
from workflows.organization.roles import Role, split_group
from workflows.organization.search_index import PART, START, Word, as_kept, has_words, name_words, spaced, typed_words
from workflows.organization.units import unit_names

INDEX: Final = "org_words_index"
"""SQLite's index of words, if its library brings FTS5."""

INDEX_OF_POSTGRESQL: Final = "ix_org_words_words"
SHOWN: Final = 12
_LOOKED_AT: Final = 60  # of those who have the words: some had a position that is over
_indexed: Final[WeakKeyDictionary[Engine, bool]] = WeakKeyDictionary()

_AT: Final = bindparam("at", type_=UtcDateTime())
_PERSONS: Final = PreparedOfSome(
    lambda ids: select(Person.id, Person.name, Person.email, Person.left_at, Person.name_order).where(
        Person.id.in_(ids)
    )
)
_HELD: Final = PreparedOfSome(
    lambda ids: (
        select(Holding.person_id, Holding.position, Holding.title)
        .where(Holding.person_id.in_(ids), covers(Holding, _AT))
        .order_by(Holding.valid_from, Holding.id)
    )
)
_ACTED: Final = PreparedOfSome(
    lambda ids: (
        select(ActingOrder.person_id, ActingOrder.position, ActingOrder.kind)
        .where(ActingOrder.person_id.in_(ids), covers(ActingOrder, _AT))
        .order_by(ActingOrder.valid_from, ActingOrder.id)
    )
)
_ROWS: Final = table(INDEX, column("rowid"))


class Others(StrEnum):
    """Whether people from elsewhere can be chosen."""

    NOBODY = "nobody"
    BY_NAME = "by_name"  # whoever knows the whole name or address finds them, nobody learns of them here
    EVERYBODY = "everybody"


@dataclass(frozen=True, slots=True, kw_only=True)
class Among:
    """Who can be chosen, the likely ones before the others."""

    groups: tuple[str, ...] = ()
    """Likely is who may act in one of these positions."""
    held: tuple[str, ...] = ()
    """Likely is who holds one of these positions; to act in it for others is not enough."""
    persons: tuple[str, ...] = ()
    """Likely are these persons, as whom a diagram names."""
    units: tuple[str, ...] = ()
    """Likely is who holds a position at one of these units."""
    areas: tuple[str, ...] = ()
    """Next comes who holds a position in these provinces, or wherever else offices lie below another."""
    others: Others = Others.NOBODY
    without: tuple[str, ...] = ()
    """Persons who cannot be chosen."""
    left: bool = False
    """Also those who have left, hold nothing at the moment, or begin later."""


@dataclass(frozen=True, slots=True)
class Post:
    """A position in which somebody is, with the title of the job where it is known."""

    position: str
    title: str = ""
    acting: ActingKind | None = None
    """How they act in it, where it is not their own."""


@dataclass(frozen=True, slots=True)
class Candidate:
    """Somebody who can be chosen."""

    person: str
    name: str
    email: str
    left_at: dt.datetime | None = None
    order: str = ""
    """By which they are sorted."""
    posts: tuple[Post, ...] = ()
    """What they hold and act in now, the own ones first."""


@dataclass(frozen=True, slots=True)
class Found:
    """Who has the words, the likely ones first; `more` tells whether there are others whom more words would show."""

    people: tuple[Candidate, ...]
    more: bool


def find_people(
    session: Session, text: str, among: Among, at: dt.datetime, *, limit: int = SHOWN, candidates: int = _LOOKED_AT
) -> Found:
    """Return who can be chosen and has what was typed: parts of name, position, office or address, in any order.

    Before anything is typed those who are near are offered. Each query reads at most `candidates` matches, which are
    then sorted, so all pages of one list must pass the same number.
    """
    words = typed_words(text)
    session.flush()
    connection = session.connection()
    near, values = _near(among, at, left=among.left and bool(words))
    tiers = [_having(connection, words, each, values, limit=candidates) for each in near]
    known_to_all = frozenset(each for tier in tiers for each in tier)
    if words and among.others is not Others.NOBODY:
        tiers.append(_having(connection, words, limit=candidates))
    listed = known_to_all if among.others is Others.BY_NAME else frozenset(each for tier in tiers for each in tier)
    known = _read(connection, {each for tier in tiers for each in tier}.difference(among.without), among, at)
    known.sort(key=_order(words, tiers))
    found: list[Candidate] = []
    for start in range(0, len(known), 2 * limit):  # most have the words still: few are looked at closely
        some = _with_posts(connection, known[start : start + 2 * limit], at)
        found += _fitting(session, some, words, listed=listed)
        if len(found) > limit:
            break
    return Found(tuple(found[:limit]), more=len(found) > limit or len(listed) >= candidates)


def find_choosable(session: Session, person: str, among: Among, at: dt.datetime) -> Candidate | None:
    """Return a person who was chosen, None where that one cannot be."""
    session.flush()
    connection = session.connection()
    known = _read(connection, {person}.difference(among.without), among, at)
    if among.others is Others.NOBODY:
        near, values = _near(among, at)
        is_near = or_(false(), *(Person.id.in_(each) for each in near))
        known = known if connection.scalar(select(Person.id).where(Person.id == person, is_near), values) else []
    return next(iter(_with_posts(connection, known, at)), None)


def people_called(session: Session, word: str) -> frozenset[str]:
    """Return all who have a word in their name, whatever their positions are called."""
    words = typed_words(mended(word))
    some = _having(session.connection(), words) if words else []
    if not some:
        return frozenset()
    if len(some) < _LOOKED_AT:
        found = [(row["id"], row["name"]) for row in _PERSONS.rows(session.connection(), set(some))]
    else:  # the index knows positions too: of a word that many have there, the names themselves are asked
        has = Person.name.icontains(mended(words[0][-1]), autoescape=True)
        found = [(row.id, row.name) for row in session.connection().execute(select(Person.id, Person.name).where(has))]
    return frozenset(person for person, name in found if has_words(words, spaced(*name_words(name))))


def _order(words: Sequence[Word], tiers: Sequence[Collection[str]]) -> Callable[[Candidate], tuple[object, ...]]:
    """Return how people are sorted: the likely ones, those whose name begins with what was typed, by name."""
    places = {person: place for place, tier in reversed([*enumerate(tiers)]) for person in tier}

    def order(each: Candidate) -> tuple[object, ...]:
        begins = words and name_words(each.name)[1].startswith(words[0])
        return places[each.person], not begins, each.order, each.person

    return order


def _read(connection: Connection, ids: Collection[str], among: Among, at: dt.datetime) -> list[Candidate]:
    found = (
        Candidate(row["id"], row["name"], row["email"] or "", row["left_at"], row["name_order"])
        for row in _PERSONS.rows(connection, ids)
    )
    return [each for each in found if among.left or each.left_at is None or each.left_at > at]


def _with_posts(connection: Connection, people: Sequence[Candidate], at: dt.datetime) -> list[Candidate]:
    """Return people with what they hold and act in at a moment."""
    ids = [each.person for each in people]
    posts: dict[str, dict[str, Post]] = {each: {} for each in ids}
    for row in _HELD.rows(connection, ids, {"at": at}):
        posts[row["person_id"]].setdefault(row["position"], Post(row["position"], row["title"]))
    for row in _ACTED.rows(connection, ids, {"at": at}):
        post = Post(row["position"], acting=signing_kind(row["kind"], row["position"]))
        posts[row["person_id"]].setdefault(row["position"], post)
    return [replace(each, posts=tuple(posts[each.person].values())) for each in people]


def _fitting(
    session: Session, people: Sequence[Candidate], words: Sequence[Word], *, listed: Collection[str]
) -> Iterator[Candidate]:
    """Yield those who have the words today; of who is not listed the words must be the whole name or address."""
    said = position_words(session, {post.position for each in people for post in each.posts})
    typed = {form for word in words for form in word}
    for each in people:
        title, name = name_words(each.name)
        email = fold(each.email)
        if each.person not in listed and not set(name.split()) <= typed and email not in typed:
            continue
        posts = (text for post in each.posts for text in (fold(post.title), said[post.position]))
        if has_words(words, spaced(title, name, email, *posts)):
            yield each if each.person in listed else replace(each, email="")


def position_words(session: Session, positions: Collection[str]) -> Mapping[str, str]:
    """Return in which words positions are looked for: title, office and province, in both languages."""
    titles = [position_titles(session, positions, language=language) for language in ("th", "en")]
    offices = {position: split_group(position)[1] for position in positions}
    homes = {unit: province_of(unit) or unit for unit in offices.values()}
    names = unit_names(session, {*homes, *homes.values()})
    said = {
        position: (*(each[position] for each in titles), *names.get(unit, ()), *names.get(homes[unit], ()))
        for position, unit in offices.items()
    }
    return {position: fold(" ".join(texts)) for position, texts in said.items()}


Near = CompoundSelect[str]


def _near(among: Among, at: dt.datetime, *, left: bool = False) -> tuple[list[Near], Mapping[str, object]]:
    """Return the questions for those who are likely, and for those of the same areas, with their values.

    `left`: also those who are there no longer, or not yet.
    """
    values = {
        "persons": among.persons,
        "positions": (*among.groups, *among.held),
        "acted": among.groups,
        "units": among.units,
        "areas": among.areas,
    }
    likely = tuple(name for name in ("persons", "positions", "acted", "units") if values[name])
    asked = [likely] * bool(likely) + [("areas", "inside")] * bool(among.areas)
    return [_question(names, left=left) for names in asked], {**values, "at": at}


@cache
def _question(names: tuple[str, ...], *, left: bool) -> Near:
    """Return the question for those who are near in one of these ways; it is made once, its values come each time."""
    held = select(Holding.person_id).where(covers(Holding, _AT))
    if left:
        present = aliased(Holding)
        is_nowhere = ~exists().where(present.person_id == Holding.person_id, covers(present, _AT))
        held = select(Holding.person_id).where(or_(covers(Holding, _AT), comes_later(_AT), is_nowhere))
    acted = select(ActingOrder.person_id).where(covers(ActingOrder, _AT))
    at_units = held.join(Position, Position.code == Holding.position)
    persons, positions, groups, units, areas = (
        bindparam(name, expanding=True, type_=Text()) for name in ("persons", "positions", "acted", "units", "areas")
    )
    ways = {
        "persons": select(Person.id).where(Person.id.in_(persons)),
        "positions": held.where(Holding.position.in_(positions)),
        "acted": acted.where(ActingOrder.position.in_(groups)),
        "units": at_units.where(Position.unit.in_(units)),
        "areas": at_units.where(Position.unit.in_(areas)),
        "inside": at_units.where(Position.unit.in_(select(Unit.code).where(Unit.parent.in_(areas)))),
    }
    return union(*(ways[name] for name in names))


@cache
def _index_query(limit: int) -> Prepared:
    return Prepared(
        select(Words.person_id)
        .select_from(_ROWS)
        .join(Words, Words.id == _ROWS.c.rowid)
        .where(literal_column(INDEX).op("MATCH")(bindparam("words", type_=Text())), Words.person_id.is_not(None))
        .limit(limit)
    )


def _having(
    connection: Connection,
    words: Sequence[Word],
    near: Near | None = None,
    values: Mapping[str, object] | None = None,
    *,
    limit: int = _LOOKED_AT,
) -> list[str]:
    """Return some who have the words, among those who are near or wherever they are."""
    roles = tuple(names_at_hand(connection.engine).roles.values())
    if near is None and connection.dialect.name == "sqlite" and _is_indexed(connection):
        return _index_query(limit).column(connection, {"words": _phrases(words, roles)})
    is_there = Words.person_id.in_(near) if near is not None else Words.person_id.is_not(None)
    wanted = select(Words.person_id).where(is_there, kept_with(words, roles)).limit(limit)
    return [each for (each,) in connection.execute(wanted, values or {}) if each is not None]


Ways = tuple[tuple[str, ...], ...]
"""In which ways a word may stand in what is kept: in each, all of some parts."""


@lru_cache(maxsize=64)  # each is asked for in several statements
def _ways(word: Word, roles: tuple[Role, ...]) -> Ways:
    """Return how a word may be kept: as it is, or in the title of a position, of which only the code is kept."""
    found: list[tuple[str, ...]] = [(as_kept(form),) for form in word]
    for code, before, said in _titles(roles):
        if has_words([word], said):
            found.append((code,))
        found += [
            (code, *((rest,) if len(rest) >= PART else ()))
            for start in range(len(before) - PART + 1)
            if word[0].startswith(before[start:]) and (rest := word[0][len(before) - start :])
        ]
    return tuple(dict.fromkeys(found))


@lru_cache(maxsize=4)
def _titles(roles: tuple[Role, ...]) -> tuple[tuple[str, str, str], ...]:
    """Return of each title of a role how its code is kept, what stands before the unit, and all but the unit."""
    found = []
    for role in roles:
        for title in {role.title_th or role.name_th, role.title_en or role.name_en}:
            before, _unit, after = fold(title).partition("{unit}")
            found.append((f"{START}{role.code}@", before, spaced(before, after)))
    return tuple(found)


def kept_with(words: Iterable[Word], roles: tuple[Role, ...]) -> ColumnElement[bool]:
    """Return the condition of `Words` that all these words stand there, in whatever way each is kept."""

    def has(part: str) -> ColumnElement[bool]:
        return Words.words.contains(part, autoescape=True)

    return and_(true(), *(or_(*(and_(*map(has, way)) for way in _ways(word, roles))) for word in words))


def _phrases(words: Iterable[Word], roles: tuple[Role, ...]) -> str:
    """Return the words as FTS5 is asked for them; no sign in them is an operator."""
    ways = (
        [" AND ".join('"' + part.replace('"', '""') + '"' for part in way) for way in _ways(word, roles)]
        for word in words
    )
    return " AND ".join("(" + " OR ".join(f"({way})" for way in each) + ")" for each in ways)


def _is_indexed(connection: Connection) -> bool:
    known = _indexed.get(connection.engine)
    if known is None:
        known = _indexed[connection.engine] = inspect(connection).has_table(INDEX)
    return known
