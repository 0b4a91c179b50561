"""Searches people by name, position, office or email address, and lists the most likely choices first.

The person pickers of forms use this search. Results come in tiers, which `Among` defines: the likely choices, then the
people of the given areas, then everybody else. A `Word` is one typed word in its alternative spellings.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Callable, Collection, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from enum import StrEnum
from functools import cache, lru_cache
from itertools import count, islice
from typing import Final
from weakref import WeakKeyDictionary

from sqlalchemy import (
    ColumnElement,
    CompoundSelect,
    Connection,
    Engine,
    Select,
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

from saanphaen.engine import Prepared, PreparedOfSome, UtcDateTime, fold, mended
from saanphaen.workflows.core.places.geography import province_of
from saanphaen.workflows.core.search.statements import has_similar_word, like_pattern
from saanphaen.workflows.core.search.typing_errors import TypedWord
from saanphaen.workflows.organization.models import (
    ActingOrder,
    Person,
    Position,
    PositionAppointment,
    SearchableText,
    Unit,
    covers,
    starts_after,
)
from saanphaen.workflows.organization.positions.acting_orders import ActingKind, displayed_acting_kind
from saanphaen.workflows.organization.positions.role_names import cached_role_names
from saanphaen.workflows.organization.positions.titles import position_titles
from saanphaen.workflows.organization.roles import Role, split_group
from saanphaen.workflows.organization.search_index import (
    TRIGRAM_LENGTH,
    WORD_START,
    Word,
    has_words,
    split_search_words,
    split_titles_and_name,
    to_index_text,
    to_search_substring,
)
from saanphaen.workflows.organization.units import unit_names

SQLITE_INDEX: Final = "org_words_index"
"""The name of SQLite's full-text index, which exists if the SQLite library includes FTS5."""

POSTGRESQL_INDEX: Final = "ix_org_words_words"
SHOWN: Final = 12
CANDIDATE_LIMIT: Final = 60  # more than are shown, because some match only by a past position
_has_index_by_engine: Final[WeakKeyDictionary[Engine, bool]] = WeakKeyDictionary()

_AT: Final = bindparam("at", type_=UtcDateTime())
_PERSONS: Final = PreparedOfSome(
    lambda ids: select(Person.id, Person.name, Person.email, Person.left_at, Person.name_order).where(
        Person.id.in_(ids)
    )
)
_CURRENT_APPOINTMENTS: Final = PreparedOfSome(
    lambda ids: (
        select(PositionAppointment.person_id, PositionAppointment.position, PositionAppointment.title)
        .where(PositionAppointment.person_id.in_(ids), covers(PositionAppointment, _AT))
        .order_by(PositionAppointment.valid_from, PositionAppointment.id)
    )
)
_CURRENT_ORDERS: Final = PreparedOfSome(
    lambda ids: (
        select(ActingOrder.person_id, ActingOrder.position, ActingOrder.kind)
        .where(ActingOrder.person_id.in_(ids), covers(ActingOrder, _AT))
        .order_by(ActingOrder.valid_from, ActingOrder.id)
    )
)
_INDEX_TABLE: Final = table(SQLITE_INDEX, column("rowid"))


class Others(StrEnum):
    """Whether people from elsewhere can be chosen."""

    NOBODY = "nobody"
    BY_NAME = "by_name"  # Found only by their full name or email address, so that the search reveals nobody.
    EVERYBODY = "everybody"


@dataclass(frozen=True, slots=True, kw_only=True)
class Among:
    """Defines which people can be chosen, and which of them are likely choices that are listed first."""

    groups: tuple[str, ...] = ()
    """People who may act in one of these positions are likely choices."""
    held: tuple[str, ...] = ()
    """People who hold one of these positions are likely choices. An acting order is not enough."""
    persons: tuple[str, ...] = ()
    """These people are likely choices, for example because a diagram names them."""
    units: tuple[str, ...] = ()
    """People who hold a position at one of these units are likely choices."""
    areas: tuple[str, ...] = ()
    """People who work in these provinces or other parent units, or in their offices, are listed next."""
    others: Others = Others.NOBODY
    without: tuple[str, ...] = ()
    """Persons who cannot be chosen."""
    left: bool = False
    """Whether to include people who have left, currently hold no position, or start later."""


