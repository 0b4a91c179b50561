"""Summarises, for an import preview, how a file's own count and total compare with what was read.

Each `Check` holds a figure that the file states and the same figure computed from the rows (`read`).
"""

from __future__ import annotations

from collections.abc import Sequence
from decimal import Decimal

from flask_babel import gettext as _
from flask_babel import ngettext

from saanphaen.web.core.text.formatting import number
from saanphaen.workflows.imports.readers.interpretation.choices import Aspect
from saanphaen.workflows.imports.readers.interpretation.model import Check, CheckKind, Interpretation


class SheetSummary:
    """The first sentence of a preview, and the checks behind it."""

    def __init__(self, interpretation: Interpretation, kind: str) -> None:
        self._kind = kind
        self._outcome = interpretation.outcome
        checks = interpretation.checks
        self._is_unit_open = any(question.choice.aspect is Aspect.MONEY_UNIT for question in interpretation.questions)
        count = Decimal(self._outcome.count)
        agreeing = [check for check in checks if check.agrees]  # A gap in the numbers states no count.
        self._count_checks = _covering_checks(checks, CheckKind.COUNT, count)
        self._running_number_checks = (
            [] if self._count_checks else _covering_checks(agreeing, CheckKind.RUNNING_NUMBERS, count)
        )
        self._money_checks = _covering_checks(checks, CheckKind.MONEY, self._outcome.baht)
        stated = dict.fromkeys([*self._count_checks, *self._running_number_checks, *self._money_checks])
        self.sources = list(dict.fromkeys(check.source for check in stated or checks))
        self.differences = [check for check in checks if not check.agrees]
        self.other_differences = [check for check in self.differences if check not in stated]
        is_covered = bool(stated if self._outcome.baht is None else self._money_checks)
        is_covered = is_covered and not self._outcome.unreadable_amounts
        self.is_confirmed = is_covered and not self.differences and not interpretation.questions

    @property
    def sentence(self) -> str:
        """The comparison of stated and read figures, and the number of amounts that the total omits."""
        count = self._outcome.unreadable_amounts
        if not count or self._is_unit_open:
            return self._comparison
        omitted = ngettext(
            "%(count)s amount is unreadable and is missing from the total that we read.",
            "%(count)s amounts are unreadable and are missing from the total that we read.",
            count,
            count=number(count),
        )
        return f"{self._comparison} {omitted}"

    @property
    def _comparison(self) -> str:
        """The sentence that compares stated and read figures. It cites only figures that the file states."""
        if not self._outcome.count:
            return str(_("We read no rows to import. Check below how the file is read."))
        if self._is_unit_open:
            records = describe_figures(self._kind, self._outcome.count, None)
            return str(_("We read %(read)s. The total depends on the unit of the amounts.", read=records))
        read = describe_figures(self._kind, self._outcome.count, self._outcome.baht or None)
        if self._count_checks or self._money_checks:
            count = int(_stated_total(self._count_checks)) if self._count_checks else None
            stated = describe_figures(
                self._kind, count, _stated_total(self._money_checks) if self._money_checks else None
            )
            return str(_("The file says %(stated)s; we read %(read)s.", stated=stated, read=read))
        if self._running_number_checks:
            return str(_("We read %(read)s. Every running number in the file is accounted for.", read=read))
        if self.sources:
            return str(_("We read %(read)s. The file's own figures check only parts of this.", read=read))
        return str(_("We read %(read)s. We found no count or total in the file to compare with.", read=read))

    @property
    def difference_label(self) -> str:
        """The status of a reading with differences. It does not dispute figures that the sentence shows as equal."""
        if all(map(_is_subtotal, self.differences)):
            return str(_("A subtotal differs"))
        if (self._count_checks or self._money_checks) and self.differences == self.other_differences:
            return str(_("Another figure differs"))
        return str(_("Differs from the file"))

    @staticmethod
    def difference(check: Check) -> str:
        """Return both figures of a check."""
        placeholders = {"stated": _format_figure(check.stated), "read": _format_figure(check.read)}
        if check.kind is CheckKind.RUNNING_NUMBERS:
            return str(_("The running numbers imply %(stated)s records; we read %(read)s.", **placeholders))
        if _is_subtotal(check):
            return str(_("This subtotal is %(stated)s, but its parts add up to %(read)s.", **placeholders))
        return str(_("The file says %(stated)s; we read %(read)s.", **placeholders))


def describe_figures(kind: str, count: int | None, baht: Decimal | None) -> str:
    """Return a count, an amount or both, such as `112 projects and 4,500,000 baht`."""
    if count is None:
        return str(_("%(amount)s baht", amount=_format_figure(round(baht or Decimal(0), 2))))
    records = {
        "projects": ngettext("%(count)s project", "%(count)s projects", count, count=number(count)),
        "staff": ngettext("%(count)s person", "%(count)s people", count, count=number(count)),
        "opinions": ngettext("%(count)s opinion", "%(count)s opinions", count, count=number(count)),
    }.get(kind) or ngettext("%(count)s entry", "%(count)s entries", count, count=number(count))
    if baht is None:
        return str(records)
    return str(_("%(records)s and %(amount)s baht", records=records, amount=_format_figure(round(baht, 2))))


def _covering_checks(checks: Sequence[Check], kind: CheckKind, read: Decimal | None) -> list[Check]:
    """Return checks that together cover all that was read: one for the file, or one for each sheet or table."""
    full_checks = [check for check in checks if check.kind is kind and not check.is_partial]
    by_sheet = list({check.source.sheet: check for check in full_checks}.values())
    groups = [*([check] for check in full_checks), by_sheet, full_checks]
    return next((group for group in groups if sum(check.read for check in group) == read), [])


def _is_subtotal(check: Check) -> bool:
    return check.is_partial and check.kind in (CheckKind.MONEY, CheckKind.SUM)


def _stated_total(checks: Sequence[Check]) -> Decimal:
    return sum((check.stated for check in checks), Decimal(0))


def _format_figure(figure: Decimal) -> str:
    return f"{figure:,.0f}" if figure == int(figure) else f"{figure:,f}"
