"""Links a plan's indicators to values in a statistics catalogue, which become their baselines.

Each command locks the plan's working copy with `edit_working_copy_or_share`, and fails if the actor may not edit it.
"""

from __future__ import annotations

import re
from collections.abc import Mapping
from dataclasses import replace
from typing import TYPE_CHECKING, Final, NamedTuple

from sqlalchemy.orm import Session

from saanphaen.workflows.core.places.geography import NATION, clusters, regions
from saanphaen.workflows.data.calculations.formulas import Formula
from saanphaen.workflows.data.calculations.queries import formulas_for
from saanphaen.workflows.data.errors import BaselineUnitDiffers, DataChanged, MeasureNotFound
from saanphaen.workflows.data.models import Measure, Series, SeriesValue
from saanphaen.workflows.data.permissions import access_of, readable_measure
from saanphaen.workflows.data.queries.series import count_partial_dimensions
from saanphaen.workflows.data.states import AreaLevel
from saanphaen.workflows.organization.models import Unit
from saanphaen.workflows.plans.content.baselines.catalogue import (
    CatalogueValue,
    calculated_values,
    catalogues_for,
    current_values,
    formula_of,
)
from saanphaen.workflows.plans.content.objects.citations import baseline_from, without_reasons, without_source
from saanphaen.workflows.plans.content.objects.kinds import Indicator
from saanphaen.workflows.plans.content.objects.tree import Content, Item
from saanphaen.workflows.plans.content.objects.values import Baseline, Direction, MeasureLink, Party, Place
from saanphaen.workflows.plans.content.storage.working_copy import WorkingCopy, edit_working_copy_or_share
from saanphaen.workflows.plans.errors import PlanNotFound

if TYPE_CHECKING:
    from saanphaen.engine import UnitOfWork

# A value's key has the form "series ID:period:version", optionally followed by ":calculation".
_VALUE_KEY: Final = re.compile(r"(\d{1,9}):([\dQ-]{4,10}):\d{1,9}(?::([\w.]+))?", re.ASCII)
_PLACE_LEVELS: Final = frozenset({AreaLevel.PROVINCE, AreaLevel.DISTRICT, AreaLevel.TAMBON})


class LatestValue(NamedTuple):
    """The last value of an indicator, and the catalogue series that the indicator follows."""

    baseline: Baseline
    series_id: int | None


def lock_baseline(uow: UnitOfWork, plan_key: str, uid: str) -> Baseline | None:
    """Lock a plan, and return the present baseline of one of its indicators."""
    with edit_working_copy_or_share(uow, plan_key) as copy:
        return _indicator(copy, uid).baseline


def set_baseline_from_catalogue(uow: UnitOfWork, plan_key: str, uid: str, value_key: str) -> bool:
    """Give an indicator the baseline, year, unit, area and source of the value with a `CatalogueValue.key`.

    Return whether anything changed.

    Raises:
        MeasureNotFound: The value is not in a catalogue that both the plan and the actor may use.
        DataChanged: The value was revised or withdrawn after the writer saw it.
        BaselineUnitDiffers: The indicator's targets are in another unit.
    """
    with edit_working_copy_or_share(uow, plan_key) as copy:
        copy.change(uid, _link_to_key(uow, copy, _indicator(copy, uid), value_key))
    return copy.has_changes


def add_indicator(uow: UnitOfWork, plan_key: str, uid: str, value_key: str, *, parent: str | None = None) -> None:
    """Add an indicator that starts from a catalogue value.

    Raises as `set_baseline_from_catalogue` does.
    """
    with edit_working_copy_or_share(uow, plan_key) as copy:
        copy.add(Item(uid=uid, body=_link_to_key(uow, copy, Indicator(), value_key), parent=parent))


def unlink(uow: UnitOfWork, plan_key: str, uid: str) -> bool:
    """End an indicator's link. Its baseline stays as a typed number, without the catalogue's source.

    Return whether it was linked.
    """
    with edit_working_copy_or_share(uow, plan_key) as copy:
        copy.change(uid, replace(_indicator(copy, uid), measure=None))
    return copy.has_changes


