"""Creates and reads units, caches their names, and records which province belongs to which cluster when."""

from __future__ import annotations

import datetime as dt
from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass, field
from typing import Final, NamedTuple
from weakref import WeakKeyDictionary

from sqlalchemy import Engine, func, select, update
from sqlalchemy.orm import Session

from saanphaen.engine import PreparedOfSome
from saanphaen.workflows.core.places import geography
from saanphaen.workflows.core.places.errors import UnknownUnit
from saanphaen.workflows.core.places.geography import NATION, clusters, province_of, regions
from saanphaen.workflows.organization.errors import GroupingFixed, PeriodRefused
from saanphaen.workflows.organization.models import ClusterMembership, Position, Unit, covers
from saanphaen.workflows.organization.roles import ROLES, UnitKind, group

# The shipped grouping is in force since this announcement. Earlier groupings are not recorded.
GROUPED_AT: Final = dt.datetime(2017, 11, 16, tzinfo=dt.timezone(dt.timedelta(hours=7)))
GROUPED_BY: Final = "ประกาศ ก.น.จ. (ฉบับที่ 3) ลงวันที่ 16 พฤศจิกายน 2560"
_SESSION_NAMES_KEY: Final = "saanphaen.workflows.organization.unit_names"
_SHARED_NAMES_KEY: Final = "saanphaen.workflows.organization.names_of_this_process"
_UNITS_WRITTEN_KEY: Final = "saanphaen.workflows.organization.units_written"

_UNIT_COLUMNS: Final = Unit.__table__.c
_NATION_COLUMNS: Final = Unit.__table__.alias("nation").c
RENAME_COUNT: Final = (
    select(_NATION_COLUMNS.renamed).where(_NATION_COLUMNS.code == geography.NATION).scalar_subquery().label("renamed")
)
"""The number of office renamings, which is the version of the name cache.

Add this column to a statement that runs anyway, and pass its value to `sync_name_cache`.
"""
_NAMES: Final = PreparedOfSome(
    lambda codes: select(_UNIT_COLUMNS.code, _UNIT_COLUMNS.name_th, _UNIT_COLUMNS.name_en, RENAME_COUNT).where(
        _UNIT_COLUMNS.code.in_(codes)
    )
)


class UnitNames(NamedTuple):
    """The full Thai and English names of a unit."""

    name_th: str
    name_en: str


@dataclass(frozen=True, slots=True)
class _NameCache:
    """The unit names that this process has read from a database at one value of the rename counter."""

    rename_count: int
    names: dict[str, UnitNames] = field(default_factory=dict)


_name_caches: Final[WeakKeyDictionary[Engine, _NameCache]] = WeakKeyDictionary()


def seed_units(session: Session) -> None:
    """Create the nation, regions, clusters and provinces with their positions. Existing rows are not changed."""
    existing_codes = set(session.scalars(select(Unit.code)))
    units = [unit for unit in _shipped_units() if unit.code not in existing_codes]
    session.add_all(units)
    session.flush()
    forget_names(session)
    _seed_positions(session)
    grouped = set(session.scalars(select(ClusterMembership.province)))
    session.add_all(
        ClusterMembership(
            province=province.code,
            cluster=province.cluster,
            leads=province.leads,
            valid_from=GROUPED_AT,
            source=GROUPED_BY,
        )
        for province in geography.provinces().values()
        if province.code not in grouped
    )
    session.flush()


def add_unit(
    session: Session,
    code: str,
    *,
    kind: UnitKind,
    name_th: str,
    name_en: str,
    parent: str,
    sector: str = "",
    owes_data: bool = False,
) -> Unit:
    """Create a unit in a province, with the positions of its kind. If the unit exists, return it.

    Use `offices.add_office` to have the code generated.

    Raises:
        UnknownUnit: There is no such province, or the code does not begin with its code (`TH-52-PAO`).
    """
    get_unit(session, parent)
    if not code.startswith(f"{parent}-") or geography.province_of(code) != parent:
        raise UnknownUnit(f"Expected a code that begins with that of a province, but got {code!r} in {parent!r}.")
    unit = session.get(Unit, code)
    if unit is None:
        unit = Unit(
            code=code, kind=kind, name_th=name_th, name_en=name_en, parent=parent, sector=sector, owes_data=owes_data
        )
        store_units(session, [unit])
    return unit