@dataclass(frozen=True, slots=True)
class Post:
    """A position that a person holds or acts in, with their job title if it is known."""

    position: str
    title: str = ""
    acting: ActingKind | None = None
    """The kind of acting order, or None if the person holds the position."""


@dataclass(frozen=True, slots=True)
class SelectablePerson:
    """Somebody who can be chosen."""

    person: str
    name: str
    email: str
    left_at: dt.datetime | None = None
    sort_key: str = ""
    """The sort key of the name."""
    posts: tuple[Post, ...] = ()
    """The person's current positions, with appointments before acting orders."""


@dataclass(frozen=True, slots=True)
class PeopleSearchResult:
    """The matching people, likely choices first. `has_more` is true if a narrower search would show others."""

    people: tuple[SelectablePerson, ...]
    has_more: bool


def find_people(
    session: Session,
    text: str,
    among: Among,
    at: dt.datetime,
    *,
    limit: int = SHOWN,
    candidate_limit: int = CANDIDATE_LIMIT,
) -> PeopleSearchResult:
    """Return the selectable people who match parts of a name, position, office or email address, in any order.

    An empty search returns the likely choices and the people of the given areas. Each query reads at most
    `candidate_limit` matches, which are then sorted, so all pages of one list must pass the same number.
    """
    words = split_search_words(text)
    session.flush()
    connection = session.connection()
    tier_queries, values = _tier_queries(among, at, include_inactive=among.left and bool(words))
    tiers = [_matching_person_ids(connection, words, query, values, limit=candidate_limit) for query in tier_queries]
    nearby_ids = frozenset(person_id for tier in tiers for person_id in tier)
    if words and among.others is not Others.NOBODY:
        tiers.append(_matching_person_ids(connection, words, limit=candidate_limit))
    # These people may be found by any part of their details. The others need their full name or email address.
    browsable_ids = (
        nearby_ids if among.others is Others.BY_NAME else frozenset(person_id for tier in tiers for person_id in tier)
    )
    people = _load_candidates(
        connection, {person_id for tier in tiers for person_id in tier}.difference(among.without), among, at
    )
    people.sort(key=_ranking_key(words, tiers))
    matches: list[SelectablePerson] = []
    # Most candidates still match, so few batches need their positions loaded.
    for start in range(0, len(people), 2 * limit):
        batch = _with_posts(connection, people[start : start + 2 * limit], at)
        matches += _current_matches(session, batch, words, browsable_ids=browsable_ids)
        if len(matches) > limit:
            break
    return PeopleSearchResult(
        tuple(matches[:limit]), has_more=len(matches) > limit or len(browsable_ids) >= candidate_limit
    )


def find_selectable_person(session: Session, person: str, among: Among, at: dt.datetime) -> SelectablePerson | None:
    """Return the chosen person, or None if that person cannot be chosen."""
    session.flush()
    connection = session.connection()
    people = _load_candidates(connection, {person}.difference(among.without), among, at)
    if among.others is Others.NOBODY:
        tier_queries, values = _tier_queries(among, at)
        is_near = or_(false(), *(Person.id.in_(query) for query in tier_queries))
        people = people if connection.scalar(select(Person.id).where(Person.id == person, is_near), values) else []
    return next(iter(_with_posts(connection, people, at)), None)


def similar_people_texts(session: Session, typed: TypedWord, among: Among, at: dt.datetime) -> Sequence[str]:
    """Return the indexed texts of some people whom the user may browse and who have a word with at most one error."""
    tiers, values = _tier_queries(among, at)
    texts = select(SearchableText.words).where(SearchableText.person_id.is_not(None))
    if among.others is not Others.EVERYBODY:
        texts = texts.where(or_(false(), *map(SearchableText.person_id.in_, tiers)))
    texts = texts.where(has_similar_word(SearchableText.words, typed)).limit(CANDIDATE_LIMIT)
    return session.connection().scalars(texts, values).all()


