"""Units are seeded once, and changes of cluster membership record their source and preserve history."""

from __future__ import annotations

import dataclasses
import datetime as dt

import pytest
from sqlalchemy import Engine, delete, func, select
from sqlalchemy.exc import DBAPIError
from sqlalchemy.orm import Session

from saanphaen.engine import ProcessEngine
from saanphaen.workflows import install
from saanphaen.workflows.core.places import geography
from saanphaen.workflows.core.places.errors import UnknownUnit
from saanphaen.workflows.organization.errors import GroupingFixed, PeriodRefused
from saanphaen.workflows.organization.models import ClusterMembership, Position, Unit
from saanphaen.workflows.organization.roles import UnitKind
from saanphaen.workflows.organization.units import (
    add_unit,
    cluster_at,
    cluster_members_at,
    move_province,
    seed_units,
    unit_names,
    units_below,
    units_of_kind,
)
from saanphaen.workflows.plans.consultation.organization_parties import KnownParties
from saanphaen.workflows.plans.errors import CycleRefused
from saanphaen.workflows.plans.states import PlanLevel, Sector
from saanphaen.workflows.simulation.replay import people
from tests.integration.organization.conftest import NOW

LATER = NOW + dt.timedelta(days=100)


@pytest.fixture
def regrouped(session, monkeypatch):
    """After the database was seeded, a release moves Lampang to NU2."""
    lampang = geography.provinces()["TH-52"]
    monkeypatch.setitem(geography.provinces(), "TH-52", dataclasses.replace(lampang, cluster="NU2"))


def counts(session: Session) -> list[int]:
    return [
        session.scalars(select(func.count()).select_from(table)).one() for table in (Unit, Position, ClusterMembership)
    ]


def test_a_new_database_gets_the_country_and_a_second_seeding_adds_nothing(session: Session) -> None:
    before = counts(session)

    seed_units(session)

    assert counts(session) == before
    assert before[0] == 1 + 6 + 18 + 76
    assert before[2] == 76
    assert [len(units_of_kind(session, kind)) for kind in (UnitKind.PROVINCE, UnitKind.CLUSTER, UnitKind.REGION)] == [
        76,
        18,
        6,
    ]


@pytest.mark.usefixtures("regrouped")
def test_seeding_leaves_what_was_corrected(session: Session) -> None:
    unit = session.get(Unit, "TH-52")
    assert unit is not None
    unit.name_en = "Nakhon Lampang"
    move_province(session, "TH-52", "NU2", at=NOW, source="ประกาศ ก.น.บ. (สมมติ)")

    seed_units(session)

    assert unit.name_en == "Nakhon Lampang"
    assert cluster_at(session, "TH-52", LATER) == "NU2"


@pytest.mark.both_databases
@pytest.mark.usefixtures("regrouped")
def test_a_province_belongs_to_its_cluster_of_the_moment(session: Session) -> None:
    move_province(session, "TH-52", "NU2", at=LATER, source="ประกาศ ก.น.บ. (สมมติ)")

    just_before = LATER - dt.timedelta(microseconds=1)
    assert cluster_at(session, "TH-52", just_before) == "NU1"
    assert cluster_at(session, "TH-52", LATER) == "NU2"
    assert cluster_members_at(session, "NU1", just_before) == ["TH-50", "TH-51", "TH-52", "TH-58"]
    assert cluster_members_at(session, "NU1", LATER) == ["TH-50", "TH-51", "TH-58"]
    assert cluster_at(session, "TH-52", dt.datetime(2010, 1, 1, tzinfo=dt.UTC)) is None


@pytest.mark.usefixtures("regrouped")
def test_a_move_needs_a_source_and_comes_after_the_last_one(session: Session) -> None:
    with pytest.raises(PeriodRefused):
        move_province(session, "TH-52", "NU2", at=LATER, source=" ")
    move_province(session, "TH-52", "NU2", at=LATER, source="ประกาศ")
    with pytest.raises(PeriodRefused):
        move_province(session, "TH-52", "NU2", at=LATER, source="ประกาศ")
    with pytest.raises(UnknownUnit):
        move_province(session, "TH-52", "NU99", at=LATER + dt.timedelta(days=1), source="ประกาศ")


@pytest.mark.parametrize(("cluster", "leads"), [("NU2", False), ("NU1", True)])
def test_a_grouping_that_permissions_would_not_follow_is_refused(session, cluster, leads):
    with pytest.raises(GroupingFixed):
        move_province(session, "TH-52", cluster, at=LATER, source="ประกาศ", leads=leads)

    assert cluster_members_at(session, "NU1", LATER) == ["TH-50", "TH-51", "TH-52", "TH-58"]


