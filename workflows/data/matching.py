"""Finds the measure and series of each observation, and creates those that are missing."""

from __future__ import annotations

import datetime as dt
import hashlib
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, replace
from functools import cache, partial
from typing import Final

from sqlalchemy import insert, select
from sqlalchemy.orm import Session

from engine import Actor
from workflows.core.thai import tidy
from workflows.data.areas import level_of, parent_of
from workflows.data.errors import InvalidField, MeasureNotFound
from workflows.data.measures import Description, checked, insert_measures, name_key, owner_for_source
from workflows.data.models import Measure, MeasureName, Series
from workflows.data.observations import Observation, Origin
from workflows.data.periods import kind_of, require_fit
from workflows.data.states import Channel
from workflows.data.versions import chunks, storable, text_key

_MAX_PLACE: Final = 300
_Identity = tuple[int | str, str, str, str, str, str]


@dataclass(slots=True, eq=False)
class Target:
    """A series that observations belong to. Its id is 0 until it exists."""

    measure: int | str  # an id, or the name key of a new measure
    area: str
    place: str
    within: str
    dimension_key: str
    kind: str
    first: Observation
    id: int = 0

    @property
    def identity(self) -> _Identity:
        """What distinguishes the series from all others."""
        return self.measure, self.area, self.place and text_key(self.place), self.within, self.dimension_key, self.kind


def dimension_key(dimensions: Mapping[str, str]) -> str:
    """Return the identity of some dimensions, whatever their order and spacing."""
    pairs = sorted(f"{text_key(name)}\t{text_key(value)}" for name, value in dimensions.items() if value.strip())
    return hashlib.sha256("\n".join(pairs).encode()).hexdigest()[:32] if pairs else ""


class Matching:
    """The series of some observations. `targets` has one entry for each observation."""

    def __init__(self, session: Session, catalogue: str, observations: Sequence[Observation]) -> None:
        self._session, self._catalogue = session, catalogue
        names = select(MeasureName.key, MeasureName.measure_id).where(MeasureName.catalogue == catalogue)
        self._names: dict[str, int] = {row.key: row.measure_id for row in session.execute(names)}
        self._own = set(self._names.values())
        self._name_key = cache(name_key)
        self._given = {
            series.id: series
            for ids in chunks(list({one.series_id for one in observations if one.series_id}))
            for series in session.scalars(select(Series).where(Series.id.in_(ids)))
        }
        self.new_measures: dict[str, tuple[Description, str]] = {}  # with the source that suggests its owner
        self.series: dict[_Identity, Target] = {}
        self.targets: list[Target] = []
        known: dict[tuple[object, ...], Target] = {}
        for one in observations:
            kind = kind_of(one.period, fiscal=one.fiscal)
            key = (one.series_id, one.measure_id, one.name, one.unit, one.area, one.place, one.within, kind)
            if (target := known.get(full_key := (key, *one.dimensions.items()))) is None:
                target = self._target(one, kind)
                target = known[full_key] = self.series.setdefault(target.identity, target)
            self.targets.append(target)
        self.measures: dict[int | str, Measure] = {
            measure.id: measure
            for ids in chunks(sorted({one.measure for one in self.series.values() if isinstance(one.measure, int)}))
            for measure in session.scalars(select(Measure).where(Measure.id.in_(ids)).order_by(Measure.id))
        }
        self._find_series()

    def create_missing(self, origin: Origin, *, actor: Actor, now: dt.datetime) -> None:
        """Store the new measures and series, and give every target its id."""
        owner = cache(partial(owner_for_source, self._session, self._catalogue))
        described = [
            replace(description, owner=owner(source or origin.source), reference_only=origin.channel == Channel.IMPORT)
            for description, source in self.new_measures.values()
        ]
        made = insert_measures(
            self._session, self._catalogue, described, actor=actor, now=now, invented=origin.invented
        )
        self.measures.update(zip(self.new_measures, made, strict=True))
        if rows := [self._row(target) for target in self.series.values() if not target.id]:
            self._session.connection().execute(insert(Series), rows)
            self._find_series()

    def _target(self, one: Observation, kind: str) -> Target:
        if one.series_id is not None:
            series = self._given.get(one.series_id)
            if series is None or series.measure_id not in self._own or one.measure_id not in {None, series.measure_id}:
                raise MeasureNotFound(series_id=one.series_id)
            require_fit(one.period, series.period_kind, fiscal=one.fiscal)
            where = (series.area, series.place, series.within)
            return Target(series.measure_id, *where, series.dimension_key, series.period_kind, one)
        place = "" if one.area else tidy(storable(one.place))
        if len(place) > _MAX_PLACE:
            raise InvalidField(f"The name of a place can have at most {_MAX_PLACE} characters.", field="place")
        within = parent_of(one.area) if one.area else one.within
        return Target(self._measure(one, kind), one.area, place, within, dimension_key(one.dimensions), kind, one)

    def _measure(self, one: Observation, kind: str) -> int | str:
        if one.measure_id is not None:
            if one.measure_id not in self._own:
                raise MeasureNotFound(measure_id=one.measure_id)
            return one.measure_id
        key = self._name_key(one.name, one.unit)
        if key not in self._names and key not in self.new_measures:
            description = Description(one.name, one.unit, period_kind=kind)
            self.new_measures[key] = checked(description, self._catalogue), one.source
        return self._names.get(key, key)

    def _find_series(self) -> None:
        keys = {measure.id: key for key, measure in self.measures.items()}
        columns = (Series.area, Series.place, Series.within, Series.dimension_key, Series.period_kind)
        for ids in chunks(list(keys)):
            query = select(Series.id, Series.measure_id, *columns).where(Series.measure_id.in_(ids))
            for series_id, measure_id, area, place, within, dimensions, kind in self._session.execute(query):
                identity = (keys[measure_id], area, place and text_key(place), within, dimensions, kind)
                if target := self.series.get(identity):
                    target.id = series_id

    def _row(self, target: Target) -> dict[str, object]:
        measure, first = self.measures[target.measure], target.first
        dimensions = {storable(name): storable(value) for name, value in first.dimensions.items() if value.strip()}
        return {
            "measure_id": measure.id,
            "area": target.area,
            "level": level_of(target.area),
            "place": target.place,
            "within": target.within,
            "dimensions": dimensions,
            "dimension_key": target.dimension_key,
            "period_kind": target.kind,
            "is_total": first.is_total,
            "label": storable(first.label) or " ".join([measure.name, *dimensions.values()]),
        }
