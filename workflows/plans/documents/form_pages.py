"""Builds the official forms from a layout: the summary (จ.1) and each project's brief (จ.1-1).

The summary has a page for the plan and for each development issue. A layout maps each key to its lines, each a list of
parts, so `[0][0]` is a key's only value. Its texts have Thai `{fields}`, which a `FieldSubject` fills in.
"""

from __future__ import annotations

import re
from collections import defaultdict
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import replace
from typing import Final

from saanphaen.workflows.plans.content.objects.issue_numbers import numbered_issues
from saanphaen.workflows.plans.content.objects.kinds import Body, Indicator, Project
from saanphaen.workflows.plans.content.objects.tree import Item
from saanphaen.workflows.plans.content.objects.values import Kind
from saanphaen.workflows.plans.content.projects.budget_totals import unread_amounts
from saanphaen.workflows.plans.documents.form_tables import build_table, sort_by_groups
from saanphaen.workflows.plans.documents.rendering import layout as layout_keys
from saanphaen.workflows.plans.documents.rendering.fields import (
    FieldSubject,
    fill_text,
    fill_text_or_dash,
    has_place_fields,
)
from saanphaen.workflows.plans.documents.rendering.filled_forms import EMPTY_DASH, Cell, Row, Sheet, Table
from saanphaen.workflows.plans.documents.rendering.layout import Layout, Section
from saanphaen.workflows.plans.documents.rendering.wording import ContentFormatter

Issues = Sequence[tuple[FieldSubject, Sequence[FieldSubject]]]
"""Each issue with its projects."""

_UNREADABLE_AMOUNTS_NOTE: Final = "หมายเหตุ: ยอดรวมนี้ไม่รวมจำนวนเงินที่ตัวเลข หน่วยนับ หรือปีไม่ชัดเจน {} รายการ"
_NO_ISSUE: Final = "ยังไม่ระบุประเด็นการพัฒนา"
_OPTIONAL_FIELD: Final = "{แผนงานย่อย}"
"""Sub-programmes are optional, so an empty line with this field is omitted. Other empty lines show a dash."""
_ACTIVITY: Final = re.compile(r"^(?=กิจกรรมที่ (\d+):)", re.MULTILINE)
_ROW_NUMBER: Final = re.compile(r"\d+\.")


def group_projects_by_issue(formatter: ContentFormatter, layout: Layout) -> Issues:
    """Return each project once, under the first issue that it serves, numbered in the order in which it is printed."""
    content = formatter.content
    number = formatter.style.number
    issues = {
        uid: FieldSubject(formatter, issue.name, number(issue.number or ""), item=content.items[uid])
        for uid, issue in numbered_issues(content).items()
    }
    projects_by_issue: defaultdict[str, list[FieldSubject]] = defaultdict(list)
    for project in content.every(Project):
        first_issue = min(
            formatter.served_objects(project, Kind.ISSUE), key=lambda candidate: isinstance(candidate, str), default=""
        )
        key = first_issue if isinstance(first_issue, str) else first_issue.uid
        issues.setdefault(key, FieldSubject(formatter, key or _NO_ISSUE))
        projects_by_issue[key].append(FieldSubject(formatter, project.body.name, projects=[project], item=project))
    groups = []
    count = 0
    for key in sorted(issues, key=lambda key: not key):
        ordered = enumerate(sort_by_groups(layout.get(layout_keys.PROJECTS, {}), projects_by_issue[key]), count + 1)
        projects = [replace(subject, number=number(position)) for position, subject in ordered]
        groups.append((replace(issues[key], projects=[subject.item for subject in projects]), projects))
        count += len(projects)
    return groups


