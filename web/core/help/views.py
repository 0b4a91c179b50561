"""The guide's index, its search and its pages."""

from __future__ import annotations

from typing import Final

from flask import Blueprint, abort, render_template
from flask_babel import lazy_gettext as _l

from saanphaen.web.core.composition import present_user
from saanphaen.web.core.help.guide import SECTIONS, pages
from saanphaen.web.core.help.topics import find_topics
from saanphaen.web.core.http.preferences import select_locale
from saanphaen.web.core.inputs import Query, SearchText
from saanphaen.web.core.permissions import expect
from saanphaen.web.core.permissions.access_expectations import describe_route, set_access_heading
from saanphaen.web.core.permissions.route_guards import public
from saanphaen.workflows.core.search.terms import SearchTerms

blueprint = Blueprint("help", __name__)
set_access_heading(blueprint, "everybody")
MAX_QUERY_LENGTH: Final = 100


class GuideQuery(Query):
    """The words to find in the guide."""

    text = SearchText(limit=MAX_QUERY_LENGTH, name="q")


@blueprint.get("/help")
@public
@describe_route(_l("User guide"), expect.ANYONE)
def index() -> str:
    """Show the search results, or else the guide for the user's current role above the other pages."""
    guide = pages(select_locale())
    user = present_user()
    query = GuideQuery().text
    slugs = find_topics(SearchTerms.parse(query)) if query else guide
    listed_pages = [guide[slug] for slug in slugs if slug in guide]
    role = user.capacity.role if user.is_authenticated and user.capacity else None
    role_page = next((page for page in guide.values() if role in page.roles), None)
    return render_template("help/index.html", query=query, pages=listed_pages, role_page=role_page, sections=SECTIONS)


@blueprint.get("/help/<slug>")
@public
@describe_route(_l("A page of the user guide"), expect.PUBLIC_RECORD)
def show(slug: str) -> str:
    """Show one page in the user's language."""
    return render_template("help/page.html", page=pages(select_locale()).get(slug) or abort(404))
