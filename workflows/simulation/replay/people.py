"""The invented people of the demo and the replay: one for each role of cluster NU1 and of the national bodies.

The bodies and units are real. Every person is invented, and their name is marked with "(สมมติ)". Like real people, they
hold positions for a period. The governor of Mae Hong Son retires in the middle of the replayed year, and a deputy acts
as governor. The deputy governor of Lampang signs on behalf of the governor. Some people hold two positions. There are
two administrators, so that each can approve the other's changes to a process.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Iterator
from dataclasses import dataclass
from typing import TYPE_CHECKING, Final

from sqlalchemy import select
from sqlalchemy.orm import Session

from saanphaen.engine import SYSTEM, Actor
from saanphaen.workflows.core.places.districts import districts_of
from saanphaen.workflows.core.places.geography import NATION, provinces
from saanphaen.workflows.organization.errors import UnknownPerson
from saanphaen.workflows.organization.models import Person
from saanphaen.workflows.organization.positions.acting_orders import KIND_NAMES, ActingKind, issue_acting_order
from saanphaen.workflows.organization.positions.appointments import ProposedAppointment, appoint_all, register_people
from saanphaen.workflows.organization.positions.capacities import holders_of
from saanphaen.workflows.organization.positions.titles import position_titles
from saanphaen.workflows.organization.roles import ADMIN, UnitKind, group
from saanphaen.workflows.organization.units import add_unit, seed_units

if TYPE_CHECKING:
    from saanphaen.engine import ProcessEngine

# a cluster, which is a group of provinces with a joint plan
NU1: Final = "NU1"
# Chiang Mai, Lamphun, Lampang, Mae Hong Son
PROVINCES: Final = ("TH-50", "TH-51", "TH-52", "TH-58")
LOCAL_GOVERNMENT_ROLE: Final = "local_government"
_BANGKOK: Final = dt.timezone(dt.timedelta(hours=7))
_DEFAULT_START: Final = dt.datetime(2024, 10, 1, tzinfo=_BANGKOK)
_GOVERNOR_RETIRES_AT: Final = dt.datetime(2025, 10, 1, tzinfo=_BANGKOK)  # the end of a fiscal year
_SUCCESSOR_STARTS_AT: Final = dt.datetime(2025, 11, 17, tzinfo=_BANGKOK)
_BASINS: Final = {"TH-50": "ลุ่มน้ำปิง", "TH-51": "ลุ่มน้ำกวง", "TH-52": "ลุ่มน้ำวัง", "TH-58": "ลุ่มน้ำปาย"}


@dataclass(frozen=True, slots=True)
class Performer:
    """The person who acts in a position, with their engine actor, their name and the position's title."""

    actor: Actor
    name: str
    capacity: str


@dataclass(frozen=True, slots=True)
class _InventedPerson:
    """An invented person and the positions that they hold."""

    id: str
    name: str
    positions: tuple[str, ...]
    since: dt.datetime = _DEFAULT_START
    until: dt.datetime | None = None


@dataclass(frozen=True, slots=True)
class _InventedActingOrder:
    """An official order that lets a substitute do the work of another position."""

    person: str
    position: str
    kind: ActingKind
    number: str
    dated: dt.date
    since: dt.datetime
    until: dt.datetime | None = None


def agency_position(unit: str) -> str:
    """Return the position (role@unit) of the province's agricultural agency, which must supply data."""
    return group("agency", f"{unit}-AGRI")


def district_office_position(unit: str) -> str:
    """Return the position (role@unit) of the office of the province's first district."""
    return group("district_office", districts_of(unit)[0].code)


def office_holder(engine: ProcessEngine, office: str, when: dt.datetime) -> Performer:
    """Return the holder of a position (role@unit) at a given time, or else the substitute.

    Raises:
        UnknownPerson: The position has neither a holder nor a substitute.
    """
    with engine.reading() as read:
        holders = holders_of(read.session, office, when)
        if not holders:
            raise UnknownPerson(f"Expected somebody in {office} on {when.isoformat()}, but there is nobody.")
        title = position_titles(read.session, [office])[office]
    holder = holders[0]
    acting = f" ({KIND_NAMES[holder.kind]})" if holder.kind is not None else ""
    return Performer(holder.actor, holder.name, f"{title}{acting}")