def build_summary_sheets(formatter: ContentFormatter, layout: Layout, issues: Issues) -> Iterator[Sheet]:
    """Yield the sheets of form จ.1. A plan without issues or projects still gets one empty sheet."""
    content = formatter.content

    def build_page(page: str, name: str, subject: FieldSubject, rows: Mapping[str, Sequence[FieldSubject]]) -> Sheet:
        table_names = (
            table for (table,) in layout[page][layout_keys.TABLE] if rows[table] or table != layout_keys.INDICATORS
        )
        return _build_sheet(
            layout[page], name, subject, [build_table(layout[table], subject, rows[table]) for table in table_names]
        )

    if layout_keys.OVERVIEW in layout:
        whole_plan = FieldSubject(
            formatter, projects=[project for issue, _projects in issues for project in issue.projects]
        )
        indicators = _indicators(
            formatter, (indicator for target in formatter.targets for indicator in content.parts(target.uid, Indicator))
        )
        yield build_page(
            layout_keys.OVERVIEW,
            "ภาพรวม",
            whole_plan,
            {layout_keys.INDICATORS: indicators, layout_keys.ISSUES: [group[0] for group in issues]},
        )
    elif not issues:
        issues = [(FieldSubject(formatter, _NO_ISSUE), [])]
    for position, (issue, projects) in enumerate(issues, 1):
        indicators = _indicators(formatter, content.subtree(issue.item.uid) if issue.item.uid else [])
        yield build_page(
            layout_keys.ISSUE,
            f"ประเด็น {position}",
            issue,
            {layout_keys.INDICATORS: indicators, layout_keys.PROJECTS: projects},
        )


def build_brief_sheet(layout: Layout, project: FieldSubject) -> Sheet:
    """Return the form จ.1-1 of a project."""
    page = layout[layout_keys.BRIEF]
    head = [[Cell(fill_text(text, project)) for text in row] for row in page[layout_keys.HEAD]]
    table = Table([34, 66], head, [_build_brief_row(topic, text, project) for topic, text in page[layout_keys.ROW]])
    return _build_sheet(page, f"{project.number}. {project.name}", project, [table])


def _build_brief_row(topic: str, text: str, project: FieldSubject) -> Row:
    """Return a row of a project brief. Activities get sub-numbers of the row's number."""
    topic = fill_text(topic, project)
    cell_text = fill_text_or_dash(text, project)
    # the field "activities"
    outlined = "{กิจกรรม}" in text
    if outlined and (number := _ROW_NUMBER.match(topic)):
        cell_text = _ACTIVITY.sub(lambda match: f"{number[0]}{match[1]} ", cell_text)
    return [Cell(topic, bold=True), Cell(cell_text, places=has_place_fields(text), outlined=outlined)]


def _indicators(formatter: ContentFormatter, items: Iterable[Item[Body]]) -> list[FieldSubject]:
    return numbered_subjects(formatter, (part for part in items if isinstance(part.body, Indicator)))


def numbered_subjects(formatter: ContentFormatter, items: Iterable[Item[Body]]) -> list[FieldSubject]:
    """Wrap content objects as subjects for the fields of a layout, numbered from 1."""
    return [
        FieldSubject(formatter, part.body.display_name, formatter.style.number(position), item=part)
        for position, part in enumerate(items, 1)
    ]


def unreadable_amount_notes(subject: FieldSubject) -> list[str]:
    """Return the note that a total omits unreadable amounts, or an empty list if it omits none."""
    unreadable_count = sum(unread_amounts(subject.formatter.content, project.uid) for project in subject.projects)
    return (
        [_UNREADABLE_AMOUNTS_NOTE.format(subject.formatter.style.number(unreadable_count))] if unreadable_count else []
    )


def _build_sheet(page: Section, name: str, subject: FieldSubject, tables: Sequence[Table]) -> Sheet:
    wide = page[layout_keys.PAPER][0][0] == layout_keys.WIDE
    lines = ((label, text, fill_text_or_dash(text, subject)) for label, text in page[layout_keys.LINE])
    return Sheet(
        form=fill_text(page[layout_keys.FORM][0][0], subject),
        name=name,
        title=[line for (title,) in page[layout_keys.TITLE] for line in fill_text(title, subject).split("\n")],
        lines=[
            (fill_text(label, subject), filled_text)
            for label, text, filled_text in lines
            if filled_text != EMPTY_DASH or _OPTIONAL_FIELD not in text
        ],
        tables=[table.fitted(wide=wide) for table in tables],
        notes=[*unreadable_amount_notes(subject), *(fill_text(text, subject) for (text,) in page[layout_keys.NOTE])],
        wide=wide,
    )
