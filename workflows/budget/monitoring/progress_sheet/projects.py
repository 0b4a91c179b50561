"""Makes projects of the rows that a year does not have yet."""

from __future__ import annotations

from collections import Counter
from collections.abc import Collection, Mapping
from dataclasses import replace
from functools import cache

from sqlalchemy.orm import Session

from workflows.budget.ledger.projects_from_plan import project_row
from workflows.budget.ledger.years import ActivityRow, ProjectRow
from workflows.budget.readers.progress.records import ProgressLine
from workflows.imports.readers.values.areas import DISTRICT
from workflows.plans.content.linking.source_editions import source_for_year
from workflows.plans.content.objects.issue_numbers import label_of
from workflows.plans.content.objects.kinds import Issue, Project
from workflows.plans.content.objects.name_matching import Surroundings, key_of

UNTIED = "sheet-"
"""Begins the uid of a project that is not known to be in the development plan."""


def new_projects(
    session: Session, unit: str, fiscal_year: int, lines: Mapping[str, ProgressLine], taken: Collection[str]
) -> list[ProjectRow]:
    """Return the projects of rows. Each row is an activity whose uid is the row's key. `taken` holds used uids."""
    groups: dict[object, dict[str, ProgressLine]] = {}
    for key, line in lines.items():  # Each office reports on its own part of a shared project.
        groups.setdefault((key_of(line.name), line.unit) if line.activity else key, {})[key] = line
    around, source = Surroundings.of(session, unit), source_for_year(session, unit, fiscal_year)
    office = cache(around.office)
    rows = [_project(group, around) for group in groups.values()]
    rows = [replace(row, owner=office(row.owner_name) or "") if row.owner_name else row for row in rows]
    if source is None:
        return rows
    content = source.content(session)
    issues = {key_of(one.body.name): one for one in content.every(Issue)}
    planned = {key_of(one.body.name): one for one in content.every(Project) if one.uid not in taken}
    counts = Counter(
        key_of(one) for one in (*(row.name for row in rows), *(p.body.name for p in content.every(Project)))
    )

    def tied(row: ProjectRow) -> ProjectRow:
        if row.issue_name and (issue := issues.get(key_of(row.issue_name))):
            row = replace(row, issue_uid=issue.uid, issue_name=label_of(content, issue))
        name = key_of(row.name)
        if name not in planned or counts[name] != 1 + 1:  # once in the sheet and once in the plan
            return row
        its = project_row(content, planned[name])
        if row.district and its.district not in ("", row.district):
            return row
        served, led = row if row.issue_uid or not its.issue_name else its, row if row.owner_name else its
        from_plan = tuple(field for field, origin in (("issue_name", served), ("owner_name", led)) if origin is its)
        return replace(
            row,
            uid=its.uid,
            district=row.district or its.district,
            codes=its.codes,
            issue_uid=served.issue_uid,
            issue_name=served.issue_name,
            owner=led.owner,
            owner_name=led.owner_name,
            from_plan=from_plan,
        )

    return [tied(row) for row in rows]


def _project(lines: Mapping[str, ProgressLine], around: Surroundings) -> ProjectRow:
    key, first = next(iter(lines.items()))
    activities = [ActivityRow(uid, one.activity, district=_district(one, around)) for uid, one in lines.items()]
    districts = {one.district for one in activities}
    return ProjectRow(
        UNTIED + key, first.name or first.code, activities,
        code=first.code if len({one.code for one in lines.values()}) == 1 else "", issue_name=first.issue,
        owner_name=first.unit, district=districts.pop() if len(districts) == 1 else "", rank=first.rank,
        flagship=first.flagship, administration=key_of(first.name).startswith(key_of("ค่าใช้จ่ายในการบริหารงาน")),
    )  # fmt: skip


def _district(line: ProgressLine, around: Surroundings) -> str:
    area = around.areas.certain_area(line.place or line.title, may_be_bare=bool(line.place)) or ""
    return area[:DISTRICT] if area.isdecimal() else ""
