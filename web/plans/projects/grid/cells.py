"""Converts between form fields and the cells of the grid, which is the editable table of projects.

The field `cell:UID:COLUMN` has its original text in `base:UID:COLUMN`, so that concurrent edits are detected.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from typing import Final, NamedTuple

from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l

from saanphaen.web.core.forms.confirm_questions import GO_BACK
from saanphaen.web.core.inputs import Action, Button, ByKey
from saanphaen.web.core.task_forms.bound_form import FormError
from saanphaen.web.core.text.value_messages import INVALID_AMOUNT
from saanphaen.web.plans.projects.grid.listing import GridQuery
from saanphaen.workflows.core.money import format_baht
from saanphaen.workflows.core.names.short_names import short_names
from saanphaen.workflows.plans.content.objects.kinds import Activity, Body
from saanphaen.workflows.plans.content.objects.tree import Content, Item
from saanphaen.workflows.plans.content.objects.values import YEARS
from saanphaen.workflows.plans.content.projects.budget_totals import project_budget
from saanphaen.workflows.plans.content.projects.cell_edits import OFFICE, CellEdit, CellProblem, grid_cells

NAME_LENGTH: Final = 52  # A name of this many characters fits two lines of the first column.
_MESSAGES: Final = {
    CellProblem.NOT_AN_AMOUNT: _l("Invalid amount"),
    CellProblem.NOT_AN_OFFICE: _l("Enter the name of an office, not an amount."),
    CellProblem.WHICH_ACTIVITY: _l("Enter this amount in one of the activities below."),
    CellProblem.SUM_DIFFERS: _l("The activities below add up to a different amount."),
    CellProblem.UNAVAILABLE: _l("This row was removed, or you can no longer edit it."),
}


class SubmittedGrid(Action):
    """The grid's cells with their original texts, by `UID:COLUMN`."""

    texts = ByKey("cell:")
    bases = ByKey("base:")
    goes_back = Button(name=GO_BACK)


class GridCell(NamedTuple):
    """One cell as the page shows it."""

    key: str
    base: str
    text: str
    error: str


class GridRow(NamedTuple):
    """The grid's row for a project or an activity."""

    uid: str
    name: str
    office: GridCell
    years: Sequence[GridCell]
    total: str
    without_year: int  # the stated total in satang, if no year has an amount


@dataclass(frozen=True, slots=True)
class Refused:
    """The edits and errors of a rejected form, which the grid shows again."""

    edits: Sequence[CellEdit] = ()
    problems: Mapping[CellEdit, CellProblem] = field(default_factory=dict)
    bulk_error: FormError | None = None


def submitted_edits() -> list[CellEdit]:
    """Return all submitted cells of the rows in which a text differs from the original."""
    edits = []
    grid = SubmittedGrid()
    bases = grid.bases
    for key, text in grid.texts.items():
        uid, _colon, column = key.rpartition(":")
        edits.append(CellEdit(uid, column, bases.get(key, ""), text))
    edited = {edit.uid for edit in edits if edit.text != edit.base}
    return [edit for edit in edits if edit.uid in edited]


class ProjectGrid:
    """The stored cells, overlaid with the edits of a refused form."""

    def __init__(self, content: Content, years: Sequence[int], refused: Refused) -> None:
        self._content = content
        self._refused = refused
        edits = [*(edit for edit in refused.edits if edit.text != edit.base), *refused.problems]
        self._edits = {(edit.uid, edit.column): edit for edit in edits}
        columns = {edit.column for edit in edits}
        self.years = sorted({*years, *(year for year in YEARS if columns and str(year) in columns)})
        edited = [content.items[edit.uid] for edit in refused.edits if edit.uid in content.items]
        parents = {
            content_object.parent or "" for content_object in edited if isinstance(content_object.body, Activity)
        }
        self.edited = parents | {content_object.uid for content_object in edited}
        self._expanded = parents | {
            edit.uid for edit, problem in refused.problems.items() if problem is CellProblem.WHICH_ACTIVITY
        }

    def rows(self, uid: str) -> list[GridRow]:
        """Return a project's row, followed by those of its activities if they are shown."""
        is_expanded = GridQuery().activities or uid in self._expanded
        activities = self._content.parts(uid, Activity) if is_expanded else ()
        return [self._row(self._content.items[uid]), *map(self._row, activities)]

    def errors(self) -> list[FormError]:
        """Return the errors. Each quotes the entered text, because a removed row can no longer show it.

        Only the first invalid amount explains the format.
        """
        errors = [self._refused.bulk_error] if self._refused.bulk_error else []
        problems = self._refused.problems
        names = short_names((self._content.items[uid].body.name for uid in self.edited if uid), NAME_LENGTH)
        explained = next((edit for edit in problems if problems[edit] is CellProblem.NOT_AN_AMOUNT), None)
        for edit, problem in problems.items():
            if problem is CellProblem.UNAVAILABLE or (item := self._content.items.get(edit.uid)) is None:
                errors.append(FormError("project-grid", f"“{edit.text}”: {_MESSAGES[CellProblem.UNAVAILABLE]}"))
            else:
                cell = self._cell(edit.uid, edit.column, grid_cells(self._content, item))
                message = INVALID_AMOUNT if edit == explained else cell.error
                errors.append(
                    FormError(f"cell:{cell.key}", f"{names[item.body.name]}, “{edit.text or '-'}”: {message}")
                )
        return errors

    def _row(self, item: Item[Body]) -> GridRow:
        stored = grid_cells(self._content, item)
        amounts = [cell_value for cell_value in stored.values() if isinstance(cell_value, int)]
        office, *years = (self._cell(item.uid, str(column), stored) for column in (OFFICE, *self.years))
        total = format_baht(sum(amounts)) if amounts else ""
        has_entries = any(value for column, value in stored.items() if column != OFFICE)
        without_year = 0 if has_entries else project_budget(self._content, item.uid)
        return GridRow(item.uid, item.body.name, office, years, total, without_year)

    def _cell(self, uid: str, column: str, stored: Mapping[str, int | str]) -> GridCell:
        key = f"{uid}:{column}"
        value = stored.get(column, "")
        stored_text = format_baht(value) if isinstance(value, int) else value
        if (edit := self._edits.get((uid, column))) is None:
            return GridCell(key, stored_text, stored_text, "")
        problem = self._refused.problems.get(edit)
        if problem is CellProblem.CONFLICT:
            message = _(
                "A colleague has changed this to “%(value)s”. Save again to replace it.", value=stored_text or "-"
            )
            return GridCell(key, stored_text, edit.text, message)
        return GridCell(key, edit.base, edit.text, str(_MESSAGES[problem]) if problem else "")
