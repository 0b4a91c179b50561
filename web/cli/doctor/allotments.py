"""Checks that no allotment letter counts more than once."""

from __future__ import annotations

from collections.abc import Iterator

from flask_babel import lazy_gettext as _l
from sqlalchemy.orm import Session

from web.cli.doctor.findings import Finding, warning
from workflows.budget.ledger.repeated_letters import repeated_letters
from workflows.core.money import format_baht


def allotment_letters(session: Session) -> Iterator[Finding]:
    """Warn about each repeated entry of a letter. An installation without any has no finding."""
    for repeat in repeated_letters(session):
        letter = {"number": repeat.statement.reference, "unit": repeat.year.unit, "year": repeat.year.fiscal_year}
        message = _l(
            "Allotment letter %(number)s of %(unit)s, fiscal year %(year)s, was entered again, which adds %(amount)s "
            "baht. Ask a planner to open the latest allotment, choose “Correct this statement” and take this amount "
            "out of its totals.",
            amount=format_baht(repeat.satang),
            **letter,
        )
        yield warning("allotment_letters", message, statement=repeat.statement.id, satang=repeat.satang, **letter)
