"""Finds offices and people for the global search."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from typing import Final

from flask import url_for
from flask_babel import gettext as _
from sqlalchemy import select

from web.core.composition import current_access, directory
from web.core.search.sources import Result, SearchRequest, SearchSource
from web.core.text.areas import area_name
from web.core.text.labels import UNIT_KINDS, label
from web.core.text.template_texts import language
from workflows.core.search.terms import Rank
from workflows.organization.directory.search_scope import DirectoryAccess, find_units
from workflows.organization.models import Person, Unit
from workflows.organization.people_search import SelectablePerson, find_people
from workflows.organization.positions.titles import unit_name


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
    headed = current_access(DirectoryAccess).headed_units
    for unit in find_units(search.read.session, search.terms, headed, limit=search.limit):
        yield search.terms.rank(unit.name_th, unit.name_en), unit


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
    return [
        (min(search.terms.rank(names.get(person.name, person.name)), Rank.PART_IN_TITLE), person)
        for person in people.values()
    ]


def _translated_names(search: SearchRequest) -> dict[str, str]:
    """Return the demo's Thai names whose English spelling matches, each with that spelling."""
    if search.translate is None or not search.terms.text.isascii() or not search.terms.long_words:
        return {}
    spellings = {name: search.translate(name) for name in search.read.session.scalars(select(Person.name))}
    return {name: english for name, english in spellings.items() if search.terms.match(english)}


def _describe_people(search: SearchRequest, people: Sequence[SelectablePerson]) -> Iterator[Result]:
    access = current_access(DirectoryAccess)
    positions = {post.position for person in people for post in person.posts}
    titles = directory().group_titles(search.read.session, positions)
    for person in people:
        yield Result(
            title=person.name,
            url=url_for("staffing.person", person_id=person.person) if access.may_open_record(person) else "",
            icon="person",
            context=[
                _("Acting for: %(position)s", position=titles[post.position]) if post.acting else titles[post.position]
                for post in person.posts
            ],
            text=" · ".join(post.title for post in person.posts if post.title),
        )


SOURCES: Final = (
    SearchSource("offices", _find_units, _describe_units),
    SearchSource("offices", _find_people, _describe_people),
)
