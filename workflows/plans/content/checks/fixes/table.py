"""Builds the table of a bulk fix: a row for each affected item, and a cell for each value to enter.

A finding is a problem that an automatic check found in a plan, and `Gap` is its kind. One table holds the findings of
one cause, which are all fixed in the same way. Yearly fields have names such as `money.2028`.
"""

from __future__ import annotations

import hashlib
from collections.abc import Callable, Iterable, Iterator, Mapping
from dataclasses import dataclass
from functools import cache, partial
from typing import Final

from sqlalchemy.orm import Session

from saanphaen.workflows.core.fiscal_years import to_buddhist_year
from saanphaen.workflows.core.money import to_baht
from saanphaen.workflows.core.numbers import format_number
from saanphaen.workflows.plans.content.checks.findings import ContentFinding, Gap, misplaced_guidelines
from saanphaen.workflows.plans.content.checks.fixes import edits
from saanphaen.workflows.plans.content.checks.fixes.edits import Editor, FixAction
from saanphaen.workflows.plans.content.checks.indicator_targets import surpassed_targets
from saanphaen.workflows.plans.content.editing.name_resolution import match_candidates
from saanphaen.workflows.plans.content.objects.issue_numbers import item_label
from saanphaen.workflows.plans.content.objects.kinds import BODIES, Activity, Indicator, Project
from saanphaen.workflows.plans.content.objects.name_matching import is_link_target
from saanphaen.workflows.plans.content.objects.tree import Content
from saanphaen.workflows.plans.content.objects.unmatched_names import OFFICE_FIELD, PLACE_FIELD
from saanphaen.workflows.plans.content.objects.values import Kind, Likeness, Stage

CORRECTION = "correction"
DISMISSAL = "dismissal"
# how two similar projects are related
LIKENESS = "likeness"
"""The columns that are not a field of the item."""
_MISSING_LINKS: Final = {
    Gap.NEED_WITHOUT_ISSUE: Kind.ISSUE,
    Gap.ISSUE_WITHOUT_NEED: Kind.NEED,
    Gap.PROJECT_WITHOUT_ISSUE: Kind.ISSUE,
    Gap.PROJECT_WITHOUT_GUIDELINE: Kind.GUIDELINE,
    Gap.PROJECT_WITHOUT_INDICATOR: Kind.INDICATOR,
}
_MISSING_PARTS: Final = {
    Gap.ISSUE_WITHOUT_GUIDELINE: Kind.GUIDELINE,
    Gap.ISSUE_WITHOUT_INDICATOR: Kind.INDICATOR,
    Gap.PROJECT_WITHOUT_ACTIVITY: Kind.ACTIVITY,
}
_GAPS_WITHOUT_PROJECT: Final = (Gap.GUIDELINE_WITHOUT_PROJECT, Gap.INDICATOR_WITHOUT_PROJECT)
_GAPS_FIXED_BY_NUMBER: Final = (Gap.UNREADABLE, Gap.SMALL_AMOUNT, Gap.NO_BASELINE, Gap.NO_TARGET, Gap.TARGET_GOES_BACK)


@dataclass(frozen=True, slots=True)
class FixCell:
    """One value to enter, and the edit that applies it."""

    column: str
    edit: Callable[[Editor, str], None]
    choices: Mapping[str, str] | None = None  # names by value; actions, years and likenesses have an empty name
    current_value: str = ""  # the value that the edit overwrites, unless the finding quotes it


@dataclass(frozen=True, slots=True)
class FixRow:
    """One item with its findings. Without cells, it can be fixed only on its own page."""

    key: str
    findings: list[ContentFinding]
    cells: dict[str, FixCell]

    @property
    def version(self) -> str:
        """A digest that changes with the findings and the values to overwrite, but not with unrelated edits."""
        findings = [(finding.key, finding.computed) for finding in self.findings]
        present_values = [(column, cell.current_value) for column, cell in self.cells.items()]
        state = (findings, present_values)
        return hashlib.sha256(ascii(state).encode()).hexdigest()[:12]


