"""The pages of both forms as a layout has them: จ.1 for the plan and for each issue, จ.1-1 for each project."""

from __future__ import annotations

import re
from collections import defaultdict
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import replace
from typing import Final

from workflows.plans.content.objects.issue_numbers import numbered_issues
from workflows.plans.content.objects.kinds import Body, Indicator, Project
from workflows.plans.content.objects.tree import Item
from workflows.plans.content.objects.values import Kind
from workflows.plans.content.projects.budget_totals import unread_amounts
from workflows.plans.documents.form_tables import grouped, table_of
from workflows.plans.documents.rendering import layout as keys
from workflows.plans.documents.rendering.fields import Subject, names_places, told, worded
from workflows.plans.documents.rendering.filled_forms import NOTHING, Cell, Row, Sheet, Table
from workflows.plans.documents.rendering.layout import Layout, Section
from workflows.plans.documents.rendering.wording import Wording

Issues = Sequence[tuple[Subject, Sequence[Subject]]]
"""Each issue with its projects."""

_UNREAD: Final = "หมายเหตุ: ยอดรวมนี้ไม่รวมจำนวนเงินที่ตัวเลข หน่วยนับ หรือปีไม่ชัดเจน {} รายการ"
_NO_ISSUE: Final = "ยังไม่ระบุประเด็นการพัฒนา"
_OPTIONAL: Final = "{แผนงานย่อย}"
"""A plan need have none, so its line is left out; in other lines a dash shows what lacks."""
_ACTIVITY: Final = re.compile(r"^(?=กิจกรรมที่ (\d+):)", re.MULTILINE)
_ROW_NUMBER: Final = re.compile(r"\d+\.")


def by_issue(words: Wording, layout: Layout) -> Issues:
    """Return each project once, under the first issue that it serves, numbered in the order in which it is printed."""
    content, number = words.content, words.style.number
    issues = {
        uid: Subject(words, issue.name, number(issue.number or ""), item=content.items[uid])
        for uid, issue in numbered_issues(content).items()
    }
    found: defaultdict[str, list[Subject]] = defaultdict(list)
    for project in content.every(Project):
        first = min(words.served(project, Kind.ISSUE), key=lambda one: isinstance(one, str), default="")
        key = first if isinstance(first, str) else first.uid
        issues.setdefault(key, Subject(words, key or _NO_ISSUE))
        found[key].append(Subject(words, project.body.name, projects=[project], item=project))
    listed, count = [], 0
    for key in sorted(issues, key=lambda key: not key):
        ordered = enumerate(grouped(layout.get(keys.PROJECTS, {}), found[key]), count + 1)
        projects = [replace(one, number=number(n)) for n, one in ordered]
        listed.append((replace(issues[key], projects=[one.item for one in projects]), projects))
        count += len(projects)
    return listed


def summary_of(words: Wording, layout: Layout, issues: Issues) -> Iterator[Sheet]:
    """Yield the form จ.1; a plan without issues and projects has one empty part, so that there is a page."""
    content = words.content

    def sheet(page: str, name: str, it: Subject, rows: Mapping[str, Sequence[Subject]]) -> Sheet:
        shown = (table for (table,) in layout[page][keys.TABLE] if rows[table] or table != keys.INDICATORS)
        return _sheet(layout[page], name, it, [table_of(layout[table], it, rows[table]) for table in shown])

    if keys.OVERVIEW in layout:
        whole = Subject(words, projects=[one for issue, _projects in issues for one in issue.projects])
        measures = _indicators(words, (one for aim in words.targets for one in content.parts(aim.uid, Indicator)))
        yield sheet(
            keys.OVERVIEW, "ภาพรวม", whole, {keys.INDICATORS: measures, keys.ISSUES: [one[0] for one in issues]}
        )
    elif not issues:
        issues = [(Subject(words, _NO_ISSUE), [])]
    for place, (issue, projects) in enumerate(issues, 1):
        measures = _indicators(words, content.within(issue.item.uid) if issue.item.uid else [])
        yield sheet(keys.ISSUE, f"ประเด็น {place}", issue, {keys.INDICATORS: measures, keys.PROJECTS: projects})


def brief_of(layout: Layout, project: Subject) -> Sheet:
    """Return the form จ.1-1 of a project."""
    page = layout[keys.BRIEF]
    head = [[Cell(worded(text, project)) for text in row] for row in page[keys.HEAD]]
    table = Table([34, 66], head, [_row(topic, text, project) for topic, text in page[keys.ROW]])
    return _sheet(page, f"{project.number}. {project.name}", project, [table])


def _row(topic: str, text: str, project: Subject) -> Row:
    """Return a row of a brief; activities are numbered below the number of their row."""
    topic, said, outlined = worded(topic, project), told(text, project), "{กิจกรรม}" in text
    if outlined and (number := _ROW_NUMBER.match(topic)):
        said = _ACTIVITY.sub(lambda found: f"{number[0]}{found[1]} ", said)
    return [Cell(topic, bold=True), Cell(said, places=names_places(text), outlined=outlined)]


def _indicators(words: Wording, items: Iterable[Item[Body]]) -> list[Subject]:
    return subjects(words, (one for one in items if isinstance(one.body, Indicator)))


def subjects(words: Wording, items: Iterable[Item[Body]]) -> list[Subject]:
    """Return objects as texts speak of them, numbered from 1."""
    return [Subject(words, one.body.called, words.style.number(n), item=one) for n, one in enumerate(items, 1)]


def left_out(it: Subject) -> list[str]:
    """Return the note below a sum that lacks unreadable amounts, if it does."""
    unread = sum(unread_amounts(it.words.content, one.uid) for one in it.projects)
    return [_UNREAD.format(it.words.style.number(unread))] if unread else []


def _sheet(page: Section, name: str, it: Subject, tables: Sequence[Table]) -> Sheet:
    wide = page[keys.PAPER][0][0] == keys.WIDE
    lines = ((label, text, told(text, it)) for label, text in page[keys.LINE])
    return Sheet(
        form=worded(page[keys.FORM][0][0], it),
        name=name,
        title=[line for (title,) in page[keys.TITLE] for line in worded(title, it).split("\n")],
        lines=[(worded(label, it), said) for label, text, said in lines if said != NOTHING or _OPTIONAL not in text],
        tables=[one.fitted(wide=wide) for one in tables],
        notes=[*left_out(it), *(worded(text, it) for (text,) in page[keys.NOTE])],
        wide=wide,
    )
