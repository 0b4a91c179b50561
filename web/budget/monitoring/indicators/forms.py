"""The form that adds or corrects an indicator's actual value."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import replace
from decimal import Decimal

from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from typing_extensions import override

from saanphaen.engine import UnitOfWork
from saanphaen.web.core.composition import Reading
from saanphaen.web.core.inputs import Parameter
from saanphaen.web.core.record_forms import Checkbox, Choice, EditForm, FormField, Text
from saanphaen.web.core.task_forms import Field
from saanphaen.web.core.task_forms.values import Wrong
from saanphaen.web.core.text.value_messages import invalid_number_message
from saanphaen.web.core.text.years import year_label
from saanphaen.workflows.budget.ledger.errors import BudgetChanged
from saanphaen.workflows.budget.ledger.models import BudgetYear
from saanphaen.workflows.budget.monitoring.actuals import find_indicator, recordable_years
from saanphaen.workflows.budget.monitoring.indicators import IndicatorPoint, IndicatorStatus
from saanphaen.workflows.core.errors import DomainError
from saanphaen.workflows.core.typed_values.numbers import parse_indicator_value
from saanphaen.workflows.data.errors import UnconfirmedJump
from saanphaen.workflows.data.versions import lock_catalogue

_MAX_SOURCE_LENGTH = 300


class IndicatorValue(FormField[Decimal | None]):
    """A number in an indicator's unit, which is read like the indicator's targets."""

    @override
    def schema_field(self, numbers: Iterator[int], name_prefix: str) -> Field:
        return replace(super().schema_field(numbers, name_prefix), parse=self._parse)

    def _parse(self, text: str) -> Decimal:
        number = parse_indicator_value(text, str(self.unit))
        if number is None:
            raise Wrong(invalid_number_message())
        return number


class ActualForm(EditForm[IndicatorStatus]):
    """The form for one year's actual value.

    The value replaces a stored one, so the user must have seen the indicator's current values.
    """

    # The inputs are named as in task forms. No field is `stored`, because none is an attribute of the indicator.
    name_prefix = "v:"

    year = Choice[int](_l("Year"), stored=False)
    number = IndicatorValue(_l("Actual value"), stored=False)
    source = Text(_l("Source"), limit=_MAX_SOURCE_LENGTH, stored=False)
    provisional = Checkbox(_l("This value is preliminary"), stored=False)
    checked = Parameter(str)  # The number that the user was asked to confirm.

    def __init__(self, read: Reading, year: BudgetYear, indicator: IndicatorStatus) -> None:
        source = (indicator.actual.source if indicator.actual else "") or indicator.body.source
        super().__init__(indicator, {"source": source[:_MAX_SOURCE_LENGTH]})
        self._year = year
        # The number that the user is now asked to confirm. It comes back as `checked`.
        self.questioned = ""
        self.change("year", choices={number: year_label(number) for number in recordable_years(read, indicator)})
        self.change("number", unit=indicator.body.unit)

    @override
    def state_of(self, indicator: IndicatorStatus, /) -> object:
        return list(indicator.actuals)

    @override
    def lock(self, uow: UnitOfWork) -> IndicatorStatus:
        lock_catalogue(uow.session, self._year.unit)
        indicator = find_indicator(uow.session, self._year.unit, self._year.fiscal_year, self.record.uid)
        if indicator is None:
            raise BudgetChanged
        return indicator

    @override
    def show_refusal(self, error: DomainError) -> None:
        if not isinstance(error, UnconfirmedJump):
            super().show_refusal(error)
            return
        self.questioned = str(self.number)
        self.add_error("number", _("This differs more than tenfold from a stored value. If it is right, save again."))

    @property
    def is_confirmed(self) -> bool:
        """Whether the user has sent this number again after the question."""
        return self.checked == str(self.number)

    def point(self) -> IndicatorPoint:
        """Return the value for the command."""
        assert self.number is not None
        return IndicatorPoint(self.year, Decimal(self.number), self.source, self.provisional)