def person_ids_by_name(session: Session, word: str) -> frozenset[str]:
    """Return the ids of all people whose name contains a word. Matches in position titles do not count."""
    words = split_search_words(mended(word))
    person_ids = _matching_person_ids(session.connection(), words) if words else []
    if not person_ids:
        return frozenset()
    if len(person_ids) < CANDIDATE_LIMIT:
        ids_and_names = [(row["id"], row["name"]) for row in _PERSONS.rows(session.connection(), set(person_ids))]
    else:  # The index also covers positions, so for a common word query the names directly.
        name_matches = Person.name.icontains(mended(words[0][-1]), autoescape=True)
        ids_and_names = [
            (row.id, row.name)
            for row in session.connection().execute(select(Person.id, Person.name).where(name_matches))
        ]
    return frozenset(
        person for person, name in ids_and_names if has_words(words, to_index_text(*split_titles_and_name(name)))
    )


def _ranking_key(
    words: Sequence[Word], tiers: Sequence[Collection[str]]
) -> Callable[[SelectablePerson], tuple[object, ...]]:
    """Return a sort key that orders by tier, then puts names that begin with the first word first, then by name."""
    # The tiers are read in reverse, so that a person who is in several gets the first of them.
    tier_by_person = {person: rank for rank, tier in reversed([*enumerate(tiers)]) for person in tier}

    def sort_key(candidate: SelectablePerson) -> tuple[object, ...]:
        is_prefix_match = words and split_titles_and_name(candidate.name)[1].startswith(words[0])
        return tier_by_person[candidate.person], not is_prefix_match, candidate.sort_key, candidate.person

    return sort_key


def _load_candidates(
    connection: Connection, ids: Collection[str], among: Among, at: dt.datetime
) -> list[SelectablePerson]:
    candidates = (
        SelectablePerson(
            person=row["id"],
            name=row["name"],
            email=row["email"] or "",
            left_at=row["left_at"],
            sort_key=row["name_order"],
        )
        for row in _PERSONS.rows(connection, ids)
    )
    return [candidate for candidate in candidates if among.left or candidate.left_at is None or candidate.left_at > at]


def _with_posts(connection: Connection, people: Sequence[SelectablePerson], at: dt.datetime) -> list[SelectablePerson]:
    """Return the candidates with the positions that they hold or act in at a moment."""
    ids = [candidate.person for candidate in people]
    posts: dict[str, dict[str, Post]] = {person_id: {} for person_id in ids}
    for row in _CURRENT_APPOINTMENTS.rows(connection, ids, {"at": at}):
        posts[row["person_id"]].setdefault(row["position"], Post(row["position"], row["title"]))
    for row in _CURRENT_ORDERS.rows(connection, ids, {"at": at}):
        post = Post(row["position"], acting=displayed_acting_kind(row["kind"], row["position"]))
        posts[row["person_id"]].setdefault(row["position"], post)
    return [replace(candidate, posts=tuple(posts[candidate.person].values())) for candidate in people]


def _current_matches(
    session: Session, people: Sequence[SelectablePerson], words: Sequence[Word], *, browsable_ids: Collection[str]
) -> Iterator[SelectablePerson]:
    """Yield the people whose current details match the words.

    A person who is not in `browsable_ids` matches only by their full name or email address, and the address is hidden.
    """
    position_texts = position_search_texts(session, {post.position for candidate in people for post in candidate.posts})
    typed = {form for word in words for form in word}
    for candidate in people:
        title, name = split_titles_and_name(candidate.name)
        email = fold(candidate.email)
        if candidate.person not in browsable_ids and not set(name.split()) <= typed and email not in typed:
            continue
        posts = (text for post in candidate.posts for text in (fold(post.title), position_texts[post.position]))
        if has_words(words, to_index_text(title, name, email, *posts)):
            yield candidate if candidate.person in browsable_ids else replace(candidate, email="")


