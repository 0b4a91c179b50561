"""Finds offices and people for the global search.

Users find their colleagues, and a province's staff also find the staff of its offices. Administrators and auditors find
everybody.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator, Sequence
from typing import Final

from flask import url_for
from flask_babel import gettext as _
from sqlalchemy import select

from saanphaen.web.core.composition import current_access, directory, present_user
from saanphaen.web.core.search.sources import Result, SearchRequest, SearchSource
from saanphaen.web.core.text.areas import area_name
from saanphaen.web.core.text.labels import UNIT_KINDS, label
from saanphaen.web.core.text.template_texts import language
from saanphaen.workflows.core.search.terms import Rank, normalised_name
from saanphaen.workflows.core.search.typing_errors import TypedWord
from saanphaen.workflows.organization.directory.search_scope import (
    DirectoryAccess,
    find_units,
    matches_any_unit,
    similar_unit_names,
)
from saanphaen.workflows.organization.models import Person, Unit
from saanphaen.workflows.organization.people_search import SelectablePerson, find_people, similar_people_texts
from saanphaen.workflows.organization.positions.titles import unit_name
from saanphaen.workflows.organization.roles import find_role, split_group
from saanphaen.workflows.organization.staffing.rules import POLICY


def unit_result(unit: Unit, url: str) -> Result:
    """Return the result for an office or another unit."""
    return Result(
        title=unit_name(unit, language=language()) or unit.name_th,
        url=url,
        icon="geo-alt",
        context=[label(UNIT_KINDS, unit.kind), area_name(unit.parent) if unit.parent else ""],
        status=_("Office closed") if unit.closed_at else "",
    )


def _find_units(search: SearchRequest) -> Iterator[tuple[Rank, Unit]]:
    if not matches_any_unit(search.read.session, search.terms):
        return
    headed = current_access(DirectoryAccess).headed_units
    for unit in find_units(search.read.session, search.terms, headed, limit=search.limit):
        yield search.terms.rank(unit.name_th, unit.name_en), unit


def _similar_units(search: SearchRequest, typed: TypedWord) -> Sequence[str]:
    headed = current_access(DirectoryAccess).headed_units
    return similar_unit_names(search.read.session, typed, headed, limit=search.limit)


def _describe_units(_search: SearchRequest, units: Sequence[Unit]) -> list[Result]:
    return [unit_result(unit, url_for("staffing.office", unit=unit.code)) for unit in units]


def _find_people(search: SearchRequest) -> list[tuple[Rank, SelectablePerson]]:
    read = search.read
    searchable_people = current_access(DirectoryAccess).people
    names = _translated_names(search)
    people = {
        person.person: person
        for text in (*names, search.terms.text)
        for person in find_people(
            read.session, text, searchable_people, read.now, limit=search.limit, candidate_limit=search.limit * 3
        ).people
    }
    return [(_rank_person(search, person, names.get(person.name, "")), person) for person in people.values()]


def _rank_person(search: SearchRequest, person: SelectablePerson, english_name: str) -> Rank:
    """Rank a person by name and role. Somebody who matches only by their office comes after the office."""
    roles = filter(None, (find_role(split_group(post.position)[0]) for post in person.posts))
    role_names = (name for role in roles for name in (role.name_th, role.name_en))
    by_role = max(search.terms.rank("", *role_names), Rank.TITLE)
    return min(search.terms.rank(person.name, english_name), by_role, Rank.PART_IN_TITLE)


def _similar_people(search: SearchRequest, typed: TypedWord) -> Iterator[str]:
    read = search.read
    among = current_access(DirectoryAccess).people
    yield from similar_people_texts(read.session, typed, among, read.now)
    for name, english in search.shared(_english_names).items() if typed.word.isascii() else ():
        text = normalised_name(english)
        if any(typed.surroundings(text)) and find_people(read.session, name, among, read.now).people:
            yield text


def _english_names(search: SearchRequest) -> dict[str, str]:
    """Return the English spelling of each name in the demo."""
    if search.translate is None:
        return {}
    return {name: search.translate(name) for name in search.read.session.scalars(select(Person.name))}


def _translated_names(search: SearchRequest) -> dict[str, str]:
    """Return the demo's Thai names whose English spelling matches, each with that spelling."""
    if not search.terms.text.isascii() or not search.terms.long_words:
        return {}
    spellings = search.shared(_english_names)
    return {name: english for name, english in spellings.items() if search.terms.match(english)}


def _may_read_position(search: SearchRequest) -> Callable[[str], bool]:
    return POLICY.reading(search.read.session, present_user().actor, search.read.now)


def _person_url(search: SearchRequest, person: SelectablePerson) -> str:
    """Return the closest page that the user may open: the person's record, their position or the list of positions."""
    if current_access(DirectoryAccess).may_open_record(person):
        return url_for("staffing.person", person_id=person.person)
    for post in person.posts:
        if search.shared(_may_read_position)(post.position):
            return url_for("staffing.show", position=post.position)
    return url_for("staffing.index")


def _describe_people(search: SearchRequest, people: Sequence[SelectablePerson]) -> Iterator[Result]:
    positions = {post.position for person in people for post in person.posts}
    titles = directory().group_titles(search.read.session, positions)
    for person in people:
        yield Result(
            title=person.name,
            url=_person_url(search, person),
            icon="person",
            context=[
                _("Acting for: %(position)s", position=titles[post.position]) if post.acting else titles[post.position]
                for post in person.posts
            ],
            text=" · ".join(post.title for post in person.posts if post.title),
        )


SOURCES: Final = (
    SearchSource("offices", _find_units, _describe_units, similar_texts=_similar_units),
    SearchSource("offices", _find_people, _describe_people, similar_texts=_similar_people),
)
