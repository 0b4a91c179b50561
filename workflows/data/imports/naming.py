"""Gives every series of an imported file the name of a measure (the statistic that it reports).

Each series is an `IndicatorLine`. Its `name` is the bare name of the measure, and its `measure` is the full label,
including categories such as sex.
"""

from __future__ import annotations

from collections import defaultdict
from dataclasses import replace

from saanphaen.workflows.data.imports.table import DataOptions
from saanphaen.workflows.imports.readers.findings import Code, ReaderFinding
from saanphaen.workflows.imports.readers.interpretation.choices import (
    Aspect,
    ChoiceOrigin,
    Choices,
    InterpretationChoice,
    get_chosen_value,
)
from saanphaen.workflows.imports.readers.interpretation.model import InterpretationQuestion
from saanphaen.workflows.imports.readers.kinds.statistics import IndicatorLine, IndicatorList
from saanphaen.workflows.imports.readers.kinds.statistics.headings import CATEGORY_LABEL, MEASURE
from saanphaen.workflows.imports.readers.kinds.statistics.measures import split_unit
from saanphaen.workflows.imports.readers.pipeline.driver import question_finding
from saanphaen.workflows.imports.readers.pipeline.validation import NONE
from saanphaen.workflows.imports.readers.sheets import CellRef


def with_names(indicators: IndicatorList, options: DataOptions, choices: Choices) -> IndicatorList:
    """Apply the names that the user has given, and ask for those that are missing."""
    findings = [finding for finding in indicators.findings if (finding.code, finding.field) != (Code.MISSING, MEASURE)]
    names = {line.name for line in indicators.lines}
    if options.measure and len(names) > 1 and None not in names:
        findings.append(ReaderFinding(code=Code.CHOICE_UNUSED, text=f"{MEASURE}={options.measure}"))
    sheets: defaultdict[str | None, list[IndicatorLine]] = defaultdict(list)
    for line in indicators.lines:
        sheets[line.at.sheet].append(line)
    choices_by_key = {choice.key: choice for choice in indicators.interpretation.choices}
    lines = []
    questions = []
    for sheet, sheet_lines in sheets.items():
        answer = get_chosen_value(choices, Aspect.CONTEXT, MEASURE, sheet)
        user_name = answer if answer and answer != NONE else options.measure
        # A sheet needs a name if a series has no label, or if all labels are mere categories such as "male".
        if any(not line.measure for line in sheet_lines) or all(
            CATEGORY_LABEL.fullmatch(line.name or line.measure or "") for line in sheet_lines
        ):
            user_name = user_name or options.default_measure
            choice = InterpretationChoice(
                aspect=Aspect.CONTEXT,
                subject=MEASURE,
                sheet=sheet,
                value=user_name,
                origin=ChoiceOrigin.USER if user_name else ChoiceOrigin.ASSUMED,
                source=CellRef(sheet, sheet_lines[0].at.row, 0),
            )
            choices_by_key[choice.key] = choice
            if not user_name:
                questions.append(InterpretationQuestion(choice=choice, reason="measure_unstated"))
                continue
        lines += [_apply_name(line, user_name if len(names) == 1 or not line.name else "") for line in sheet_lines]
    all_questions = [*indicators.interpretation.questions, *questions]
    interpretation = replace(indicators.interpretation, choices=list(choices_by_key.values()), questions=all_questions)
    return IndicatorList(lines, [*findings, *map(question_finding, questions)], interpretation, indicators.tables)


def _apply_name(line: IndicatorLine, user_name: str) -> IndicatorLine:
    """Give a series the user's name. Without one, an unnamed series is named after its full label."""
    if not user_name:
        return line if line.name else replace(line, name=line.measure, dimensions={})
    name, unit = split_unit(user_name)
    label = " ".join([user_name, *line.dimensions.values()])
    return replace(line, name=name or user_name, measure=label, unit=line.unit or unit)
