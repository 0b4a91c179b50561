"""What the page of an edition's content gets: sums, objects and findings, each long list a page at a time."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from functools import lru_cache
from typing import Final, Generic, TypeVar

from flask import request, url_for
from flask_babel import LazyString
from flask_babel import lazy_gettext as _l

from web.core.pagination import PAGE_SIZE, Page, offset_page
from web.core.text.imports.spreadsheets import year_words
from web.core.text.plan_content import KINDS, gap_words
from web.plans.editions.object_descriptions import Told, name_of, only_typed, told
from web.plans.working_copy import place_of
from workflows.plans.content.checks.findings import ON_THE_TOTAL, Finding, Gap
from workflows.plans.content.objects.kinds import Body, Project
from workflows.plans.content.objects.tree import Content, Item
from workflows.plans.content.objects.values import Kind
from workflows.plans.content.projects.budget_totals import money_by_issues, money_by_set, money_by_source

T = TypeVar("T")

_LISTS: Final[Mapping[str, tuple[LazyString, tuple[Kind, ...]]]] = {
    "chapters": (_l("Chapters"), (Kind.SECTION,)),
    "needs": (KINDS[Kind.NEED], (Kind.NEED,)),
    "targets": (KINDS[Kind.TARGET], (Kind.TARGET,)),
    "issues": (_l("Issues and their guidelines"), (Kind.ISSUE,)),
    "programmes": (KINDS[Kind.PROGRAMME], (Kind.PROGRAMME,)),
    "projects": (_l("Projects"), (Kind.PROJECT_SET, Kind.PROJECT)),
    "data": (_l("Indicator library"), (Kind.INDICATOR,)),
}
"""By the word of the address: the title, and what stands there directly in the plan."""
_PAGED: Final = (*_LISTS, "by_set", "by_issue", "by_source", "findings", "kind")
_FIRST: Final = (Gap.SUM_MISMATCH, Gap.UNREADABLE, Gap.DUPLICATE, Gap.YEAR_OUTSIDE, Gap.NO_MONEY)
"""What makes the sums doubtful."""
_ORDER: Final = tuple(dict.fromkeys((*_FIRST, *ON_THE_TOTAL, *Gap)))


@dataclass(frozen=True)
class Listed(Generic[T]):
    """One page of a list, with its lines."""

    page: Page
    lines: Sequence[T]


@dataclass(frozen=True, slots=True)
class Found:
    """A finding in words, and the way to its object."""

    finding: Finding
    content: Content

    @property
    def name(self) -> str:
        """What its object is called."""
        return name_of(self.content.items[self.finding.uid], self.content)

    @property
    def words(self) -> str:
        """What is wrong."""
        return gap_words(self.finding)

    @property
    def address(self) -> str:
        """Where its object stands."""
        return _address(*_places(self.content)[self.finding.uid], f"object-{self.finding.uid}")


@dataclass(frozen=True, slots=True)
class ContentPage:
    """All that the page shows of the content."""

    projects: int
    satang: int
    by_year: Sequence[tuple[str, int]]
    by_set: Listed[tuple[str | None, int]] | None
    by_issue: Listed[tuple[str | None, int]] | None
    by_source: Listed[tuple[str | None, int]] | None
    lists: Sequence[tuple[LazyString, Listed[Told]]]
    findings: Sequence[Found]
    of_kind: Listed[Found] | None  # those that the address asks for
    doubts: int  # findings that make the sums doubtful


def page_of(content: Content, found: Sequence[Finding]) -> ContentPage:
    """Return the page that the address asks for."""
    lists: list[tuple[LazyString, Listed[Told]]] = []
    for name, (title, kinds) in _LISTS.items():
        if items := _entries(content, kinds):
            part = _listed(name, items)
            lists.append((title, Listed(part.page, [told(content, one) for one in part.lines])))
    findings = sorted(found, key=lambda one: _ORDER.index(one.code))
    of_kind = [Found(one, content) for one in findings if request.args.get("kind") in {one.code, one.cause}]
    money = dict.fromkeys(content.frame.years, 0) | content.money()
    return ContentPage(
        projects=len(content.every(Project)),
        satang=sum(money.values()),
        by_year=[(year_words(year), money[year]) for year in sorted(money)],
        by_set=_shares("by_set", money_by_set(content)),
        by_issue=_shares("by_issue", money_by_issues(content, only_typed)),
        by_source=_shares("by_source", money_by_source(content)),
        lists=lists,
        findings=[Found(one, content) for one in findings],
        of_kind=_listed("findings", of_kind) if of_kind else None,
        doubts=sum(
            one.code in _FIRST and one.field.partition(".")[0] in {"money", "total", "name"} for one in findings
        ),
    )


def address_in(content: Content, file_id: int, uid: str) -> str:
    """Return where an object stands on the page of a file of content."""
    name, page = _places(content)[uid]
    asked = place_of(content.frame.plan) | ({name: page} if page > 1 else {})
    return url_for("plans.content.show", file_id=file_id, _anchor=f"object-{uid}", **asked)


@lru_cache(maxsize=1)
def _places(content: Content) -> Mapping[str, tuple[str, int]]:
    """Return the list and the page of each object."""
    return {
        one.uid: (name, number // PAGE_SIZE + 1)
        for name, (_title, kinds) in _LISTS.items()
        for number, item in enumerate(_entries(content, kinds))
        for one in (content.within(item.uid) if isinstance(item.body, Project) else [item])
    }


def _entries(content: Content, kinds: Sequence[Kind]) -> list[Item[Body]]:
    """Return the objects of a list in the order of the plan; a project is one entry with all its parts."""
    tops = (one for one in content.parts(None, Body) if one.body.kind in kinds)
    items = [one for top in tops for one in content.within(top.uid)]
    return [one for one in items if one.body.kind in kinds] if Kind.PROJECT in kinds else items


def _listed(name: str, lines: Sequence[T]) -> Listed[T]:
    part = offset_page(name, len(lines))
    return Listed(part, part.slice(lines))


def _shares(name: str, sums: Sequence[tuple[str | None, int]]) -> Listed[tuple[str | None, int]] | None:
    return _listed(name, sums) if any(of is not None for of, _satang in sums) else None


def _address(name: str, page: int, anchor: str) -> str:
    asked = {one: request.args[one] for one in _PAGED if one in request.args}
    if asked.get(name, "1") == str(page):
        return f"#{anchor}"
    return url_for("plans.content.show", _anchor=anchor, **{**(request.view_args or {}), **asked, name: page})
