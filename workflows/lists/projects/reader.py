"""Lists of projects: what is to be done where and by whom, with its money year by year."""

from __future__ import annotations

from collections.abc import Collection, Sequence
from dataclasses import dataclass, field
from decimal import Decimal

from workflows.lists.columns import Said
from workflows.lists.figures import read_figures
from workflows.lists.findings import Finding
from workflows.lists.interpretation.choices import Choices
from workflows.lists.interpretation.interpreter import Interpreter
from workflows.lists.interpretation.model import Interpretation, Outcome
from workflows.lists.projects.drafts import Draft
from workflows.lists.projects.duplicates import pairs
from workflows.lists.projects.headings import LABELS, field_of, is_enough
from workflows.lists.projects.outline import Outline
from workflows.lists.projects.records import ProjectLine
from workflows.lists.projects.rows import SheetReader
from workflows.lists.projects.totals import Ledger, Total
from workflows.lists.repeats import OF_ALL, repeated_sheets, without_sheets
from workflows.lists.sheets import Opened
from workflows.lists.values.amounts import SATANG
from workflows.lists.values.areas import Areas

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
    interpreter = Interpreter(choices)
    drafts: list[Draft] = []
    totals: list[Total] = []
    lines, findings = read_figures(
        content,
        field_of,
        is_enough,
        LABELS,
        lambda sheet, tables, told: SheetReader(
            sheet, Outline(sheet.name, areas, drafts, totals), areas, interpreter, told
        ).lines(tables),
        kind="projects",
        said=said or {},
    )
    if totals:
        checks, mismatches = Ledger([draft.money for draft in drafts]).verify(totals)
        interpreter.checks += checks
        findings += mismatches
    repeated = _summaries(lines) or repeated_sheets(
        (line.at, (line.name, line.place, tuple(line.money.items()) or line.total)) for line in lines
    )
    lines = [line for line in lines if line.at.sheet not in repeated]
    return ProjectList(
        lines,
        [*dict.fromkeys(without_sheets(findings, repeated)), *pairs(lines, areas)],
        interpreter.result(Outcome(len(lines), Decimal(sum(d.money.amount for d in drafts)) / SATANG)),
    )


def _summaries(lines: Sequence[ProjectLine]) -> set[str]:
    """Return the sheets that are called summaries, and name nothing but projects and groups of the others."""
    called = {sheet for sheet in {line.at.sheet for line in lines} if sheet and OF_ALL.search(sheet)}
    others = [line for line in lines if line.at.sheet not in called]
    known = {text for line in others for text in (line.name, line.set, line.programme, line.issue, line.at.sheet)}
    return called - {line.at.sheet for line in lines if line.name not in known}
