"""Draws the plan's own projects and requested money as a table, bar chart or map for a chapter.

The query (`Live`) groups them by development issue, year, office or district. Each amount counts once, so every table
adds up to the total. `PROVINCE` and `DISTRICT` are the lengths of those areas' codes.
"""

from __future__ import annotations

from collections import Counter, defaultdict
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from decimal import Decimal
from typing import Final

from saanphaen.workflows.core.charts import Area, AreaMap, Bar, BarChart, to_json
from saanphaen.workflows.core.fiscal_years import to_buddhist_year
from saanphaen.workflows.core.money import format_baht, to_baht
from saanphaen.workflows.core.places.area_names import DISTRICT, PROVINCE, thai_area_name
from saanphaen.workflows.core.places.geography import provinces
from saanphaen.workflows.core.richtext.blocks import Align, Live, Table
from saanphaen.workflows.core.richtext.grid import build_table
from saanphaen.workflows.plans.content.live.building import (
    MAX_BARS,
    MAX_ROWS,
    UNAVAILABLE,
    LiveResult,
    View,
    number_row,
    number_table,
    parameter,
    span_text,
    text_cell,
)
from saanphaen.workflows.plans.content.objects.issue_numbers import item_label
from saanphaen.workflows.plans.content.objects.kinds import Activity, Issue, Project
from saanphaen.workflows.plans.content.objects.project_issues import issue_ids_of, issues_of
from saanphaen.workflows.plans.content.objects.tree import Content, Item
from saanphaen.workflows.plans.content.objects.values import Part, Stage
from saanphaen.workflows.plans.content.projects.budget_totals import unread_amounts

PLAN_QUERIES: Final[Mapping[str, tuple[View, ...]]] = {
    "money_by_issue": (View.TABLE, View.BARS),
    "money_by_year": (View.BARS, View.TABLE),
    "money_by_office": (View.TABLE, View.BARS),
    "money_by_district": (View.MAP, View.BARS, View.TABLE),
    "projects": (View.TABLE,),
}
_HEADINGS: Final = {
    "money_by_issue": "ประเด็นการพัฒนา",
    "money_by_year": "ปีงบประมาณ",
    "money_by_office": "หน่วยดำเนินการ",
    "money_by_district": "อำเภอ",
}
_SOURCE: Final = "คำนวณจากโครงการในแผนฉบับนี้"
_TOTAL: Final = "รวมทั้งสิ้น"
_UNDATED: Final = 99_999  # stands for a missing year, and sorts after all others
_NO_YEAR: Final = "ไม่ระบุปี"


@dataclass(slots=True)
class _BudgetGroup:
    """The projects and money of one table row, bar or map area."""

    label: str = ""
    area: str = ""
    money: Counter[int] = field(default_factory=Counter)  # satang by year
    projects: set[str] = field(default_factory=set)

    @property
    def baht(self) -> Decimal:
        return to_baht(self.money.total())


def plan_views(query: str, unit: str) -> list[View]:
    """Return the views of a query. Only a province has a map of districts."""
    return [view for view in PLAN_QUERIES[query] if view != View.MAP or unit in provinces()]


def has_lost_issue(content: Content, live: Live) -> bool:
    """Return whether a query is limited to an issue that the plan no longer has."""
    return parameter(live, "issue") not in {"", *(issue.uid for issue in content.every(Issue))}


