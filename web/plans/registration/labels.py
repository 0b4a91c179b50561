"""Describes a plan's registration and its errors, for pages and for the command line.

A registration records a plan that was approved before the unit began to use the application, with spreadsheet lists of
its projects and indicators.
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from typing import Final, cast

from flask_babel import gettext as _

from saanphaen.web.core.error_pages.field_errors import specific_error_message
from saanphaen.web.core.text.funders import FUNDER_LABELS
from saanphaen.web.core.text.imports.causes import notices
from saanphaen.web.core.text.imports.spreadsheets import (
    describe_row_location,
    describe_unreadable_spreadsheet,
)
from saanphaen.web.core.text.years import year_label
from saanphaen.web.plans.registration.questions import answer_text
from saanphaen.workflows.core.errors import DomainError
from saanphaen.workflows.core.fiscal_years import to_buddhist_year
from saanphaen.workflows.core.money import format_baht
from saanphaen.workflows.core.typed_values.funding_sources import Funder
from saanphaen.workflows.imports.readers.errors import FileUnreadable
from saanphaen.workflows.imports.readers.findings import RowLocation
from saanphaen.workflows.plans.registration.commands import RegisterPlan

_MAX_ROWS_NAMED: Final = 20


def total_facts(command: RegisterPlan) -> Iterator[tuple[str, str]]:
    """Yield the counts and totals to compare with the plan book."""
    lists = command.lists
    period = command.period
    yield _("Number of projects"), f"{lists.projects:,}"
    yield _("Number of indicators"), f"{lists.indicators:,}"
    if lists.projects:
        yield _("Total (baht)"), format_baht(lists.satang)
    for year, satang in lists.by_year:
        is_inside = period.first <= to_buddhist_year(year) <= period.last
        yield (
            year_label(year),
            format_baht(satang) if is_inside else f"{format_baht(satang)} · {_('outside the plan period')}",
        )
    if lists.without_year:
        yield _("Not divided by year (baht)"), format_baht(lists.without_year)


def list_facts(command: RegisterPlan) -> Iterator[tuple[str, str]]:
    """Yield each list with the user's answers and the file reader's notices about it."""
    for report in command.lists.reports:
        answers = (answer_text(key, value, report.kind) for key, value in report.choices)
        yield list_label(report.kind), "\n".join((report.name, *answers, *notices(report.findings)))
    if command.funders:
        yield (
            _("Confirmed funders"),
            "\n".join(f"{source}: {FUNDER_LABELS[Funder(funder)]}" for source, funder in command.funders),
        )


def list_label(kind: str) -> str:
    """Return the name of a list's field."""
    return str(_("Project list") if kind == "projects" else _("Indicator list"))


def describe_registration_error(error: DomainError) -> str:
    """Return what is wrong and how to correct it."""
    if isinstance(error, FileUnreadable):
        return " ".join(describe_unreadable_spreadsheet(error, str(error.facts["file_name"])))
    return _with_rows(
        specific_error_message(error) or error.message, cast("Sequence[RowLocation]", error.facts.get("rows", ()))
    )


def _with_rows(message: str, rows: Sequence[RowLocation]) -> str:
    more = f" +{len(rows) - _MAX_ROWS_NAMED}" if len(rows) > _MAX_ROWS_NAMED else ""
    return f"{message} ({', '.join(map(describe_row_location, rows[:_MAX_ROWS_NAMED]))}{more})" if rows else message
