"""Reads a file of indicators as series of values."""

from __future__ import annotations

from collections.abc import Collection, Iterator, Sequence
from dataclasses import dataclass, replace

from workflows.lists.columns import Said
from workflows.lists.figures import read_figures
from workflows.lists.findings import Code, Finding
from workflows.lists.formats.format_detection import open_file
from workflows.lists.indicators.checks import check_values
from workflows.lists.indicators.context import FileContext
from workflows.lists.indicators.detection import TABLES
from workflows.lists.indicators.for_plan import own_lines, yearly_lines
from workflows.lists.indicators.headings import MEASURE
from workflows.lists.indicators.rows import SheetReader
from workflows.lists.indicators.series import IndicatorLine, Run, build_series, group_duplicates
from workflows.lists.indicators.short_regions import with_full_regions
from workflows.lists.interpretation.choices import Aspect, CellRef, Choice, Choices, Origin
from workflows.lists.interpretation.interpreter import Interpreter
from workflows.lists.interpretation.model import Interpretation
from workflows.lists.reading.driver import Reading, interpret
from workflows.lists.reading.layouts import with_said
from workflows.lists.reading.validation import NONE
from workflows.lists.sheets import Opened, Sheet
from workflows.lists.tables import Table


@dataclass(frozen=True, slots=True)
class IndicatorList:
    """The series of a file, what is odd about them, and how the file was read."""

    lines: Sequence[IndicatorLine]
    findings: Sequence[Finding]
    interpretation: Interpretation


def read_indicators(
    content: bytes | Opened,
    *,
    province: str,
    members: Collection[str] = (),
    said: Said | None = None,
    choices: Choices | None = None,
    for_plan: bool = False,
) -> IndicatorList:
    """Read indicators, wherever a file has its measures, areas and periods: in rows, columns, titles or sheet names.

    With `for_plan`, the result holds only yearly values of the importing unit. The other arguments are those of
    `read_projects`.

    Raises:
        FileUnreadable: The file has no such table; `reason` says why.
    """

    def read(opened: Opened, interpreter: Interpreter) -> Reading[IndicatorLine]:
        opened = replace(opened, sheets=list(map(with_full_regions, opened.sheets)))
        file = FileContext(province, tuple(sorted(members or [province])), interpreter)

        def read_sheet(sheet: Sheet, tables: list[Table], findings: list[Finding]) -> Iterator[Run]:
            is_only_table = len(tables) == sum(bool(one.rows) for one in opened.sheets) == 1
            return SheetReader(sheet, file, findings, is_only_table=is_only_table).runs(tables)

        runs, findings = read_figures(opened, interpreter, TABLES, read_sheet, kind="indicators")
        lines = build_series(file.with_default_area(runs), findings)
        findings += check_values(lines, interpreter)
        if for_plan:
            lines = yearly_lines(own_lines(lines, file, findings), interpreter, findings)
        lines = _named(lines, interpreter, findings, is_required=for_plan)
        return Reading(lines, group_duplicates(findings))

    source = open_file(content) if isinstance(content, bytes) else content
    found = interpret(source, with_said(source, TABLES, said, choices), read, keeps_status=True)
    return IndicatorList(found.lines, found.findings, found.interpretation)


def _named(
    lines: list[IndicatorLine], interpreter: Interpreter, findings: list[Finding], *, is_required: bool
) -> list[IndicatorLine]:
    """Let the user name the measure of each sheet that does not name it."""
    names = {}
    for sheet, at in {line.at.sheet: line.at for line in reversed(lines) if line.measure is None}.items():
        source = CellRef(sheet, at.row, 0)
        proposal = Choice(
            aspect=Aspect.CONTEXT, subject=MEASURE, sheet=sheet, value="", origin=Origin.ASSUMED, source=source
        )
        name = (interpreter.ask(proposal, "measure_unstated") if is_required else interpreter.decide(proposal)).value
        if name and name != NONE:
            names[sheet] = name
        else:
            findings.append(Finding(code=Code.MISSING, at=at, field=MEASURE))
    return [
        line if line.measure else replace(line, measure=names.get(line.at.sheet), name=names.get(line.at.sheet))
        for line in lines
    ]
