"""Describes a plan's objects as text for the summary form and the project briefs.

A plan's content is a tree of objects, such as development issues, targets, programmes, projects and activities. A
project *serves* the objects that it links to. It can also be *aligned* with nodes of reference trees, which are the
outlines of national and regional plans. Missing data gives empty text.
"""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Iterable, Iterator, Mapping
from dataclasses import dataclass, field
from decimal import Decimal
from functools import cached_property
from typing import Final

from saanphaen.workflows.core.places.area_names import PROVINCE, thai_area_name
from saanphaen.workflows.core.thai import MONTHS
from saanphaen.workflows.core.typed_values.funding_sources import Funder
from saanphaen.workflows.data.periods import is_fiscal
from saanphaen.workflows.plans.content.checks.findings import Gap, classify_unparsed_text
from saanphaen.workflows.plans.content.objects.funders import BUDGET_NAMES, funded_amounts, stated_source
from saanphaen.workflows.plans.content.objects.issue_numbers import without_number
from saanphaen.workflows.plans.content.objects.kinds import Activity, Body, Indicator, Programme, Project, Target
from saanphaen.workflows.plans.content.objects.project_issues import issues_of
from saanphaen.workflows.plans.content.objects.tree import Content, Item
from saanphaen.workflows.plans.content.objects.values import Alignment, Baseline, Horizon, Kind, Part, Place, Typed
from saanphaen.workflows.plans.content.projects.amounts import requested_amounts
from saanphaen.workflows.plans.content.projects.served_provinces import source_province_by_activity
from saanphaen.workflows.plans.documents.rendering.filled_forms import EMPTY_DASH
from saanphaen.workflows.plans.documents.rendering.style import DocumentStyle
from saanphaen.workflows.plans.references.names import ReferenceNames
from saanphaen.workflows.plans.states import PlanLevel

_AREA_WORD_BY_ABBREVIATION: Final = {"ต": "ตำบล", "อ": "อำเภอ", "จ": "จังหวัด"}
# The national economic and social development plan, and the regional plan.
_TREES_WITH_OWN_COLUMN: Final = ("nesd", "region")
_TREE_LABELS: Final = {"strategy": "ยุทธศาสตร์ชาติ", "master": "แผนแม่บทฯ"}
"""Labels of the reference trees that share a column, so that their "issue 3" is not mistaken for the plan's."""
_NUMBERED_NODE: Final = re.compile(r"[ก-๎]+ที่ \d+")
_THIRTEENTH_PLAN_FIRST_YEAR: Final = 2023
"""The first fiscal year of the 13th national plan. Each national plan lasts five years."""


def join_distinct(texts: Iterable[str], separator: str = "\n") -> str:
    """Join the texts, skipping blanks and duplicates."""
    return separator.join(dict.fromkeys(filter(None, map(str.strip, texts))))


