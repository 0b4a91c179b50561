"""Prints the output of the `saanphaen data` commands."""

from __future__ import annotations

import json
import sys
from collections.abc import Iterable, Mapping, Sequence
from itertools import chain
from typing import Final, NamedTuple

import click
from flask_babel import gettext as _

from saanphaen.web.cli.importing.account import account_lines
from saanphaen.web.cli.importing.read import findings_as_json
from saanphaen.web.cli.importing.read_interpretation import account_and_questions_as_json
from saanphaen.web.cli.output import print_line, to_json_number
from saanphaen.web.core.error_pages.field_errors import specific_error_message
from saanphaen.web.core.text.imports.data_imports import COUNT_LABELS, import_notices
from saanphaen.web.core.text.imports.spreadsheets import describe_unreadable_spreadsheet, numeric_period_label
from saanphaen.web.data.labels import area_label
from saanphaen.workflows.core.errors import DomainError
from saanphaen.workflows.core.spreadsheets import csv_lines
from saanphaen.workflows.data.errors import UnconfirmedJump
from saanphaen.workflows.data.imports.applying import ImportComparison
from saanphaen.workflows.data.imports.exporting import ExportedRow
from saanphaen.workflows.data.models import number_text
from saanphaen.workflows.data.observations import ObservationChange
from saanphaen.workflows.data.periods import is_fiscal, period_kind_of
from saanphaen.workflows.imports.errors import QuestionsOpen
from saanphaen.workflows.imports.readers.errors import FileUnreadable
from saanphaen.workflows.imports.readers.interpretation.model import Interpretation

_KIND: Final = "indicators"


class FileReport(NamedTuple):
    """The result of importing one file."""

    file: str
    comparison: ImportComparison | None = None
    is_done: bool = False
    import_id: int | None = None
    code: str | None = None
    error: str | None = None
    interpretation: Interpretation = Interpretation()

    @property
    def has_failed(self) -> bool:
        """Whether the file was refused or has unreadable cells."""
        return bool(self.error or (self.comparison and self.comparison.counts["rejected"]))


def failure_report(file: str, error: DomainError) -> FileReport:
    """Return a report that says why a file was not imported and what to do."""
    if isinstance(error, FileUnreadable):
        message = " ".join(describe_unreadable_spreadsheet(error, file))
    elif isinstance(error, UnconfirmedJump):
        message = _("Nothing was imported. Check the unit of the tenfold changes, then repeat with --accept-jumps.")
    elif isinstance(error, QuestionsOpen):
        message = _("Nothing was imported. Answer the question about the file first.")
    else:
        message = specific_error_message(error) or error.message
    return FileReport(file, code=error.code, error=message)


def print_report(report: FileReport, *, err: bool = False) -> None:
    """Print the counts, the account, every change to a stored value, and the notices."""
    if (comparison := report.comparison) is None:
        return
    account = account_lines(report.interpretation.account, _KIND)
    if report.code == QuestionsOpen.code:
        if account:
            click.echo("\n  ".join([f"{report.file}:", *account]), err=err)
        return
    counts = ", ".join(f"{COUNT_LABELS[key]} {count:,}" for key, count in comparison.counts.items() if count)
    result = _("Saved as import %(id)s.", id=report.import_id) if report.import_id else _("Nothing has been changed.")
    lines = [*map(_change_line, comparison.to_review), *import_notices(comparison.table, comparison.changes), result]
    click.echo("\n  ".join([f"{report.file}: {counts}", *account, *lines]), err=err)


def print_json(catalogue: str, reports: Sequence[FileReport]) -> None:
    """Print one object for a file, or a list of them for several files."""
    for index, report in enumerate(reports):
        if index:
            sys.stdout.write(",")
        elif len(reports) > 1:
            sys.stdout.write("[")
        comparison = report.comparison
        metadata = {
            "province": catalogue,
            "file": report.file,
            "done": report.is_done,
            "id": report.import_id,
            "code": report.code,
            "error": report.error,
            "counts": comparison.counts if comparison else {},
            "findings": findings_as_json(comparison.table.findings) if comparison else [],
            "interpretation": account_and_questions_as_json(report.interpretation, _KIND),
        }
        changes = comparison.changes.items if comparison else ()
        _print_rows(metadata, (_change_row(change, report.file) for change in changes))
    if len(reports) > 1:
        sys.stdout.write("]\n")


def print_export(area: str, rows: Iterable[ExportedRow], *, as_json: bool) -> None:
    """Print values as they are read. The CSV has a byte order mark, without which Excel misreads Thai."""
    if as_json:
        _print_rows({"area": area or None}, (row._asdict() for row in rows))
    else:
        sys.stdout.write("" if sys.stdout.isatty() else "\ufeff")
        sys.stdout.writelines(csv_lines(chain([ExportedRow._fields], (row.cells() for row in rows))))


def _print_rows(metadata: Mapping[str, object], rows: Iterable[Mapping[str, object]]) -> None:
    """Print an object with `rows`, one on each line, without holding them in memory."""
    encode = json.JSONEncoder(ensure_ascii=False, default=to_json_number).encode
    sys.stdout.write(json.dumps(metadata, ensure_ascii=False, indent=2).removesuffix("\n}") + ',\n  "rows": [')
    sys.stdout.writelines(f"{',' if index else ''}\n    {encode(row)}" for index, row in enumerate(rows))
    print_line("\n  ]\n}")


def _change_row(change: ObservationChange, file: str) -> dict[str, object]:
    observation = change.observation
    kind = period_kind_of(observation.period, fiscal=observation.fiscal)
    return {
        "measure": observation.label,
        "area": observation.area or None,
        "period": observation.period,
        "value": observation.number,
        "unit": observation.unit,
        "source": observation.source or file,
        "name": observation.name,
        "dimensions": dict(observation.dimensions),
        "status": observation.status,
        "frequency": kind.removeprefix("fiscal_"),
        "fiscal": is_fiscal(kind),
        "place": observation.place or None,
        "missing": observation.missing if observation.number is None else None,
        "state": change.outcome,
        "before": change.before,
        "before_source": change.before_source or None,
        "jump_from": change.jump_from,
    }


def _change_line(change: ObservationChange) -> str:
    observation = change.observation
    before, after = ("–" if number is None else number_text(number) for number in (change.before, observation.number))
    parts = [
        observation.label,
        area_label(observation.area, observation.place),
        numeric_period_label(observation.period),
        f"{before} → {after}",
    ]
    parts.append(str(COUNT_LABELS[change.outcome]))
    if change.before_source != observation.source and change.before is not None:
        parts.append(f"{change.before_source or '–'} → {observation.source or '–'}")
    if change.jump_from is not None:
        parts.append(_("differs more than tenfold from %(number)s", number=number_text(change.jump_from)))
    return " · ".join(parts)
