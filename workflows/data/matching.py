"""Finds the measure and series of each observation, and creates those that are missing.

An observation is an incoming value. A measure is a statistic in the catalogue of a province or cluster, identified by
its name and unit. A series holds the measure's values for one area, one set of dimensions (categories such as sex) and
one kind of period.
"""

from __future__ import annotations

import datetime as dt
import hashlib
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, replace
from functools import cache, partial
from typing import Final

from sqlalchemy import insert, select
from sqlalchemy.orm import Session

from saanphaen.engine import Actor
from saanphaen.workflows.core.thai import tidy
from saanphaen.workflows.data.areas import level_of, parent_of
from saanphaen.workflows.data.errors import InvalidField, MeasureNotFound
from saanphaen.workflows.data.measures import (
    MeasureDescription,
    insert_measures,
    name_key,
    owner_for_source,
    validate_description,
)
from saanphaen.workflows.data.models import Measure, MeasureName, Series
from saanphaen.workflows.data.observations import Observation, ObservationOrigin
from saanphaen.workflows.data.periods import period_kind_of, require_period_kind
from saanphaen.workflows.data.states import Channel
from saanphaen.workflows.data.versions import chunks, storable_text, text_key

_MAX_PLACE_LENGTH: Final = 300
_Identity = tuple[int | str, str, str, str, str, str]


@dataclass(slots=True, eq=False)
class TargetSeries:
    """A series that observations belong to. Its id is 0 until it exists."""

    measure: int | str  # an id, or the name key of a new measure
    area: str
    # The name of a location that has no area code.
    place: str
    # The code of the area that contains this area or place.
    within: str
    dimension_key: str
    kind: str
    first: Observation
    id: int = 0

    @property
    def identity(self) -> _Identity:
        """The key that distinguishes the series from all others."""
        return self.measure, self.area, self.place and text_key(self.place), self.within, self.dimension_key, self.kind


def dimension_key(dimensions: Mapping[str, str]) -> str:
    """Return the identity of some dimensions, whatever their order and spacing."""
    pairs = sorted(f"{text_key(name)}\t{text_key(value)}" for name, value in dimensions.items() if value.strip())
    return hashlib.sha256("\n".join(pairs).encode()).hexdigest()[:32] if pairs else ""


