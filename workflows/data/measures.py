"""Adds, edits and archives measures, and logs each change.

A measure is one statistic, such as the number of visitors. It belongs to the catalogue of a province or cluster, which
is identified by that area's code. Its owner is the office that keeps it up to date.
"""

from __future__ import annotations

import datetime as dt
import hashlib
from dataclasses import asdict, dataclass, fields, replace
from typing import Final

from sqlalchemy import insert, select
from sqlalchemy.orm import Session

from saanphaen.engine import Actor
from saanphaen.workflows.core.places.geography import provinces, provinces_overlapping
from saanphaen.workflows.core.thai import tidy
from saanphaen.workflows.data import expiry
from saanphaen.workflows.data.errors import InvalidField, MeasureExists
from saanphaen.workflows.data.models import Measure, MeasureChange, MeasureName
from saanphaen.workflows.data.periods import PeriodKind
from saanphaen.workflows.data.permissions import access_of, readable_measure
from saanphaen.workflows.data.states import Aggregation, Direction
from saanphaen.workflows.data.versions import lock_catalogue, storable_text, text_key
from saanphaen.workflows.organization.models import Unit
from saanphaen.workflows.organization.permissions import OWNER_ROLES
from saanphaen.workflows.organization.roles import group
from saanphaen.workflows.organization.structure.installation_scope import planner_of
from saanphaen.workflows.organization.structure.office_names import unique_office_key
from saanphaen.workflows.organization.units import units_below

MAX_LENGTHS: Final = {"name": 1000, "unit": 200, "meaning": 4000, "method": 4000}
RANGES: Final = {"every": (1, 120), "delay_days": (0, 1825), "grace_days": (0, 365)}


@dataclass(frozen=True, slots=True)
class MeasureDescription:
    """The fields of `Measure` that people edit. An empty owner means the planning office."""

    name: str
    unit: str = ""
    meaning: str = ""
    # Whether a higher or a lower value is better.
    direction: str = Direction.NONE
    method: str = ""
    method_since: dt.date | None = None
    owner: str = ""
    period_kind: str = PeriodKind.YEAR
    # The number of periods between two values. None infers it from the data.
    every: int | None = None
    # The days from the end of a period to the publication of its value.
    delay_days: int | None = None
    # The further days until a missing value counts as overdue.
    grace_days: int = 30
    discontinued: bool = False
    # If true, no updates are due.
    reference_only: bool = False
    # How shorter periods combine into a year. If empty, the name and unit decide.
    aggregation: str = ""


_FIELDS: Final = tuple(field.name for field in fields(MeasureDescription))


def description_of(measure: Measure) -> MeasureDescription:
    """Return the current description of a measure."""
    return MeasureDescription(**{name: getattr(measure, name) for name in _FIELDS})


def name_key(name: str, unit: str) -> str:
    """Return the identity of a name and unit. It is a hash, because PostgreSQL cannot index long texts."""
    return hashlib.sha256(f"{text_key(name)}\n{text_key(unit)}".encode()).hexdigest()[:32]


def find_measure(session: Session, catalogue: str, name: str, unit: str) -> Measure | None:
    """Return the measure that has or had this name and unit."""
    named = (MeasureName.catalogue == catalogue) & (MeasureName.key == name_key(name, unit))
    return session.scalar(select(Measure).join(MeasureName).where(named))


def possible_owners(session: Session, catalogue: str) -> list[Unit]:
    """Return the open public offices in the provinces of a catalogue, by name."""
    offices = units_below(session, provinces_overlapping(catalogue))
    return sorted((office for office in offices if office.kind in OWNER_ROLES), key=lambda office: office.name_order)


def owner_for_source(session: Session, catalogue: str, source: str) -> str:
    """Return the one office that a source names, and otherwise the catalogue's own code."""
    offices = possible_owners(session, catalogue) if source else []
    matching_codes = []
    for code in {office.parent or "" for office in offices}:
        province_name = provinces()[code].name_th
        key = unique_office_key(source, province=province_name)
        matching_codes += [
            office.code
            for office in offices
            if office.parent == code and unique_office_key(office.name_th, province=province_name) == key
        ]
    return matching_codes[0] if len(matching_codes) == 1 else catalogue


