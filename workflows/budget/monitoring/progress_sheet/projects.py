"""Creates projects from the rows of a progress sheet that are new to the budget year.

Where the names agree, a project is linked to the development plan. `OfficeAndAreaMatcher` resolves the names of the
unit's offices and places.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Collection, Mapping
from dataclasses import replace
from functools import cache

from sqlalchemy.orm import Session

from saanphaen.workflows.budget.ledger.projects_from_plan import project_row
from saanphaen.workflows.budget.ledger.years import ActivityRow, ProjectRow
from saanphaen.workflows.core.places.area_names import DISTRICT
from saanphaen.workflows.imports.readers.kinds.budget.progress.records import ProgressLine
from saanphaen.workflows.plans.content.linking.source_editions import source_for_year
from saanphaen.workflows.plans.content.objects.issue_numbers import item_label
from saanphaen.workflows.plans.content.objects.kinds import Issue, Project
from saanphaen.workflows.plans.content.objects.name_matching import OfficeAndAreaMatcher, matching_key

SHEET_UID_PREFIX = "sheet-"
"""The uid prefix of a project that is not known to be in the development plan."""


def new_projects(
    session: Session, unit: str, fiscal_year: int, lines: Mapping[str, ProgressLine], used_uids: Collection[str]
) -> list[ProjectRow]:
    """Group rows into projects. Each row becomes an activity whose uid is the row's key."""
    groups: dict[object, dict[str, ProgressLine]] = {}
    for key, line in lines.items():  # Each office reports on its own part of a shared project.
        groups.setdefault((matching_key(line.name), line.unit) if line.activity else key, {})[key] = line
    surroundings = OfficeAndAreaMatcher.of(session, unit)
    source = source_for_year(session, unit, fiscal_year)
    find_office = cache(surroundings.office)
    rows = [_build_project_row(group, surroundings) for group in groups.values()]
    rows = [replace(row, owner=find_office(row.owner_name) or "") if row.owner_name else row for row in rows]
    if source is None:
        return rows
    content = source.content(session)
    issues = {matching_key(issue.body.name): issue for issue in content.every(Issue)}
    planned = {
        matching_key(project.body.name): project for project in content.every(Project) if project.uid not in used_uids
    }
    counts = Counter(
        matching_key(name)
        for name in (*(row.name for row in rows), *(project.body.name for project in content.every(Project)))
    )

    def link_to_plan(row: ProjectRow) -> ProjectRow:
        if row.issue_name and (issue := issues.get(matching_key(row.issue_name))):
            row = replace(row, issue_uid=issue.uid, issue_name=item_label(content, issue))
        name = matching_key(row.name)
        if name not in planned or counts[name] != 1 + 1:  # once in the sheet and once in the plan
            return row
        plan_row = project_row(content, planned[name])
        if row.district and plan_row.district not in ("", row.district):
            return row
        issue_source = row if row.issue_uid or not plan_row.issue_name else plan_row
        owner_source = row if row.owner_name else plan_row
        from_plan = tuple(
            field
            for field, origin in (("issue_name", issue_source), ("owner_name", owner_source))
            if origin is plan_row
        )
        return replace(
            row,
            uid=plan_row.uid,
            district=row.district or plan_row.district,
            codes=plan_row.codes,
            issue_uid=issue_source.issue_uid,
            issue_name=issue_source.issue_name,
            owner=owner_source.owner,
            owner_name=owner_source.owner_name,
            from_plan=from_plan,
        )

    return [link_to_plan(row) for row in rows]


def _build_project_row(lines: Mapping[str, ProgressLine], surroundings: OfficeAndAreaMatcher) -> ProjectRow:
    key, first = next(iter(lines.items()))
    activities = [
        ActivityRow(uid, line.activity, district=_district(line, surroundings)) for uid, line in lines.items()
    ]
    districts = {activity.district for activity in activities}
    return ProjectRow(
        SHEET_UID_PREFIX + key,
        first.name or first.code,
        activities,
        code=first.code if len({line.code for line in lines.values()}) == 1 else "",
        issue_name=first.issue,
        owner_name=first.unit,
        district=districts.pop() if len(districts) == 1 else "",
        rank=first.rank,
        flagship=first.flagship,
        # The Thai text means "administration expenses".
        administration=matching_key(first.name).startswith(matching_key("ค่าใช้จ่ายในการบริหารงาน")),
    )


def _district(line: ProgressLine, surroundings: OfficeAndAreaMatcher) -> str:
    area = surroundings.areas.certain_area(line.place or line.title, may_be_bare=bool(line.place)) or ""
    return area[:DISTRICT] if area.isdecimal() else ""