def position_search_texts(session: Session, positions: Collection[str]) -> Mapping[str, str]:
    """Return the searchable text of each position: its title, office and province, in both languages."""
    titles = [position_titles(session, positions, language=language) for language in ("th", "en")]
    offices = {position: split_group(position)[1] for position in positions}
    province_by_unit = {unit: province_of(unit) or unit for unit in offices.values()}
    names = unit_names(session, {*province_by_unit, *province_by_unit.values()})
    texts_by_position = {
        position: (
            *(localized_titles[position] for localized_titles in titles),
            *names.get(unit, ()),
            *names.get(province_by_unit[unit], ()),
        )
        for position, unit in offices.items()
    }
    return {position: fold(" ".join(texts)) for position, texts in texts_by_position.items()}


TierQuery = CompoundSelect[str]


def _tier_queries(
    among: Among, at: dt.datetime, *, include_inactive: bool = False
) -> tuple[list[TierQuery], Mapping[str, object]]:
    """Return the queries for the likely choices and for the people of the given areas, and their parameters.

    With `include_inactive`, the queries also find people who have left or have not started yet.
    """
    values = {
        "persons": among.persons,
        "positions": (*among.groups, *among.held),
        "acted": among.groups,
        "units": among.units,
        "areas": among.areas,
    }
    likely = tuple(name for name in ("persons", "positions", "acted", "units") if values[name])
    tiers: list[tuple[str, ...]] = []
    if likely:
        tiers.append(likely)
    if among.areas:
        tiers.append(("areas", "inside"))
    return [_build_tier_query(criteria, include_inactive=include_inactive) for criteria in tiers], {**values, "at": at}


@cache
def _build_tier_query(criteria: tuple[str, ...], *, include_inactive: bool) -> TierQuery:
    """Return the query for people who meet any of the named criteria. It is built once and takes parameters."""
    holders = select(PositionAppointment.person_id).where(covers(PositionAppointment, _AT))
    if include_inactive:
        present = aliased(PositionAppointment)
        has_no_position = ~exists().where(present.person_id == PositionAppointment.person_id, covers(present, _AT))
        holders = select(PositionAppointment.person_id).where(
            or_(covers(PositionAppointment, _AT), starts_after(_AT), has_no_position)
        )
    substitutes = select(ActingOrder.person_id).where(covers(ActingOrder, _AT))
    at_units = holders.join(Position, Position.code == PositionAppointment.position)
    persons, positions, groups, units, areas = (
        bindparam(name, expanding=True, type_=Text()) for name in ("persons", "positions", "acted", "units", "areas")
    )
    queries = {
        "persons": select(Person.id).where(Person.id.in_(persons)),
        "positions": holders.where(PositionAppointment.position.in_(positions)),
        "acted": substitutes.where(ActingOrder.position.in_(groups)),
        "units": at_units.where(Position.unit.in_(units)),
        "areas": at_units.where(Position.unit.in_(areas)),
        "inside": at_units.where(Position.unit.in_(select(Unit.code).where(Unit.parent.in_(areas)))),
    }
    return union(*(queries[name] for name in criteria))


@cache
def _index_query(limit: int) -> Prepared:
    return Prepared(
        select(SearchableText.person_id)
        .select_from(_INDEX_TABLE)
        .join(SearchableText, SearchableText.id == _INDEX_TABLE.c.rowid)
        .where(
            literal_column(SQLITE_INDEX).op("MATCH")(bindparam("words", type_=Text())),
            SearchableText.person_id.is_not(None),
        )
        .limit(limit)
    )


