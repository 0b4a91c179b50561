"""Fills the demo's data catalogue, a province's collection of statistics, from `data_catalogue.toml`.

Each entry (`spec`) of that file describes one measure, which is something that is counted, and lists its values. The
numbers are invented, and their periods follow the day on which the demo is loaded.
"""

from __future__ import annotations

import datetime as dt
import tomllib
import zlib
from collections.abc import Iterator, Mapping
from dataclasses import replace
from decimal import Decimal
from functools import cache
from pathlib import Path
from typing import TYPE_CHECKING, Any, Final

from sqlalchemy.orm import Session

from saanphaen.workflows.core.places.geography import NATION, provinces
from saanphaen.workflows.data.measures import MeasureDescription, add_measure, find_measure
from saanphaen.workflows.data.models import Measure
from saanphaen.workflows.data.observations import Observation, ObservationOrigin
from saanphaen.workflows.data.periods import PeriodKind, first_day, is_fiscal, period_containing, shift_period
from saanphaen.workflows.data.recording import record
from saanphaen.workflows.data.releases.commands import release
from saanphaen.workflows.data.releases.preview import default_terms
from saanphaen.workflows.data.states import Channel, Direction, Status
from saanphaen.workflows.plans.content.baselines.choices import fit_values_to_indicators, representative_values
from saanphaen.workflows.plans.content.baselines.commands import add_indicator, set_baseline_from_catalogue
from saanphaen.workflows.plans.content.objects.kinds import Indicator
from saanphaen.workflows.simulation.replay.sample_plans import invented_uid

if TYPE_CHECKING:
    from saanphaen.engine import UnitOfWork

# Lampang
UNIT: Final = "TH-52"
REQUEST_UNIT: Final = "TH-58"
"""The province whose agricultural office has not yet answered the data request."""
# The indicator that the demo's guided tour shows.
TOUR_INDICATOR: Final = invented_uid(UNIT, "k1")
SOURCE: Final = "ข้อมูลสมมติสำหรับการสาธิต"
_ORIGIN: Final = ObservationOrigin(Channel.MANUAL, SOURCE, invented=True)
_MEANING: Final = "ตัวเลขสมมติสำหรับการสาธิต ไม่ใช่สถิติจริง"
_REQUESTED_MEASURE_KEYS: Final = ("harvest", "farms")
_DELAY_DAYS: Final = 300
"""The measures' publication delay, which is long enough that no further value expires during the tour."""

_Spec = Mapping[str, Any]


def fill_catalogue(uow: UnitOfWork, _plan_key: str, *, today: dt.date) -> None:
    """Record Lampang's measures and release some of them as open data."""
    rows: list[Observation] = []
    for spec in _specs().values():
        measure = _add_demo_measure(uow, UNIT, spec, today)
        rows += _observations(spec, measure, today)
    record(uow.session, UNIT, rows, _ORIGIN, actor=uow.actor, now=uow.now)
    for spec in _specs().values():
        if spec.get("released"):
            measure = _measure(uow.session, spec)
            release(uow, measure.id, replace(default_terms(uow.session, measure), contact_email="data@demo.example"))


