"""Saves the cells edited in the project grid, merged cell by cell with what colleagues have saved meanwhile."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Callable, Iterator, Sequence
from dataclasses import dataclass, replace
from enum import Enum, auto
from functools import cache
from typing import TYPE_CHECKING, Final, cast

from saanphaen.workflows.core.money import SATANG_PER_BAHT, is_implausible
from saanphaen.workflows.core.typed_values.numbers import parse_baht
from saanphaen.workflows.imports.readers.values.amounts import is_blank_cell
from saanphaen.workflows.plans.content.objects.codec import clean_content_text
from saanphaen.workflows.plans.content.objects.kinds import Activity, Body, Project
from saanphaen.workflows.plans.content.objects.lead_offices import (
    office_name,
    project_lead_offices,
    reassign_lead_offices,
)
from saanphaen.workflows.plans.content.objects.merging import years_conflict
from saanphaen.workflows.plans.content.objects.name_matching import OfficeAndAreaMatcher
from saanphaen.workflows.plans.content.objects.tree import Content, Item
from saanphaen.workflows.plans.content.objects.values import YEARS, Money, Party
from saanphaen.workflows.plans.content.projects.amounts import (
    Activities,
    apportion,
    requested_amounts,
    requested_total,
    with_stated_total,
    with_totals,
)
from saanphaen.workflows.plans.content.projects.batches import ProjectBatch, SavedStep
from saanphaen.workflows.plans.content.storage.working_copy import new_uid

if TYPE_CHECKING:
    from saanphaen.engine import UnitOfWork

OFFICE: Final = "office"
_YEARS: Final = {str(year): year for year in YEARS}


class CellProblem(Enum):
    """Why a cell cannot be saved."""

    NOT_AN_AMOUNT = auto()
    NOT_AN_OFFICE = auto()
    CONFLICT = auto()
    WHICH_ACTIVITY = auto()  # The project has several activities, and none has money in that year.
    SUM_DIFFERS = auto()  # The project and its activities were both edited, and their sums differ.
    UNAVAILABLE = auto()  # The row was removed, or this office may not edit the cell.


@dataclass(frozen=True, slots=True)
class CellEdit:
    """One edited cell of a project or an activity."""

    uid: str
    column: str  # `OFFICE` or a year
    base: str  # what the page showed
    text: str


def grid_cells(content: Content, item: Item[Body]) -> dict[str, int | str]:
    """Return the filled cells of a project or an activity. A year without an amount shows its unreadable text."""
    is_project = isinstance(item.body, Project)
    activities = content.parts(item.uid, Activity) if is_project else [cast("Item[Activity]", item)]
    typed_entries = (entry for part in (item, *activities) for entry in part.body.typed)
    cells: dict[str, int | str] = {}
    for entry in typed_entries:
        column = entry.field.removeprefix("money.")
        if column in _YEARS:
            cells[column] = " ".join(entry.text.split())
    cells.update((str(year), satang) for year, satang in content.money(item.uid).items())
    if isinstance(item.body, Project):
        cells[OFFICE] = "\n".join(map(office_name, project_lead_offices(item.body, activities)))
    return cells


def implausible_amount(edit: CellEdit) -> tuple[int, int | None] | None:
    """Return the typed and the earlier amount of a cell, if the typed one is implausible."""
    if edit.column not in _YEARS:
        return None
    typed = _parse_cell(edit.column, edit.text)
    base = _parse_cell(edit.column, edit.base)
    earlier = base if isinstance(base, int) else None
    return (typed, earlier) if isinstance(typed, int) and is_implausible(typed, earlier) else None


def save_cells(
    uow: UnitOfWork, plan_key: str, edits: Sequence[CellEdit]
) -> SavedStep | dict[CellEdit, CellProblem] | None:
    """Save all edits, or save none and return the problems. Return None if nothing differs.

    The edits include the unchanged cells of edited rows, which show whether a colleague has moved money between years.
    """
    batch = ProjectBatch(uow, plan_key)
    content = batch.content
    problems: dict[CellEdit, CellProblem] = {}
    by_project: defaultdict[str, list[CellEdit]] = defaultdict(list)
    for edit in edits:
        base = _parse_cell(edit.column, edit.base)
        edited = _parse_cell(edit.column, edit.text)
        if base == edited:
            continue
        if (project := _find_editable_project(batch, edit)) is None:
            problems[edit] = CellProblem.UNAVAILABLE
            continue
        stored = _parse_cell(edit.column, grid_cells(content, content.items[edit.uid]).get(edit.column, ""))
        if stored == base:
            by_project[project].append(edit)
        elif stored != edited:
            problems[edit] = CellProblem.CONFLICT
    load_matcher = cache(lambda: OfficeAndAreaMatcher.of(uow.session, content.frame.unit))
    items: list[Item[Body]] = []
    for uid, project_edits in by_project.items():
        draft = _ProjectDraft(cast("Item[Project]", content.items[uid]), content.parts(uid, Activity))
        draft.move_merged_money(project_edits)
        for edit in sorted(project_edits, key=lambda cell_edit: cell_edit.uid in by_project):  # activities first
            problem = draft.set_office(edit, load_matcher) if edit.column == OFFICE else draft.set_amount(edit)
            if problem:
                problems[edit] = problem
        items += draft.items()
    problems |= dict.fromkeys(_find_year_conflicts(batch, edits), CellProblem.CONFLICT)
    return problems or batch.write(items)


def _find_year_conflicts(batch: ProjectBatch, edits: Sequence[CellEdit]) -> Iterator[CellEdit]:
    """Yield the cells that differ from the stored plan, for each row that cannot be merged by year."""
    rows: defaultdict[str, dict[str, CellEdit]] = defaultdict(dict)
    for edit in edits:
        if edit.column in _YEARS and _find_editable_project(batch, edit):
            rows[edit.uid][edit.column] = edit
    for uid, row in rows.items():
        stored = grid_cells(batch.content, batch.content.items[uid])
        theirs = {year: _parse_cell(year, cell) for year, cell in stored.items() if year in _YEARS}
        yours = {year: _parse_cell(year, edit.text) for year, edit in row.items()}
        if years_conflict({year: _parse_cell(year, edit.base) for year, edit in row.items()}, yours, theirs):
            differing = (year for year in sorted(yours | theirs) if yours.get(year) != theirs.get(year))
            yield from (row.get(year, CellEdit(uid, year, "", "")) for year in differing)


def _find_editable_project(batch: ProjectBatch, edit: CellEdit) -> str | None:
    """Return the uid of the cell's project, or None if the actor may not edit the cell."""
    item = batch.content.items.get(edit.uid)
    if item is None:
        return None
    if isinstance(item.body, Project):
        return item.uid if edit.column in _YEARS or (edit.column == OFFICE and batch.share is None) else None
    return item.parent if isinstance(item.body, Activity) and edit.column in _YEARS else None