def _matching_person_ids(
    connection: Connection,
    words: Sequence[Word],
    tier_query: TierQuery | None = None,
    values: Mapping[str, object] | None = None,
    *,
    limit: int = CANDIDATE_LIMIT,
) -> list[str]:
    """Return up to `limit` people whose indexed text matches the words, within one tier if it is given."""
    roles = tuple(cached_role_names(connection.engine).roles.values())
    if tier_query is None and connection.dialect.name == "sqlite" and _is_indexed(connection):
        return _index_query(limit).column(connection, {"words": _fts5_query(words, roles)})
    forms = [_index_forms(word, roles) for word in words]
    parts = (part for word in forms for form in word for part in form)
    patterns = {f"part{index}": like_pattern(part) for index, part in enumerate(parts)}
    query = _scan_query(tier_query, tuple(tuple(map(len, word)) for word in forms), limit)
    return list(filter(None, connection.scalars(query, {**(values or {}), **patterns})))


@lru_cache(maxsize=128)
def _scan_query(tier_query: TierQuery | None, sizes: tuple[tuple[int, ...], ...], limit: int) -> Select[str | None]:
    """Return the query with one parameter for each part. `sizes` counts the parts in each form of each word."""
    parts = (SearchableText.words.like(bindparam(f"part{index}", type_=Text()), escape="/") for index in count())
    matches = (or_(*(and_(*islice(parts, size)) for size in word)) for word in sizes)
    person = SearchableText.person_id
    in_scope = person.is_not(None) if tier_query is None else person.in_(tier_query)
    return select(person).where(in_scope, *matches).limit(limit)


IndexForms = tuple[tuple[str, ...], ...]
"""The alternative forms of a word in the index. A form matches if all of its parts are present."""


@lru_cache(maxsize=64)  # Several statements look up the same word.
def _index_forms(word: Word, roles: tuple[Role, ...]) -> IndexForms:
    """Return the forms of a word in the index: the word itself, or the code of a role whose title matches it."""
    forms: list[tuple[str, ...]] = [(to_search_substring(form),) for form in word]
    for code, title_prefix, title_text in _role_title_parts(roles):
        if has_words([word], title_text):
            forms.append((code,))
        # The word may begin in the role's title and continue into the unit's name.
        for start in range(len(title_prefix) - TRIGRAM_LENGTH + 1):
            unit_part = word[0][len(title_prefix) - start :]
            if word[0].startswith(title_prefix[start:]) and unit_part:
                forms.append((code, unit_part) if len(unit_part) >= TRIGRAM_LENGTH else (code,))
    return tuple(dict.fromkeys(forms))


@lru_cache(maxsize=4)
def _role_title_parts(roles: tuple[Role, ...]) -> tuple[tuple[str, str, str], ...]:
    """Return for each role title its indexed code, the text before the unit, and all text except the unit."""
    title_parts = []
    for role in roles:
        for title in {role.title_th or role.name_th, role.title_en or role.name_en}:
            before, _unit, after = fold(title).partition("{unit}")
            title_parts.append((f"{WORD_START}{role.code}@", before, to_index_text(before, after)))
    return tuple(title_parts)


def index_contains_words(words: Iterable[Word], roles: tuple[Role, ...]) -> ColumnElement[bool]:
    """Return the condition that a `SearchableText` row contains all these words, each in any of its indexed forms."""

    def contains(part: str) -> ColumnElement[bool]:
        return SearchableText.words.contains(part, autoescape=True)

    return and_(true(), *(or_(*(and_(*map(contains, form)) for form in _index_forms(word, roles))) for word in words))


def _fts5_query(words: Iterable[Word], roles: tuple[Role, ...]) -> str:
    """Return the FTS5 query for the words. They are quoted, so no character acts as an operator."""
    forms_per_word = (
        [" AND ".join('"' + part.replace('"', '""') + '"' for part in form) for form in _index_forms(word, roles)]
        for word in words
    )
    return " AND ".join("(" + " OR ".join(f"({form})" for form in forms) + ")" for forms in forms_per_word)


def _is_indexed(connection: Connection) -> bool:
    has_index = _has_index_by_engine.get(connection.engine)
    if has_index is None:
        has_index = _has_index_by_engine[connection.engine] = inspect(connection).has_table(SQLITE_INDEX)
    return has_index
