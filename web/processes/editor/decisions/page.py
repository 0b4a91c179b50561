"""The decision table editor's page, with readable cells, validation results for each cell, and a test run.

A `Grid` is a DMN decision table in a process draft, and each rule is one row. Cells are stored as FEEL expressions and
formatted for display. A test run evaluates the table with values that the user enters.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from typing import Final

from flask import abort, render_template
from flask_babel import gettext as _

from saanphaen.engine import DecisionGrids, DeploymentRejected, Draft, DraftState, Grid, GridColumn, GridRule
from saanphaen.web.core.composition import Reading
from saanphaen.web.processes.drafts.file_pages import Files, read_origin_params
from saanphaen.web.processes.editor.decisions.concurrent_edits import table_baseline
from saanphaen.web.processes.editor.decisions.submitted_grid import (
    TYPES,
    SubmittedForm,
    cell_name,
    otherwise_name,
    table_hash,
)
from saanphaen.web.processes.editor.decisions.try_out import (
    DecisionTestInput,
    DecisionTestResult,
    decision_test_inputs,
    try_table,
)
from saanphaen.web.processes.editor.views import last_editor_name
from saanphaen.web.processes.text.diagrams import step_names_by_setting
from saanphaen.web.processes.text.expressions.known_values import KnownValuesByName, known_values_of_draft
from saanphaen.web.processes.text.findings import DescribedProblem, describe_problems
from saanphaen.web.processes.text.tables.analysis import analyse_table
from saanphaen.web.processes.text.tables.cells import (
    TEXT,
    YES_NO,
    allowed_texts,
    column_choice_labels,
    column_heading,
    explain_cell,
    format_cell,
    show_cell,
)
from saanphaen.web.processes.text.tables.legend import Legend, legend_of

REMARK: Final = "remark"
_MAX_SUGGESTIONS: Final = 100
_NARROW: Final = 6
_WIDE: Final = 18
"""The cell lengths, in characters, that separate narrow, normal and wide columns."""


@dataclass(frozen=True, slots=True)
class DecisionGridCell:
    """A cell of the grid. `theirs` is the value that someone else has saved in the meantime."""

    name: str
    label: str
    value: str
    theirs: str | None = None
    problems: Sequence[DescribedProblem] = ()
    meaning: str = ""  # How the stored condition is understood, in words.


@dataclass(frozen=True, slots=True)
class RuleRow:
    """A rule as a row of the grid."""

    id: str
    number: int
    cells: Sequence[DecisionGridCell]
    problems: Sequence[DescribedProblem]
    is_matched: bool


@dataclass(frozen=True, slots=True)
class TablePage:
    """The data for the editor page of one decision table in a draft."""

    read: Reading
    draft: Draft
    file: str
    grid: Grid
    steps: Sequence[str]  # The steps that call the decision.
    other_decisions: Sequence[str]  # Other decisions in the same file, which a grid cannot show.
    # The process variables that the table can read.
    variables: KnownValuesByName
    problems: Mapping[tuple[str, str], Sequence[DescribedProblem]]  # Keyed by rule ID and column ID.
    unsaved_input: SubmittedForm | None = None  # The submitted values that could not be saved.
    test_result: DecisionTestResult | None = None
    questions: Sequence[DecisionTestInput] = ()
    conflicting_inputs: frozenset[str] | None = None  # The inputs that someone else also changed, if known.

    @property
    def editable(self) -> bool:
        """Whether the draft can be changed."""
        return self.draft.state is DraftState.EDITING

    @property
    def content_hash(self) -> str:
        """A hash for detecting later whether the displayed table has changed."""
        return table_hash(self.grid, self.variables)

    @property
    def input_baseline(self) -> str:
        """The baseline for detecting later which inputs the user changed."""
        return table_baseline(self.grid, self.variables)

    def input_value(self, name: str, stored_text: str) -> str:
        """Return an input's value: the unsaved submission if there is one, or else the stored text."""
        return stored_text if self.unsaved_input is None else self.unsaved_input.get(name, stored_text).strip()

    @property
    def changed_by(self) -> str:
        """The name of the person who last changed the draft."""
        return last_editor_name(self.read, self.draft)

    @property
    def can_undo(self) -> bool:
        """Whether the latest change to the draft can be undone."""
        return self.editable and self.read.drafts.can_undo(self.draft.id)

    @property
    def columns(self) -> list[GridColumn]:
        """The inputs, then the outputs."""
        return [*self.grid.inputs, *self.grid.outputs]

    @property
    def rows(self) -> list[RuleRow]:
        """The rules as they are shown."""
        matched = self.test_result.matched if self.test_result is not None else frozenset()
        return [
            RuleRow(
                id=rule.id,
                number=number,
                cells=list(self._cells(rule, number)),
                problems=self.problems.get((rule.id, ""), ()),
                is_matched=rule.id in matched,
            )
            for number, rule in enumerate(self.grid.rules, start=1)
        ]

    @property
    def widths(self) -> list[str]:
        """The width class of each column, with the remarks last: `narrow`, `wide` or empty for normal."""
        rows = [[len(cell.value) for cell in row.cells] for row in self.rows]
        longest = [max(lengths) for lengths in zip(*rows, strict=True)]
        widths: list[str] = []
        for length in longest:
            if length > _WIDE:
                widths.append("wide")
            elif length <= _NARROW:
                widths.append("narrow")
            else:
                widths.append("")
        return widths

    @property
    def default_output_cells(self) -> list[DecisionGridCell]:
        """The cells for the table's default outputs, which apply when no rule matches."""
        return [
            self._feel_cell(otherwise_name(column.id), column, column.otherwise, str(_("When no rule matches")), ())
            for column in self.grid.outputs
        ]

    @property
    def cell_suggestions(self) -> dict[str, list[str]]:
        """The suggestions for each column's cells, by column ID: its allowed values, or else the values in use."""
        suggestions = {
            column.id: list(column_choice_labels(column, self.variables).values()) for column in self.grid.inputs
        }
        for index, column in enumerate(self.grid.outputs):
            used_values = [format_cell(rule.outputs[index], TEXT, is_test=False) for rule in self.grid.rules]
            cells = allowed_texts(column) or used_values
            suggestions[column.id] = (
                list(dict.fromkeys(filter(None, cells)))[:_MAX_SUGGESTIONS] if column.type == TEXT else []
            )
        boolean_labels = [str(_("yes")), str(_("no"))]
        return suggestions | {column.id: boolean_labels for column in self.columns if column.type == YES_NO}

    @property
    def legend(self) -> Legend:
        """The legend for the codes in the table."""
        return legend_of(self.grid)

    @property
    def cell_problems(self) -> list[tuple[str, DescribedProblem]]:
        """The validation problems of single cells, each with the name of its cell."""
        return [
            (cell_name(rule, column), problem)
            for (rule, column), problems in self.problems.items()
            if rule and column
            for problem in problems
        ]

    def render(self, **context: object) -> str:
        """Render the page."""
        # `came` identifies the step from which the user opened the editor.
        return render_template("processes/decision.html", page=self, types=TYPES, came=read_origin_params(), **context)

    def _cells(self, rule: GridRule, number: int) -> Iterator[DecisionGridCell]:
        for side, columns in ((rule.inputs, self.grid.inputs), (rule.outputs, self.grid.outputs)):
            for index, column in enumerate(columns):
                label = _("Rule %(number)s: %(column)s", number=number, column=column_heading(column))
                text = side[index] if index < len(side) else ""
                problems = self.problems.get((rule.id, column.id), ())
                yield self._feel_cell(cell_name(rule.id, column.id), column, text, label, problems)
        label = _("Rule %(number)s: %(column)s", number=number, column=_("Remark"))
        yield self._cell(cell_name(rule.id, REMARK), label, " ".join(rule.remark.split()), ())

    def _feel_cell(
        self, name: str, column: GridColumn, text: str, label: str, problems: Sequence[DescribedProblem]
    ) -> DecisionGridCell:
        if column not in self.grid.inputs:
            return self._cell(name, label, show_cell(text, column), problems)
        cell = self._cell(name, label, show_cell(text, column, self.variables), problems)
        is_understood = cell.theirs is None and not any(problem.refuses for problem in problems)
        return replace(cell, meaning=explain_cell(text, column, self.variables)) if is_understood else cell

    def _cell(self, name: str, label: str, stored_text: str, problems: Sequence[DescribedProblem]) -> DecisionGridCell:
        value = self.input_value(name, stored_text)
        differs = value != stored_text and (self.conflicting_inputs is None or name in self.conflicting_inputs)
        return DecisionGridCell(name, label, value, stored_text if differs else None, problems)


