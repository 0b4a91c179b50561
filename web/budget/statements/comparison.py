"""Prepares the comparison of two statements for its page and for the preview of an import."""

from __future__ import annotations

from collections.abc import Sequence

from flask_babel import gettext as _

from web.budget.statements.labels import CHANGES, KINDS
from web.core.pagination import offset_page
from web.core.text.formatting import short_date
from workflows.budget.ledger.matching.pairing import AnyLine, Change, compare
from workflows.budget.ledger.models import Statement


def statement_label(statement: Statement) -> str:
    """Return a statement's kind and date."""
    return f"{KINDS[statement.kind]} ({short_date(statement.as_of)})"


class Comparison:
    """The totals of each kind of change, and one page of lines. Money that is not allotted yet has not been cut."""

    def __init__(self, before: Sequence[AnyLine], after: Sequence[AnyLine], *, is_instalment: bool) -> None:
        rows = compare(before, after)
        self.before, self.after = (sum(one.amount for one in lines) for lines in (before, after))
        self.pairs = len(before) + len(after) - len(rows)
        self.largest = max((max(one.before or 0, one.after or 0) for one in rows), default=0)
        self.differences = {change: [one.difference for one in rows if one.change is change] for change in Change}
        self.labels = {change: (str(label), style) for change, (label, style) in CHANGES.items()}
        if is_instalment:
            self.labels |= {Change.DROPPED: (_("Not allotted yet"), ""), Change.CUT: (_("Partly allotted"), "")}
        self.page = offset_page("page", len(rows))
        self.rows = self.page.slice(rows if before else sorted(rows, key=lambda one: one.line.umbrella))