def seed_invented_people(session: Session, now: dt.datetime) -> None:
    """Create the units and the invented people, appointments and acting orders. Existing people stay unchanged."""
    seed_units(session)
    for unit in PROVINCES:
        _seed_partners(session, unit)
    existing_ids = set(session.scalars(select(Person.id).where(Person.id.in_(people()))))
    new_people = [person for person in _invented_people() if person.id not in existing_ids]
    if new_people:
        register_people(
            session,
            [(f"{person.name} (สมมติ)", None) for person in new_people],
            ids=[person.id for person in new_people],
        )
    appointments = [
        ProposedAppointment(person.id, position, _effective_start(person.since, now), person.until)
        for person in new_people
        for position in person.positions
    ]
    appoint_all(session, appointments, actor=SYSTEM, now=now)
    for order in _ORDERS:
        if order.person not in existing_ids:
            issue_acting_order(
                session,
                order.person,
                order.position,
                kind=order.kind,
                number=order.number,
                dated=order.dated,
                start=_effective_start(order.since, now),
                end=order.until,
                actor=SYSTEM,
                now=now,
            )


def _effective_start(since: dt.datetime, now: dt.datetime) -> dt.datetime:
    """Return when an appointment or order starts. The default start moves back to `now` if that is earlier."""
    return min(since, now) if since == _DEFAULT_START else since


def people() -> list[str]:
    """Return the IDs of all invented people, in display order."""
    return [person.id for person in _invented_people()]


def _seed_partners(session: Session, unit: str) -> None:
    """Create the offices and organisations that supply data for a province's plan or are consulted on it."""
    province = provinces()[unit]
    add_unit(
        session,
        f"{unit}-AGRI",
        kind=UnitKind.AGENCY,
        parent=unit,
        sector="regional",
        owes_data=True,
        name_th=f"สำนักงานเกษตรและสหกรณ์จังหวัด{province.name_th}",
        name_en=f"{province.name_en} Provincial Agriculture and Cooperatives Office",
    )
    district = districts_of(unit)[0]
    add_unit(
        session,
        district.code,
        kind=UnitKind.DISTRICT,
        parent=unit,
        sector="regional",
        owes_data=True,
        name_th=district.name_th,
        name_en=district.name_en,
    )
    add_unit(
        session,
        f"{unit}-PAO",
        kind=UnitKind.LOCAL,
        parent=unit,
        sector="local",
        owes_data=True,
        name_th=f"องค์การบริหารส่วนจังหวัด{province.name_th}",
        name_en=f"{province.name_en} Provincial Administrative Organization",
    )
    add_unit(
        session,
        f"{unit}-CHAMBER",
        kind=UnitKind.BUSINESS,
        parent=unit,
        sector="business",
        name_th=f"หอการค้าจังหวัด{province.name_th}",
        name_en=f"{province.name_en} Chamber of Commerce",
    )
    add_unit(
        session,
        f"{unit}-BASIN",
        kind=UnitKind.CIVIL,
        parent=unit,
        sector="civil",
        name_th=f"เครือข่าย{_BASINS[unit]} (สมมติ)",
        name_en=f"River basin network of {province.name_en} (invented)",
    )


def _invented_people() -> Iterator[_InventedPerson]:
    for unit, names in _NAMES_BY_PROVINCE.items():
        yield from _people_of_province(unit, *names)
    yield _InventedPerson("demo-nu1-office", "นางสาวปวีณา ดวงดี", (group("cluster_office", NU1),))
    for role, name, unit in _NATIONAL_PEOPLE:
        yield _InventedPerson(f"demo-{unit.lower()}-{role.replace('_', '-')}", name, (group(role, unit),))
    yield _InventedPerson("demo-th-second-admin", "นางสาวณิชาภัทร รอบคอบ", (ADMIN,))