def store_units(session: Session, units: Sequence[Unit]) -> None:
    """Store new units with the positions of their kinds."""
    if units:
        session.add_all(units)
        session.flush()
        session.add_all(position for unit in units for position in _positions(unit))
        session.flush()
        forget_names(session)


def get_unit(session: Session, code: str) -> Unit:
    """Return a unit.

    Raises:
        UnknownUnit: There is no unit with this code.
    """
    unit = session.get(Unit, code)
    if unit is None:
        raise UnknownUnit(f"Expected the code of a unit, but got {code!r}.", unit=code)
    return unit


def unit_names(session: Session, codes: Collection[str]) -> Mapping[str, UnitNames]:
    """Return the names of units by code. Unknown codes are omitted.

    Every page needs these names and they rarely change. A process therefore reads each only once, until
    `sync_name_cache` learns of a renaming.
    """
    session_names: dict[str, UnitNames | None] = session.info.setdefault(_SESSION_NAMES_KEY, {})
    missing = set(codes) - session_names.keys()
    if missing:
        shared = shared_unit_name_cache(session)
        session_names.update({code: shared.get(code) for code in missing})
        if unread := {code for code in missing if session_names[code] is None}:
            session.flush()
            for row in _NAMES.rows(session.connection(), unread):
                session_names[row["code"]] = UnitNames(row["name_th"], row["name_en"])
                sync_name_cache(session, row["renamed"] or 0)
            shared_unit_name_cache(session).update(
                {code: names for code in unread if (names := session_names[code]) is not None}
            )
    return {code: names for code in codes if (names := session_names[code]) is not None}


def sync_name_cache(session: Session, rename_count: int) -> None:
    """Discard the cached names if a session has seen a newer value of the rename counter."""
    if session.info.get(_UNITS_WRITTEN_KEY):
        return  # The session's own writes must not be shared before they are committed.
    engine = session.connection().engine
    name_cache = _name_caches.get(engine)
    if name_cache is None or name_cache.rename_count < rename_count:
        name_cache = _name_caches[engine] = _NameCache(rename_count)
    # A session that sees an older state of the database does not share the names that it reads.
    session.info[_SHARED_NAMES_KEY] = name_cache.names if name_cache.rename_count == rename_count else {}


def shared_unit_name_cache(session: Session) -> dict[str, UnitNames]:
    """Return this process's cache of unit names. A session that wrote units may roll back, so it gets an empty one."""
    if session.info.get(_UNITS_WRITTEN_KEY):
        return {}
    synced_names: dict[str, UnitNames] | None = session.info.get(_SHARED_NAMES_KEY)
    if synced_names is not None:
        return synced_names
    name_cache = _name_caches.get(session.connection().engine)
    return name_cache.names if name_cache is not None else {}


def invalidate_name_caches(session: Session) -> None:
    """Make every process reload the names of units, because some were corrected."""
    nation = update(Unit).where(Unit.code == geography.NATION).values(renamed=Unit.renamed + 1)
    session.execute(nation, execution_options={"synchronize_session": False})
    forget_names(session)


def forget_names(session: Session) -> None:
    """Make a session that has written units reload their names."""
    session.info.pop(_SESSION_NAMES_KEY, None)
    session.info[_UNITS_WRITTEN_KEY] = True


def units_of_kind(session: Session, kind: UnitKind) -> Sequence[Unit]:
    """Return the units of a kind by code: 76 provinces, 18 clusters, 6 regions."""
    return session.scalars(select(Unit).where(Unit.kind == kind).order_by(Unit.code)).all()


def count_offices_owing_data(session: Session, provinces: Collection[str]) -> Mapping[str, int]:
    """Count the open offices that a plan asks for data, by province. Provinces without any are omitted."""
    owing = select(Unit.parent, func.count()).where(
        Unit.parent.in_(provinces), Unit.owes_data, Unit.closed_at.is_(None)
    )
    return {parent: count for parent, count in session.execute(owing.group_by(Unit.parent)) if parent is not None}


def units_below(session: Session, parents: Collection[str], *, include_closed: bool = False) -> Sequence[Unit]:
    """Return the offices and partners in these provinces, ordered by code. `include_closed` includes closed ones."""
    query = select(Unit).where(Unit.parent.in_(set(parents))).order_by(Unit.code)
    return session.scalars(query if include_closed else query.where(Unit.closed_at.is_(None))).all()


