"""Describes the count and the money of an imported file, and how they differ from the file's own figures."""

from __future__ import annotations

from decimal import Decimal

from flask_babel import gettext as _
from flask_babel import ngettext

from saanphaen.web.core.text.formatting import number
from saanphaen.workflows.imports.readers.interpretation.choices import Aspect
from saanphaen.workflows.imports.readers.interpretation.model import Check, CheckKind, Interpretation


def describe_reading(interpretation: Interpretation, kind: str) -> str:
    """Return how many records were read, with their money unless a column or the unit is in question."""
    outcome = interpretation.outcome
    asked = {question.choice.aspect for question in interpretation.questions}
    baht = outcome.baht or None if asked.isdisjoint({Aspect.MONEY_UNIT, Aspect.COLUMN}) else None
    sentence = str(_("We read %(read)s.", read=describe_figures(kind, outcome.count, baht)))
    if not (baht and outcome.unreadable_amounts):
        return sentence
    omitted = ngettext(
        "%(count)s amount is unreadable and is missing from the total that we read.",
        "%(count)s amounts are unreadable and are missing from the total that we read.",
        outcome.unreadable_amounts,
        count=number(outcome.unreadable_amounts),
    )
    return f"{sentence} {omitted}"


def describe_figures(kind: str, count: int, baht: Decimal | None) -> str:
    """Return a count with any amount, such as `112 projects and 4,500,000 baht`."""
    records = {
        "projects": ngettext("%(count)s project", "%(count)s projects", count, count=number(count)),
        "staff": ngettext("%(count)s person", "%(count)s people", count, count=number(count)),
        "opinions": ngettext("%(count)s opinion", "%(count)s opinions", count, count=number(count)),
    }.get(kind) or ngettext("%(count)s entry", "%(count)s entries", count, count=number(count))
    if baht is None:
        return str(records)
    return str(_("%(records)s and %(amount)s baht", records=records, amount=format_figure(round(baht, 2))))


def describe_difference(check: Check) -> str:
    """Return both figures of a check."""
    placeholders = {"stated": format_figure(check.stated), "read": format_figure(check.read)}
    if check.kind is CheckKind.RUNNING_NUMBERS:
        return str(_("The running numbers imply %(stated)s records; we read %(read)s.", **placeholders))
    if check.is_partial and check.kind in (CheckKind.MONEY, CheckKind.SUM):
        return str(_("This subtotal is %(stated)s, but its parts add up to %(read)s.", **placeholders))
    return str(_("The file says %(stated)s; we read %(read)s.", **placeholders))


def format_figure(figure: Decimal) -> str:
    """Return a number with thousands separators, and without decimals if it is whole."""
    return f"{figure:,.0f}" if figure == int(figure) else f"{figure:,f}"
