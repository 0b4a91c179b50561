"""Finds the columns and cells of a decision table that do not suit the question whose answer they test."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from typing import TYPE_CHECKING, Final

from saanphaen.engine import Problem, Rule, Severity
from saanphaen.workflows.processes.deploy_rules.form_rules import read_forms
from saanphaen.workflows.processes.deploy_rules.step_settings.answer_variables import label_of
from saanphaen.workflows.processes.deploy_rules.step_settings.misfit_conditions import Answers

if TYPE_CHECKING:
    from saanphaen.engine import Grid, Process

CELL_MISFITS_FIELD: Final = Rule(
    "table_cell_misfits_field",
    "In rule {rule}, `{text}` does not suit “{name}”, which is another kind of question or lacks that option.",
    "Write a value that the question can have, and check the kind of the column.",
    Severity.WARNING,
)
_TYPES_WITHOUT_TEXT: Final = frozenset({"number", "date", "boolean"})


def misfit_cells(process: Process, resources: Mapping[str, bytes], file: str, grid: Grid) -> Iterator[Problem]:
    """Yield the misfits of a table that a process calls. A value that the step maps itself may come from anywhere."""
    answers = Answers(process, read_forms(resources))
    steps = [step for step in process.elements.values() if step.decision and step.decision.decision_id.text == grid.id]
    mapped = {mapping.target.partition(".")[0] for step in steps for mapping in step.inputs}
    for number, rule in enumerate(grid.rules, start=1):
        for column, cell in zip(grid.inputs, rule.inputs, strict=False):
            if column.type in _TYPES_WITHOUT_TEXT and cell.startswith('"'):
                continue  # The engine already reports this at the cell.
            tests = cell.removeprefix("not") if cell.startswith("not(") else f"({cell})"
            for misfit in answers.misfits("", f"{column.text} in {tests}", is_guard=False):
                if misfit.field and misfit.variable == column.text and column.text.partition(".")[0] not in mapped:
                    facts = {"rule": number, "text": cell.strip('"'), "name": label_of(misfit.field)}
                    yield CELL_MISFITS_FIELD.problem(file=file, element_id=rule.id, line=None, **facts)
                    break
