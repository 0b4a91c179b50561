"""The output of `saanphaen read spending`."""

from __future__ import annotations

from collections.abc import Mapping

from flask_babel import gettext as _

from saanphaen.web.cli.output import print_line, print_table
from saanphaen.web.core.text.areas import area_name
from saanphaen.web.core.text.formatting import short_date
from saanphaen.web.core.text.imports.spending import spending_message
from saanphaen.web.core.text.imports.spending_sources import describe_sources
from saanphaen.workflows.core.money import format_baht
from saanphaen.workflows.imports.readers.kinds.budget.spending.layout import AMOUNTS
from saanphaen.workflows.imports.readers.kinds.budget.spending.reader import SpendingFile, SpendingLine


def file_as_json(file: SpendingFile) -> Mapping[str, object]:
    """Return a report with its amounts in satang."""
    return {
        "as_of": file.as_of.isoformat() if file.as_of else None,
        "fiscal_year": file.fiscal_year,
        "scale": file.scale,
        "cells": file.cells,
        "chosen": file.chosen,
        "rows": list(map(_line_as_json, file.lines)),
        "total": dict(zip(AMOUNTS, _total(file), strict=True)),
        "targets": [
            {"fiscal_month": month, "expense": expense, "measure": measure, "percent": float(percent)}
            for month, expense, measure, percent in file.targets
        ],
        "findings": [{"code": code, "what": spending_message(code, text)} for code, text in file.notices.items()],
    }


def show_file(file: SpendingFile) -> None:
    """Print the units, their total, how they were read and the warnings."""
    headings = [_("Province or cluster"), _("Budget"), _("Committed, not yet paid"), _("Paid")]
    rows = [[area_name(line.unit), *map(format_baht, line.amounts["all"])] for line in file.lines]
    print_table("", headings, [*rows, [_("Total"), *map(format_baht, _total(file))]], right=headings[1:])
    if file.as_of:
        print_line(_("Amounts in baht, as of %(date)s.", date=short_date(file.as_of)))
    for label, source in describe_sources(file):
        print_line(f"{label}: {source}")
    for code, text in file.notices.items():
        print_line(spending_message(code, text))


def _line_as_json(line: SpendingLine) -> Mapping[str, object]:
    parts = {expense: dict(zip(AMOUNTS, amounts, strict=True)) for expense, amounts in line.amounts.items()}
    location = {"sheet": line.at.sheet, "row": line.at.row}
    return {
        "at": location,
        "unit": line.unit,
        **parts["all"],
        "current": parts.get("current"),
        "capital": parts.get("capital"),
    }


def _total(file: SpendingFile) -> list[int]:
    return [sum(column) for column in zip(*(line.amounts["all"] for line in file.lines), strict=True)]
