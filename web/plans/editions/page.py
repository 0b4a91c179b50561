"""Builds the totals, objects and findings for the page of an edition's content, with long lists paginated.

An edition is a version of a plan. A finding is a problem that an automatic check found, and `Gap` lists its kinds.
Amounts are in satang, the hundredth of a baht.
"""

from __future__ import annotations

from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass
from functools import lru_cache
from typing import Any, Final, Generic, TypeVar

from flask import request, url_for
from flask_babel import LazyString
from flask_babel import lazy_gettext as _l

from saanphaen.web.core.inputs import Code, Parameter, Query
from saanphaen.web.core.pagination import PAGE_SIZE, Page, int_cursor, offset_page
from saanphaen.web.core.text.plan_content import KINDS, describe_gap
from saanphaen.web.core.text.years import year_label
from saanphaen.web.plans.editions.object_descriptions import ObjectDescription, describe_object, mark_unmatched, name_of
from saanphaen.web.plans.working_copy import plan_url_arguments
from saanphaen.workflows.plans.content.checks.findings import GAPS_AFFECTING_TOTAL, ContentFinding, Gap
from saanphaen.workflows.plans.content.objects.kinds import Body, Project
from saanphaen.workflows.plans.content.objects.tree import Content, Item
from saanphaen.workflows.plans.content.objects.values import Kind
from saanphaen.workflows.plans.content.projects.budget_totals import money_by_issues, money_by_set, money_by_source

T = TypeVar("T")

_LISTS: Final[Mapping[str, tuple[LazyString, tuple[Kind, ...]]]] = {
    "projects": (_l("Projects"), (Kind.PROJECT_SET, Kind.PROJECT)),
    "chapters": (_l("Chapters"), (Kind.SECTION,)),
    "needs": (KINDS[Kind.NEED], (Kind.NEED,)),
    "targets": (KINDS[Kind.TARGET], (Kind.TARGET,)),
    "issues": (_l("Issues and their guidelines"), (Kind.ISSUE,)),
    "programmes": (KINDS[Kind.PROGRAMME], (Kind.PROGRAMME,)),
    "data": (_l("Indicator library"), (Kind.INDICATOR,)),
}
"""For each list's query parameter, its title and the kinds of top-level object that it contains."""
_PAGE_PARAMETERS: Final = (*_LISTS, "by_set", "by_issue", "by_source", "findings")
_DOUBTFUL_TOTAL_GAPS: Final = (Gap.SUM_MISMATCH, Gap.UNREADABLE, Gap.DUPLICATE, Gap.YEAR_OUTSIDE, Gap.NO_MONEY)
"""The findings that make the totals doubtful. They are listed first."""
_GAP_ORDER: Final = tuple(dict.fromkeys((*_DOUBTFUL_TOTAL_GAPS, *GAPS_AFFECTING_TOTAL, *Gap)))


class ContentQuery(Query):
    """The part of an edition's content to show."""

    part = Code()
    chapter = Code(name="read")
    object_uid = Code(name="to")
    finding_kind = Parameter(str, name="kind")


@dataclass(frozen=True)
class PagedList(Generic[T]):
    """One page of a list, with its entries."""

    page: Page
    lines: Sequence[T]


@dataclass(frozen=True, slots=True)
class FindingLink:
    """A finding with its description and a link to its object."""

    finding: ContentFinding
    content: Content

    @property
    def name(self) -> str:
        """The name of the finding's object."""
        return name_of(self.content.items[self.finding.uid], self.content)

    @property
    def description(self) -> str:
        """The description of the problem."""
        return describe_gap(self.finding)

    @property
    def url(self) -> str:
        """The URL of the object on the content page."""
        return _anchor_url(*_object_locations(self.content)[self.finding.uid], f"object-{self.finding.uid}")


@dataclass(frozen=True, slots=True)
class ContentPage:
    """The data for the page of an edition's content."""

    projects: int
    satang: int
    by_year: Sequence[tuple[str, int]]
    by_set: PagedList[tuple[str | None, int]] | None
    by_issue: PagedList[tuple[str | None, int]] | None
    by_source: PagedList[tuple[str | None, int]] | None
    lists: Sequence[tuple[LazyString, PagedList[ObjectDescription]]]
    findings: Sequence[FindingLink]
    selected_findings: PagedList[FindingLink] | None  # the findings that the `kind` parameter selects
    doubtful_total_count: int  # findings that make the sums doubtful