def prepare_request(uow: UnitOfWork, _plan_key: str, *, today: dt.date, owner_by_measure_id: dict[str, str]) -> None:
    """Record the measures that the pending data request asks for.

    The office that owns each measure is added to `owner_by_measure_id`.
    """
    for key in _REQUESTED_MEASURE_KEYS:
        spec = {**_specs()[key], "values": [number // 3 for number in _specs()[key]["values"][:-1]], "behind": 1}
        measure = _add_demo_measure(uow, REQUEST_UNIT, spec, today, grace_days=365)
        record(uow.session, REQUEST_UNIT, _observations(spec, measure, today), _ORIGIN, actor=uow.actor, now=uow.now)
        owner_by_measure_id[str(measure.id)] = measure.owner


def link_indicators(uow: UnitOfWork, plan_key: str) -> None:
    """Take the baselines of Lampang's indicators from the catalogue."""
    for key, spec in _specs().items():
        if "indicator" in spec:
            (value,) = representative_values(uow.session, [_measure(uow.session, spec).id], UNIT)
            set_baseline_from_catalogue(uow, plan_key, invented_uid(UNIT, spec["indicator"]), value.key)
        elif spec.get("in_library"):
            (latest,) = representative_values(uow.session, [_measure(uow.session, spec).id], UNIT)
            (yearly,) = fit_values_to_indicators(uow.session, [(Indicator(name=spec["name"]), latest)])
            add_indicator(uow, plan_key, invented_uid(UNIT, key), yearly.key)


def finalise_provisional_values(uow: UnitOfWork, _plan_key: str, *, today: dt.date) -> None:
    """Replace provisional values with final ones, after the plan has cited them."""
    for spec in _specs().values():
        if "revised" in spec:
            final = {**spec, "values": [spec["revised"]], "revised": None}
            rows = _observations(final, _measure(uow.session, spec), today)
            record(uow.session, UNIT, rows, _ORIGIN, actor=uow.actor, now=uow.now)


def measure_id(session: Session, key: str) -> int:
    """Return the ID of the measure that has this key in `data_catalogue.toml`."""
    return _measure(session, _specs()[key]).id


@cache
def _specs() -> Mapping[str, _Spec]:
    return tomllib.loads(Path(__file__).with_suffix(".toml").read_text("utf-8"), parse_float=Decimal)


def _measure(session: Session, spec: _Spec) -> Measure:
    measure = find_measure(session, UNIT, spec["name"], spec["unit"])
    assert measure is not None
    return measure


def _add_demo_measure(uow: UnitOfWork, unit: str, spec: _Spec, today: dt.date, *, grace_days: int = 30) -> Measure:
    kind = spec.get("kind", PeriodKind.YEAR)
    description = MeasureDescription(
        name=spec["name"],
        unit=spec["unit"],
        meaning=_MEANING,
        direction=spec.get("direction", Direction.NONE),
        method=spec.get("method", ""),
        method_since=first_day(_periods(spec, today)[-spec["years_of_method"]], kind) if "method" in spec else None,
        owner=f"{unit}-{spec['office']}" if "office" in spec else "",
        period_kind=kind,
        delay_days=_DELAY_DAYS,
        grace_days=grace_days,
    )
    return add_measure(uow.session, unit, description, actor=uow.actor, now=uow.now, invented=True)


def _periods(spec: _Spec, today: dt.date) -> list[str]:
    """Return the period of each value in the specification, oldest first.

    The key `behind` moves the last value that many periods back, and `every` is the number of periods from one value to
    the next.
    """
    kind = spec.get("kind", PeriodKind.YEAR)
    last = shift_period(period_containing(today - dt.timedelta(days=90), kind), kind, -1 - spec.get("behind", 0))
    return [shift_period(last, kind, -back * spec.get("every", 1)) for back in reversed(range(len(spec["values"])))]


def _observations(spec: _Spec, measure: Measure, today: dt.date) -> list[Observation]:
    """Return a measure's totals with their breakdowns. A string in place of a number marks a missing value."""
    rows = []
    periods = _periods(spec, today)
    for period, value in zip(periods, spec["values"], strict=True):
        template = Observation(
            period,
            measure_id=measure.id,
            area=measure.catalogue,
            fiscal=is_fiscal(measure.period_kind),
            status=Status.PROVISIONAL if spec.get("revised") and period == periods[-1] else Status.FINAL,
            is_total=True,
        )
        if isinstance(value, str):
            rows.append(template._replace(missing=value))
            continue
        total = Decimal(value)
        rows.append(template._replace(number=total))
        rows += [template._replace(area=area, number=number) for area, number in _other_areas(spec, period, total)]
        for group, number in _split(total, spec.get("groups", {})).items():
            rows.append(template._replace(number=number, dimensions={spec["dimension"]: group}, is_total=False))
    return rows


def _other_areas(spec: _Spec, period: str, total: Decimal) -> Iterator[tuple[str, Decimal]]:
    """Yield invented numbers for districts and other areas, derived from Lampang's total."""
    from geothai import districts

    def percent(area: str) -> int:
        """Return an arbitrary but repeatable percentage from 70 to 140."""
        return 70 + zlib.crc32(f"{spec['name']}{area}".encode()) % 67 + zlib.crc32(f"{area}{period}".encode()) % 5

    if "districts" in spec.get("areas", ()):
        shares = {district.code: percent(district.code) for district in districts(UNIT.removeprefix("TH-"))}
        rates = {area: (total * share / 100).quantize(total) for area, share in shares.items()}
        yield from (rates if spec.get("rate") else _split(total, shares)).items()
    if "provinces" in spec.get("areas", ()):
        others = {code: (total * percent(code) / 100).quantize(total) for code in provinces() if code != UNIT}
        yield from others.items()
        for area in (provinces()[UNIT].cluster, provinces()[UNIT].region, NATION):
            members = [
                province.code
                for province in provinces().values()
                if area in {province.cluster, province.region, NATION}
            ]
            yield area, (sum(others.get(code, total) for code in members) / Decimal(len(members))).quantize(total)


def _split(total: Decimal, shares: Mapping[str, int]) -> dict[str, Decimal]:
    """Divide a total by shares. The first part takes the rounding difference."""
    parts = {key: total * share // sum(shares.values()) for key, share in shares.items()}
    if parts:
        parts[next(iter(parts))] += total - sum(parts.values())
    return parts
