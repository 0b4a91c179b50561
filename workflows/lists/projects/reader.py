"""Lists of projects: what is to be done where and by whom, with its money year by year."""

from __future__ import annotations

from collections.abc import Collection, Sequence
from dataclasses import dataclass, field, replace
from functools import partial

from workflows.core.money import to_baht
from workflows.lists.columns import Said
from workflows.lists.errors import no_table
from workflows.lists.figures import read_figures
from workflows.lists.findings import Finding
from workflows.lists.formats.format_detection import open_file
from workflows.lists.interpretation.choices import Choices
from workflows.lists.interpretation.interpreter import Interpreter
from workflows.lists.interpretation.model import CheckKind, Interpretation
from workflows.lists.projects.detection import TABLE_KIND
from workflows.lists.projects.drafts import Draft
from workflows.lists.projects.duplicates import pairs
from workflows.lists.projects.outline import Outline
from workflows.lists.projects.overlaps import sheets_to_skip
from workflows.lists.projects.records import ProjectLine
from workflows.lists.projects.rows import SheetReader
from workflows.lists.projects.totals import Ledger, Total
from workflows.lists.projects.units import confirm_units
from workflows.lists.reading.driver import Reading, interpret
from workflows.lists.reading.layouts import with_said
from workflows.lists.repeats import without_sheets
from workflows.lists.sheets import Opened, Sheet
from workflows.lists.tables import Table
from workflows.lists.values.areas import Areas
from workflows.lists.vocabulary.budget_headings import is_budget_extract

__all__ = ["ProjectLine", "ProjectList", "read_projects"]


@dataclass(frozen=True, slots=True)
class ProjectList:
    """What a file says of projects."""

    lines: Sequence[ProjectLine]
    findings: Sequence[Finding]
    interpretation: Interpretation = field(default_factory=Interpretation, compare=False)


def read_projects(
    content: bytes | Opened,
    *,
    province: str,
    members: Collection[str] = (),
    said: Said | None = None,
    choices: Choices | None = None,
) -> ProjectList:
    """Read a list of projects.

    Args:
        content: The file.
        province: Whose list it is: `TH-52`, or a cluster.
        members: The provinces of a cluster.
        said: What a person has said of its columns.
        choices: The choices that override the detected interpretation.

    Raises:
        FileUnreadable: It is no such list; `reason` says why.
    """
    areas = Areas(province, members)
    opened = open_file(content) if isinstance(content, bytes) else content
    if not choices and not said and is_budget_extract(opened):
        raise no_table("projects", (), looks_like="budget")
    found = interpret(opened, with_said(opened, TABLE_KIND, said, choices), partial(_read, areas=areas))
    return ProjectList(found.lines, [*found.findings, *pairs(found.lines, areas)], found.interpretation)


def _are_numbered_across_sheets(drafts: Sequence[Draft]) -> bool:
    """Tell whether the other sheets fill every gap in the running numbers of a sheet."""
    numbers = {one.entries[0].number for one in drafts}
    return len({one.at.sheet for one in drafts}) > 1 and numbers == {str(at + 1) for at in range(len(drafts))}


def _read(opened: Opened, interpreter: Interpreter, *, areas: Areas) -> Reading[ProjectLine]:
    """Make one pass. Totals are checked last, because one can cover several sheets."""
    drafts: list[Draft] = []
    totals: list[Total] = []

    def read_sheet(sheet: Sheet, tables: list[Table], findings: list[Finding]) -> list[ProjectLine]:
        outline = Outline(sheet.name, areas, drafts, totals)
        return SheetReader(sheet, outline, areas, interpreter, findings).lines(tables)

    lines, findings = read_figures(opened, interpreter, TABLE_KIND, read_sheet, kind="projects")
    if _are_numbered_across_sheets(drafts):
        interpreter.checks = [
            replace(one, stated=one.read) if one.kind is CheckKind.RUNNING_NUMBERS else one
            for one in interpreter.checks
        ]
    repeated = sheets_to_skip(lines, interpreter)
    if totals := [total for total in totals if total.source.sheet not in repeated]:
        checks, mismatches = Ledger([None if one.at.sheet in repeated else one.money for one in drafts]).verify(totals)
        interpreter.checks += checks
        findings += mismatches
        confirm_units(totals, interpreter)
    lines = [line for line in lines if line.at.sheet not in repeated]
    satang = sum(line.satang for line in lines)
    return Reading(lines, [*dict.fromkeys(without_sheets(findings, repeated))], to_baht(satang))
