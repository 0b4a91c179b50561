"""The output of `saanphaen read budget`."""

from __future__ import annotations

from collections.abc import Mapping, Sequence

from flask_babel import gettext as _

from saanphaen.web.cli.output import print_table
from saanphaen.web.core.text.imports.spreadsheets import describe_row_location
from saanphaen.workflows.core.money import format_baht
from saanphaen.workflows.core.thai import canonical
from saanphaen.workflows.imports.readers.kinds.budget.statements.reader import BudgetLine


def line_as_json(line: BudgetLine) -> Mapping[str, object]:
    """Return a line with its amount in satang."""
    texts = {name: canonical(getattr(line, name)) or None for name in ("text", "project", "category", "code", "office")}
    return {**texts, "amount": line.amount, "fiscal_year": line.fiscal_year}


def show_lines(lines: Sequence[BudgetLine]) -> None:
    """Print the lines and their total."""
    headings = [_("Row"), _("Baht"), _("Expense category"), _("Budget line")]
    rows = [[describe_row_location(line.at), format_baht(line.amount), line.category, line.text] for line in lines]
    total = format_baht(sum(line.amount for line in lines))
    print_table("", headings, [*rows, [_("Total"), total, "", ""]], right=headings[1:2])
