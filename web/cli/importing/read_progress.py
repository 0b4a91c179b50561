"""The output of `saanphaen read progress`."""

from __future__ import annotations

from collections.abc import Mapping, Sequence

from flask_babel import gettext as _

from saanphaen.web.cli.output import print_table
from saanphaen.web.core.text.imports.spreadsheets import describe_row_location
from saanphaen.workflows.core.money import format_baht
from saanphaen.workflows.core.numbers import format_trimmed
from saanphaen.workflows.core.thai import canonical
from saanphaen.workflows.imports.readers.kinds.budget.progress.records import ProgressLine


def line_as_json(line: ProgressLine) -> Mapping[str, object]:
    """Return a row with its amounts in satang."""
    numbers = ("year", "quarter", "allotted", "committed", "unpaid", "paid", "progress")
    return {
        **{name: canonical(getattr(line, name)) or None for name in ("code", "name", "activity", "unit", "note")},
        **{name: getattr(line, name) for name in numbers},
        **{name: str(getattr(line, name) or "") or None for name in ("as_of", "expected_end")},
    }


def show_lines(lines: Sequence[ProgressLine]) -> None:
    """Print the rows."""
    headings = [
        _("Row"),
        _("Allotted"),
        _("Committed, not yet paid"),
        _("Paid"),
        _("Per cent of work done"),
        _("Project"),
    ]
    rows = [
        [
            describe_row_location(line.at),
            *map(format_baht, (line.allotted, line.unpaid, line.paid)),
            "" if line.progress is None else format_trimmed(line.progress),
            line.title,
        ]
        for line in lines
    ]
    print_table("", headings, rows, right=headings[1:5])