def open_table_page(
    read: Reading,
    draft_id: int,
    decision: str,
    *,
    unsaved_input: SubmittedForm | None = None,
    test_values: SubmittedForm | None = None,
) -> TablePage:
    """Load a decision table of a draft for its editor. Respond with 404 if there is no such table.

    Args:
        read: The read-only unit of work.
        draft_id: The ID of the draft.
        decision: The ID of the decision, or an empty string for the first table.
        unsaved_input: The submitted values that could not be saved.
        test_values: The values entered for a test run.
    """
    draft = read.drafts.get(draft_id)
    files = read.drafts.files(draft_id)
    name, grids, grid = find_table(files, decision) or abort(404)
    problems_by_cell: dict[tuple[str, str], list[DescribedProblem]] = {}
    for problem in describe_problems(
        (problem for problem in read.deployments.check_proposed(files) if problem.file == name), files
    ):
        problems_by_cell.setdefault(grids.place_of(problem.element_id), []).append(problem)
    variables = {value.name: value for value in known_values_of_draft(read, draft_id).before_decision(grid.id)}
    # Add the findings of the table analysis as warnings, which do not block the draft.
    for remark in analyse_table(grid, variables):
        remark_problem = DescribedProblem(
            "table_remark",
            refuses=False,
            file=name,
            element_id=remark.rule,
            place="",
            line=None,
            message=remark.message,
            remedy=remark.remedy,
        )
        problems_by_cell.setdefault((remark.rule, remark.column), []).append(remark_problem)
    test_inputs = decision_test_inputs(grid, variables, test_values)
    return TablePage(
        read=read,
        draft=draft,
        file=name,
        grid=grid,
        steps=step_names_by_setting(files, "decision").get(grid.id, ()),
        other_decisions=grids.others(),
        variables=variables,
        problems=problems_by_cell,
        unsaved_input=unsaved_input,
        test_result=None if test_values is None else try_table(read, draft_id, grid, test_inputs, variables),
        questions=test_inputs,
    )


def find_table(files: Files, decision: str) -> tuple[str, DecisionGrids, Grid] | None:
    """Return the file name, parsed file and grid of a decision table. An empty ID selects the first table."""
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