def owner_position(session: Session, measure: Measure) -> str:
    """Return the position that maintains a measure. The planning office takes over from a closed office."""
    office = session.get_one(Unit, measure.owner)
    if office.kind in OWNER_ROLES and office.closed_at is None:
        return group(OWNER_ROLES[office.kind], office.code)
    return planner_of(measure.catalogue)


def add_measure(
    session: Session,
    catalogue: str,
    description: MeasureDescription,
    *,
    actor: Actor,
    now: dt.datetime,
    invented: bool = False,
) -> Measure:
    """Add a measure without values. Only the planning office may do this.

    `invented` marks demonstration data.
    """
    access_of(session, actor, now).require_manage(catalogue)
    lock_catalogue(session, catalogue)
    description = validate_description(description, catalogue)
    _require_owner(session, catalogue, description.owner)
    if other := find_measure(session, catalogue, description.name, description.unit):
        raise MeasureExists(field="name", name=other.name)
    return insert_measures(session, catalogue, [description], actor=actor, now=now, invented=invented)[0]


def insert_measures(
    session: Session,
    catalogue: str,
    descriptions: list[MeasureDescription],
    *,
    actor: Actor,
    now: dt.datetime,
    invented: bool,
) -> list[Measure]:
    """Store measures that the caller has checked and authorised, and return them in the same order."""
    shared = {"catalogue": catalogue, "invented": invented, "created_at": now, "updated_at": now}
    if not descriptions:
        return []
    rows = [shared | {name: getattr(description, name) for name in _FIELDS} for description in descriptions]
    inserted = {
        (measure.name, measure.unit): measure for measure in session.scalars(insert(Measure).returning(Measure), rows)
    }
    measures = [inserted[description.name, description.unit] for description in descriptions]
    names = [
        {"catalogue": catalogue, "key": name_key(measure.name, measure.unit), "measure_id": measure.id}
        for measure in measures
    ]
    session.execute(insert(MeasureName), names)
    session.execute(
        insert(MeasureChange),
        [_change_row(measure, "created", (None, measure.name), actor, now) for measure in measures],
    )
    return measures


def edit_measure(
    session: Session,
    measure_id: int,
    description: MeasureDescription,
    *,
    actor: Actor,
    now: dt.datetime,
) -> bool:
    """Change the description of a measure. Changing the unit does not convert the values.

    Return whether anything changed.
    """
    measure = lock_measure(session, measure_id, actor=actor, now=now)
    description = validate_description(description, measure.catalogue)
    if measure.latest_period is not None:  # Once a measure has values, they decide its kind of period.
        description = replace(description, period_kind=measure.period_kind)
    if measure.reference_only and description.owner not in {measure.owner, measure.catalogue}:
        description = replace(description, reference_only=False)  # Naming an office is a decision to maintain it.
    changed = {name: value for name, value in asdict(description).items() if value != getattr(measure, name)}
    if not changed:
        return False
    if "owner" in changed:
        access_of(session, actor, now).require_manage(measure.catalogue)
        _require_owner(session, measure.catalogue, description.owner)
    named = find_measure(session, measure.catalogue, description.name, description.unit)
    if named is None:
        key = name_key(description.name, description.unit)
        session.add(MeasureName(catalogue=measure.catalogue, key=key, measure_id=measure.id))
    elif named.id != measure.id:
        raise MeasureExists(field="name", name=named.name)
    for name, value in changed.items():
        session.execute(insert(MeasureChange), _change_row(measure, name, (getattr(measure, name), value), actor, now))
        setattr(measure, name, value)
    measure.revision += 1
    expiry.refresh(session, [measure], now)
    return True


