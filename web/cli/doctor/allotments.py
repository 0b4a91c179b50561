"""Checks that no allotment letter counts more than once in the budget ledger.

An allotment letter officially gives budget to a province or recalls it. Amounts are in satang (1/100 baht).
"""

from __future__ import annotations

from collections.abc import Iterator

from flask_babel import LazyString
from flask_babel import lazy_gettext as _l
from sqlalchemy.orm import Session

from saanphaen.web.cli.doctor.findings import DoctorFinding, warning
from saanphaen.workflows.budget.ledger.typed.repeated_letters import Amounts, RepeatedLetter, repeated_letters
from saanphaen.workflows.core.money import format_baht


def allotment_letters(session: Session) -> Iterator[DoctorFinding]:
    """Warn about each repeated entry of a letter. An installation without any has no finding."""
    for repeat in repeated_letters(session):
        yield warning(
            "allotment_letters",
            _message(repeat),
            statement=repeat.statement.id,
            satang=sum(repeat.amounts.values()),
            number=repeat.statement.reference,
            unit=repeat.year.unit,
            year=repeat.year.fiscal_year,
        )


def _message(repeat: RepeatedLetter) -> LazyString:
    letter = {"number": repeat.statement.reference, "unit": repeat.year.unit, "year": repeat.year.fiscal_year}
    if not repeat.is_certain:
        return _l(
            "Allotment letter %(number)s of %(unit)s, fiscal year %(year)s, has two entries, of %(first)s baht and "
            "%(second)s baht. Both may be right. Ask a planner to check both entries against the letters.",
            first=_signed_amounts(repeat.earlier_amounts),
            second=_signed_amounts(repeat.amounts),
            **letter,
        )
    if satang := sum(repeat.amounts.values()):
        return _l(
            "Allotment letter %(number)s of %(unit)s, fiscal year %(year)s, was entered again, which adds %(amount)s "
            "baht. Ask a planner to open the latest allotment, choose “Correct this statement” and take this amount "
            "out of its totals.",
            amount=format_baht(satang),
            **letter,
        )
    return _l(
        "Allotment letter %(number)s of %(unit)s, fiscal year %(year)s, was entered again, which moves %(amount)s "
        "baht between lines a second time. Ask a planner to open the latest allotment, choose “Correct this "
        "statement” and move this amount back.",
        amount=format_baht(_total_added(repeat.amounts)),
        **letter,
    )


def _signed_amounts(amounts: Amounts) -> str:
    """Show added and recalled money separately if an entry has both, because their sum can be zero."""
    added = _total_added(amounts)
    satang = sum(amounts.values())
    if added in {0, satang}:
        return format_baht(satang)
    return f"+{format_baht(added)}/{format_baht(satang - added)}"


def _total_added(amounts: Amounts) -> int:
    return sum(satang for satang in amounts.values() if satang > 0)