class SeriesMatcher:
    """Matches observations to their series. `targets` has one entry for each observation."""

    def __init__(self, session: Session, catalogue: str, observations: Sequence[Observation]) -> None:
        self._session = session
        self._catalogue = catalogue
        self._measure_ids_by_name_key = self._load_names()
        self._catalogue_measure_ids = set(self._measure_ids_by_name_key.values())
        self._name_key = cache(name_key)
        self._series_by_id = {
            series.id: series
            for ids in chunks(list({observation.series_id for observation in observations if observation.series_id}))
            for series in session.scalars(select(Series).where(Series.id.in_(ids)))
        }
        self.new_measures: dict[str, tuple[MeasureDescription, str]] = {}  # with the source that suggests its owner
        self.series: dict[_Identity, TargetSeries] = {}
        self.targets: list[TargetSeries] = []
        targets_by_key: dict[tuple[object, ...], TargetSeries] = {}
        for observation in observations:
            kind = period_kind_of(observation.period, fiscal=observation.fiscal)
            key = (
                observation.series_id,
                observation.measure_id,
                observation.name,
                observation.unit,
                observation.area,
                observation.place,
                observation.within,
                kind,
            )
            if (target := targets_by_key.get(full_key := (key, *observation.dimensions.items()))) is None:
                target = self._build_target(observation, kind)
                target = targets_by_key[full_key] = self.series.setdefault(target.identity, target)
            self.targets.append(target)
        self._load_measures_and_series()

    def resume(self, session: Session) -> bool:
        """Continue in a later transaction, unless the catalogue's names have changed. Return whether that worked."""
        self._session = session
        if self._load_names() != self._measure_ids_by_name_key:
            return False
        for target in self.series.values():
            target.id = 0  # A transaction that was rolled back may have created the series.
        self._load_measures_and_series()
        return True

    def create_missing(self, origin: ObservationOrigin, *, actor: Actor, now: dt.datetime) -> None:
        """Store the new measures and series, and give every target its id."""
        owner = cache(partial(owner_for_source, self._session, self._catalogue))
        described = [
            replace(description, owner=owner(source or origin.source), reference_only=origin.channel == Channel.IMPORT)
            for description, source in self.new_measures.values()
        ]
        created = insert_measures(
            self._session, self._catalogue, described, actor=actor, now=now, invented=origin.invented
        )
        self.measures.update(zip(self.new_measures, created, strict=True))
        if rows := [self._series_row(target) for target in self.series.values() if not target.id]:
            self._session.connection().execute(insert(Series), rows)
            self._find_series()

    def _load_names(self) -> dict[str, int]:
        names = select(MeasureName.key, MeasureName.measure_id).where(MeasureName.catalogue == self._catalogue)
        return {row.key: row.measure_id for row in self._session.execute(names)}

    def _load_measures_and_series(self) -> None:
        stored = sorted({target.measure for target in self.series.values() if isinstance(target.measure, int)})
        self.measures: dict[int | str, Measure] = {
            measure.id: measure
            for ids in chunks(stored)
            for measure in self._session.scalars(select(Measure).where(Measure.id.in_(ids)).order_by(Measure.id))
        }
        self._find_series()

    def _build_target(self, observation: Observation, kind: str) -> TargetSeries:
        """Validate an observation and return the series that it belongs to."""
        if observation.series_id is not None:
            series = self._series_by_id.get(observation.series_id)
            if (
                series is None
                or series.measure_id not in self._catalogue_measure_ids
                or observation.measure_id not in {None, series.measure_id}
            ):
                raise MeasureNotFound(series_id=observation.series_id)
            require_period_kind(observation.period, series.period_kind, fiscal=observation.fiscal)
            location = (series.area, series.place, series.within)
            return TargetSeries(series.measure_id, *location, series.dimension_key, series.period_kind, observation)
        place = "" if observation.area else tidy(storable_text(observation.place))
        if len(place) > _MAX_PLACE_LENGTH:
            raise InvalidField(f"The name of a place can have at most {_MAX_PLACE_LENGTH} characters.", field="place")
        within = parent_of(observation.area) if observation.area else observation.within
        return TargetSeries(
            self._resolve_measure(observation, kind),
            observation.area,
            place,
            within,
            dimension_key(observation.dimensions),
            kind,
            observation,
        )

    def _resolve_measure(self, observation: Observation, kind: str) -> int | str:
        """Return the id of an observation's measure, or the name key of a measure to be created."""
        if observation.measure_id is not None:
            if observation.measure_id not in self._catalogue_measure_ids:
                raise MeasureNotFound(measure_id=observation.measure_id)
            return observation.measure_id
        key = self._name_key(observation.name, observation.unit)
        if key not in self._measure_ids_by_name_key and key not in self.new_measures:
            description = MeasureDescription(observation.name, observation.unit, period_kind=kind)
            self.new_measures[key] = validate_description(description, self._catalogue), observation.source
        return self._measure_ids_by_name_key.get(key, key)

    def _find_series(self) -> None:
        """Set the id of every target whose series is already stored."""
        keys = {measure.id: key for key, measure in self.measures.items()}
        columns = (Series.area, Series.place, Series.within, Series.dimension_key, Series.period_kind)
        for ids in chunks(list(keys)):
            query = select(Series.id, Series.measure_id, *columns).where(Series.measure_id.in_(ids))
            for series_id, measure_id, area, place, within, dimensions, kind in self._session.execute(query):
                identity = (keys[measure_id], area, place and text_key(place), within, dimensions, kind)
                if target := self.series.get(identity):
                    target.id = series_id

    def _series_row(self, target: TargetSeries) -> dict[str, object]:
        measure = self.measures[target.measure]
        first = target.first
        dimensions = {
            storable_text(name): storable_text(value) for name, value in first.dimensions.items() if value.strip()
        }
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
            "label": storable_text(first.label) or " ".join([measure.name, *dimensions.values()]),
        }
