"""Sums a plan's money by project set, issue and source, and calculates the totals for lists of files.

Amounts are in satang. An amount is omitted from the sums if it has no year, or could not be parsed and is kept as
`typed` text. A canonical file is a plan's content as JSON.
"""

from __future__ import annotations

import hashlib
from collections import Counter
from collections.abc import Callable, Iterable, Mapping, Sequence
from dataclasses import dataclass
from typing import Any, Final

import orjson
from sqlalchemy.orm import Session

from saanphaen.engine import Cache
from saanphaen.workflows.core.richtext.blocks import Block
from saanphaen.workflows.core.richtext.walk import has_content
from saanphaen.workflows.core.typed_values.funding_sources import Funder, funder_of
from saanphaen.workflows.plans.content.errors import SealBroken
from saanphaen.workflows.plans.content.objects.codec import from_plain
from saanphaen.workflows.plans.content.objects.funders import FunderTotals, stated_source
from saanphaen.workflows.plans.content.objects.issue_numbers import item_label, numbered_issues
from saanphaen.workflows.plans.content.objects.kinds import Activity, Body, Project, ProjectSet
from saanphaen.workflows.plans.content.objects.project_issues import issues_of
from saanphaen.workflows.plans.content.objects.rows import content_from_file
from saanphaen.workflows.plans.content.objects.tree import Content, Item, PlanFrame
from saanphaen.workflows.plans.content.objects.values import Kind, Stage
from saanphaen.workflows.plans.content.projects.amounts import requested_amounts
from saanphaen.workflows.plans.content.storage.sealing import read_content_bytes
from saanphaen.workflows.plans.models import PlanFile
from saanphaen.workflows.plans.states import is_action_key

_MAX_CACHED_TOTALS: Final = 2_000
_YEAR_FIELD_PREFIX: Final = "money."
_TOTAL_FIELD: Final = "total"
_STATED_TOTAL_KEY: Final = '"stated_total":'
OMITTED_AMOUNT_MARKERS: Final = (f'"field":"{_YEAR_FIELD_PREFIX}', f'"field":"{_TOTAL_FIELD}"', _STATED_TOTAL_KEY)
"""If a canonical file contains none of these strings, its sums include every amount."""


@dataclass(frozen=True, slots=True)
class Totals:
    """A plan's number of projects, its requested money and its number of chapters with text."""

    projects: int
    satang: int
    chapters: int
    unreadable_count: int  # the number of amounts that `satang` omits
    funders: FunderTotals


_totals_cache: Final = Cache[str, Totals](_MAX_CACHED_TOTALS)


def _is_written(chapter: Mapping[str, Any]) -> bool:
    return any(has_content(from_plain(Block, block)) for block in chapter.get("blocks", ()))


def load_file_totals(session: Session, file_id: int, sha256: str) -> Totals | None:
    """Return the totals of a content file, cached by its hash, or None if the file cannot be read."""
    if (totals := _totals_cache.get(sha256)) is not None:
        return totals
    file = session.get(PlanFile, file_id)
    if file is None:
        return None
    try:
        file_bytes = read_content_bytes(session, file)
    except SealBroken:
        return None
    # Use the raw JSON instead of building objects, because an agenda lists a hundred plans.
    data = orjson.loads(file_bytes)
    objects = data["objects"]
    totals = Totals(
        projects=sum(entry["kind"] == Kind.PROJECT for entry in objects),
        satang=requested_in_entries(objects).total(),
        chapters=sum(_is_written(entry["body"]) for entry in objects if entry["kind"] == Kind.SECTION),
        unreadable_count=omitted_amounts_in_file(file_bytes).total(),
        funders=funders_in_entries(from_plain(PlanFrame, data["frame"]), objects),
    )
    _totals_cache.put(hashlib.sha256(file_bytes).hexdigest(), totals)  # a draft may have changed since it was listed
    return totals


def requested_in_entries(entries: Iterable[Mapping[str, Any]]) -> Counter[int]:
    """Return the requested satang by year in the entries of a canonical file."""
    years: Counter[int] = Counter()
    requested_stage = str(Stage.ASKED)
    for entry in entries:
        for amount in entry["body"].get("money", ()):
            if amount["stage"] == requested_stage:
                years[amount["year"]] += amount["satang"]
    return years


