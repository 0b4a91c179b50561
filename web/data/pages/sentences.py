"""Describes a value's age, change and distance from a target, and supplies the texts of its charts."""

from __future__ import annotations

import datetime as dt
import re
from decimal import Decimal
from functools import partial
from typing import TYPE_CHECKING, Final

from flask import url_for
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from flask_babel import ngettext

from saanphaen.web.core.text.template_texts import language
from saanphaen.web.data import labels
from saanphaen.workflows.data.models import Measure, Series
from saanphaen.workflows.data.periods import PeriodKind, last_day
from saanphaen.workflows.data.queries.values import ChangeFromPrevious, ValueVersion, exact_difference
from saanphaen.workflows.data.states import AreaLevel, Status
from saanphaen.workflows.organization.models import Unit

if TYPE_CHECKING:
    from saanphaen.workflows.data.queries.charts import SeriesCharts

LEVELS: Final = {
    AreaLevel.NATION: _l("Whole country"),
    AreaLevel.REGION: _l("Region"),
    AreaLevel.CLUSTER: _l("Cluster"),
    AreaLevel.PROVINCE: _l("Province"),
    AreaLevel.DISTRICT: _l("District"),
    AreaLevel.TAMBON: _l("Tambon"),
    AreaLevel.PLACE: _l("Other places"),
}
_PERCENT: Final = frozenset({"ร้อยละ", "%", "เปอร์เซ็นต์", "percent", "per cent"})
# Units such as ranks and degrees, for which a change in per cent is meaningless.
_NO_RATIO: Final = re.compile("|".join([*_PERCENT, "อันดับ|ลำดับ|ระดับ|องศา|°|เดซิเบล|rank|level|degree"]), re.IGNORECASE)
_MIN_MONTHS_SHOWN_AS_YEARS: Final = 24


def figure_text(figure: ValueVersion, unit: str = "") -> str:
    """Return a number with its unit, or the reason why there is none."""
    if figure.number is None:
        return labels.value_text(None, figure.missing, figure.expected_on)
    return labels.with_unit(figure.number, unit)


def figure_note(figure: ValueVersion) -> str:
    """Return why a value has no number, or that its number is not final."""
    if figure.number is None:
        return figure_text(figure)
    return "" if figure.status == Status.FINAL else labels.status_label(figure.status)


def age(period: str, kind: str, today: dt.date) -> str:
    """Return how long ago a period ended."""
    after = last_day(period, kind) + dt.timedelta(days=1)
    if today < after:
        return str(_("The period has not ended yet"))
    months = (today.year - after.year) * 12 + today.month - after.month
    if today.day < after.day:
        months -= 1
    if months >= _MIN_MONTHS_SHOWN_AS_YEARS:
        return str(ngettext("%(num)d year old", "%(num)d years old", months // 12))
    return str(ngettext("%(num)d month old", "%(num)d months old", months) if months else _("Less than a month old"))


def change(difference: ChangeFromPrevious, unit: str, kind: str) -> str:
    """Return how a number differs from the previous one."""
    amount = _format_difference(difference.amount, unit)
    period = labels.period_label(difference.previous_period, kind)
    if difference.needs_check:
        facts = {"before": labels.with_unit(difference.previous_number, unit), "period": period}
        return str(_("Check both numbers: this differs more than tenfold from %(before)s in %(period)s.", **facts))
    if not _NO_RATIO.search(unit) and (percent := round(difference.percent or Decimal(), 1)):
        amount = _("%(amount)s (%(percent)s%%)", amount=amount, percent=percent)
    if difference.amount > 0:
        return str(_("Up %(amount)s from %(period)s.", amount=amount, period=period))
    if difference.amount < 0:
        return str(_("Down %(amount)s from %(period)s.", amount=amount, period=period))
    return str(_("Unchanged from %(period)s.", period=period))


def against_target(number: Decimal, target: Decimal, year: int, unit: str) -> str:
    """Return how far a number is from the target of a fiscal year."""
    gap = exact_difference(number, target)
    facts = {
        "amount": _format_difference(gap, unit),
        "target": labels.with_unit(target, unit),
        "period": labels.period_label(str(year), PeriodKind.FISCAL_YEAR),
    }
    if gap > 0:
        return str(_("It is %(amount)s above the target for %(period)s (%(target)s).", **facts))
    if gap < 0:
        return str(_("It is %(amount)s below the target for %(period)s (%(target)s).", **facts))
    return str(_("It equals the target for %(period)s.", **facts))


def owner_name(office: Unit, catalogue: str) -> str:
    """Return the name of the office that owns a measure."""
    if office.code == catalogue:
        return str(_("Planning office"))
    return (office.name_en if language() == "en" else "") or office.name_th


def scope(series: Series, catalogue: str) -> str:
    """Return a series' label for lists, with its dimensions and any area other than the catalogue's."""
    return labels.dimensions_label(series.dimensions) if series.area == catalogue else labels.series_label(series)


def charts_of(measure: Measure, series: Series) -> SeriesCharts:
    """Return the charts of a series. Each of their numbers links to its source."""
    from saanphaen.workflows.data.queries.charts import ChartLabels, SeriesCharts

    page = url_for("data.measure", measure_id=measure.id)
    wording = ChartLabels(
        period=partial(labels.period_label, short=True),
        area=labels.area_label,
        note=figure_note,
        url=lambda figure: f"{page}?series={figure.series_id}&period={figure.period}",
        break_label=lambda cause: _("New method") if cause == "method" else _("Boundary changed"),
        target=_("Target"),
    )
    return SeriesCharts(measure, series, wording)


def _format_difference(difference: Decimal, unit: str) -> str:
    return labels.with_unit(difference.copy_abs(), _("percentage points") if unit.casefold() in _PERCENT else unit)
