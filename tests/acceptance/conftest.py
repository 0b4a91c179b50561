"""Fixtures for an engine with the planning domain on SQLite and PostgreSQL, where every day is a working day."""

from __future__ import annotations

import datetime as dt
from collections.abc import Iterator, Sequence
from contextlib import closing, contextmanager
from functools import partial
from pathlib import Path
from typing import Any

import pytest
from sqlalchemy.orm import Session

from saanphaen.engine import Variables
from saanphaen.workflows.core.calendar import end_of, read_period
from saanphaen.workflows.core.form_values import as_day
from saanphaen.workflows.install import deploy_definitions, open_with
from saanphaen.workflows.plans.consultation.parties import Party
from tests.acceptance.story import Story
from tests.support.clock import ManualClock
from tests.support.engine.members import CapacityAsGroup
from tests.support.speedups.database_cache import fill_once
from tests.support.speedups.scenario_cache import known_ways, register_cacheable_engine

__all__ = ["known_ways"]
ROLES = (
    "agency",
    "cabinet",
    "central_team",
    "cluster_committee",
    "cluster_head",
    "cluster_office",
    "governor",
    "local_government",
    "nesdc",
    "policy_committee",
    "province_committee",
    "province_strategy",
    "regional_subcommittee",
)


class NoParties:
    """Nobody else has an inbox."""

    def owing_data(self, _session: Session, _unit: str, _at: dt.datetime) -> Sequence[Party]:
        return ()

    def of_consultation(self, _session: Session, _unit: str, _at: dt.datetime) -> Sequence[Party]:
        return ()


class EveryDayWorks:
    """A calendar without holidays."""

    def resolve(self, _session: Session, value: object, *, now: dt.datetime, variables: Variables) -> dt.datetime:  # noqa: ARG002
        period = read_period(value)
        return end_of(as_day(value) if period is None else as_day(now) + dt.timedelta(days=period.number))


def days_between(_session: Session, start: dt.datetime, end: dt.datetime, _unit: str) -> int:
    return max(0, (as_day(end) - as_day(start)).days)


@contextmanager
def begun_story(database_url: str, folder: Path, **parts: Any) -> Iterator[Story]:
    """Open an engine with the shipped processes and these parts, and close it after the story."""
    clock = ManualClock()
    open_engine = partial(
        open_with,
        database_url,
        clock=clock,
        parties=NoParties(),
        roles=ROLES,
        **{"identity": CapacityAsGroup()} | parts,
    )

    def deploy() -> None:
        with closing(open_engine()) as first:
            deploy_definitions(first)

    fill_once(database_url, "story", deploy)
    engine = open_engine()
    if parts.keys() == {"calendar", "working_days"} and isinstance(parts["calendar"], EveryDayWorks):
        register_cacheable_engine(engine, database_url, parts["working_days"])
    yield Story(engine, clock, folder / "files")
    engine.close()


@pytest.fixture
def story(database_url: str, tmp_path: Path) -> Iterator[Story]:
    with begun_story(database_url, tmp_path, calendar=EveryDayWorks(), working_days=days_between) as story:
        yield story