def plan_result(content: Content, live: Live) -> LiveResult:
    """Run a query on all projects, or on those of its `issue`."""
    if has_lost_issue(content, live):
        return UNAVAILABLE
    issue = parameter(live, "issue")
    frame = content.frame
    projects = [project for project in content.every(Project) if not issue or issue in issue_ids_of(content, project)]
    groups = _group_projects(content, projects, live.query)
    heading = _HEADINGS.get(live.query, "")
    total = _merge_groups(_TOTAL, groups)
    years = sorted({*frame.years, *total.money})
    subject = f"งบประมาณที่เสนอขอ จำแนกตาม{heading}" if heading else "บัญชีโครงการและงบประมาณ"
    scope = f" ({item_label(content, content.items[issue])})" if issue else ""
    caption = f"{subject}{scope} {span_text([str(year) for year in years if year != _UNDATED], 'year')}"
    source = "; ".join((_SOURCE, *_notes(content, projects, total.money)))
    if live.view == View.TABLE or live.view not in plan_views(live.query, frame.unit):
        rows = [*_limit_groups(groups, MAX_ROWS), total]
        return LiveResult(
            caption,
            source,
            _yearly_table(rows) if live.query == "money_by_year" else _budget_table(heading, rows, years),
        )
    if live.view == View.BARS:
        bars = tuple(Bar(group.label, group.baht) for group in _limit_groups(groups, MAX_BARS))
        return LiveResult(caption, source, chart=to_json(BarChart(caption, bars, "บาท", heading)))
    if unmapped_satang := sum(group.money.total() for group in groups if not group.area):
        source += f"; แผนที่ไม่รวม {_amount_cell(unmapped_satang)} บาท ที่ดำเนินการหลายอำเภอ นอกจังหวัด หรือไม่ระบุอำเภอ"
    return LiveResult(
        caption, source, chart=to_json(AreaMap(caption, _districts(frame.unit, groups), "บาท", frame.unit))
    )


def _project_money(content: Content, project: Item[Project]) -> Counter[int]:
    """Return a project's satang by year, or its stated total if it has no yearly amounts."""
    money = content.money(project.uid)
    stated = project.body.stated_total
    return Counter({_UNDATED: stated} if stated and not any(money.values()) else money)


def _notes(content: Content, projects: Sequence[Item[Project]], total: Counter[int]) -> Iterator[str]:
    """Yield the footnotes that explain which amounts the total includes and omits."""
    if undated := total[_UNDATED]:
        yield f"ยอดรวมนับเงินที่ไม่ระบุปี {_amount_cell(undated)} บาท ซึ่งยังไม่อยู่ในวงเงินรายปีของแผน"
    if outside := sum(total[year] for year in total.keys() - {_UNDATED, *content.frame.years}):
        yield f"ยอดรวมนับเงินนอกช่วงปีของแผน {_amount_cell(outside)} บาท"
    money = {project.uid: _project_money(content, project) for project in projects}
    if excess := sum(
        max(project.body.stated_total - money[project.uid].total(), 0)
        for project in projects
        if project.body.stated_total
    ):
        yield f"ไม่รวม {_amount_cell(excess)} บาท ที่ยอดรวมของโครงการระบุไว้เกินผลรวมรายปี"
    if unread := sum(unread_amounts(content, uid) for uid in money if _UNDATED not in money[uid]):
        yield f"ไม่รวมจำนวนเงินที่อ่านไม่ได้ {unread} รายการ"


def _group_projects(content: Content, projects: Sequence[Item[Project]], query: str) -> list[_BudgetGroup]:
    """Group the money so that each amount counts once.

    Money that several offices, districts or issues share has its own group, and so has money without any.
    """
    if query == "projects":
        return [
            _BudgetGroup(label=project.body.name, money=_project_money(content, project), projects={project.uid})
            for project in projects
        ]
    if query == "money_by_year":
        return _group_by_year(content, projects)
    groups: defaultdict[str, _BudgetGroup] = defaultdict(_BudgetGroup)
    for project in projects:
        for names, money in _activity_labels_and_money(content, project, query):
            # Money with several names, or with none, goes into a group "several ..." or "unspecified ...".
            fallback_label = ("หลาย" if names else "ไม่ระบุ") + _HEADINGS[query]
            key, label = names.popitem() if len(names) == 1 else (fallback_label, fallback_label)
            group = groups[key]
            group.label = group.label or label
            group.area = key if f"TH-{key[:PROVINCE]}" == content.frame.unit else ""
            group.projects.add(project.uid)
            group.money.update(money)
    order = sorted(groups, key=lambda key: (content.index_by_uid.get(key, len(content.items)), -groups[key].baht))
    return [groups[key] for key in order]


def _activity_labels_and_money(
    content: Content, project: Item[Project], query: str
) -> Iterator[tuple[dict[str, str], Counter[int]]]:
    """Yield the names and money of each activity. A total without a year belongs to all activities together."""
    activities = [part.body for part in content.parts(project.uid, Activity)] or [Activity()]
    if _UNDATED in (project_money := _project_money(content, project)):
        yield (
            {
                key: name
                for activity in activities
                for key, name in _group_labels(content, project, activity, query).items()
            },
            project_money,
        )
        return
    for activity in activities:
        money: Counter[int] = Counter()
        for amount in activity.money:
            if amount.stage is Stage.ASKED:
                money[amount.year] += amount.satang
        yield _group_labels(content, project, activity, query), money