@dataclass(frozen=True)
class ContentFormatter:
    """Formats the content of a plan as text, in the style of one version of the forms."""

    content: Content
    style: DocumentStyle
    # The name of the province or cluster.
    unit: str
    references: ReferenceNames = field(default_factory=ReferenceNames)
    _amounts_cache: dict[str, Mapping[int, int]] = field(default_factory=dict)
    _served_objects_cache: dict[tuple[str, Kind], list[Item[Body] | str]] = field(default_factory=dict)

    @property
    def area(self) -> str:
        """The Thai word for the plan's kind of area: cluster or province."""
        return "กลุ่มจังหวัด" if self.content.frame.level == PlanLevel.CLUSTER else "จังหวัด"

    @property
    def form_prefix(self) -> str:
        """The abbreviation with which the names of the plan's forms begin."""
        return "กจ" if self.content.frame.level == PlanLevel.CLUSTER else "จ"

    @property
    def year_range(self) -> str:
        """The years of the plan."""
        return f"{self.style.year(self.content.frame.first_year)}–{self.style.year(self.content.frame.last_year)}"

    @property
    def national_plan(self) -> str:
        """The number of the national economic and social development plan that covers the plan's first year."""
        return self.style.number(13 + (self.content.frame.first_year - _THIRTEENTH_PLAN_FIRST_YEAR) // 5)

    @cached_property
    def targets(self) -> list[Item[Target]]:
        """The plan's five-year targets, or all its targets if none is for five years."""
        all_targets = self.content.every(Target)
        return [target for target in all_targets if target.body.horizon is Horizon.FIVE_YEARS] or all_targets

    @cached_property
    def has_money_outside(self) -> bool:
        """Whether money is requested for a year outside the plan's period."""
        return any(year not in self.content.frame.years for year in self.content.money())

    def requested_amounts(self, uid: str, funder: Funder | None = None) -> Mapping[int, int]:
        """Return the amount that an object requests, or that a project requests of one funder, in satang by year."""
        if funder:
            by_year: Counter[int] = Counter()
            for amount in self.content.map_projects(funded_amounts)[uid]:
                if amount.year and amount.funder is funder:
                    by_year[amount.year] += amount.satang
            return by_year
        if uid not in self._amounts_cache:
            self._amounts_cache[uid] = self.content.money(uid)
        return self._amounts_cache[uid]

    def funder_lines(self, uid: str) -> list[str]:
        """Return each funder's part of a project's budget, unless one funder pays all of it."""
        sums = {funder: sum(self.requested_amounts(uid, funder).values()) for funder in Funder}
        lines = [f"{BUDGET_NAMES[funder]}: {self._format_amount(satang)}" for funder, satang in sums.items() if satang]
        return lines if len(lines) > 1 else []

    def served_objects(self, project: Item[Project], kind: Kind) -> list[Item[Body] | str]:
        """Return the objects of one kind that a project links to, directly or through one of their descendants.

        A link that matches no object is returned as the text that was typed.
        """
        if kind is Kind.ISSUE:
            return issues_of(self.content, project)
        if (project.uid, kind) not in self._served_objects_cache:
            served_objects = self._served_objects_cache[project.uid, kind] = []
            for link in (link for source in self.content.with_parts_and_set(project) for link in source.body.links):
                linked_object = self.content.linked(link)
                if linked_object is None and link.kind is kind:
                    served_objects.append(link.typed)
                while linked_object is not None and linked_object.body.kind is not kind:
                    linked_object = self.content.parent_of(linked_object)
                if linked_object is not None:
                    served_objects.append(linked_object)
        return self._served_objects_cache[project.uid, kind]

    def programmes(self, project: Item[Project]) -> Iterator[tuple[str, str]]:
        """Yield the name of each main programme that a project serves, with that of the subprogramme, if any."""
        for programme in self.served_objects(project, Kind.PROGRAMME):
            parent = None if isinstance(programme, str) else self.content.parent_of(programme)
            if parent and isinstance(parent.body, Programme):
                yield parent.body.name, name_of(programme)
            else:
                yield name_of(programme), ""

    def twenty_year_targets(self, project: Item[Project]) -> Iterator[str]:
        """Yield the names of the twenty-year targets to which a project's programmes belong."""
        for programme in self.served_objects(project, Kind.PROGRAMME):
            ancestor = None if isinstance(programme, str) else programme
            while ancestor is not None and not isinstance(ancestor.body, Target):
                ancestor = self.content.parent_of(ancestor)
            if (
                ancestor is not None
                and isinstance(ancestor.body, Target)
                and ancestor.body.horizon is Horizon.TWENTY_YEARS
            ):
                yield ancestor.body.name

    def describe_alignments(self, project: Item[Project], tree_keyword: str) -> str:
        """Return the nodes of higher-level plans with which a project is aligned.

        Only reference trees whose code contains `tree_keyword` count. An empty keyword selects the trees that match
        none of `_TREES_WITH_OWN_COLUMN`.
        """
        nodes: list[str] = []
        for source in (*self.content.with_parts_and_set(project), *self._issues(project)):
            for alignment in source.body.alignments:
                matched_keyword = next((keyword for keyword in _TREES_WITH_OWN_COLUMN if keyword in alignment.tree), "")
                if matched_keyword == tree_keyword:
                    nodes.append(self._describe_alignment(alignment))
        return join_distinct(nodes)

    def offices(self, item: Item[Body], part: Part) -> Iterator[str]:
        """Yield the offices that lead or take part in an activity, or in a project and its activities."""
        for content_object in self.content.subtree(item.uid):
            if isinstance(content_object.body, Project | Activity):
                yield from (
                    party.name or party.unit or "" for party in content_object.body.parties if party.part is part
                )

    def places(self, project: Item[Project]) -> Iterator[str]:
        """Yield the locations of a project and its activities."""
        for content_object in self.content.subtree(project.uid):
            if isinstance(content_object.body, Project | Activity):
                yield from map(describe_place, content_object.body.places)

    def sources(self, project: Item[Project]) -> Iterator[str]:
        """Yield the funding sources from which a project requests money."""
        for activity in self.content.parts(project.uid, Activity):
            yield from (stated_source(self.content.frame, activity, amount) for amount in requested_amounts([activity]))

    def budgets(self, project: Item[Project]) -> str:
        """Return the budgets that fund a project. The default is the budget of the plan's unit."""
        unit_budget = f"งบประมาณของ{self.area}"
        unit_budget_aliases = {f"{prefix}{self.area}" for prefix in ("", "งบ", "งบประมาณ")}
        budget_names: list[str] = []
        for source in map(str.strip, self.sources(project)):
            if source in unit_budget_aliases:
                budget_names.append(unit_budget)
            elif source.startswith("งบ"):
                budget_names.append(source)
            elif source:
                budget_names.append(f"งบประมาณจาก {source}")
        return join_distinct(budget_names, " และ") or unit_budget

    def activities(self, project: Item[Project]) -> Iterator[str]:
        """Yield the lines that describe a project's activities. An activity without offices shows the project's."""
        offering_provinces = source_province_by_activity(self.content, project.uid)
        for number, activity in enumerate(self.content.parts(project.uid, Activity), 1):
            amounts = self.requested_amounts(activity.uid)
            activity_name = without_number(activity.body.name).strip() or EMPTY_DASH
            yield f"{self.style.number(f'กิจกรรมที่ {number}')}: {activity_name}"
            if activity.uid in offering_provinces:
                yield f"\tเสนอโดย: {thai_area_name(offering_provinces[activity.uid])}"
            yield f"\tงบประมาณ: {self._format_amount(sum(amounts.values())) if amounts else EMPTY_DASH}"
            for title, part in (("หน่วยงานผู้รับผิดชอบ", Part.LEADS), ("หน่วยงานที่เกี่ยวข้อง", Part.TAKES_PART)):
                offices = [*self.offices(activity, part)] or [
                    party.name for party in project.body.parties if party.part is part
                ]
                yield f"\t{title}: {join_distinct(offices, ', ') or EMPTY_DASH}"

    def period(self, project: Item[Project]) -> str:
        """Return a project's period. If a year is missing, it is taken from the years of the requested money."""
        style = self.style
        amounts = self.requested_amounts(project.uid)
        first_year = project.body.first_year or min(amounts, default=0)
        last_year = project.body.last_year or max(amounts, default=0)
        years = [year for year in (first_year, last_year) if year]
        if not years:
            return ""
        duration = f" (รวม {style.number(years[-1] - years[0] + 1)} ปี)" if years[-1] > years[0] else ""
        return f"ปีงบประมาณ พ.ศ. {join_distinct(map(style.year, years), '–')}{duration}"

    def describe_yearly_amounts(self, uid: str) -> str:
        """Return the amounts that an object requests, one line for each year."""
        return "\n".join(
            f"พ.ศ. {self.style.year(year)}: {self._format_amount(satang)}"
            for year, satang in self.requested_amounts(uid).items()
        )

    def describe_indicators(self, project: Item[Project]) -> str:
        """Return a project's own indicators and the indicators that it serves, with their targets."""
        project_indicators = (part for part in self.content.subtree(project.uid) if isinstance(part.body, Indicator))
        return join_distinct(
            map(self._describe_indicator, (*project_indicators, *self.served_objects(project, Kind.INDICATOR)))
        )

    def describe_issue_indicators(self, project: Item[Project]) -> str:
        """Return the indicators of the development issues that a project serves, with their targets."""
        indicators = (
            indicator for issue in self._issues(project) for indicator in self.content.parts(issue.uid, Indicator)
        )
        return join_distinct(map(self._describe_indicator, indicators))

    def baseline(self, indicator: Indicator) -> str | Decimal | None:
        """Return an indicator's baseline as a number, or as text if it has a year or is provisional."""
        if (base := indicator.baseline) is None:
            return _describe_unparsed(indicator, "baseline")
        note = join_distinct((self.baseline_period(base), "เบื้องต้น" if base.provisional else ""), " ")
        return f"{self.style.number(base.value)}\n({note})" if note else base.value

    def baseline_period(self, base: Baseline) -> str:
        """Return the year of a baseline, or its exact period if it comes from the data catalogue."""
        if base.year is None:
            return ""
        citation = base.citation
        year = self.style.year(base.year)
        # A period has a two-character month or quarter after the year, and may end with a day.
        month_or_quarter = citation.period[5:7] if citation else ""
        day = citation.period[8:].lstrip("0") if citation else ""
        if month_or_quarter.isdecimal():
            return join_distinct((self.style.number(day), MONTHS[int(month_or_quarter) - 1], year), " ")
        quarter = f"ไตรมาส {self.style.number(month_or_quarter[1])} " if month_or_quarter else ""
        return f"{quarter}{'ปีงบประมาณ' if citation and is_fiscal(citation.period_kind) else 'ปี'} {year}"

    def _describe_alignment(self, alignment: Alignment) -> str:
        """Return a node with its tree's label. A numbered node gets the style's digits, but a code is unchanged."""
        node = (
            self.style.number(alignment.node).replace(" ", "\u00a0")
            if _NUMBERED_NODE.fullmatch(alignment.node)
            else alignment.node
        )
        return f"{_TREE_LABELS.get(alignment.tree, '')} {node}"

    def _issues(self, project: Item[Project]) -> list[Item[Body]]:
        return [issue for issue in self.served_objects(project, Kind.ISSUE) if not isinstance(issue, str)]

    def _describe_indicator(self, indicator: Item[Body] | str) -> str:
        if isinstance(indicator, str) or not isinstance(body := indicator.body, Indicator):
            return name_of(indicator)
        style = self.style
        years = sorted({*self.content.frame.years, *(yearly_value.year for yearly_value in body.values)})
        targets = ((year, target) for year in years if (target := target_for_year(body, year)) is not None)
        targets_text = ", ".join(
            f"ปี\u00a0{style.year(year)}:\u00a0{target if isinstance(target, str) else style.number(target)}"
            for year, target in targets
        )
        unit = f"({body.unit})" if body.unit else ""
        return " ".join(filter(None, (body.display_name, unit, targets_text)))

    def _format_amount(self, satang: int) -> str:
        return f"{self.style.number(self.style.amount(satang))} {self.style.money_unit_name}"


def name_of(content_object: Item[Body] | str) -> str:
    """Return an object's name, or the text that was typed instead of choosing an object."""
    return content_object if isinstance(content_object, str) else content_object.body.display_name


def target_for_year(indicator: Indicator, year: int) -> Decimal | str | None:
    """Return an indicator's target for a year. An unparsed target is returned as typed, with a note."""
    target = next((yearly_value.target for yearly_value in indicator.values if yearly_value.year == year), None)
    return _describe_unparsed(indicator, f"targets.{year}") if target is None else target


def _describe_unparsed(body: Body, name: str) -> str | None:
    """Return the typed text of a field that could not be parsed, with the reason, or None."""
    return next((f"“{typed.text}” ({_unparsed_reason(typed)})" for typed in body.typed if typed.field == name), None)


def _unparsed_reason(typed: Typed) -> str:
    return "ไม่ระบุหน่วยนับ" if classify_unparsed_text(typed) is Gap.SMALL_AMOUNT else "อ่านเป็นตัวเลขไม่ได้"


def describe_place(place: Place) -> str:
    """Return a place as it was typed, adding the subdistrict, district and province if the text omits them."""
    code = (place.area or "").removeprefix("TH-")
    parts = dict.fromkeys(f"{thai_area_name(code)} {thai_area_name(code[:PROVINCE])}".split())
    omitted_names = (
        _AREA_WORD_BY_ABBREVIATION.get(abbreviation, "") + name
        for abbreviation, _dot, name in (part.rpartition(".") for part in parts)
        if name not in place.text.replace(f"เมือง{name}", "")  # the capital district does not name its province
    )
    return " ".join([place.text, *omitted_names]).strip()
