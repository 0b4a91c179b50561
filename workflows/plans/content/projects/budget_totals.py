"""What the content of a plan comes to: its money by set, issue and source, and its totals for a list of files."""

from __future__ import annotations

import hashlib
from collections import Counter
from collections.abc import Callable, Iterable, Mapping
from dataclasses import dataclass
from typing import Any, Final

import orjson
from sqlalchemy.orm import Session

from engine import Cache
from workflows.core.richtext.blocks import Block
from workflows.core.richtext.walk import has_content
from workflows.plans.content.errors import SealBroken
from workflows.plans.content.objects.codec import read
from workflows.plans.content.objects.issue_numbers import label_of, numbered_issues
from workflows.plans.content.objects.kinds import Activity, Body, Project, ProjectSet
from workflows.plans.content.objects.rows import from_file
from workflows.plans.content.objects.tree import Content, Item
from workflows.plans.content.objects.values import Kind, Stage
from workflows.plans.content.projects.project_issues import issues_of
from workflows.plans.content.storage.sealing import bytes_of
from workflows.plans.models import PlanFile

_MOST_KNOWN: Final = 2_000
_OF_A_YEAR: Final = "money."
_STATED: Final = "total"
_OWN_TOTAL: Final = '"stated_total":'
SIGNS_OF_UNREAD: Final = (f'"field":"{_OF_A_YEAR}', f'"field":"{_STATED}"', _OWN_TOTAL)
"""A canonical file that has none of these leaves no amount out."""


@dataclass(frozen=True, slots=True)
class Totals:
    """How many projects a content has, what they ask for, and in how many chapters something is written."""

    projects: int
    satang: int
    chapters: int
    unread: int  # amounts that `satang` leaves out


_known: Final = Cache[str, Totals](_MOST_KNOWN)


def _is_written(chapter: Mapping[str, Any]) -> bool:
    return any(has_content(read(Block, block)) for block in chapter.get("blocks", ()))


def totals_of(session: Session, file_id: int, sha256: str) -> Totals | None:
    """Return the totals of a file of content, which is read once for its hash; None where it cannot be read."""
    if (totals := _known.get(sha256)) is not None:
        return totals
    file = session.get(PlanFile, file_id)
    if file is None:
        return None
    try:
        written = bytes_of(session, file)
    except SealBroken:
        return None
    objects = orjson.loads(written)["objects"]  # no objects are made of them: an agenda lists a hundred plans
    totals = Totals(
        projects=sum(one["kind"] == Kind.PROJECT for one in objects),
        satang=asked_in(objects).total(),
        chapters=sum(_is_written(one["body"]) for one in objects if one["kind"] == Kind.SECTION),
        unread=unread_in_file(written).total(),
    )
    _known.put(hashlib.sha256(written).hexdigest(), totals)  # a draft may have changed since it was listed
    return totals


def asked_in(entries: Iterable[Mapping[str, Any]]) -> Counter[int]:
    """Return the satang that objects ask for by year, as a canonical file has them."""
    years: Counter[int] = Counter()
    asked = str(Stage.ASKED)
    for one in entries:
        for amount in one["body"].get("money", ()):
            if amount["stage"] == asked:
                years[amount["year"]] += amount["satang"]
    return years


def project_budget(content: Content, uid: str) -> int:
    """Return the satang that a project asks for: its yearly amounts, or its stated total if it has none."""
    body = content.items[uid].body
    stated_total = body.stated_total if isinstance(body, Project) else None
    return sum(content.money(uid).values()) or stated_total or 0


def unread_in_budget(content: Content, uid: str) -> int:
    """Count the amounts that `project_budget` leaves out."""
    return unread_amounts(content, uid) if project_budget(content, uid) == sum(content.money(uid).values()) else 0


def unread_amounts(content: Content, uid: str | None = None) -> int:
    """Count the amounts of an object or the plan that are in no sum, because they are no numbers or have no year."""
    return unread_by_project(content, uid).total()


def unread_by_project(content: Content, uid: str | None = None) -> Counter[str]:
    """Count them by project; a project's total only where it has no other."""
    of_years: Counter[str] = Counter()
    items: Iterable[Item[Body]] = content.within(uid) if uid else content.every(Project)
    stated = {one.uid for one in items if isinstance(one.body, Project) and one.body.stated_total}
    for item in [one for one in content.within(uid) if one.body.typed] if uid else content.with_typed:
        project = item.parent if isinstance(item.body, Activity) and item.parent else item.uid
        of_years.update(project for one in item.body.typed if one.field.startswith(_OF_A_YEAR))
        stated.update(project for one in item.body.typed if one.field == _STATED)
    return of_years | Counter(one for one in stated if not any(content.money(one).values()))


def unread_in_file(written: bytes) -> Counter[str]:
    """Count the same in a canonical file, which is read only where it may have any."""
    return unread_by_project(from_file(written)) if may_have_unread(written) else Counter()


def may_have_unread(written: bytes) -> bool:
    """Tell whether a canonical file, or a part of one, may have such an amount."""
    if _OWN_TOTAL.encode() in written:
        return True
    return b'"typed":[' in written and any(sign.encode() in written for sign in SIGNS_OF_UNREAD)


def money_by_set(content: Content) -> list[tuple[str | None, int]]:
    """Return the satang of each set by its name, then under None that of the projects in none."""
    loose = [sum(content.money(one.uid).values()) for one in content.parts(None, Project)]
    sets = [(one.body.name, sum(content.money(one.uid).values())) for one in content.every(ProjectSet)]
    return [*sets, *([(None, sum(loose))] if loose else [])]


def money_by_issues(content: Content, typed: Callable[[str], str]) -> list[tuple[str | None, int]]:
    """Return the satang by issue; a project that serves several counts once, under all their names together.

    `typed` words a name that was only typed, and is no issue of the plan.
    """
    sums: Counter[str] = Counter()
    for project in content.every(Project):
        names = {typed(one) if isinstance(one, str) else label_of(content, one) for one in issues_of(content, project)}
        sums[" + ".join(sorted(names - {""}))] += sum(content.money(project.uid).values())
    positions = {issue.label: position for position, issue in enumerate(numbered_issues(content).values())}
    ordered = sorted(sums, key=lambda name: (not name, positions.get(name, len(positions))))
    return [(name or None, sums[name]) for name in ordered]


def money_by_source(content: Content) -> list[tuple[str | None, int]]:
    """Return the satang by whom they are asked of, the most first; under None those that name nobody."""
    sums: Counter[str] = Counter()
    for amount in (one for activity in content.every(Activity) for one in activity.body.money):
        if amount.stage is Stage.ASKED:
            sums[amount.source.strip()] += amount.satang
    return [(name or None, satang) for name, satang in sorted(sums.most_common(), key=lambda one: not one[0])]
