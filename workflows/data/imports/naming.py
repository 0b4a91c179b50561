"""Gives every series of a file the name of a measure."""

from __future__ import annotations

from collections import defaultdict
from dataclasses import replace

from workflows.data.imports.reader import IndicatorLine, IndicatorList
from workflows.data.imports.reader.headings import MEASURE, PART
from workflows.data.imports.reader.measures import split_unit
from workflows.data.imports.table import DataOptions
from workflows.imports.readers.findings import Code, Finding
from workflows.imports.readers.interpretation.choices import Aspect, CellRef, Choice, Choices, Origin, chosen
from workflows.imports.readers.interpretation.model import Question
from workflows.imports.readers.pipeline.driver import question_finding
from workflows.imports.readers.pipeline.validation import NONE


def with_names(listed: IndicatorList, options: DataOptions, choices: Choices) -> IndicatorList:
    """Apply the names that the user has given, and ask for those that are missing."""
    findings = [one for one in listed.findings if (one.code, one.field) != (Code.MISSING, MEASURE)]
    names = {line.name for line in listed.lines}
    if options.measure and len(names) > 1 and None not in names:
        findings.append(Finding(code=Code.CHOICE_UNUSED, text=f"{MEASURE}={options.measure}"))
    sheets: defaultdict[str | None, list[IndicatorLine]] = defaultdict(list)
    for line in listed.lines:
        sheets[line.at.sheet].append(line)
    decided = {one.key: one for one in listed.interpretation.choices}
    lines, questions = [], []
    for sheet, own in sheets.items():
        answer = chosen(choices, Aspect.CONTEXT, MEASURE, sheet)
        given = answer if answer and answer != NONE else options.measure
        if any(not one.measure for one in own) or all(PART.fullmatch(one.name or one.measure or "") for one in own):
            given = given or options.default_measure
            choice = Choice(
                aspect=Aspect.CONTEXT, subject=MEASURE, sheet=sheet, value=given,
                origin=Origin.USER if given else Origin.ASSUMED, source=CellRef(sheet, own[0].at.row, 0),
            )  # fmt: skip
            decided[choice.key] = choice
            if not given:
                questions.append(Question(choice=choice, reason="measure_unstated"))
                continue
        lines += [_named(one, given if len(names) == 1 or not one.name else "") for one in own]
    asked = [*listed.interpretation.questions, *questions]
    interpretation = replace(listed.interpretation, choices=list(decided.values()), questions=asked)
    return IndicatorList(lines, [*findings, *map(question_finding, questions)], interpretation, listed.tables)


def _named(line: IndicatorLine, given: str) -> IndicatorLine:
    if not given:
        return line if line.name else replace(line, name=line.measure, dimensions={})
    name, unit = split_unit(given)
    label = " ".join([given, *line.dimensions.values()])
    return replace(line, name=name or given, measure=label, unit=line.unit or unit)
