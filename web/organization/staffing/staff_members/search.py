"""Finding a person among any number of them, by parts of name, position, office or address."""

from __future__ import annotations

from typing import Final

from flask import render_template, request

from web.core.composition import directory, reading
from web.core.pagination import PAGE_SIZE, UncountedPage, offset_page, page_number
from web.core.permissions.route_guards import signed_in
from web.core.text.template_texts import language
from web.organization.staffing.offices import headed
from web.organization.staffing.views import blueprint
from workflows.organization.directory.staff import next_holdings
from workflows.organization.directory.vacancies import places_of
from workflows.organization.geography import NATION
from workflows.organization.people_search import Among, Others, find_people
from workflows.organization.positions.dates import last_day
from workflows.organization.positions.titles import unit_name
from workflows.organization.search_index import LONGEST

MAX_MATCHES: Final = 5_000
"""The pages cover this many people. The last page of a longer list asks for another search word."""


@blueprint.get("/offices/<unit>/people")
@signed_in
def people(unit: str) -> str:
    """Ask whom to find; who is near stands there already."""
    return _page(unit, "")


@blueprint.post("/offices/<unit>/people")
@signed_in
def found_people(unit: str) -> str:
    """Show who was found; sent as a form, because a name does not belong into an address."""
    return _page(unit, request.form.get("text", "")[:LONGEST])


def _page(unit: str, text: str) -> str:
    with reading() as read:
        home = headed(read, unit)
        everybody = Others.EVERYBODY if unit == NATION else Others.NOBODY
        among = Among(areas=places_of(read.session, unit, read.now) or (), others=everybody, left=True)
        limit = page_number(values=request.values) * PAGE_SIZE + 1
        found = find_people(read.session, text, among, read.now, limit=limit, candidates=MAX_MATCHES)
        page = offset_page("page", len(found.people), values=request.values)
        shown = page.slice(found.people)
        coming = next_holdings(read.session, [one.person for one in shown if not one.posts], read.now)
        held = {post.position for one in shown for post in one.posts}
        titles = directory().group_titles(read.session, held | {holding.position for holding in coming.values()})
        return render_template(
            "staffing/people.html",
            home=home,
            name=unit_name(home, language=language()),
            text=text,
            people=shown,
            page=UncountedPage("page", page.number, has_next=page.next is not None),
            is_truncated=found.more and page.next is None,
            coming=coming,
            now=read.now,
            titles=titles,
            last_day=last_day,
            longest=LONGEST,
        )
