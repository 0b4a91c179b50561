"""Selects the statistics (measures) that a plan requests, and the office that is asked for each."""

from __future__ import annotations

import datetime as dt
from collections import defaultdict
from collections.abc import Collection, Mapping
from typing import Final, NamedTuple

from sqlalchemy import select
from sqlalchemy.orm import Session

from saanphaen.workflows.core.calendar import day_of
from saanphaen.workflows.data.models import Measure
from saanphaen.workflows.organization.models import Unit
from saanphaen.workflows.plans.consultation.organization_parties import KnownParties
from saanphaen.workflows.plans.data_requests.errors import InvalidSelection
from saanphaen.workflows.plans.data_requests.grid import find_measures_outside_area, set_measures
from saanphaen.workflows.plans.data_requests.models import DataRequest
from saanphaen.workflows.plans.models import Document

VARIABLE: Final = "requested_measures"
"""The task variable that maps the ids of measures to the codes of offices."""
MAX_MEASURES: Final = 2_000


class Suggestion(NamedTuple):
    """A measure that the planner can request."""

    measure: Measure
    office: str  # empty if no asked office owns it or was asked for it last time
    # preselected in the form
    is_chosen: bool
    # requested last time
    was_chosen: bool


def asked_offices(session: Session, catalogue: str, now: dt.datetime) -> dict[str, str]:
    """Return the names of the offices that a province asks for data, by code."""
    return {party.unit: party.name for party in KnownParties().owing_data(session, catalogue, now)}


def suggest_measures(session: Session, catalogue: str, offices: Collection[str]) -> list[Suggestion]:
    """Return the measures that can be requested, starting with those chosen last time.

    A measure that was left out last time is not preselected.

    A measure that was added since is preselected if its owner is among `offices`, unless all its numbers lie outside
    the catalogue's area.
    """
    earlier = select(DataRequest).where(DataRequest.catalogue == catalogue, DataRequest.plan_key.is_not(None))
    last = session.scalar(earlier.order_by(DataRequest.id.desc()).limit(1))
    requests = session.scalars(earlier.filter_by(plan_key=last.plan_key, created_at=last.created_at)) if last else ()
    previous_offices = {measure: request.office for request in requests for measure in request.measure_ids}
    active = select(Measure).filter_by(catalogue=catalogue, archived_at=None, discontinued=False)
    suggested = []
    measures = session.scalars(active.order_by(Measure.id).limit(MAX_MEASURES)).all()
    other_area_ids = find_measures_outside_area(session, catalogue, measures)
    for measure in measures:
        office = next((code for code in (measure.owner, previous_offices.get(measure.id, "")) if code in offices), "")
        was_chosen = measure.id in previous_offices
        is_new = last is None or measure.created_at > last.created_at
        is_chosen = bool(office) and (was_chosen or is_new) and measure.id not in other_area_ids
        suggested.append(Suggestion(measure, office, is_chosen, was_chosen))
    return sorted(suggested, key=lambda suggestion: not suggestion.was_chosen)


def requested_names(session: Session, catalogue: str, choice: object) -> list[str]:
    """Return a line for the request letter about each measure in a value of `VARIABLE`, grouped by office."""
    if not isinstance(choice, Mapping):
        return []
    units = session.scalars(select(Unit).where(Unit.code.in_(set(map(str, choice.values())))).order_by(Unit.name_order))
    names = session.execute(select(Measure.id, Measure.name).filter_by(catalogue=catalogue).order_by(Measure.id)).all()
    return [f"{name} ({unit.name_th})" for unit in units for key, name in names if choice.get(str(key)) == unit.code]


def request_for_plan(session: Session, document: Document, choice: object, now: dt.datetime) -> None:
    """Create one request for each chosen office, or raise `InvalidSelection`."""
    offices = asked_offices(session, document.unit, now)
    measures_by_id = {
        str(suggestion.measure.id): suggestion.measure
        for suggestion in suggest_measures(session, document.unit, offices)
    }
    if not isinstance(choice, Mapping) or not all(
        key in measures_by_id and str(office_code) in offices for key, office_code in choice.items()
    ):
        raise InvalidSelection
    by_office: dict[str, list[Measure]] = defaultdict(list)
    for key, measure in measures_by_id.items():
        if key in choice:
            by_office[choice[key]].append(measure)
    for office, measures in by_office.items():
        request = DataRequest(catalogue=document.unit, office=office, plan_key=document.plan_key, created_at=now)
        set_measures(session, request, measures, day_of(now))
        session.add(request)
    session.flush()
