"""The page on which a decision is edited: its table in people's words, what the check says at each cell, and a try."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass
from typing import Final

from flask import abort, render_template
from flask_babel import gettext as _

from engine import DecisionGrids, DeploymentRejected, Draft, DraftState, Grid, GridColumn, GridRule
from web.core.composition import Reading
from web.processes.drafts.file_pages import Files, origin
from web.processes.editor.decisions.concurrent_edits import began_of
from web.processes.editor.decisions.submitted_grid import TYPES, Typed, cell_name, mark_of, otherwise_name
from web.processes.editor.decisions.try_out import Question, Tried, questions_of, try_table
from web.processes.editor.views import changed_by
from web.processes.text.diagrams import used_at
from web.processes.text.expressions.known_values import Known, known_in
from web.processes.text.findings import ToldProblem, told_all
from web.processes.text.tables.analysis import remarks_on
from web.processes.text.tables.cells import NO_WORDS, TEXT, YES_NO, allowed_texts, heading_of, shown_cell, words_of
from web.processes.text.tables.legend import Legend, legend_of

REMARK: Final = "remark"
_MOST_OFFERED: Final = 100
_NARROW: Final = 6
_WIDE: Final = 18
"""Characters of a cell."""


@dataclass(frozen=True, slots=True)
class Cell:
    """A cell as it stands in the grid; `theirs` is what somebody else has put there meanwhile."""

    name: str
    label: str
    value: str
    theirs: str | None = None
    problems: Sequence[ToldProblem] = ()


@dataclass(frozen=True, slots=True)
class Row:
    """A rule as it stands in the grid."""

    id: str
    number: int
    cells: Sequence[Cell]
    problems: Sequence[ToldProblem]
    is_matched: bool


@dataclass(frozen=True, slots=True)
class TablePage:
    """A decision of a draft that is a table."""

    read: Reading
    draft: Draft
    file: str
    grid: Grid
    steps: Sequence[str]  # that make it
    others: Sequence[str]  # in the same file, which no grid shows
    known: Known
    problems: Mapping[tuple[str, str], Sequence[ToldProblem]]  # by rule and column
    typed: Typed | None = None  # what could not be kept
    tried: Tried | None = None
    questions: Sequence[Question] = ()
    clashes: frozenset[str] | None = None  # the inputs that somebody else changed, too, where that is known

    @property
    def editable(self) -> bool:
        """Tell whether the draft can be changed."""
        return self.draft.state is DraftState.EDITING

    @property
    def mark(self) -> str:
        """What tells later whether the table is still as it is shown."""
        return mark_of(self.grid, self.known)

    @property
    def began(self) -> str:
        """What tells later which inputs were touched."""
        return began_of(self.grid, self.known)

    def said(self, name: str, shown: str) -> str:
        """Return what an input holds: what could not be kept, else what the table says."""
        return shown if self.typed is None else self.typed.get(name, shown).strip()

    @property
    def changed_by(self) -> str:
        """Who has changed the draft last."""
        return changed_by(self.read, self.draft)

    @property
    def can_undo(self) -> bool:
        """Tell whether the latest change of the draft can be undone."""
        return self.editable and self.read.drafts.can_undo(self.draft.id)

    @property
    def columns(self) -> list[GridColumn]:
        """The inputs, then the outputs."""
        return [*self.grid.inputs, *self.grid.outputs]

    @property
    def rows(self) -> list[Row]:
        """The rules as they are shown."""
        matched = self.tried.matched if self.tried is not None else frozenset()
        return [
            Row(
                rule.id,
                number,
                list(self._cells(rule, number)),
                self.problems.get((rule.id, ""), ()),
                rule.id in matched,
            )
            for number, rule in enumerate(self.grid.rules, start=1)
        ]

    @property
    def widths(self) -> list[str]:
        """How wide each column is for what stands in it, that of the remarks last: `narrow`, `wide`, else as usual."""
        rows = [[len(cell.value) for cell in row.cells] for row in self.rows]
        longest = [max(lengths) for lengths in zip(*rows, strict=True)]
        return ["wide" if most > _WIDE else "narrow" if most <= _NARROW else "" for most in longest]

    @property
    def otherwise(self) -> list[Cell]:
        """What comes of the table when no rule fits."""
        return [
            self._shown(otherwise_name(column.id), column, column.otherwise, str(_("When no rule matches")), ())
            for column in self.grid.outputs
        ]

    @property
    def offered(self) -> dict[str, list[str]]:
        """What can be picked in the cells of a column, by its id: the choices of its value, else what stands there."""
        found = {column.id: list(words_of(column, self.known).values()) for column in self.grid.inputs}
        for place, column in enumerate(self.grid.outputs):
            written = [shown_cell(rule.outputs[place], TEXT, is_test=False) for rule in self.grid.rules]
            cells = allowed_texts(column) or written
            found[column.id] = list(dict.fromkeys(filter(None, cells)))[:_MOST_OFFERED] if column.type == TEXT else []
        truth = [str(_("yes")), str(_("no"))]
        return found | {column.id: truth for column in self.columns if column.type == YES_NO}

    @property
    def legend(self) -> Legend:
        """What the codes in the table mean."""
        return legend_of(self.grid)

    @property
    def all_problems(self) -> list[tuple[str, ToldProblem]]:
        """Everything that the check says of the table, with the name of the cell where it stands, if at one."""
        return [
            (cell_name(rule, column) if rule and column else "", problem)
            for (rule, column), found in self.problems.items()
            for problem in found
        ]

    def shown(self, **more: object) -> str:
        """Return the page."""
        return render_template("processes/decision.html", page=self, types=TYPES, came=origin(), **more)

    def _cells(self, rule: GridRule, number: int) -> Iterator[Cell]:
        for side, columns in ((rule.inputs, self.grid.inputs), (rule.outputs, self.grid.outputs)):
            for place, column in enumerate(columns):
                label = _("Rule %(number)s: %(column)s", number=number, column=heading_of(column))
                text, found = side[place] if place < len(side) else "", self.problems.get((rule.id, column.id), ())
                yield self._shown(cell_name(rule.id, column.id), column, text, label, found)
        label = _("Rule %(number)s: %(column)s", number=number, column=_("Remark"))
        yield self._cell(cell_name(rule.id, REMARK), label, " ".join(rule.remark.split()), ())

    def _shown(self, name: str, column: GridColumn, text: str, label: str, found: Sequence[ToldProblem]) -> Cell:
        is_test = column in self.grid.inputs
        words = words_of(column, self.known) if is_test else NO_WORDS
        return self._cell(name, label, shown_cell(text, column.type, is_test=is_test, words=words), found)

    def _cell(self, name: str, label: str, shown: str, found: Sequence[ToldProblem]) -> Cell:
        value = self.said(name, shown)
        differs = value != shown and (self.clashes is None or name in self.clashes)
        return Cell(name, label, value, shown if differs else None, found)


def open_table_page(
    read: Reading, draft_id: int, decision: str, *, typed: Typed | None = None, tries: Typed | None = None
) -> TablePage:
    """Read a decision of a draft; 404 where there is none that is a table.

    Args:
        read: Where.
        draft_id: Of which draft.
        decision: Its id, empty for the first.
        typed: What was typed into the table and could not be kept.
        tries: What was entered to try it.
    """
    draft, files = read.drafts.get(draft_id), read.drafts.files(draft_id)
    name, grids, grid = find_table(files, decision) or abort(404)
    found: dict[tuple[str, str], list[ToldProblem]] = {}
    for problem in told_all(problem for problem in read.deployments.check_proposed(files) if problem.file == name):
        found.setdefault(grids.place_of(problem.element_id), []).append(problem)
    known = {value.name: value for value in known_in(read, draft_id).before_decision(grid.id)}
    for remark in remarks_on(grid, known):
        told = ToldProblem(
            "table_remark",
            refuses=False,
            file=name,
            element_id=remark.rule,
            place="",
            line=None,
            message=remark.message,
            remedy=remark.remedy,
        )
        found.setdefault((remark.rule, remark.column), []).append(told)
    questions = questions_of(grid, known, tries)
    return TablePage(
        read=read,
        draft=draft,
        file=name,
        grid=grid,
        steps=used_at(files, "decision").get(grid.id, ()),
        others=grids.others(),
        known=known,
        problems=found,
        typed=typed,
        tried=None if tries is None else try_table(read, draft_id, grid, questions, known),
        questions=questions,
    )


def find_table(files: Files, decision: str) -> tuple[str, DecisionGrids, Grid] | None:
    """Return the file of a decision that is a table, without an id the first."""
    for name in sorted(files):
        if name.lower().endswith(".dmn"):
            try:
                grids = DecisionGrids(files[name], name)
            except DeploymentRejected:
                continue
            for grid in grids.grids():
                if decision in ("", grid.id):
                    return name, grids, grid
    return None