def build_content_page(
    content: Content, all_findings: Sequence[ContentFinding], only: Collection[str] | None = None
) -> ContentPage:
    """Build the content page for the current request's query parameters. `only` limits its lists to these uids."""
    lists: list[tuple[LazyString, PagedList[ObjectDescription]]] = []
    for name, (title, kinds) in _LISTS.items():
        if entries := [entry for entry in _entries(content, kinds) if only is None or entry.uid in only]:
            paged = _paginate(name, entries)
            lists.append((title, PagedList(paged.page, [describe_object(content, entry) for entry in paged.lines])))
    findings = sorted(all_findings, key=lambda finding: _GAP_ORDER.index(finding.code))
    kind = ContentQuery().finding_kind
    of_kind = [FindingLink(finding, content) for finding in findings if kind in {finding.code, finding.cause}]
    money = dict.fromkeys(content.frame.years, 0) | content.money()
    return ContentPage(
        projects=len(content.every(Project)),
        satang=sum(money.values()),
        by_year=[(year_label(year), money[year]) for year in sorted(money)],
        by_set=_paginate_breakdown("by_set", money_by_set(content)),
        by_issue=_paginate_breakdown("by_issue", money_by_issues(content, mark_unmatched)),
        by_source=_paginate_breakdown("by_source", money_by_source(content)),
        lists=lists,
        findings=[FindingLink(finding, content) for finding in findings],
        selected_findings=_paginate("findings", of_kind) if of_kind else None,
        doubtful_total_count=sum(
            finding.code in _DOUBTFUL_TOTAL_GAPS and finding.field.partition(".")[0] in {"money", "total", "name"}
            for finding in findings
        ),
    )


def object_url_in_edition(content: Content, file_id: int, uid: str) -> str:
    """Return the URL of an object on the page of a content file."""
    name, page = _object_locations(content)[uid]
    parameters: dict[str, Any] = plan_url_arguments(content.frame.plan) | ({name: page} if page > 1 else {})
    return url_for("plans.content.show", file_id=file_id, _anchor=f"object-{uid}", **parameters)


@lru_cache(maxsize=1)
def _object_locations(content: Content) -> Mapping[str, tuple[str, int]]:
    """Return the list and the page of each object."""
    return {
        part.uid: (name, number // PAGE_SIZE + 1)
        for name, (_title, kinds) in _LISTS.items()
        for number, entry in enumerate(_entries(content, kinds))
        for part in (content.subtree(entry.uid) if isinstance(entry.body, Project) else [entry])
    }


def _entries(content: Content, kinds: Sequence[Kind]) -> list[Item[Body]]:
    """Return the objects of a list in the order of the plan; a project is one entry with all its parts."""
    roots = (part for part in content.parts(None, Body) if part.body.kind in kinds)
    objects = [part for root in roots for part in content.subtree(root.uid)]
    return [part for part in objects if part.body.kind in kinds] if Kind.PROJECT in kinds else objects


def _paginate(name: str, entries: Sequence[T]) -> PagedList[T]:
    pagination = offset_page(name, len(entries))
    return PagedList(pagination, pagination.slice(entries))


def _paginate_breakdown(name: str, sums: Sequence[tuple[str | None, int]]) -> PagedList[tuple[str | None, int]] | None:
    """Paginate a budget breakdown, or return None if no amount belongs to a named group."""
    return _paginate(name, sums) if any(group is not None for group, _satang in sums) else None


def _anchor_url(name: str, page: int, anchor: str) -> str:
    pages = {key: number for key in _PAGE_PARAMETERS if (number := int_cursor(key))}
    parameters = {**pages, "kind": ContentQuery().finding_kind}
    if pages.get(name, 1) == page:
        return f"#{anchor}"
    return url_for("plans.content.show", _anchor=anchor, **{**(request.view_args or {}), **parameters, name: page})