class FixTableBuilder:
    """Builds the tables for one state of a plan's content."""

    def __init__(self, session: Session, content: Content) -> None:
        self._content = content
        self._register_choices = cache(partial(match_candidates, session, content))
        self._item_choices = cache(self._names_of)

    def rows(self, findings: Iterable[ContentFinding]) -> list[FixRow]:
        """Return the rows for the findings of one cause."""
        rows: dict[str, FixRow] = {}
        for finding in findings:
            key = finding.key if finding.other or finding.code is Gap.UNMATCHED else finding.uid
            row = rows.setdefault(key, FixRow(key, [], {}))
            row.findings.append(finding)
            row.cells.update((str(cell.column), cell) for cell in self.cells(finding))
        return list(rows.values())

    def cells(self, finding: ContentFinding) -> list[FixCell]:
        """Return the values that repair a finding, except choices without any option."""
        groups = (
            self._text_cells,
            self._link_cells,
            self._location_cells,
            self._figure_cells,
            self._year_cells,
            self._answer_cells,
        )
        return [cell for group in groups for cell in group(finding) if cell.choices is None or cell.choices]

    def _text_cells(self, finding: ContentFinding) -> Iterator[FixCell]:
        if finding.code in {Gap.NO_NAME, Gap.NO_SOURCE, Gap.BRIEF_INCOMPLETE}:
            for field in finding.text.split() or [finding.field]:
                yield FixCell(field, partial(edits.set_text, field))
        elif kind := _MISSING_PARTS.get(finding.code):
            yield FixCell(kind, partial(edits.add_part, kind))

    def _link_cells(self, finding: ContentFinding) -> Iterator[FixCell]:
        content = self._content
        item = self._content.items[finding.uid]
        if kind := _MISSING_LINKS.get(finding.code):
            yield FixCell(kind, partial(edits.set_link, frozenset()), self._item_choices(kind))
        elif finding.code is Gap.SET_WITHOUT_PROJECT:
            sets = {project_set.uid for project_set in content.every(BODIES[Kind.PROJECT_SET])}
            ungrouped_projects = {
                uid: name
                for uid, name in self._item_choices(Kind.PROJECT).items()
                if content.items[uid].parent not in sets
            }
            yield FixCell(Kind.PROJECT, edits.assign_project, ungrouped_projects)
        elif finding.code in _GAPS_WITHOUT_PROJECT:
            yield FixCell(Kind.PROJECT, edits.assign_project, self._item_choices(Kind.PROJECT))
        elif finding.code is Gap.LINK_BROKEN:
            kind = Kind(finding.field)
            linked = (link.uid for link in item.body.links if link.kind is kind and link.uid)
            broken = frozenset(uid for uid in linked if uid not in content.items)
            yield FixCell(kind, partial(edits.set_link, broken), _options(FixAction.REMOVE) | self._item_choices(kind))
        elif finding.code is Gap.GUIDELINE_OF_OTHER_ISSUE:
            issues = {
                link.uid
                for part in content.with_parts_and_set(item)
                for link in part.body.links
                if link.kind is Kind.ISSUE
            }
            guidelines = {
                uid: name
                for uid, name in self._item_choices(Kind.GUIDELINE).items()
                if content.items[uid].parent in issues
            }
            edit = partial(edits.reconcile_issue, frozenset(misplaced_guidelines(content, item)))
            current_issues = ", ".join(name for uid, name in self._item_choices(Kind.ISSUE).items() if uid in issues)
            related_links = (
                link for part in content.with_parts_and_set(item) if part.uid != item.uid for link in part.body.links
            )
            # An issue that the project's set or parts link to cannot be changed through the project's own links.
            is_inherited = any(link.kind is Kind.ISSUE for link in related_links)
            yield FixCell(
                CORRECTION,
                edit,
                guidelines if is_inherited else _options(FixAction.FOLLOW_GUIDELINE) | guidelines,
                current_issues,
            )

    def _location_cells(self, finding: ContentFinding) -> Iterator[FixCell]:
        if finding.code in {Gap.NO_PLACE, Gap.ONE_PROVINCE}:
            yield FixCell(PLACE_FIELD, edits.add_place, self._register_choices(PLACE_FIELD))
        elif finding.code is Gap.NO_OFFICE:
            yield FixCell(
                OFFICE_FIELD,
                partial(edits.set_office, self._register_choices(OFFICE_FIELD)),
                self._register_choices(OFFICE_FIELD),
            )
        elif finding.code is Gap.POINT_SWAPPED and isinstance(
            self._content.items[finding.uid].body, Project | Activity
        ):
            yield FixCell(CORRECTION, edits.swap_coordinates, _options(FixAction.SWAP))

    def _figure_cells(self, finding: ContentFinding) -> Iterator[FixCell]:
        content = self._content
        uid = finding.uid
        if finding.code in _GAPS_FIXED_BY_NUMBER:
            yield from self._number_cells(uid, finding.field)
        elif finding.code is Gap.NO_MONEY:
            yield from (cell for year in content.frame.years for cell in self._number_cells(uid, f"money.{year}"))
        elif finding.code is Gap.TARGET_SURPASSED and isinstance(body := content.items[uid].body, Indicator):
            for year, target in surpassed_targets(body).items():
                yield FixCell(
                    f"targets.{year}", partial(edits.set_figure, f"targets.{year}"), current_value=f"{target:,f}"
                )
        elif finding.difference is not None:
            money = content.money(uid)
            years = [year for year in content.frame.years if self._has_single_budget_line(uid, year)]
            choices = _options(*(year for year in years if money.get(year, 0) + finding.difference >= 0))
            if finding.computed:
                choices = _options(FixAction.USE_SUM) | choices
            elif len(years) == len(content.frame.years):
                choices |= _options(FixAction.SPREAD)
            yield FixCell(CORRECTION, partial(edits.reconcile_total, finding.difference), choices)

    def _number_cells(self, uid: str, field: str) -> Iterator[FixCell]:
        body = self._content.items[uid].body
        name, _, year = field.partition(".")
        if isinstance(body, Indicator):
            if name in {"targets", "values"}:
                yield FixCell(field, partial(edits.set_figure, field))
            elif name == "baseline":
                yield FixCell(field, edits.set_baseline)
            elif name == "baseline_year" and body.baseline:
                yield FixCell(field, partial(edits.set_year, field))
        elif name == "money" and self._has_single_budget_line(uid, int(year)):
            yield FixCell(field, partial(edits.set_amount, int(year)))
        elif isinstance(body, Project) and name in {"total", "first_year", "last_year"}:
            yield FixCell(field, edits.set_total if name == "total" else partial(edits.set_year, field))

    def _year_cells(self, finding: ContentFinding) -> Iterator[FixCell]:
        body = self._content.items[finding.uid].body
        name, _, year = finding.field.partition(".")
        if finding.code is Gap.PERIOD_REVERSED:
            yield FixCell(CORRECTION, edits.swap_period, _options(FixAction.SWAP))
        elif finding.code is Gap.YEAR_OUTSIDE and name == "money":
            choices = _options(*self._content.frame.years, FixAction.REMOVE)
            baht = to_baht(self._content.money(finding.uid)[int(year)])
            yield FixCell(finding.field, partial(edits.move_amounts, int(year)), choices, format_number(baht))
        elif finding.code is Gap.YEAR_OUTSIDE and isinstance(body, Indicator):
            current_target = "".join(f"{yearly.target or 0:,f}" for yearly in body.values if yearly.year == int(year))
            yield FixCell(
                finding.field, partial(edits.remove_target, finding.field), _options(FixAction.REMOVE), current_target
            )
        elif finding.code is Gap.YEAR_OUTSIDE and isinstance(body, Project) and body.last_year:
            yield FixCell(name, partial(edits.set_year, name), current_value=str(to_buddhist_year(body.last_year)))

    def _answer_cells(self, finding: ContentFinding) -> Iterator[FixCell]:
        """Yield a cell that classifies two similar projects or dismisses the finding.

        Only what writers cannot edit may be dismissed: the registers of offices and areas, and a province's offer of a
        project to its cluster.
        """
        if finding.answer is not None:
            return
        if finding.other:
            yield FixCell(LIKENESS, partial(edits.classify_pair, finding), _options(*Likeness))
        elif finding.code is Gap.LEFT_OF_OFFER or (
            finding.code is Gap.UNMATCHED and finding.field in {OFFICE_FIELD, PLACE_FIELD}
        ):
            yield FixCell(DISMISSAL, partial(edits.dismiss, finding))

    def _has_single_budget_line(self, uid: str, year: int) -> bool:
        """Return whether a year's amount has one place to go, rather than several activities or funding sources."""
        activities = [part.body for part in self._content.subtree(uid) if isinstance(part.body, Activity)]
        amounts = sum(
            (amount.year, amount.stage) == (year, Stage.ASKED) for body in activities for amount in body.money
        )
        return len(activities) <= 1 and amounts <= 1

    def _names_of(self, kind: Kind) -> dict[str, str]:
        items = (item for item in self._content.every(BODIES[kind]) if is_link_target(self._content, item))
        return {item.uid: item_label(self._content, item) for item in items if item.body.name.strip()}


def _options(*values: str | int) -> dict[str, str]:
    return dict.fromkeys(map(str, values), "")