def _parse_cell(column: str, cell: int | str) -> int | str | None:
    """Return a cell's amount in satang, its cleaned text if it is no amount, or None if it is empty."""
    if isinstance(cell, int):
        return cell
    text = "\n".join(" ".join(line.split()) for line in clean_content_text(cell).splitlines() if line.strip())
    if not text or is_blank_cell(text):
        return None
    satang = None if column == OFFICE else parse_baht(text)
    return text if satang is None else satang


class _ProjectDraft:
    """A project with its activities while edits are applied to it."""

    def __init__(self, project: Item[Project], activities: Activities) -> None:
        self._project = project
        self._body = project.body
        self._before = activities
        self._activities = {activity.uid: activity for activity in activities}
        self._edited_years: set[int] = set()

    def items(self) -> list[Item[Body]]:
        activities = list(self._activities.values())
        return [replace(self._project, body=with_stated_total(self._body, self._before, activities)), *activities]

    def set_office(self, edit: CellEdit, load_matcher: Callable[[], OfficeAndAreaMatcher]) -> CellProblem | None:
        names = dict.fromkeys(str(_parse_cell(OFFICE, edit.text) or "").splitlines())
        if any(parse_baht(name, signed=True) is not None for name in names):
            return CellProblem.NOT_AN_OFFICE
        leads_by_name = {office_name(lead): lead for lead in project_lead_offices(self._body, self._before)}
        leads = [leads_by_name.get(name) or Party(name=name, unit=load_matcher().office(name)) for name in names]
        self._body, activities = reassign_lead_offices(self._body, list(self._activities.values()), leads)
        self._activities = {activity.uid: activity for activity in activities}
        return None

    def move_merged_money(self, edits: Sequence[CellEdit]) -> None:
        """Keep each offer's share when a project's row lowers some years and raises others.

        The activities that lose money in the lowered years get it back in the raised ones.
        """
        offers = {activity.derived_from.offer if activity.derived_from else "" for activity in self._before}
        if len(offers) < 2 or any(edit.uid != self._project.uid for edit in edits):  # noqa: PLR2004 - several origins
            return
        cells = {_YEARS[edit.column]: _parse_cell(edit.column, edit.text) for edit in edits if edit.column in _YEARS}
        changes = {
            year: (total or 0) - requested_total(self._before, year)
            for year, total in sorted(cells.items())
            if not isinstance(total, str)
        }
        amounts = (*changes.values(), *(amount.satang for amount in requested_amounts(self._before)))
        step = 1 if any(satang % SATANG_PER_BAHT for satang in amounts) else SATANG_PER_BAHT
        lowered = {year: requested_total(self._before, year) + change for year, change in changes.items() if change < 0}
        losses = [
            requested_total([old]) - requested_total([new])
            for old, new in zip(self._before, with_totals(self._before, lowered, step), strict=True)
        ]
        for year, change in changes.items():
            if change <= 0 or not any(losses):
                continue
            gains = apportion(min(change, sum(losses)), losses, step)
            losses = [loss - gain for loss, gain in zip(losses, gains, strict=True)]
            for activity, gain in zip(list(self._activities.values()), gains, strict=True):
                if gain:
                    funded = activity if requested_amounts([activity], year) else self._with_year(activity, year)
                    (raised,) = with_totals([funded], {year: requested_total([funded], year) + gain}, step)
                    self._activities[activity.uid] = raised

    def set_amount(self, edit: CellEdit) -> CellProblem | None:
        """Set one year's amount. A project's activities share it in their current proportions for that year.

        If none of several activities has money in that year, the user must enter the amount in an activity's row.
        """
        year = _YEARS[edit.column]
        total = _parse_cell(edit.column, edit.text)
        if isinstance(total, str):
            return CellProblem.NOT_AN_AMOUNT
        is_project = edit.uid == self._project.uid
        targets = list(self._activities.values()) if is_project else [self._activities[edit.uid]]
        if is_project and year in self._edited_years:
            return None if requested_total(targets, year) == (total or 0) else CellProblem.SUM_DIFFERS
        if total and len(targets) > 1 and not requested_total(targets, year):
            return CellProblem.WHICH_ACTIVITY
        amounts = requested_amounts(targets, year)
        field = f"money.{year}"
        if not amounts or len(targets) == 1:  # the new amount replaces any unreadable text
            targets = [replace(activity, body=activity.body.with_typed_text(field, "")) for activity in targets]
        if not amounts and total is not None:
            targets[:1] = [self._with_year(targets[0] if targets else None, year)]
        is_whole_baht = not any(
            satang % SATANG_PER_BAHT for satang in (total or 0, *(amount.satang for amount in amounts))
        )
        self._activities.update(
            (activity.uid, activity)
            for activity in with_totals(targets, {year: total}, SATANG_PER_BAHT if is_whole_baht else 1)
        )
        self._body = self._body.with_typed_text(field, "")
        self._edited_years.add(year)
        return None

    def _with_year(self, activity: Item[Activity] | None, year: int) -> Item[Activity]:
        """Add an amount of zero with the source and expense category that the activity had before the edits."""
        activity = activity or Item(uid=new_uid(), parent=self._project.uid, body=Activity(name=self._body.name))
        # Until there is an amount, the source and expense category are kept as typed text.
        typed = {entry.field: entry.text for entry in (*self._body.typed, *activity.body.typed)}
        body = activity.body
        if other_amounts := requested_amounts(
            [activity, *(original for original in self._before if original.uid == activity.uid)]
        ):
            new_amount = replace(other_amounts[0], year=year, satang=0)
        else:
            new_amount = Money(year=year, satang=0, source=typed.get("source", ""), expense=typed.get("expense", ""))
            self._body = self._body.with_typed_text("source", "")
            body = body.with_typed_text("source", "").with_typed_text("expense", "")
        return replace(
            activity, body=replace(body, money=tuple(sorted((*body.money, new_amount), key=lambda amount: amount.year)))
        )