def _people_of_province(unit: str, *names: str) -> Iterator[_InventedPerson]:
    governor, deputy, head, planner, agency, district, local, business, civil = names
    prefix = f"demo-{unit.replace('-', '').lower()}"
    leads_cluster = provinces()[unit].leads
    yield _InventedPerson(f"{prefix}-planner", planner, (group("province_strategy", unit),))
    yield _InventedPerson(
        f"{prefix}-head", head, (group("province_office_head", unit), group("province_committee", unit))
    )
    governor_positions: tuple[str, ...] = (group("governor", unit),)
    deputy_positions: tuple[str, ...] = (group("deputy_governor", unit),)
    if leads_cluster:
        governor_positions += (group("cluster_head", NU1),)
        deputy_positions += (group("cluster_committee", NU1),)
    if unit == "TH-58":
        yield _InventedPerson(
            f"{prefix}-governor-before", "นายประสิทธิ์ ธรรมวงศ์", governor_positions, until=_GOVERNOR_RETIRES_AT
        )
        yield _InventedPerson(f"{prefix}-governor", governor, governor_positions, since=_SUCCESSOR_STARTS_AT)
    else:
        yield _InventedPerson(f"{prefix}-governor", governor, governor_positions)
    yield _InventedPerson(f"{prefix}-deputy", deputy, deputy_positions)
    yield _InventedPerson(f"{prefix}-agency", agency, (agency_position(unit),))
    yield _InventedPerson(f"{prefix}-district", district, (district_office_position(unit),))
    yield _InventedPerson(f"{prefix}-local", local, (group(LOCAL_GOVERNMENT_ROLE, f"{unit}-PAO"),))
    yield _InventedPerson(f"{prefix}-business", business, (group("business", f"{unit}-CHAMBER"),))
    yield _InventedPerson(f"{prefix}-civil", civil, (group("civil_society", f"{unit}-BASIN"),))


# Governor, deputy, head of the office, planner, agency, district, local government, business, civil society.
_NAMES_BY_PROVINCE: Final = {
    "TH-50": (
        "นายอนุชา วรรณสิริ",
        "นางพรทิพย์ เรืองเดช",
        "นายธีรพล จันทร์ทิพย์",
        "นางสาวกมลชนก ใจแก้ว",
        "นายสุรชัย ปัญญาดี",
        "นายทวีศักดิ์ ยอดคำ",
        "นางรัตนา คำมูล",
        "นายวรเทพ ศรีวิไล",
        "นางบัวผัน ต๊ะวงศ์",
    ),
    "TH-51": (
        "นายกิตติพงษ์ เมธากุล",
        "นายนพดล สายใจ",
        "นางสาวศิริพร อินทะวงศ์",
        "นายภูวดล แก้วมา",
        "นางจิราภรณ์ ทองคำ",
        "นางสาวเบญจวรรณ กันทา",
        "นายบุญส่ง ลังกา",
        "นางสาวอรอนงค์ พิพัฒน์",
        "นายศรีทน มูลใจ",
    ),
    "TH-52": (
        "นายวิทยา สุวรรณรัตน์",
        "นายชัยณรงค์ เขื่อนแก้ว",
        "นางนงลักษณ์ วงค์คำ",
        "นางสาวพิมพ์ใจ แสงทอง",
        "นายสมเกียรติ ปินตา",
        "นายประเสริฐ วังแก้ว",
        "นางวันเพ็ญ จักรคำ",
        "นายพงศกร ตันติวงศ์",
        "นางแสงดา ใจมา",
    ),
    "TH-58": (
        "นางสุภาวดี ชัยประเสริฐ",
        "นายเอกชัย พนาสันต์",
        "นายณรงค์ฤทธิ์ ดอยคำ",
        "นางสาวชุติมา ปายสาร",
        "นายอาทิตย์ วนาลี",
        "นางดารุณี ผาบ่อง",
        "นายจำรัส ขุนยวม",
        "นางกาญจนา รุ่งเรืองกิจ",
        "นายซอ พงษ์ไพร",
    ),
}
_NATIONAL_PEOPLE: Final = (
    ("regional_subcommittee", "นางสาวธิดารัตน์ พูนทรัพย์", "NORTH"),
    ("nesdc", "นายปิยะ ศุภมิตร", NATION),
    ("central_team", "นางสาววรัญญา เลิศวิทย์", NATION),
    ("policy_committee", "นายพิสิฐ ธนากร", NATION),
    ("cabinet", "นางอัจฉรา วิมลพันธ์", NATION),
    ("budget_bureau", "นางสาวพรพิมล วงศ์งบดี", NATION),
    ("system_admin", "นายก้องภพ ระบบดี", NATION),
    ("auditor", "นางสาวมาลินี ตรงธรรม", NATION),
)
_ORDERS: Final = (
    _InventedActingOrder(
        person="demo-th52-deputy",
        position=group("governor", "TH-52"),
        kind=ActingKind.ON_BEHALF,
        number="2145/2567",
        dated=dt.date(2024, 10, 1),
        since=_DEFAULT_START,
    ),
    _InventedActingOrder(
        person="demo-th58-deputy",
        position=group("governor", "TH-58"),
        kind=ActingKind.IN_PLACE,
        number="2310/2568",
        dated=dt.date(2025, 9, 29),
        since=_GOVERNOR_RETIRES_AT,
        until=_SUCCESSOR_STARTS_AT,
    ),
)
