"""What the preview of a bulk change shows: totals by year, each project before and after, and warnings."""

from __future__ import annotations

from collections import Counter
from typing import Any, cast

from web.projects.grid.listing import facets_of, issue_name
from web.text.lists import year_words
from workflows.content.kinds import Activity, Project
from workflows.content.projects.amounts import total_of
from workflows.content.projects.budget_totals import unread_by_project
from workflows.content.projects.bulk_changes import Change, MoveToIssue, MoveToSet, Preview, Reassign, Scale, Shift
from workflows.content.tree import Content, Item
from workflows.core.money import format_baht


def describe(preview: Preview, change: Change) -> dict[str, Any]:
    """Return the variables of the preview's template."""
    sides, years = (preview.before, preview.after), preview.before.frame.years
    before, after, outside = Counter[int](), Counter[int](), Counter[str]()
    for uid in preview.selected if isinstance(change, Scale | Shift) else ():
        before.update(preview.before.money(uid))
        after.update(money := preview.after.money(uid))
        outside[uid] = sum(satang for year, satang in money.items() if year not in years)
    unread = unread_by_project(preview.before) if isinstance(change, Scale) else Counter()
    unchanged = set(preview.selected) - set(preview.changed)
    only = change.year if isinstance(change, Scale) else None
    unfunded = sum(
        not total_of(preview.before.parts(uid, Activity), only)
        for uid in unchanged
        if isinstance(change, Scale | Shift)
    )
    return {
        "unfunded": unfunded,
        "unchanged": len(unchanged) - unfunded,
        "years": [(year_words(year), year not in years, before[year], after[year]) for year in sorted(before | after)],
        "totals": (before.total(), after.total()),
        "largest": max((before | after).values(), default=0),
        "outside": outside,
        "unread": sum(unread[uid] for uid in preview.selected),
        "percent": abs(change.percent) if isinstance(change, Scale) else None,
        "rows": [
            (preview.before.items[uid], *(_value(side, uid, change) for side in sides)) for uid in preview.changed
        ],
    }


def _value(content: Content, uid: str, change: Change) -> str:
    project = cast("Item[Project]", content.items[uid])
    match change:
        case Scale():
            return format_baht(sum(content.money(uid).values()))
        case Shift():
            years = [*content.money(uid)] or [project.body.first_year or 0, project.body.last_year or 0]
            return " – ".join(year_words(year) for year in dict.fromkeys((years[0], years[-1])) if year)
        case MoveToIssue():
            return " · ".join(issue_name(content, key) for key in facets_of(content, project).issues)
        case Reassign():
            return " · ".join(facets_of(content, project).offices.values())
        case MoveToSet():
            return content.items[project.parent].body.name if project.parent else ""
