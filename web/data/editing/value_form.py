"""The form that enters or corrects one value, and the questions that it can raise."""

from __future__ import annotations

import datetime as dt
import hashlib
from collections.abc import Mapping

from flask import request
from flask_babel import gettext as _

from web.core.composition import Reading
from web.core.forms.confirm_questions import OpenQuestions, Questions
from web.core.forms.page_forms import (
    UNTIL_TODAY,
    add_error,
    choice_field,
    choices,
    date_field,
    folded,
    page_form,
    schema,
    text_field,
)
from web.core.task_forms import BoundForm
from web.core.task_forms.checks import confirmed
from web.core.text.formatting import year_of
from web.data import labels as words
from workflows.core.form_values import as_day, text
from workflows.data.errors import InvalidPeriod
from workflows.data.manual_entry import areas_without_series, current_value, offered_series, typed_period
from workflows.data.models import Batch, Measure
from workflows.data.observations import Change, Observation, Origin
from workflows.data.periods import containing, is_fiscal, kind_of, shifted
from workflows.data.states import Channel, Missing, Status
from workflows.imports.readers.values.amounts import read_number, says_nothing


class ValueForm:
    """The form for one measure. The URL's `series` and `period` say what it starts with."""

    def __init__(self, read: Reading, measure: Measure) -> None:
        offered = offered_series(read.session, measure, request.args.get("series", 0, type=int))
        self._read, self._measure = read, measure
        self._series = {f"S{one.id}": one for one in offered}
        self._targets = {
            key: f"{words.series_label(one)} ({words.kind_label(one.period_kind)})" for key, one in self._series.items()
        }
        kind = words.kind_label(measure.period_kind)
        self._targets |= {
            one: f"{words.area_label(one)} ({kind})" for one in areas_without_series(read.session, measure)
        }
        self.form = page_form(read, schema("value", *self._fields()))

    def initial(self) -> dict[str, object]:
        """Return the value to correct, or else the next period with the source of the last one."""
        target, session = next(iter(self._targets)), self._read.session
        values: dict[str, object] = {"target": target, "status": Status.FINAL}
        if (series := self._series.get(target)) is None:
            return values
        period = _requested_period()
        if not period and series.latest_period:
            is_leading = series.latest_period == self._measure.latest_period
            period = (is_leading and self._measure.next_period) or shifted(series.latest_period, series.period_kind)
        value = current_value(session, series.id, period)
        if last := value or current_value(session, series.id, series.latest_period or ""):
            batch = session.get_one(Batch, last.batch_id)
            values["source"] = batch.source
            if value is not None and value.number is not None:
                values |= {"number": words.number_text(value.number), "status": value.status}
                values |= {"url": batch.url, "published_on": batch.published_on}
        return values | {"period": _as_typed(period) if period else ""}

    def submitted(self) -> BoundForm:
        """Validate the submission, including whether its figure and status go together."""
        form = self.form.submit({}, request.form.to_dict(flat=False))
        if form.errors:
            return form
        status, number = text(form.values, "status"), text(form.values, "number")
        if status in words.STATUSES and read_number(number) is None:
            add_error(
                form, "number", _("Enter a number such as 1,234.5, or choose a status that says why there is none.")
            )
        elif status in words.REASONS and not says_nothing(number or None):
            add_error(form, "number", _("This status has no figure. Clear the figure or change the status."))
        elif status == Missing.EXPECTED and not form.values.get("expected_on"):
            add_error(form, "expected_on", _("Enter the day on which the figure is expected."))
        return form

    def entered(self, values: Mapping[str, object]) -> tuple[Observation, Origin]:
        """Return what a valid form states. Raise a domain error if its period does not fit."""
        series, status = self._series.get(text(values, "target")), text(values, "status")
        kind = series.period_kind if series else self._measure.period_kind
        one = Observation(
            typed_period(text(values, "period"), kind),
            measure_id=self._measure.id,
            series_id=series.id if series else None,
            area="" if series else text(values, "target"),
            fiscal=is_fiscal(kind),
        )
        if status in words.REASONS:
            one = one._replace(missing=status, expected_on=_day(values, "expected_on"))
        else:
            one = one._replace(number=read_number(text(values, "number")), status=status)
        source, url, note = (text(values, key) for key in ("source", "url", "note"))
        return one, Origin(Channel.MANUAL, source, url, published_on=_day(values, "published_on"), note=note)

    def _fields(self) -> list[dict[str, object]]:
        statuses = [(code, str(name)) for code, name in {**words.STATUSES, **words.REASONS}.items()]
        figure = f"{_('Numeric value')} ({self._measure.unit})" if self._measure.unit else _("Numeric value")
        return [
            choice_field("target", _("Area and group"), values=choices(list(self._targets.items()))),
            text_field("period", _("Period of the value"), hint=_("For example 2567, Q1/2567 or 12/2567."), longest=60),
            text_field("number", figure, longest=70, required=False),
            choice_field("status", _("Status"), values=choices(statuses)),
            text_field("source", _("Data source"), longest=1000),
            folded(text_field("url", _("Link to the source"), longest=2000, required=False)),
            folded(date_field("published_on", _("Publication date"), required=False, within=UNTIL_TODAY)),
            folded(date_field("expected_on", _("Expected date"), required=False)),
            folded(text_field("note", _("Note"), longest=1000, required=False)),
        ]


def require_confirmation(form: BoundForm, change: Change, today: dt.date) -> None:
    """Raise `OpenQuestions` about a jump, a future period, or a stored number that the form did not show."""
    one, texts = change.observation, []
    before = words.number_text(change.before)
    if change.jump_from is not None:
        numbers = {"number": words.number_text(one.number), "last": words.number_text(change.jump_from)}
        texts.append(_("%(number)s differs more than tenfold from %(last)s. Check the unit.", **numbers))
    if change.before not in {None, one.number} and request.form.get("shown") != before:
        texts.append(_("This period already has the value %(number)s. Your entry replaces it.", number=before))
    is_future = one.period > containing(today, kind_of(one.period, fiscal=one.fiscal))
    if is_future and one.number is not None and one.status != Status.ESTIMATE:
        texts.append(_("This period has not begun yet. Check the year."))
    mark = hashlib.sha256(repr(change).encode()).hexdigest()[:16]
    if texts and mark not in confirmed(request.form.to_dict(flat=False)):
        raise OpenQuestions(form, Questions(texts, f"{form.confirmed} {mark}".strip(), are_open=True))


def _day(values: Mapping[str, object], key: str) -> dt.date | None:
    return as_day(values[key]) if values.get(key) else None


def _requested_period() -> str:
    period = request.args.get("period", "")
    try:
        kind_of(period)
    except InvalidPeriod:
        return ""
    return period


def _as_typed(period: str) -> str:
    year, *parts = period.split("-")
    return "/".join([*reversed(parts), str(year_of(dt.date(int(year), 1, 1)))])
