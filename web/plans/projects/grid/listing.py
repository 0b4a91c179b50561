"""Filters and sorts the projects of the grid (the editable table) as the query string asks.

An issue is a development theme of the plan. An assigned office sees only its own projects.
"""

from __future__ import annotations

from collections.abc import Callable, Mapping
from typing import Any, Final, NamedTuple

from flask import request, url_for

from saanphaen.engine import sought_words
from saanphaen.web.core.inputs import Code, Query
from saanphaen.web.plans.projects.working_copy import AssignedOffice
from saanphaen.web.plans.working_copy import Workspace
from saanphaen.workflows.core.names.name_order import name_order
from saanphaen.workflows.plans.content.objects.issue_numbers import item_label
from saanphaen.workflows.plans.content.objects.kinds import Activity, Project
from saanphaen.workflows.plans.content.objects.lead_offices import lead_offices_in, office_key, office_name
from saanphaen.workflows.plans.content.objects.project_issues import issues_of
from saanphaen.workflows.plans.content.objects.tree import Content, Item
from saanphaen.workflows.plans.content.objects.unmatched_names import issue_number
from saanphaen.workflows.plans.content.objects.values import YEARS
from saanphaen.workflows.plans.content.projects.summaries import ProjectSummary, summary_of

# The filter value for projects without a set, an issue or an office.
NONE: Final = "none"
_YEARS: Final = {str(year): year for year in YEARS}


class GridQuery(Query):
    """The grid's filters, order and page."""

    text = Code(name="q")
    project_set = Code(name="set")
    issue = Code()
    office = Code()
    sort = Code()
    activities = Code()
    page = Code()

    @property
    def filters(self) -> dict[str, str]:
        """The filters by their names in the URL."""
        return {"q": self.text, "set": self.project_set, "issue": self.issue, "office": self.office}


class Facets(NamedTuple):
    """The values by which a project can be filtered."""

    issues: tuple[str, ...]  # IDs, or typed names that are not matched yet
    offices: Mapping[str, str]  # The offices' names by code.


def grid_url(endpoint: str = "projects.index", **changed: Any) -> str:
    """Return a URL in the current plan that keeps the grid's filters, order and page."""
    grid = GridQuery()
    arguments = grid.filters | {"sort": grid.sort, "activities": grid.activities, "page": grid.page}
    query: dict[str, Any] = {name: value or None for name, value in arguments.items()}
    return url_for(endpoint, **(request.view_args or {}), **(query | changed))


def facets_of(content: Content, project: Item[Project]) -> Facets:
    """Return a project's issues, and the offices that lead it or one of its activities."""
    leads = lead_offices_in(project.body, *(activity.body for activity in content.parts(project.uid, Activity)))
    issues = tuple(issue if isinstance(issue, str) else issue.uid for issue in issues_of(content, project))
    return Facets(issues, {office_key(office): office_name(office) for office in leads})


def issue_name(content: Content, key: str) -> str:
    """Return the name of one of `Facets.issues`."""
    return item_label(content, content.items[key]) if key in content.items else key


class ProjectListing:
    """The projects that a person may read, and those among them that match the filters."""

    def __init__(self, space: Workspace, office: AssignedOffice | None) -> None:
        self._content = space.whole
        self.summaries = space.whole.map_projects(summary_of)
        self._facets = space.whole.map_projects(facets_of)
        if office is not None:
            self.summaries = {uid: project for uid, project in self.summaries.items() if uid in office.reads.projects}
            self._facets = {uid: self._facets[uid] for uid in self.summaries}
        self.query = GridQuery()
        self.is_filtered = any(self.query.filters.values())
        self.matching_projects = self._matching() if self.is_filtered else list(self.summaries.values())
        order = self.query.sort
        if key := _sort_key(order.removeprefix("-")):
            self.matching_projects.sort(key=key, reverse=order.startswith("-"))

    def issues(self) -> dict[str, str]:
        """Return the issues that have projects, in the plan's order."""
        used = {key for facets in self._facets.values() for key in facets.issues}
        positions = self._content.index_by_uid
        ordered = sorted(used, key=lambda key: (positions.get(key, len(positions)), issue_number(key), key))
        return {key: issue_name(self._content, key) for key in ordered}

    def offices(self) -> dict[str, str]:
        """Return the offices that have projects, in alphabetical order."""
        used = {key: name for facets in self._facets.values() for key, name in facets.offices.items()}
        return dict(sorted(used.items(), key=lambda office: name_order(office[1])))

    def _matching(self) -> list[ProjectSummary]:
        text, parent, issue, office = self.query.filters.values()
        words = sought_words(text)
        return [
            project
            for project in self.summaries.values()
            if parent in ("", project.parent or NONE)
            and (not issue or issue in (self._facets[project.uid].issues or (NONE,)))
            and (not office or office in (self._facets[project.uid].offices or (NONE,)))
            and all(word in project.search_text for word in words)
        ]


def _sort_key(column: str) -> Callable[[ProjectSummary], Any] | None:
    if column in _YEARS:
        return lambda project: project.money.get(_YEARS[column], 0)
    orders: dict[str, Callable[[ProjectSummary], Any]] = {
        "name": lambda project: name_order(project.name),
        "office": lambda project: name_order(project.leads),
        "total": lambda project: project.satang,
    }
    return orders.get(column)
