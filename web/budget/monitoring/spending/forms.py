"""The form for a year's national spending targets.

A target is the percentage of the budget to reach by the end of a month. The `scope` is the province, cluster or nation
for which the targets are entered.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from dataclasses import replace
from decimal import Decimal
from itertools import product
from typing import Final

from flask_babel import gettext as _
from typing_extensions import override

from saanphaen.engine import UnitOfWork
from saanphaen.web.budget.monitoring.spending import page
from saanphaen.web.core.record_forms import EditForm, FormField, Text
from saanphaen.web.core.task_forms import Field
from saanphaen.web.core.task_forms.values import Wrong
from saanphaen.web.core.text.formatting import long_date
from saanphaen.web.core.text.value_messages import invalid_number_message
from saanphaen.workflows.budget.ledger.command_support import MAX_TEXT
from saanphaen.workflows.budget.monitoring.national.commands import lock_scope
from saanphaen.workflows.budget.monitoring.national.targets import (
    MONTHS,
    SpendingTargets,
    TargetSlot,
    load_spending_targets,
)
from saanphaen.workflows.core.fiscal_years import fiscal_month_end
from saanphaen.workflows.core.typed_values.numbers import parse_percent

SLOTS: Final = [
    TargetSlot(month, expense, measure) for month, measure, expense in product(MONTHS, page.MEASURES, page.EXPENSES)
]


class Percent(FormField[Decimal | None]):
    """A number that may be typed with its percent sign."""

    @override
    def schema_field(self, numbers: Iterator[int], name_prefix: str) -> Field:
        return replace(super().schema_field(numbers, name_prefix), parse=_read_percent)

    @override
    def to_input(self, value: object) -> object:
        return None if value is None else str(value)


class TargetsForm(EditForm[SpendingTargets]):
    """The form with a target for each month and measure, and a field for the source of the changes."""

    def __init__(self, scope: str, fiscal_year: int, targets: SpendingTargets) -> None:
        super().__init__(targets)
        self._scope = scope
        self._fiscal_year = fiscal_year
        for slot in SLOTS:
            day = long_date(fiscal_month_end(fiscal_year, slot.month))
            label = f"{page.MEASURES[slot.measure]}: {page.EXPENSES[slot.expense]}, {day}"
            self.add(slot.name, Percent(label, required=False))
        hint = _("The cabinet resolution or circular that states the changed targets.")
        self.add("source", Text(_("Source"), limit=MAX_TEXT, required=False, one_of=True, hint=hint, stored=False))

    @override
    def values_of(self, targets: SpendingTargets, /) -> Mapping[str, object]:
        return {slot.name: targets.slots[slot].percent if slot in targets.slots else None for slot in SLOTS}

    @override
    def lock(self, uow: UnitOfWork) -> SpendingTargets:
        lock_scope(uow, self._scope)
        return load_spending_targets(uow.session, self._scope, self._fiscal_year)

    def changed(self, uow: UnitOfWork) -> dict[TargetSlot, Decimal | None]:
        """Return the targets that differ from the stored ones."""
        stored = self.values_of(self.lock(uow))
        return {slot: self.values[slot.name] for slot in SLOTS if self.values[slot.name] != stored[slot.name]}


def _read_percent(text: str) -> Decimal:
    percent = parse_percent(text)
    if percent is None:
        raise Wrong(invalid_number_message())
    return percent