def funders_in_entries(frame: PlanFrame, entries: Sequence[Mapping[str, Any]]) -> FunderTotals:
    """Sum the yearly requests in the entries of a canonical file by funder. An action plan has only its own year."""
    is_annual = is_action_key(frame.plan)
    asking_ministries = {entry["uid"] for entry in entries if entry["body"].get("request", {}).get("ministry")}
    sums: Counter[Funder] = Counter()
    for entry in entries:
        for amount in entry["body"].get("money", ()):
            if amount["stage"] == Stage.ASKED and (amount["year"] == frame.fiscal_year or not is_annual):
                funder = funder_of(
                    amount.get("source", ""),
                    frame.level,
                    stored=Funder(amount["funder"]) if "funder" in amount else None,
                    asks_ministry=entry["parent"] in asking_ministries,
                    is_copied=bool(entry["derived_from"]),
                )
                sums[funder] += amount["satang"]
    return FunderTotals.of(frame, sums)


def project_budget(content: Content, uid: str) -> int:
    """Return the satang that a project asks for: its yearly amounts, or its stated total if it has none."""
    body = content.items[uid].body
    stated_total = body.stated_total if isinstance(body, Project) else None
    return sum(content.money(uid).values()) or stated_total or 0


def count_omitted_from_budget(content: Content, uid: str) -> int:
    """Count the amounts that `project_budget` leaves out."""
    return unread_amounts(content, uid) if project_budget(content, uid) == sum(content.money(uid).values()) else 0


def unread_amounts(content: Content, uid: str | None = None) -> int:
    """Count the amounts of an object or the plan that no sum includes, because they are unreadable or have no year."""
    return omitted_amounts_by_project(content, uid).total()


def omitted_amounts_by_project(content: Content, uid: str | None = None) -> Counter[str]:
    """Count by project the amounts that no sum includes. A stated total counts only if there is no other amount."""
    yearly_counts: Counter[str] = Counter()
    items: Iterable[Item[Body]] = content.subtree(uid) if uid else content.every(Project)
    stated = {item.uid for item in items if isinstance(item.body, Project) and item.body.stated_total}
    for item in [part for part in content.subtree(uid) if part.body.typed] if uid else content.items_with_unparsed_text:
        project = item.parent if isinstance(item.body, Activity) and item.parent else item.uid
        yearly_counts.update(
            project for typed_value in item.body.typed if typed_value.field.startswith(_YEAR_FIELD_PREFIX)
        )
        stated.update(project for typed_value in item.body.typed if typed_value.field == _TOTAL_FIELD)
    return yearly_counts | Counter(
        project_uid for project_uid in stated if not any(content.money(project_uid).values())
    )


def omitted_amounts_in_file(file_bytes: bytes) -> Counter[str]:
    """Return `omitted_amounts_by_project` for a canonical file, which is parsed only if it may have such amounts."""
    return (
        omitted_amounts_by_project(content_from_file(file_bytes)) if may_have_omitted_amounts(file_bytes) else Counter()
    )


def may_have_omitted_amounts(file_bytes: bytes) -> bool:
    """Return whether a canonical file, or a part of one, may have an amount that no sum includes."""
    if _STATED_TOTAL_KEY.encode() in file_bytes:
        return True
    return b'"typed":[' in file_bytes and any(marker.encode() in file_bytes for marker in OMITTED_AMOUNT_MARKERS)


def money_by_set(content: Content) -> list[tuple[str | None, int]]:
    """Return each project set's name and satang. The projects outside any set follow under the name None."""
    ungrouped = [sum(content.money(project.uid).values()) for project in content.parts(None, Project)]
    sets = [
        (project_set.body.name, sum(content.money(project_set.uid).values()))
        for project_set in content.every(ProjectSet)
    ]
    return [*sets, *([(None, sum(ungrouped))] if ungrouped else [])]


def money_by_issues(content: Content, label_unmatched: Callable[[str], str]) -> list[tuple[str | None, int]]:
    """Return the satang by issue; a project that serves several counts once, under all their names together.

    `label_unmatched` returns the label for a typed name that matches no issue of the plan.
    """
    sums: Counter[str] = Counter()
    for project in content.every(Project):
        names = {
            label_unmatched(issue) if isinstance(issue, str) else item_label(content, issue)
            for issue in issues_of(content, project)
        }
        sums[" + ".join(sorted(names - {""}))] += sum(content.money(project.uid).values())
    positions = {issue.label: position for position, issue in enumerate(numbered_issues(content).values())}
    ordered = sorted(sums, key=lambda name: (not name, positions.get(name, len(positions))))
    return [(name or None, sums[name]) for name in ordered]


def money_by_source(content: Content) -> list[tuple[str | None, int]]:
    """Return the requested satang by funding source, the largest first. Amounts without a source come last, as None."""
    sums: Counter[str] = Counter()
    for activity in content.every(Activity):
        for amount in requested_amounts([activity]):
            sums[stated_source(content.frame, activity, amount).strip()] += amount.satang
    return [(name or None, satang) for name, satang in sorted(sums.most_common(), key=lambda pair: not pair[0])]
