"""Lets the user change the name and the unit of each measure that was read from a file.

The subject of both choices is the proposed name, followed by `/UNIT` if that name occurs with several units. A choice
therefore never moves to another measure when the rows or columns are corrected.
"""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Iterator, Mapping
from dataclasses import replace
from typing import Final

from saanphaen.workflows.core.thai import canonical, tidy
from saanphaen.workflows.imports.readers.findings import Code
from saanphaen.workflows.imports.readers.interpretation.choices import (
    Aspect,
    ChoiceOrigin,
    Choices,
    InterpretationChoice,
    choice_key,
)
from saanphaen.workflows.imports.readers.interpretation.interpreter import Interpreter
from saanphaen.workflows.imports.readers.kinds.statistics import IndicatorLine, IndicatorList
from saanphaen.workflows.imports.readers.kinds.statistics.headings import MEASURE
from saanphaen.workflows.imports.readers.pipeline.driver import question_finding
from saanphaen.workflows.imports.readers.pipeline.validation import NONE
from saanphaen.workflows.imports.readers.sheets import CellRef, column_to_letters

MAX_LISTED_MEASURES: Final = 200
"""Further measures are listed only if a choice names them."""
_ASPECTS: Final = (Aspect.MEASURE_NAME, Aspect.MEASURE_UNIT)

_Measure = tuple[str, str | None]  # the name and the unit


def with_measure_choices(indicators: IndicatorList, choices: Choices) -> IndicatorList:
    """Apply the user's names and units, and ask about each measure that has no name of its own.

    A changed unit does not convert the values.
    """
    interpretation = indicators.interpretation
    interpreter = Interpreter(choices)
    asked = {question.choice.key for question in interpretation.questions}
    for choice in interpretation.choices:
        if (choice.aspect, choice.subject, choice.value) == (Aspect.CONTEXT, MEASURE, "") and choice.key not in asked:
            interpreter.ask(choice, "measure_unstated")
    changed = dict(_decide_measures(indicators, interpreter))
    added = interpreter.result(interpretation.outcome)
    measure_choices = [choice for choice in added.choices if choice.aspect in _ASPECTS]
    used = {f"{key}={choice.value}" for choice in measure_choices for key in (choice.key, choice.aspect)}
    findings = [
        finding for finding in indicators.findings if finding.code is not Code.CHOICE_UNUSED or finding.text not in used
    ]
    return replace(
        indicators,
        lines=[_renamed(line, changed) for line in indicators.lines] if changed else indicators.lines,
        findings=[*findings, *map(question_finding, added.questions)],
        interpretation=replace(
            interpretation,
            choices=[*interpretation.choices, *measure_choices],
            questions=[*interpretation.questions, *added.questions],
        ),
    )


def _decide_measures(indicators: IndicatorList, interpreter: Interpreter) -> Iterator[tuple[_Measure, _Measure]]:
    """Record the choices of each measure, and yield those that the user has changed with their replacements."""
    cells = _first_cells(indicators)
    units_per_name = Counter(name for name, _unit in cells)
    measures_per_column = Counter((cell.sheet, cell.column) for cell in cells.values())
    numbered_columns = {
        (finding.sheet, finding.column)
        for finding in indicators.findings
        if finding.code is Code.EQUAL_HEADING and finding.text.isdecimal()
    }
    for index, ((name, unit), cell) in enumerate(cells.items()):
        subject = canonical(re.sub("[@=]", "_", name if units_per_name[name] == 1 else f"{name}/{unit or NONE}"))
        keys = (Aspect.MEASURE_UNIT, *(choice_key(aspect, subject) for aspect in _ASPECTS))
        if index >= MAX_LISTED_MEASURES and interpreter.user_choices.keys().isdisjoint(keys):
            continue
        proposal = InterpretationChoice(aspect=Aspect.MEASURE_NAME, subject=subject, value=tidy(name), source=cell)
        column = column_to_letters(cell.column or 0)
        if (cell.sheet, column) in numbered_columns and measures_per_column[cell.sheet, cell.column] == 1:
            name_choice = interpreter.ask(proposal, "equal_heading", column=column)
        else:
            name_choice = interpreter.decide(proposal)
        origin = ChoiceOrigin.FILE if unit else ChoiceOrigin.ASSUMED
        unit_choice = interpreter.decide(
            replace(proposal, aspect=Aspect.MEASURE_UNIT, value=tidy(unit or NONE), origin=origin)
        )
        if ChoiceOrigin.USER in (name_choice.origin, unit_choice.origin):
            yield (name, unit), (name_choice.value, None if unit_choice.value == NONE else unit_choice.value)


def _first_cells(indicators: IndicatorList) -> dict[_Measure, CellRef]:
    """Return the cell of each named measure's first value."""
    cells: dict[_Measure, CellRef] = {}
    for line in indicators.lines:
        measure = _measure_of(line)
        if measure[0] and measure not in cells and (figure := next(iter(line.figures.values()), None)):
            cells[measure] = CellRef(figure.at.sheet, figure.at.row, figure.column)
    return cells


def _measure_of(line: IndicatorLine) -> _Measure:
    return line.name or line.measure or "", line.unit


def _renamed(line: IndicatorLine, changed: Mapping[_Measure, _Measure]) -> IndicatorLine:
    proposed = _measure_of(line)
    name, unit = changed.get(proposed, proposed)
    if name == proposed[0]:
        return replace(line, unit=unit)
    dimensions = line.dimensions if line.name else {}  # Otherwise they made up the proposed name.
    measure = " ".join([name, *dimensions.values()])
    return replace(line, name=name, label=name, measure=measure, dimensions=dimensions, unit=unit)
