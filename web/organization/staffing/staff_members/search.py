"""The page that searches for people by part of their name, position, office or email address."""

from __future__ import annotations

from typing import Final

from flask import render_template
from flask_babel import lazy_gettext as _l

from saanphaen.web.core.composition import directory, reading
from saanphaen.web.core.inputs import Code, QueryOrAction, SearchText
from saanphaen.web.core.pagination import PAGE_SIZE, UncountedPage, offset_page, page_number
from saanphaen.web.core.permissions import expect
from saanphaen.web.core.permissions.access_expectations import describe_route
from saanphaen.web.core.permissions.route_guards import signed_in
from saanphaen.web.core.text.template_texts import language
from saanphaen.web.organization.staffing.offices import get_headed_unit
from saanphaen.web.organization.staffing.views import blueprint
from saanphaen.workflows.core.places.geography import NATION
from saanphaen.workflows.organization.directory.staff import next_appointments_of
from saanphaen.workflows.organization.directory.vacancies import units_in_area
from saanphaen.workflows.organization.people_search import Among, Others, find_people
from saanphaen.workflows.organization.positions.dates import last_day
from saanphaen.workflows.organization.positions.titles import unit_name
from saanphaen.workflows.organization.search_index import MAX_QUERY_LENGTH

MAX_MATCHES: Final = 5_000
"""The pages cover this many people. The last page of a longer list asks for another search word."""


class PeopleSearch(QueryOrAction):
    """The words to search for, and the page of the results."""

    text = SearchText(limit=MAX_QUERY_LENGTH)
    page = Code()


@blueprint.get("/offices/<unit>/people")
@signed_in
@describe_route(_l("Search for a person"), expect.OFFICE_HEADS)
def people(unit: str) -> str:
    """Show the search form with the people of the unit already listed."""
    return _page(unit, "")


@blueprint.post("/offices/<unit>/people")
@signed_in
@describe_route(_l("People search results"), expect.OFFICE_HEADS)
def found_people(unit: str) -> str:
    """Show the search results. The query is posted so that names do not appear in URLs."""
    return _page(unit, PeopleSearch().text)


def _page(unit: str, text: str) -> str:
    with reading() as read:
        office = get_headed_unit(read, unit)
        outsiders = Others.EVERYBODY if unit == NATION else Others.NOBODY
        # `left` includes people who have left or hold no position at present.
        scope = Among(areas=units_in_area(read.session, unit, read.now) or (), others=outsiders, left=True)
        paging = {"page": PeopleSearch().page}
        limit = page_number(values=paging) * PAGE_SIZE + 1
        results = find_people(read.session, text, scope, read.now, limit=limit, candidate_limit=MAX_MATCHES)
        page = offset_page("page", len(results.people), values=paging)
        page_people = page.slice(results.people)
        upcoming = next_appointments_of(
            read.session, [match.person for match in page_people if not match.posts], read.now
        )
        positions = {post.position for match in page_people for post in match.posts}
        titles = directory().group_titles(
            read.session, positions | {appointment.position for appointment in upcoming.values()}
        )
        return render_template(
            "staffing/people.html",
            office=office,
            name=unit_name(office, language=language()),
            text=text,
            people=page_people,
            page=UncountedPage("page", page.number, has_next=page.next is not None),
            is_truncated=results.has_more and page.next is None,
            upcoming_appointments=upcoming,
            now=read.now,
            titles=titles,
            last_day=last_day,
        )