def with_latest_baselines(session: Session, content: Content, latest: Mapping[str, LatestValue]) -> Content:
    """Return the content with the newer of these values as baselines. A value from the catalogue is cited."""
    series_ids = {value.series_id for value in latest.values() if value.series_id}
    stored = current_values(session, Series.id.in_(series_ids)) if series_ids else []
    citable = {(value.series.id, value.citation.period): value for value in stored}
    formulas = {item.uid: formula for item in content.every(Indicator) if (formula := formula_of(item.body.measure))}
    calculated = calculated_values(session, set(formulas.values()))
    changed = {}
    for item in content.every(Indicator):
        if item.uid not in latest:
            continue
        body = item.body
        baseline, series_id = latest[item.uid]
        if body.baseline and (body.baseline.year or 0) >= (baseline.year or 0):
            continue
        yearly_figures = calculated[formulas[item.uid]] if item.uid in formulas else []
        calculated_value = next(
            (figure for figure in yearly_figures if figure.citation.period == str(baseline.year)), None
        )
        if value := citable.get((series_id or 0, str(baseline.year)), calculated_value):
            cited = _cite_value(session, content.frame.unit, body, value)
            measure = replace(cited.measure, area=body.area) if cited.measure else None
            body = replace(cited, place=body.place, measure=measure)
        else:
            body = without_source(body, body.citation) if body.citation else body
            # Text that was typed for the old baseline and could not be parsed is cleared.
            body = replace(body.with_typed_text("baseline", "").with_typed_text("baseline_year", ""), baseline=baseline)
        changed[item.uid] = replace(item, body=body)
    return content.with_replaced(changed)


def _indicator(copy: WorkingCopy, uid: str) -> Indicator:
    item = copy.find(uid)
    if item is None or not isinstance(item.body, Indicator):
        raise PlanNotFound(f"The plan {copy.frame.plan} has no such indicator.", uid=uid)
    return item.body


def _resolve_value_key(uow: UnitOfWork, unit: str, key: str) -> CatalogueValue:
    """Return the catalogue value for a key, checking that it is accessible and still current."""
    parts = _VALUE_KEY.fullmatch(key)
    if parts is None or (series := uow.session.get(Series, int(parts[1]))) is None:
        raise MeasureNotFound
    measure = readable_measure(uow.session, series.measure_id, access_of(uow.session, uow.actor, uow.now))
    if measure.catalogue not in catalogues_for(unit):
        raise MeasureNotFound
    if parts[3]:
        formula = Formula.parse(series.id, parts[3])
        population = uow.session.get(Series, formula.population_id)
        if population and uow.session.get_one(Measure, population.measure_id).catalogue != measure.catalogue:
            raise MeasureNotFound
        if formula not in formulas_for(measure, series, formula.population_id):
            raise DataChanged
        matches = [value for value in calculated_values(uow.session, [formula])[formula] if value.key == key]
    else:
        matches = current_values(uow.session, Series.id == series.id, SeriesValue.period == parts[2])
    if not matches or matches[0].key != key:
        raise DataChanged
    return matches[0]


def _link_to_key(uow: UnitOfWork, copy: WorkingCopy, body: Indicator, key: str) -> Indicator:
    value = _resolve_value_key(uow, copy.frame.unit, key)
    if value.has_other_unit_than(body):
        raise BaselineUnitDiffers(old=body.unit, new=value.unit)
    return _cite_value(uow.session, copy.frame.unit, body, value)


def _cite_value(session: Session, unit: str, body: Indicator, value: CatalogueValue) -> Indicator:
    """Return the indicator linked to a catalogue value, with that value as its baseline."""
    measure = value.measure
    series = value.series
    is_elsewhere = series.area != unit
    area = series.area if is_elsewhere and series.level in _PLACE_LEVELS else ""
    details = series.dimensions.values() if count_partial_dimensions(series.dimensions) else ()
    name = " · ".join(filter(None, (measure.name, *details, _area_name(series) if is_elsewhere and not area else "")))
    if value.formula:
        name = value.formula.result_name(name)
    link = MeasureLink(
        catalogue=measure.catalogue,
        id=measure.id,
        series=series.id,
        name=name,
        unit=value.unit,
        area=area,
        calculation=value.citation.calculation,
    )
    keeps_name = body.name.strip() and (body.measure is None or body.name != body.measure.name)
    if body.citation != value.citation:
        body = without_reasons(body)
    place = body.place
    if body.area != area:
        place = Place(area=area) if area else None
    return replace(
        body.with_typed_text("baseline", "").with_typed_text("baseline_year", ""),
        name=body.name if keeps_name else name,
        measure=link,
        baseline=baseline_from(value.citation),
        unit=value.unit or body.unit,
        source=value.citation.source,
        place=place,
        direction=body.direction
        or next((direction for direction in Direction if direction == measure.direction), None),
        formula=body.formula or measure.method,
        owner=body.owner or _owner(session, value),
    )


def _area_name(series: Series) -> str:
    cluster_or_region = clusters().get(series.area) or regions().get(series.area)
    if series.place:
        return series.place
    if cluster_or_region:
        return cluster_or_region.name_th
    return "ทั้งประเทศ" if series.area == NATION else series.area


def _owner(session: Session, value: CatalogueValue) -> Party | None:
    code = value.measure.owner
    return None if code == value.measure.catalogue else Party(name=session.get_one(Unit, code).name_th, unit=code)