def transfer_measures(session: Session, duplicate: str, office: str, *, actor: Actor, now: dt.datetime) -> None:
    """Move the measures of a duplicate office to the remaining one. The caller checks the permission."""
    measures = session.scalars(select(Measure).filter_by(owner=duplicate).order_by(Measure.id).with_for_update()).all()
    for measure in measures:
        session.add(MeasureChange(**_change_row(measure, "owner", (duplicate, office), actor, now)))
        measure.owner = office
        measure.revision += 1


def archive_measure(
    session: Session, measure_id: int, *, actor: Actor, now: dt.datetime, archived: bool = True
) -> bool:
    """Hide a measure from lists and stop its expiry, or restore it. Its values and links keep working.

    Return whether anything changed.
    """
    measure = lock_measure(session, measure_id, actor=actor, now=now)
    is_changed = set_archived(session, measure, archived=archived, actor=actor, now=now)
    expiry.refresh(session, [measure], now)
    return is_changed


def set_archived(session: Session, measure: Measure, *, archived: bool, actor: Actor, now: dt.datetime) -> bool:
    """Archive or restore a measure as part of a command that is already authorised. Return whether anything changed."""
    is_changed = archived != (measure.archived_at is not None)
    if is_changed:
        measure.archived_at = now if archived else None
        session.execute(insert(MeasureChange), _change_row(measure, "archived", (not archived, archived), actor, now))
    return is_changed


def lock_measure(session: Session, measure_id: int, *, actor: Actor, now: dt.datetime) -> Measure:
    """Return a measure that the actor may change, after locking its catalogue."""
    access = access_of(session, actor, now)
    measure = readable_measure(session, measure_id, access)
    lock_catalogue(session, measure.catalogue)
    access.require_edit(measure)
    return measure


def recent_changes(session: Session, measure_id: int, limit: int = 50) -> list[MeasureChange]:
    """Return the last changes to a measure's description, newest first."""
    changes = select(MeasureChange).where(MeasureChange.measure_id == measure_id)
    return list(session.scalars(changes.order_by(MeasureChange.id.desc()).limit(limit)))


def validate_description(description: MeasureDescription, catalogue: str) -> MeasureDescription:
    """Return a description with tidy texts, or raise `InvalidField`."""
    clean = replace(
        description,
        name=tidy(storable_text(description.name)),
        unit=tidy(storable_text(description.unit)),
        meaning=storable_text(description.meaning).replace("\r\n", "\n"),
        method=storable_text(description.method).replace("\r\n", "\n"),
        owner=description.owner or catalogue,
    )
    if not text_key(clean.name):
        raise InvalidField("A measure needs a name.", field="name")
    for name, limit in MAX_LENGTHS.items():
        if len(getattr(clean, name)) > limit:
            raise InvalidField(f"The {name} of a measure can have at most {limit} characters.", field=name)
    for name, (low, high) in RANGES.items():
        if (value := getattr(clean, name)) is not None and not low <= value <= high:
            raise InvalidField(f"{name} must be between {low} and {high}.", field=name)
    for name, codes in (("direction", tuple(Direction)), ("period_kind", tuple(PeriodKind))):
        if getattr(clean, name) not in codes:
            raise InvalidField(f"{name} must be one of {', '.join(codes)}.", field=name)
    if clean.aggregation not in {"", *Aggregation}:
        raise InvalidField(f"aggregation must be empty or one of {', '.join(Aggregation)}.", field="aggregation")
    return clean


def _require_owner(session: Session, catalogue: str, owner: str) -> None:
    if owner != catalogue and owner not in {office.code for office in possible_owners(session, catalogue)}:
        raise InvalidField("The owner must be an open public office in the catalogue's area.", field="owner")


def _change_row(
    measure: Measure, field: str, values: tuple[object, object], actor: Actor, now: dt.datetime
) -> dict[str, object]:
    """Return the columns of a `MeasureChange`. `values` holds the old and the new value."""
    before, after = ("" if value is None else str(value) for value in values)
    return {
        "measure_id": measure.id,
        "field": field,
        "before": before,
        "after": after,
        "recorded_by": actor.id,
        # The position in which the actor was working.
        "capacity": actor.capacity,
        "recorded_at": now,
    }
