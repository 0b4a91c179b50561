"""Checks that no allotment letter counts more than once in the budget ledger, which early versions allowed."""

from __future__ import annotations

from collections.abc import Iterator

from flask_babel import lazy_gettext as _l
from sqlalchemy import select
from sqlalchemy.orm import Session

from saanphaen.web.cli.doctor.findings import DoctorFinding, warning
from saanphaen.workflows.budget.ledger.lines import statement_is_valid
from saanphaen.workflows.budget.ledger.models import BudgetYear, LedgerStatement
from saanphaen.workflows.budget.ledger.states import StatementKind
from saanphaen.workflows.core.letter_numbers import letter_number_key


def allotment_letters(session: Session) -> Iterator[DoctorFinding]:
    """Warn about each letter that has the number of an earlier one. An installation without any has no finding."""
    query = select(LedgerStatement, BudgetYear).filter_by(kind=StatementKind.ALLOTMENT, is_partial=True)
    query = query.join(BudgetYear).where(statement_is_valid()).order_by(BudgetYear.id, LedgerStatement.id)
    seen = set()
    for letter, year in session.execute(query):
        key = letter_number_key(letter.reference)
        if key and (year.id, key) in seen:
            facts = {"number": letter.reference, "unit": year.unit, "year": year.fiscal_year}
            message = _l(
                "Allotment letter %(number)s of %(unit)s, fiscal year %(year)s, has more than one entry. Ask a planner "
                "to withdraw the copy, or to correct its number if it is another letter.",
                **facts,
            )
            yield warning("allotment_letters", message, statement=letter.id, satang=letter.total, **facts)
        seen.add((year.id, key))
