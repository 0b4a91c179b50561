"""Defines the date fields of declared forms. Each says by its class whether its date has happened or is planned."""

from __future__ import annotations

import copy
import datetime as dt
from collections.abc import Collection, Iterator, Sequence
from dataclasses import replace
from typing import Any, Self, Unpack, overload

from flask_babel import gettext as _
from typing_extensions import override

from saanphaen.web.core.error_pages.field_errors import specific_error_message
from saanphaen.web.core.forms.date_ranges import PAST_DATE_LIMITS, WIDE_DATE_LIMITS, DateRange
from saanphaen.web.core.record_forms.field_set import DisplayText, FieldOptions, FormField, Value
from saanphaen.web.core.task_forms import Field, FieldType
from saanphaen.web.core.task_forms.date_limits import EARLIEST, NOT_FUTURE, KnownDay, Limit, read_limits
from saanphaen.web.core.task_forms.values import Wrong
from saanphaen.web.core.text.formatting import long_date, short_date
from saanphaen.web.core.text.value_messages import invalid_date_message
from saanphaen.web.core.text.years import reader_year
from saanphaen.workflows.core.calendar.recorded_dates import EventDay, why_too_early
from saanphaen.workflows.core.typed_values.dates import read_date


class Day(FormField[Value]):
    """A date in either era. Declare it as a `PastDay` or a `PlannedDay`.

    A date outside the limits in `within` is rejected or must be confirmed, unless it is the record's stored date.
    """

    control_type = FieldType.DATETIME
    usual_limits: DateRange

    def __init__(
        self,
        label: DisplayText,
        *,
        required: bool = True,
        within: DateRange | None = None,
        **options: Unpack[FieldOptions],
    ) -> None:
        if type(self) is Day:
            raise TypeError("Declare a date that has happened as a PastDay, and any other as a PlannedDay.")
        super().__init__(label, required=required, **options)
        self.within = within or self.usual_limits
        self.stored_days: Collection[dt.date | None] = ()
        self.after: Sequence[EventDay] = ()  # An earlier date is refused.
        self.usually_after: Sequence[EventDay] = ()  # An earlier date must be confirmed at the field.

    def limits(self) -> tuple[Limit, ...]:
        """Return the limits for the renderer, in the reader's language."""
        events = [(event, False) for event in self.after] + [(event, True) for event in self.usually_after]
        event_limits = (
            Limit(EARLIEST, "", can_be_confirmed=asks, known=_known_day(event.day, event))
            for event, asks in events
            if event.day
        )
        return (*read_limits(self.within), *event_limits)

    @override
    def schema_field(self, numbers: Iterator[int], name_prefix: str) -> Field:
        return replace(
            super().schema_field(numbers, name_prefix),
            limits=self.limits(),
            stored_days=frozenset(filter(None, self.stored_days)),
            tells_day_off=self.within.get("dayOff") is True,
        )

    @override
    def editing(self, stored: Sequence[Any]) -> Self:
        field = copy.copy(self)
        field.stored_days = stored
        return field

    @override
    def in_words(self, value: Any) -> str:
        return long_date(value) if value else ""


class PastDay(Day[Value]):
    """The date of something that happened. It is never in the future.

    Set `after` to the events that it answers, as the domain names them for `ensure_recorded_date`.
    """

    usual_limits = PAST_DATE_LIMITS

    @overload
    def __init__(
        self: PastDay[dt.date], label: DisplayText, *, within: DateRange = ..., **options: Unpack[FieldOptions]
    ) -> None: ...
    @overload
    def __init__(
        self: PastDay[dt.date | None],
        label: DisplayText,
        *,
        required: bool,
        within: DateRange = ...,
        **options: Unpack[FieldOptions],
    ) -> None: ...
    def __init__(self, label: DisplayText, **options: Any) -> None:
        super().__init__(label, **options)

    @override
    def limits(self) -> tuple[Limit, ...]:
        return (*super().limits(), *NOT_FUTURE)


class PlannedDay(Day[Value]):
    """A date that may lie ahead, such as a due date or the end of a period."""

    usual_limits = WIDE_DATE_LIMITS

    @overload
    def __init__(
        self: PlannedDay[dt.date], label: DisplayText, *, within: DateRange = ..., **options: Unpack[FieldOptions]
    ) -> None: ...
    @overload
    def __init__(
        self: PlannedDay[dt.date | None],
        label: DisplayText,
        *,
        required: bool,
        within: DateRange = ...,
        **options: Unpack[FieldOptions],
    ) -> None: ...
    def __init__(self, label: DisplayText, **options: Any) -> None:
        super().__init__(label, **options)


class TypedDay(PastDay[dt.date]):
    """A `PastDay` in one input, in any usual spelling, for people who enter many records in a row."""

    control_type = FieldType.TEXTFIELD

    @override
    def schema_field(self, numbers: Iterator[int], name_prefix: str) -> Field:
        field = super().schema_field(numbers, name_prefix)
        return replace(field, hint=field.hint or self._example(), parse=self._parse)

    def _parse(self, text: str) -> dt.date:
        day = read_date(text)
        if day is None:
            raise Wrong(invalid_date_message(str(self.label)))
        return day

    @staticmethod
    def _example() -> str:
        return str(_("For example %(date)s", date=f"25/12/{reader_year(2026)}"))

    @override
    def to_input(self, value: Any) -> object:
        return short_date(value) if value else None


def _known_day(day: dt.date, event: EventDay) -> KnownDay:
    """Return an event as the renderer's limit, with the message that the domain gives for an earlier date."""
    refusal = why_too_early(dt.date.min, event, field="")
    return KnownDay(day, _(event.description), specific_error_message(refusal) if refusal else "", is_answered=True)
