"""Translated labels for the periods, areas, categories, numbers and statuses of statistics.

Templates use this module under the name `data_words`.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Mapping
from decimal import Decimal
from functools import lru_cache
from typing import Final

from flask_babel import LazyString
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l

from saanphaen.web.core.text.areas import area_name
from saanphaen.web.core.text.formatting import long_date, quantity
from saanphaen.web.core.text.periods import period_label as period_label  # noqa: PLC0414 (re-exported)
from saanphaen.web.core.text.template_texts import language
from saanphaen.workflows.core.numbers import format_trimmed
from saanphaen.workflows.core.places.area_names import DISTRICT, PROVINCE, thai_area_name
from saanphaen.workflows.core.places.geography import CAPITAL, NATION
from saanphaen.workflows.core.typed_values.missing_values import Missing
from saanphaen.workflows.data.calculations.formulas import Formula, Result
from saanphaen.workflows.data.models import Batch, Series
from saanphaen.workflows.data.periods import PeriodKind
from saanphaen.workflows.data.queries.series import dimensions_label as dimensions_label  # noqa: PLC0414 (re-exported)
from saanphaen.workflows.data.states import Aggregation, Channel, Status

STATUSES: Final[Mapping[str, object]] = {
    Status.FINAL: _l("Final figure"),
    Status.PROVISIONAL: _l("Preliminary figure"),
    Status.ESTIMATE: _l("Estimate"),
}
MISSING_REASONS: Final[Mapping[str, object]] = {
    Missing.NO_DATA: _l("No data"),
    Missing.NOT_COLLECTED: _l("Not collected"),
    Missing.PENDING: _l("Awaiting data"),
    Missing.EXPECTED: _l("Expected later"),
}
PERIOD_KINDS: Final[Mapping[str, object]] = {
    PeriodKind.YEAR: _l("By calendar year"),
    PeriodKind.FISCAL_YEAR: _l("By fiscal year"),
    PeriodKind.QUARTER: _l("By quarter"),
    PeriodKind.FISCAL_QUARTER: _l("By fiscal quarter"),
    PeriodKind.MONTH: _l("By month"),
    PeriodKind.DAY: _l("By day"),
}
CHANNELS: Final[Mapping[str, object]] = {
    Channel.IMPORT: _l("Imported from a file"),
    Channel.REQUEST: _l("Answer to a data request"),
    Channel.SUBSCRIPTION: _l("Received by subscription"),
    Channel.API: _l("Sent by another system"),
    Channel.MANUAL: _l("Entered by hand"),
    Channel.CHOICE: _l("Chosen between sources"),
    Channel.UNDO: _l("Import withdrawn"),
    Channel.WITHDRAWAL: _l("Series withdrawn"),
}
AGGREGATIONS: Final[Mapping[str, LazyString]] = {
    Aggregation.SUM: _l("Yearly sum"),
    Aggregation.MEAN: _l("Yearly mean"),
    Aggregation.LAST: _l("Year-end value"),
}
_CALCULATION_STEPS: Final[Mapping[str, LazyString]] = {
    **AGGREGATIONS,
    Result.GROWTH: _l("Growth on the previous year"),
    Result.PER_HEAD: _l("Per head"),
    Result.PER_100_000: _l("Per 100,000 people"),
}


def formula_label(formula: Formula) -> str:
    """Return the steps of a calculation."""
    return " · ".join(
        str(_CALCULATION_STEPS[step]) for step in (formula.aggregation, formula.result) if step in _CALCULATION_STEPS
    )


def status_label(status: str) -> str:
    """Return the label for a final, preliminary or estimated number."""
    return str(STATUSES[status])


def reason_label(reason: str | None) -> str:
    """Return why a period has no number."""
    return str(MISSING_REASONS[reason or Missing.NO_DATA])


def kind_label(kind: str) -> str:
    """Return the name of a kind of period."""
    return str(PERIOD_KINDS[kind])


def origin_label(channel: str) -> str:
    """Return how values reached the catalogue."""
    return str(CHANNELS[channel])


def source_label(batch: Batch) -> str:
    """Return the publisher of some values, or else the name of their file."""
    return batch.source or batch.file_name or str(_("Source not stated"))


def number_text(number: Decimal | None) -> str:
    """Return every digit of a number, with thousands separators."""
    return "–" if number is None else format_trimmed(number)


def with_unit(number: Decimal, unit: str) -> str:
    """Return a number with its unit."""
    return quantity(number_text(number), unit)


def value_text(number: Decimal | None, reason: str | None = None, expected_on: dt.date | None = None) -> str:
    """Return a number, or the reason why there is none."""
    if number is not None:
        return number_text(number)
    return str(_("Expected on %(day)s", day=long_date(expected_on))) if expected_on else reason_label(reason)


def area_label(area: str, place: str = "") -> str:
    """Return the name of an area by its code, or that of a place without a code."""
    return place or _area_label(area, language())


@lru_cache(maxsize=20_000)
def _area_label(area: str, locale: str) -> str:
    if area.isdecimal():
        return _english_name(area) if locale == "en" else thai_area_name(area)
    names = {NATION: _("Whole country"), CAPITAL: _("Bangkok"), "": _("Area not stated")}
    return str(names.get(area) or area_name(area))


def _english_name(code: str) -> str:
    from geothai import districts, subdistricts

    names = [district.name_en for district in districts(code[:PROVINCE]) if district.code == code[:DISTRICT]]
    tambons = [tambon.name_en for tambon in subdistricts(code[:DISTRICT]) if tambon.code == code] if names else []
    return ", ".join([*tambons, *names]) or code


def series_label(series: Series) -> str:
    """Return the area and dimensions of a series."""
    return " · ".join(filter(None, (area_label(series.area, series.place), dimensions_label(series.dimensions))))
