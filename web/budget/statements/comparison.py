"""Compares two budget statements, such as the bill and the act, for their page and for an import's preview."""

from __future__ import annotations

from collections.abc import Sequence

from flask_babel import gettext as _

from saanphaen.web.budget.statements.labels import CHANGES, KINDS
from saanphaen.web.core.pagination import offset_page
from saanphaen.web.core.text.formatting import short_date
from saanphaen.workflows.budget.ledger.matching.pairing import AnyLine, LineChange, compare_statements
from saanphaen.workflows.budget.ledger.models import LedgerStatement


def statement_label(statement: LedgerStatement) -> str:
    """Return a statement's kind and date."""
    return f"{KINDS[statement.kind]} ({short_date(statement.as_of)})"


class StatementComparison:
    """The differences between two statements by kind of change, with one page of lines.

    For an instalment, a missing amount is labelled as not yet allotted instead of as cut.
    """

    def __init__(self, before: Sequence[AnyLine], after: Sequence[AnyLine], *, is_instalment: bool) -> None:
        rows = compare_statements(before, after)
        self.before, self.after = (sum(line.amount for line in lines) for lines in (before, after))
        self.paired_line_count = len(before) + len(after) - len(rows)
        self.largest_amount = max((max(row.before or 0, row.after or 0) for row in rows), default=0)
        self.differences = {change: [row.difference for row in rows if row.change is change] for change in LineChange}
        self.labels = {change: (str(label), style) for change, (label, style) in CHANGES.items()}
        if is_instalment:
            self.labels |= {LineChange.DROPPED: (_("Not allotted yet"), ""), LineChange.CUT: (_("Partly allotted"), "")}
        self.page = offset_page("page", len(rows))
        self.rows = self.page.slice(rows if before else sorted(rows, key=lambda row: row.line.umbrella))
