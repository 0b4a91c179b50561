"""Fills a data catalogue through the product's own write path."""

import datetime as dt
from dataclasses import replace
from decimal import Decimal

from sqlalchemy import select

from saanphaen.engine import SYSTEM
from saanphaen.workflows.data.matching import SeriesMatcher
from saanphaen.workflows.data.measures import description_of, edit_measure
from saanphaen.workflows.data.models import Measure, Series, SeriesValue, is_current
from saanphaen.workflows.data.observations import Observation, ObservationOrigin
from saanphaen.workflows.data.recording import record
from saanphaen.workflows.data.states import Channel

NOW = dt.datetime(2024, 3, 1, 3, tzinfo=dt.UTC)
NAME = "จำนวนนักท่องเที่ยว"
UNIT = "คน"
SOURCE = "สำนักงานสถิติแห่งชาติ"


def observations(values, *, name=NAME, unit=UNIT, area="TH-52", **fields):
    """Turn {period: number or None} into the observations of one series."""
    return [
        Observation(period, None if number is None else Decimal(str(number)), name, unit, area, **fields)
        for period, number in values.items()
    ]


def months(year, number):
    """Return the same number for each month of a year."""
    return {f"{year}-{month:02}": number for month in range(1, 13)}


def record_values(session, values, *, catalogue="TH-52", source=SOURCE, now=NOW, actor=SYSTEM, origin=None, **fields):
    """Record {period: number or None}, by default for the catalogue's own area, and return the series."""
    rows = observations(values, **{"area": catalogue, **fields})
    record(
        session,
        catalogue,
        rows,
        origin or ObservationOrigin(Channel.IMPORT, source),
        actor=actor,
        now=now,
        confirmed=True,
    )
    return session.get_one(Series, SeriesMatcher(session, catalogue, rows[:1]).targets[0].id)


def current_numbers(session, series_id):
    """Return {period: number or None} as a series has it now."""
    return dict(
        session.execute(
            select(SeriesValue.period, SeriesValue.number).where(SeriesValue.series_id == series_id, is_current())
        ).all()
    )


class Catalogue:
    """Lampang's catalogue inside one transaction."""

    def __init__(self, session):
        self.session = session

    def record(self, values, source=SOURCE, *, channel=Channel.IMPORT, now=NOW, confirmed=False, **fields):
        """Record {period: number} or a list of observations, and return the changes."""
        rows = observations(values, **fields) if isinstance(values, dict) else values
        return record(
            self.session, "TH-52", rows, ObservationOrigin(channel, source), actor=SYSTEM, now=now, confirmed=confirmed
        )

    def outcomes(self, values, source=SOURCE, **options):
        """Record values, and return what happened to each."""
        return [item.outcome for item in self.record(values, source, **options).items]

    def edit(self, **fields):
        """Change the description of the first measure."""
        description = replace(description_of(self.measure), **fields)
        edit_measure(self.session, self.measure.id, description, actor=SYSTEM, now=NOW)
        return self.measure

    @property
    def measure(self):
        """The first measure."""
        return self.session.scalars(select(Measure).order_by(Measure.id)).first()

    @property
    def series(self):
        """The first series."""
        return self.session.scalars(select(Series).order_by(Series.id)).first()

    @property
    def numbers(self):
        """The current numbers of the first series."""
        return current_numbers(self.session, self.series.id)

    @property
    def versions(self):
        """All stored versions."""
        return self.session.scalars(
            select(SeriesValue).order_by(SeriesValue.series_id, SeriesValue.period, SeriesValue.version)
        ).all()
