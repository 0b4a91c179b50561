"""Staff counts and vacancies by unit count each person once and include subordinate offices."""

from __future__ import annotations

import datetime as dt

import pytest
from sqlalchemy import event

from saanphaen.engine import SYSTEM
from saanphaen.workflows.organization.directory.staff import count_people
from saanphaen.workflows.organization.directory.vacancies import filter_vacant_positions
from saanphaen.workflows.organization.positions.acting_orders import ActingKind, issue_acting_order
from saanphaen.workflows.organization.positions.appointments import appoint, end_appointment, register_person
from saanphaen.workflows.organization.roles import UnitKind
from saanphaen.workflows.organization.structure.offices import add_office
from tests.integration.organization.conftest import CLERK, NOW

GOVERNOR = "governor@TH-52"


def somebody(session, name, *positions, start=NOW - dt.timedelta(days=9)):
    person = register_person(session, name).id
    return [appoint(session, person, one, start=start, actor=CLERK, now=NOW).id for one in positions]


@pytest.mark.both_databases
def test_people_are_counted_once_with_all_offices_below(session):
    office = add_office(session, "TH-52", kind=UnitKind.AGENCY, name_th="สำนักงานเกษตรจังหวัดลำปาง").code
    somebody(session, "นายก้อง สมมติ", GOVERNOR, "province_committee@TH-52", "cluster_head@NU1")
    somebody(session, "นางบุญ สมมติ", f"agency@{office}")
    somebody(session, "นายกล้า สมมติ", f"agency@{office}", start=NOW + dt.timedelta(days=9))
    somebody(session, "นางดี สมมติ", "system_admin@TH")
    (left,) = somebody(session, "นายเก่า สมมติ", f"agency@{office}")
    end_appointment(session, left, end=NOW, reason="ย้าย", actor=CLERK)
    asked = []
    event.listen(session.connection(), "before_cursor_execute", lambda *said: asked.append(said[2]))

    counts = count_people(session, ["TH", "NORTH", "NU1", "TH-52", office, "TH-51"], NOW)

    assert counts == {"TH": 3, "NORTH": 2, "NU1": 2, "TH-52": 2, office: 1}
    assert len(asked) == 1


@pytest.mark.parametrize("kind", [ActingKind.IN_PLACE, ActingKind.ON_BEHALF])
def test_a_position_in_which_somebody_acts_is_not_vacant_today(session, kind):
    (held,) = somebody(session, "นายก้อง สมมติ", GOVERNOR)
    deputy = register_person(session, "นายรอง สมมติ").id
    issue_acting_order(
        session, deputy, GOVERNOR, kind=kind, number="1/2568", dated=NOW.date(), start=NOW, actor=SYSTEM, now=NOW
    )
    end_appointment(session, held, end=NOW, reason="เกษียณ", actor=CLERK)
    ahead = filter_vacant_positions(session, [GOVERNOR], NOW + dt.timedelta(days=30), in_future=True)

    assert filter_vacant_positions(session, [GOVERNOR, "province_office_head@TH-52"], NOW) == {
        "province_office_head@TH-52"
    }
    assert ahead == (set() if kind is ActingKind.IN_PLACE else {GOVERNOR})
