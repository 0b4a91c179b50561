"""The form that enters or corrects one statistical value, and the confirmations that it can require.

A measure is a statistic, and a series holds its values for one area and category.
"""

from __future__ import annotations

import datetime as dt
import hashlib

from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from typing_extensions import override

from saanphaen.web.core.composition import Reading
from saanphaen.web.core.forms.confirm_questions import OpenQuestions, Questions
from saanphaen.web.core.forms.date_ranges import ANY_PAST_DATE
from saanphaen.web.core.inputs import Code, Parameter, Query
from saanphaen.web.core.record_forms import Choice, Form, Hidden, PastDay, PlannedDay, Text
from saanphaen.web.core.task_forms.checks import read_confirmed_fingerprints
from saanphaen.web.core.text.formatting import display_year
from saanphaen.web.data import labels
from saanphaen.workflows.core.typed_values.missing_values import Missing
from saanphaen.workflows.core.typed_values.numbers import parse_figure
from saanphaen.workflows.data.errors import InvalidPeriod
from saanphaen.workflows.data.manual_entry import (
    areas_without_series,
    current_value,
    offered_series,
    parse_typed_period,
)
from saanphaen.workflows.data.models import Batch, Measure
from saanphaen.workflows.data.observations import Observation, ObservationChange, ObservationOrigin
from saanphaen.workflows.data.periods import is_fiscal, period_containing, period_kind_of, shift_period
from saanphaen.workflows.data.states import Channel, Status
from saanphaen.workflows.imports.readers.values.amounts import is_blank_cell


class ValueQuery(Query):
    """The series and period that the form opens with."""

    series = Parameter(int, default=0)
    period = Code()


class ValueForm(Form):
    """The form for one value of a measure. The URL's `series` and `period` set its initial values."""

    # The HTML inputs are named "v:<field>", as in task forms.
    name_prefix = "v:"

    # Either "S" and the id of an existing series, or the code of an area that has no series yet.
    target = Choice[str](_l("Area and group"))
    period = Text(_l("Period of the value"), hint=_l("For example 2024, Q1/2024 or 12/2024."), limit=60)
    number = Text(_l("Numeric value"), limit=70, required=False)
    value_status = Choice[str](_l("Status"), {**labels.STATUSES, **labels.MISSING_REASONS}, name="status")
    source = Text(_l("Data source"), limit=1000)
    url = Text(_l("Link to the source"), limit=2000, required=False, folded=True)
    published_on = PastDay(_l("Publication date"), required=False, within=ANY_PAST_DATE, folded=True)
    expected_on = PlannedDay(_l("Expected date"), required=False, folded=True)
    note = Text(_l("Note"), limit=1000, required=False, folded=True)
    shown = Hidden(str)  # the number that the form corrects

    def __init__(self, read: Reading, measure: Measure) -> None:
        offered = offered_series(read.session, measure, ValueQuery().series)
        self._measure = measure
        self._series = {f"S{series.id}": series for series in offered}
        self._targets = {
            key: f"{labels.series_label(series)} ({labels.kind_label(series.period_kind)})"
            for key, series in self._series.items()
        }
        kind = labels.kind_label(measure.period_kind)
        self._targets |= {
            area: f"{labels.area_label(area)} ({kind})" for area in areas_without_series(read.session, measure)
        }
        initial = self._initial_values(read)
        super().__init__(initial | {"shown": initial.get("number", "")})
        self.change("target", choices=self._targets)
        self.change("published_on", stored_days=[initial.get("published_on")])
        if measure.unit:
            self.change("number", label=f"{_('Numeric value')} ({measure.unit})")

    def _initial_values(self, read: Reading) -> dict[str, object]:
        """Return the value to correct, or else the next period with the source of the last one."""
        target = next(iter(self._targets))
        session = read.session
        values: dict[str, object] = {"target": target, "value_status": Status.FINAL}
        if (series := self._series.get(target)) is None:
            return values
        period = _requested_period()
        if not period and series.latest_period:
            is_leading = series.latest_period == self._measure.latest_period
            expected = self._measure.next_period if is_leading else None
            period = expected or shift_period(series.latest_period, series.period_kind)
        value = current_value(session, series.id, period)
        if last := value or current_value(session, series.id, series.latest_period or ""):
            batch = session.get_one(Batch, last.batch_id)
            values["source"] = batch.source
            if value is not None and value.number is not None:
                values |= {"number": labels.number_text(value.number), "value_status": value.status}
                values |= {"url": batch.url, "published_on": batch.published_on}
        return values | {"period": _format_period_input(period) if period else ""}

    @override
    def check(self, _read: Reading, /) -> None:
        """Check that the figure and its status go together."""
        if self.value_status in labels.STATUSES and parse_figure(self.number, self._measure.unit) is None:
            message = _("Enter a number such as 1,234.5, or choose a status that says why there is none.")
            self.add_error("number", message)
        elif self.value_status in labels.MISSING_REASONS and not is_blank_cell(self.number or None):
            self.add_error("number", _("This status has no figure. Clear the figure or change the status."))
        elif self.value_status == Missing.EXPECTED and not self.expected_on:
            self.add_error("expected_on", _("Enter the day on which the figure is expected."))

    def to_observation(self) -> tuple[Observation, ObservationOrigin]:
        """Return the observation and origin of a valid form. Raise a domain error if its period does not fit."""
        series = self._series.get(self.target)
        kind = series.period_kind if series else self._measure.period_kind
        observation = Observation(
            parse_typed_period(self.period, kind),
            measure_id=self._measure.id,
            series_id=series.id if series else None,
            area="" if series else self.target,
            fiscal=is_fiscal(kind),
        )
        if self.value_status in labels.MISSING_REASONS:
            observation = observation._replace(missing=self.value_status, expected_on=self.expected_on)
        else:
            observation = observation._replace(
                number=parse_figure(self.number, self._measure.unit), status=self.value_status
            )
        origin = ObservationOrigin(
            Channel.MANUAL, self.source, self.url, published_on=self.published_on, note=self.note
        )
        return observation, origin


