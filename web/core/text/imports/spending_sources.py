"""Describes how the Comptroller General's spending report was read, with the cell behind each decision."""

from __future__ import annotations

from flask_babel import gettext as _

from saanphaen.web.core.text.formatting import short_date
from saanphaen.web.core.text.imports.interpretation import value_label
from saanphaen.web.core.text.imports.interpretation_labels import ORIGINS
from saanphaen.workflows.imports.readers.interpretation.choices import Aspect, ChoiceOrigin
from saanphaen.workflows.imports.readers.kinds.budget.spending.reader import SpendingFile


def describe_sources(file: SpendingFile) -> list[tuple[str, str]]:
    """Return a label and a description for each setting and each group of columns."""
    settings = (
        ("sheet", _("Name of the sheet"), file.lines[0].at.sheet),
        ("as_of", _("Date of the figures"), file.as_of and short_date(file.as_of)),
        ("fiscal_year", _("Fiscal year"), file.fiscal_year and value_label(Aspect.PERIOD, str(file.fiscal_year), "")),
        ("money_unit", _("Unit of money"), file.scale and value_label(Aspect.MONEY_UNIT, str(file.scale), "")),
    )
    sources = [(label, f"{value} ({_origin(file, name)})") for name, label, value in settings if value]
    amounts = {"budget": _("Budget"), "committed": _("Committed, not yet paid"), "paid": _("Paid")}
    expenses = {"all": _("All expenditure"), "current": _("Current expenditure"), "capital": _("Capital expenditure")}
    groups = {_("Province or cluster"): {"name": _("Name"), "code": _("Code")}}
    for expense, group in expenses.items():
        groups[group] = {f"{expense}_{name}": label for name, label in amounts.items()}
    for group, columns in groups.items():
        if found := [f"{label} ({_origin(file, name)})" for name, label in columns.items() if name in file.cells]:
            sources.append((group, " · ".join(found)))
    return sources


def _origin(file: SpendingFile, name: str) -> str:
    if name in file.chosen:
        return str(ORIGINS[ChoiceOrigin.USER])
    return str(_("cell %(cell)s", cell=file.cells[name]) if name in file.cells else _("inferred from the file"))
