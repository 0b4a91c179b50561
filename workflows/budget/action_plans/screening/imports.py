"""Connects screening lists to the import flow, and writes the sheet to fill in.

A screening list rates each activity of a submitted action plan as Y1 (supported), Y2 (in reserve) or unsupported. The
`scope` of its `StoredImport` is the plan's document id. A revision is the number of results that have been entered.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass, replace
from typing import TYPE_CHECKING, Final

from typing_extensions import override

from saanphaen.workflows.budget.action_plans.screening.commands import (
    MAX_SOURCE_LENGTH,
    lock_for_screening,
    record_results,
)
from saanphaen.workflows.budget.action_plans.screening.reader import ScreeningLine, read_screening, results_by_activity
from saanphaen.workflows.budget.action_plans.screening.results import (
    NO_RESULT,
    UNSUPPORTED,
    Y1,
    Y2,
    ScreeningResult,
    screening_revision,
)
from saanphaen.workflows.budget.action_plans.screening.submission import SubmittedActionPlan, get_submission
from saanphaen.workflows.core.errors import NothingToChange
from saanphaen.workflows.core.money import to_baht
from saanphaen.workflows.core.spreadsheets import ExportSheet
from saanphaen.workflows.imports.codec import build, dump, parse
from saanphaen.workflows.imports.errors import PreviewOutdated
from saanphaen.workflows.imports.models import ImportKind, StoredImport
from saanphaen.workflows.imports.readers.findings import ReaderFinding
from saanphaen.workflows.imports.readers.interpretation.choices import Choices
from saanphaen.workflows.imports.readers.sheets import OpenedFile
from saanphaen.workflows.imports.reading import TableReader
from saanphaen.workflows.imports.store import ParsedFile, mark_applied

if TYPE_CHECKING:
    from saanphaen.engine import UnitOfWork

THAI_OUTCOMES: Final = {Y1: "Y1", Y2: "Y2", UNSUPPORTED: "ไม่สนับสนุน"}
# Rank, project, activity, requested baht, outcome, supported baht, reason and uid.
_HEADINGS: Final = (
    "ลำดับ",
    "โครงการ",
    "กิจกรรม",
    "วงเงินคำขอ (บาท)",
    "ผลการกลั่นกรอง",
    "วงเงินที่สนับสนุน (บาท)",
    "เหตุผล",
    "รหัสอ้างอิง",
)


@dataclass(frozen=True, slots=True)
class StoredResults:
    """The rows of a file, matched to an edition."""

    edition: int
    lines: Sequence[ScreeningLine]
    findings: Sequence[ReaderFinding] = ()


@dataclass(frozen=True, slots=True)
class ScreeningRecord:
    """The revisions of an edition's results before and after an import."""

    edition: int
    before: int
    after: int


class ScreeningReader(TableReader):
    """Reads the results for one submission."""

    kinds = (ImportKind.SCREENING.value,)

    def __init__(self, submission: SubmittedActionPlan) -> None:
        self._edition = submission.edition.number
        self._projects = submission.projects
        self._unit = submission.content.frame.unit

    @override
    def read(self, opened: OpenedFile, _kind: str, choices: Choices, /) -> ParsedFile:
        source = self.mask(opened, choices)
        reading = read_screening(source, self._projects, self._unit, choices)
        content = dump(StoredResults(self._edition, reading.lines, reading.findings))
        return ParsedFile(content, reading.interpretation, source, rows=len(reading.lines))


def load_results(stored: StoredImport) -> StoredResults:
    """Return the rows of a preview, or the rejected rows of an applied import."""
    return build(parse(stored.content), StoredResults)


def apply_results(uow: UnitOfWork, stored: StoredImport, revision: int | None) -> None:
    """Record the valid rows, unless the results have changed since the previewed revision."""
    document = lock_for_screening(uow, int(stored.scope))
    file_results = load_results(stored)
    before = screening_revision(uow.session, get_submission(uow.session, document, file_results.edition).edition)
    if revision != before:
        raise PreviewOutdated(target=True)
    results = results_by_activity(file_results.lines)
    count = 0
    with suppress(NothingToChange):  # The source is only the name of the file, so nothing that was typed is lost.
        count = record_results(uow, document.id, results, source=stored.name[:MAX_SOURCE_LENGTH])
    stored.undo = dump(ScreeningRecord(file_results.edition, before, before + count))
    rejected = replace(file_results, lines=[row for row in file_results.lines if row.problem])
    mark_applied(stored, outcome={"changed": count}, rejected=dump(rejected), now=uow.now, item_keys=results)


def results_sheet(submission: SubmittedActionPlan, results: Mapping[str, ScreeningResult]) -> ExportSheet:
    """Return the activities with their results, in a form that can be filled in and imported."""
    rows = (
        (
            project.rank,
            project.name,
            activity.name,
            to_baht(activity.satang),
            THAI_OUTCOMES.get(result.outcome),
            to_baht(result.satang) or None,
            result.reason,
            activity.uid,
        )
        for project in submission.projects
        for activity in project.activities
        for result in [results.get(activity.uid, NO_RESULT)]
    )
    # The outcome column gets a drop-down list.
    return ExportSheet("ผลการกลั่นกรอง", _HEADINGS, rows, dropdowns={4: f'"{",".join(THAI_OUTCOMES.values())}"'})