def _group_by_year(content: Content, projects: Sequence[Item[Project]]) -> list[_BudgetGroup]:
    groups = defaultdict(_BudgetGroup, {year: _BudgetGroup() for year in content.frame.years})
    for project in projects:
        for year, satang in _project_money(content, project).items():
            groups[year].money[year] += satang
            if satang:
                groups[year].projects.add(project.uid)
    return [_merge_groups(_year_text(year, "พ.ศ. "), [groups[year]]) for year in sorted(groups)]


def _group_labels(content: Content, project: Item[Project], activity: Activity, query: str) -> dict[str, str]:
    """Return by key the issues, leading offices or districts of an activity, which default to its project's."""
    if query == "money_by_issue":
        issues = dict(
            (issue, issue) if isinstance(issue, str) else (issue.uid, item_label(content, issue))
            for issue in issues_of(content, project)
        )
        return {" ".join(sorted(issues)): " + ".join(sorted(issues.values()))} if issues else {}
    if query == "money_by_office":
        activity_leads, project_leads = (
            [party for party in body.parties if party.part is Part.LEADS] for body in (activity, project.body)
        )
        return {party.unit or party.name: party.name or party.unit or "" for party in activity_leads or project_leads}
    codes = {(place.area or "")[:DISTRICT] for place in activity.places or project.body.places}
    return {code: thai_area_name(code) for code in codes} if any(map(str.isdecimal, codes)) else {}


def _districts(unit: str, groups: Iterable[_BudgetGroup]) -> tuple[Area, ...]:
    from geothai import districts

    money = {group.area: group.baht for group in groups}
    codes = sorted(district.code for district in districts(unit.removeprefix("TH-")))
    return tuple(Area(code, thai_area_name(code), money.get(code, Decimal(0))) for code in codes)


def _merge_groups(label: str, groups: Iterable[_BudgetGroup]) -> _BudgetGroup:
    total = _BudgetGroup(label)
    for group in groups:
        total.money.update(group.money)
        total.projects |= group.projects
    return total


def _limit_groups(groups: list[_BudgetGroup], limit: int) -> list[_BudgetGroup]:
    """Return at most `limit` groups, merging the excess into the last one."""
    rest = groups[limit - 1 :]
    return [*groups[: limit - 1], _merge_groups(f"อื่น ๆ อีก {len(rest):,} รายการ", rest)] if len(rest) > 1 else groups


def _budget_table(heading: str, groups: Sequence[_BudgetGroup], years: Sequence[int]) -> Table:
    rows = []
    for position, group in enumerate(groups, 1):
        is_total = position == len(groups)
        amounts = [*(_amount_cell(group.money[year]) for year in years), _amount_cell(group.money.total())]
        if heading:
            rows.append(number_row([group.label], [f"{len(group.projects):,}", *amounts], bold=is_total))
        else:
            rows.append(number_row(["" if is_total else str(position), group.label], amounts, bold=is_total))
    columns = [*map(_year_text, years), "รวม"]
    return number_table([heading, "จำนวนโครงการ"] if heading else ["ที่", "โครงการ"], "งบประมาณ (บาท)", columns, rows)


def _yearly_table(groups: Sequence[_BudgetGroup]) -> Table:
    header = [text_cell(heading, Align.CENTER) for heading in ("ปีงบประมาณ", "จำนวนโครงการ", "งบประมาณ (บาท)")]
    rows = (
        number_row(
            [group.label], [f"{len(group.projects):,}", _amount_cell(group.money.total())], bold=group is groups[-1]
        )
        for group in groups
    )
    return build_table([header, *rows], header_rows=1)


def _year_text(year: int, prefix: str = "") -> str:
    return _NO_YEAR if year == _UNDATED else f"{prefix}{to_buddhist_year(year)}"


def _amount_cell(satang: int) -> str:
    return format_baht(satang) if satang else "–"