def require_confirmation(form: ValueForm, change: ObservationChange, today: dt.date) -> None:
    """Raise `OpenQuestions` until the user has confirmed an implausible entry.

    This applies to a more than tenfold change, a future period, and replacing a number that the form did not show.
    """
    observation = change.observation
    questions = []
    before = labels.number_text(change.before)
    if change.jump_from is not None:
        numbers = {"number": labels.number_text(observation.number), "last": labels.number_text(change.jump_from)}
        questions.append(_("%(number)s differs more than tenfold from %(last)s. Check the unit.", **numbers))
    if change.before not in {None, observation.number} and form.shown != before:
        questions.append(_("This period already has the value %(number)s. Your entry replaces it.", number=before))
    is_future = observation.period > period_containing(
        today, period_kind_of(observation.period, fiscal=observation.fiscal)
    )
    if is_future and observation.number is not None and observation.status != Status.ESTIMATE:
        questions.append(_("This period has not begun yet. Check the year."))
    # A confirmation carries this hash, so it is valid only for exactly this change.
    change_hash = hashlib.sha256(repr(change).encode()).hexdigest()[:16]
    if questions and change_hash not in read_confirmed_fingerprints(form.submission()):
        raise OpenQuestions(
            form.bound, Questions(questions, f"{form.bound.confirmed} {change_hash}".strip(), are_open=True)
        )


def _requested_period() -> str:
    period = ValueQuery().period
    try:
        period_kind_of(period)
    except InvalidPeriod:
        return ""
    return period


def _format_period_input(period: str) -> str:
    """Format a period as a user would type it, such as `12/2567`."""
    year, *parts = period.split("-")
    return "/".join([*reversed(parts), str(display_year(dt.date(int(year), 1, 1)))])