@pytest.mark.both_databases
def test_memberships_are_never_deleted(session: Session) -> None:
    with pytest.raises(DBAPIError, match="are kept"):
        session.execute(delete(ClusterMembership))


def test_an_agency_lies_in_a_province_and_says_so_in_its_code(session: Session) -> None:
    with pytest.raises(UnknownUnit):
        add_unit(session, "TH-51-X", kind=UnitKind.AGENCY, name_th="ก", name_en="a", parent="TH-52")
    with pytest.raises(UnknownUnit):
        add_unit(session, "TH-99-X", kind=UnitKind.AGENCY, name_th="ก", name_en="a", parent="TH-99")

    made = add_unit(session, "TH-52-X", kind=UnitKind.AGENCY, name_th="ก", name_en="a", parent="TH-52")

    assert [unit.code for unit in units_below(session, ["TH-52"])] == [made.code]
    assert session.get(Position, "agency@TH-52-X") is not None


def test_the_name_of_a_unit_that_was_taken_back_is_forgotten(country: Engine) -> None:
    for name in ("ก", "ข"):
        with Session(country) as session:
            assert unit_names(session, ["TH-52-X", "TH-52"]).keys() == {"TH-52"}
            add_unit(session, "TH-52-X", kind=UnitKind.AGENCY, name_th=name, name_en="a", parent="TH-52")
            assert unit_names(session, ["TH-52-X"])["TH-52-X"].name_th == name


@pytest.mark.usefixtures("regrouped")
def test_units_for_a_cycle_carry_region_and_the_cluster_of_the_moment(session: Session) -> None:
    move_province(session, "TH-52", "NU2", at=LATER, source="ประกาศ")

    province, cluster = install.units_for_cycle(session, ["TH-52", "NU1"], NOW)

    assert (province.level, province.name, province.region, province.cluster) == (
        PlanLevel.PROVINCE,
        "ลำปาง",
        "NORTH",
        "NU1",
    )
    assert (cluster.level, cluster.name, cluster.region) == (PlanLevel.CLUSTER, "กลุ่มจังหวัดภาคเหนือตอนบน 1", "NORTH")
    assert install.units_for_cycle(session, ["TH-52"], LATER)[0].cluster == "NU2"
    with pytest.raises(UnknownUnit):
        install.units_for_cycle(session, ["TH-10"], NOW)
    with pytest.raises(CycleRefused):
        install.units_for_cycle(session, ["NORTH"], NOW)


def test_a_province_asks_its_agencies_districts_and_local_governments_for_data(staffed: Session) -> None:
    owing = KnownParties().owing_data(staffed, "TH-52", NOW)

    assert [(party.unit, party.role) for party in owing] == [
        ("TH-52-5201", "district_office"),
        ("TH-52-AGRI", "agency"),
        ("TH-52-PAO", "local_government"),
    ]


def test_all_sectors_are_invited_and_a_cluster_invites_those_of_its_provinces(staffed: Session) -> None:
    parties = KnownParties()

    province = parties.of_consultation(staffed, "TH-52", NOW)
    cluster = parties.of_consultation(staffed, "NU1", NOW)

    assert {party.sector for party in province} == {Sector.REGIONAL, Sector.LOCAL, Sector.CIVIL, Sector.BUSINESS}
    assert {party.unit.rpartition("-")[0] for party in cluster} == set(people.PROVINCES)
    assert len(cluster) == 4 * len(province)


def test_who_has_nobody_to_answer_here_is_invited_by_letter_only(staffed: Session) -> None:
    name = "สำนักงานพาณิชย์จังหวัดลำปาง"
    add_unit(
        staffed, "TH-52-MOC", kind=UnitKind.AGENCY, name_th=name, name_en="Commerce", parent="TH-52", sector="regional"
    )

    parties = {party.name: party for party in KnownParties().of_consultation(staffed, "TH-52", NOW)}

    assert (parties[name].unit, parties[name].role, parties[name].sector) == ("", "", Sector.REGIONAL)


def test_opening_the_engine_prepares_a_database_once(staffed_engine: ProcessEngine) -> None:
    with staffed_engine.reading() as read:
        before = counts(read.session)

    install.prepare(staffed_engine)

    with staffed_engine.reading() as read:
        assert counts(read.session) == before
    assert install.is_prepared(staffed_engine)
