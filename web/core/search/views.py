"""The search page. The search dialog loads its frame and its results from the same URL."""

from __future__ import annotations

from collections.abc import Sequence
from itertools import islice
from typing import Final, NamedTuple

from flask import Blueprint, render_template
from flask_babel import lazy_gettext as _l

from saanphaen.web.core.composition import reading
from saanphaen.web.core.inputs import Code, OneOf, Query
from saanphaen.web.core.pagination import offset_page
from saanphaen.web.core.permissions import expect
from saanphaen.web.core.permissions.access_expectations import describe_route, set_access_heading
from saanphaen.web.core.permissions.route_guards import signed_in
from saanphaen.web.core.search.excerpts import Highlighter
from saanphaen.web.core.search.matches import Match, SearchResultGroup, best_matches
from saanphaen.web.core.search.results import describe_matches, find_groups
from saanphaen.web.core.search.rewriting import significant_terms
from saanphaen.web.core.search.sources import GROUPS
from saanphaen.workflows.core.search.queries import MAX_RESULTS, has_backlog
from saanphaen.workflows.core.search.terms import MAX_LENGTH, correct_typing

blueprint = Blueprint("search", __name__)
set_access_heading(blueprint, "account")

_RESULTS_PER_GROUP: Final = 3  # results of each group in the overview
_OVERVIEW_RESULTS: Final = 10  # Divided among the groups when there are only a few.
_MAX_COUNTED_RESULTS: Final = 10
_PAGE_SIZE: Final = 25
_USUAL_BACKLOG: Final = 100
_HEADINGS: Final = {"best": _l("Best matches"), **GROUPS}
_PARTS: Final = {"dialog": "search/_dialog.html", "results": "search/_results.html"}


class SearchQuery(Query):
    """The words to find, the one group to list, and the part of the page that the dialog asks for."""

    text = Code(name="q")  # The search cleans and cuts the text itself, and tells the user so.
    group = OneOf(GROUPS, default="")
    part = Code()


class Section(NamedTuple):
    """A group and the matches that the page shows under its heading."""

    group: SearchResultGroup
    shown: Sequence[Match]
    is_shortened: bool = False


@blueprint.get("/search")
@signed_in
@describe_route(_l("Search everything"), expect.ANY_USER)
def index() -> str:
    """Show the best results of every group, or one page of a single group."""
    arguments = SearchQuery()
    query = arguments.text.strip()
    selected_group = arguments.group
    original_terms = significant_terms(query)
    with reading() as read:
        read.prepare_reads()
        search, groups = find_groups(
            read, query, only_group=selected_group, limit=MAX_RESULTS if selected_group else _MAX_COUNTED_RESULTS
        )
        total = sum(len(group.matches) for group in groups)
        page = offset_page("page", total, size=_PAGE_SIZE) if selected_group else None
        sections = [Section(group, page.slice(group.matches)) for group in groups] if page else _overview(groups)
        results = iter(describe_matches(search, [match for section in sections for match in section.shown]))
        return render_template(
            _PARTS.get(arguments.part, "search/index.html"),
            query=correct_typing(query[:MAX_LENGTH]),
            part=arguments.part,
            terms=search.terms,
            is_cut=original_terms.is_cut,
            is_rewritten=search.terms.words != original_terms.words,
            sections=[(section, list(islice(results, len(section.shown)))) for section in sections],
            total=total,
            has_more=any(group.has_more for group in groups),
            page=page,
            headings=_HEADINGS,
            highlighter=Highlighter(search.terms),
            is_indexing=has_backlog(read.session, more_than=_USUAL_BACKLOG if groups else 0),
        )


def _overview(groups: Sequence[SearchResultGroup]) -> list[Section]:
    """Return the best matches of all, followed by the first other matches of each group."""
    best = best_matches(groups)
    sections = [Section(SearchResultGroup("best", best, has_more=False), best)]
    size = max(_RESULTS_PER_GROUP, _OVERVIEW_RESULTS // (len(groups) or 1))
    for group in groups:
        shown = [match for match in group.matches[:size] if match not in best]
        sections.append(Section(group, shown, group.has_more or len(group.matches) > size))
    return [section for section in sections if section.shown]