def cluster_at(session: Session, province: str, at: dt.datetime) -> str | None:
    """Return the cluster that a province belonged to at a moment, or None."""
    return session.scalar(
        select(ClusterMembership.cluster).where(ClusterMembership.province == province, covers(ClusterMembership, at))
    )


def cluster_members_at(session: Session, cluster: str, at: dt.datetime) -> list[str]:
    """Return the provinces of a cluster at a moment, the leading one first."""
    return list(
        session.scalars(
            select(ClusterMembership.province)
            .where(ClusterMembership.cluster == cluster, covers(ClusterMembership, at))
            .order_by(ClusterMembership.leads.desc(), ClusterMembership.province)
        )
    )


def move_province(
    session: Session, province: str, cluster: str, *, at: dt.datetime, source: str, leads: bool = False
) -> ClusterMembership:
    """Record from when a province belongs to the cluster that the release gives it. The earlier membership is kept.

    Permissions, offers, data and escalation follow the shipped table (`geography`), while new cycles follow this
    record. A move that disagrees with the table would split the two, so it is refused.

    Raises:
        UnknownUnit: There is no such province or cluster.
        GroupingFixed: The shipped table has another cluster for the province, or disagrees on whether it leads.
        PeriodRefused: The present membership began later, or no source is named.
    """
    get_unit(session, cluster)
    shipped = geography.provinces().get(province)
    if shipped is None:
        raise UnknownUnit(f"Expected the code of a province, but got {province!r}.", unit=province)
    if (shipped.cluster, shipped.leads) != (cluster, leads):
        raise GroupingFixed(
            f"Expected cluster={shipped.cluster!r} and leads={shipped.leads}, as this release groups {province}. "
            "Another grouping needs a release that has it.",
            province=province,
        )
    if not source.strip():
        raise PeriodRefused("Expected the announcement or resolution that moves the province, but none is named.")
    latest = session.scalar(
        select(ClusterMembership)
        .where(ClusterMembership.province == province)
        .order_by(ClusterMembership.valid_from.desc())
        .limit(1)
    )
    if latest is not None and latest.valid_from >= at:
        raise PeriodRefused(
            f"Expected a moment after {latest.valid_from.isoformat()}, but got {at.isoformat()}.", province=province
        )
    session.execute(
        update(ClusterMembership)
        .where(ClusterMembership.province == province, covers(ClusterMembership, at))
        .values(valid_to=at)
    )
    moved = ClusterMembership(province=province, cluster=cluster, leads=leads, valid_from=at, source=source.strip())
    session.add(moved)
    session.flush()
    return moved


def _shipped_units() -> list[Unit]:
    def unit(code: str, kind: UnitKind, name_th: str, name_en: str, parent: str | None) -> Unit:
        return Unit(code=code, kind=kind, name_th=name_th, name_en=name_en, parent=parent, sector="", owes_data=False)

    nation = geography.NATION
    return [
        unit(nation, UnitKind.NATION, "ประเทศไทย", "Thailand", None),
        *(
            unit(region.code, UnitKind.REGION, region.name_th, region.name_en, nation)
            for region in geography.regions().values()
        ),
        *(
            unit(cluster.code, UnitKind.CLUSTER, cluster.name_th, cluster.name_en, cluster.region)
            for cluster in geography.clusters().values()
        ),
        *(
            unit(province.code, UnitKind.PROVINCE, f"จังหวัด{province.name_th}", province.name_en, province.region)
            for province in geography.provinces().values()
        ),
    ]


def _seed_positions(session: Session) -> None:
    existing_codes = set(session.scalars(select(Position.code)))
    units = session.scalars(select(Unit)).all()
    session.add_all(position for unit in units for position in _positions(unit) if position.code not in existing_codes)
    session.flush()


def _positions(unit: Unit) -> list[Position]:
    return [
        Position(code=group(role.code, unit.code), role=role.code, unit=unit.code)
        for role in ROLES.values()
        if role.level == unit.kind
    ]


def unit_of_instance(variables: Mapping[str, object], business_key: str | None) -> str | None:
    """Return the unit in the variable `unit`, or else the one at the end of a plan's key.

    The engine stores it as the tenant of a new process instance.
    """
    for code in (variables.get("unit"), (business_key or "").partition("/")[2]):
        if isinstance(code, str) and (code == NATION or code in clusters() or code in regions() or province_of(code)):
            return code
    return None
