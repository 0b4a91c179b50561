"""Generates the people for the benchmarks: 2,109 invented holders of real positions in 76 provinces."""

from __future__ import annotations

import datetime as dt
from collections.abc import Iterator, Mapping
from typing import Final

from sqlalchemy import Connection, insert

from saanphaen.engine import SYSTEM
from saanphaen.web.organization.accounts.credentials.password_hashing import hash_password
from saanphaen.web.organization.accounts.models import Account
from saanphaen.workflows.core.places.geography import NATION, Province, clusters, provinces, regions
from saanphaen.workflows.organization.models import Person, Position, PositionAppointment, Unit
from saanphaen.workflows.organization.roles import UnitKind, group
from saanphaen.workflows.organization.search_index import write_words

PASSWORD: Final = "วัดความเร็ว ทั้งประเทศ"
"""The password of every account. It is not secret, because the benchmark databases are temporary."""

PARTNERS: Final = (  # each province's partners: code suffix, role, kind, sector, whether it supplies data, name
    ("A1", "agency", UnitKind.AGENCY, "regional", True, "สำนักงานเกษตรและสหกรณ์จังหวัด{name}"),
    ("A2", "agency", UnitKind.AGENCY, "regional", True, "สำนักงานโยธาธิการและผังเมืองจังหวัด{name}"),
    ("A3", "agency", UnitKind.AGENCY, "regional", True, "สำนักงานสาธารณสุขจังหวัด{name}"),
    ("A4", "agency", UnitKind.AGENCY, "regional", True, "สำนักงานศึกษาธิการจังหวัด{name}"),
    ("A5", "agency", UnitKind.AGENCY, "regional", True, "สำนักงานทรัพยากรธรรมชาติและสิ่งแวดล้อมจังหวัด{name}"),
    ("A6", "agency", UnitKind.AGENCY, "regional", True, "สำนักงานการท่องเที่ยวและกีฬาจังหวัด{name}"),
    ("A7", "agency", UnitKind.AGENCY, "central", True, "สำนักงานสถิติจังหวัด{name}"),
    ("A8", "agency", UnitKind.AGENCY, "central", True, "โครงการชลประทาน{name}"),
    ("L1", "local_government", UnitKind.LOCAL, "local", True, "องค์การบริหารส่วนจังหวัด{name}"),
    ("L2", "local_government", UnitKind.LOCAL, "local", True, "เทศบาลเมือง{name}"),
    ("B1", "business", UnitKind.BUSINESS, "business", False, "หอการค้าจังหวัด{name}"),
    ("C1", "civil_society", UnitKind.CIVIL, "civil", False, "เครือข่ายภาคประชาสังคมจังหวัด{name} (สมมติ)"),
)
_NATIONAL_HEADCOUNTS: Final = {"nesdc": 30, "central_team": 20, "policy_committee": 8, "cabinet": 4, "system_admin": 3}
_CLUSTER_HEADCOUNTS: Final = {"cluster_head": 1, "cluster_committee": 2, "cluster_office": 4}
_PROVINCE_HEADCOUNTS: Final = {
    "governor": 1,
    "deputy_governor": 3,
    "province_committee": 2,
    "province_office_head": 1,
    "province_strategy": 6,
}
_FIRST_NAMES: Final = ("สมชาย", "พรทิพย์", "ธีรพล", "กมลชนก", "สุรชัย", "รัตนา", "วรเทพ", "บัวผัน", "อนุชา", "ศิริพร", "ภูวดล")
_LAST_NAMES: Final = ("ใจดี", "แสงทอง", "คำปัน", "วงศ์เรือน", "จันทร์ทิพย์", "ปัญญาดี", "ศรีวิไล", "มูลใจ", "ทองคำ", "เรืองเดช")


def populate(connection: Connection, now: dt.datetime) -> Mapping[str, list[str]]:
    """Insert partner organisations, people, appointments and accounts. Return the people's IDs by position."""
    _write_partners(connection)
    holders: dict[str, list[str]] = {}
    people = []
    appointments = []
    accounts = []
    password_hash = hash_password(PASSWORD)  # only once, because hashing is deliberately slow
    since = now - dt.timedelta(days=3650)
    for number, position in enumerate(_positions()):
        person = f"p{number:04}"
        holders.setdefault(position, []).append(person)
        name = (
            f"{_FIRST_NAMES[number % len(_FIRST_NAMES)]} {_LAST_NAMES[number // len(_FIRST_NAMES) % len(_LAST_NAMES)]}"
            f" ({number}, สมมติ)"
        )
        people.append({"id": person, "name": name})
        appointments.append(
            {
                "person_id": person,
                "position": position,
                "valid_from": since,
                "recorded_at": since,
                "recorded_by": SYSTEM.id,
                "end_reason": "",
            }
        )
        accounts.append({"person_id": person, "login": person, "password_hash": password_hash, "created_at": since})
    connection.execute(insert(Person), people)
    connection.execute(insert(PositionAppointment), appointments)
    connection.execute(insert(Account), accounts)
    write_words(connection, people=[row["id"] for row in people])
    return holders


def _write_partners(connection: Connection) -> None:
    units = []
    positions = []
    for province in provinces().values():
        for suffix, role, kind, sector, owes_data, name in PARTNERS:
            code = f"{province.code}-{suffix}"
            units.append(
                {
                    "code": code,
                    "kind": str(kind),
                    "name_th": name.format(name=province.name_th),
                    "name_en": f"{suffix} of {province.name_en}",
                    "parent": province.code,
                    "sector": sector,
                    "owes_data": owes_data,
                }
            )
            positions.append({"code": group(role, code), "role": role, "unit": code})
    connection.execute(insert(Unit), units)
    connection.execute(insert(Position), positions)
    write_words(connection, units=[position["unit"] for position in positions])


def _positions() -> Iterator[str]:
    """Yield each position once for every person who holds it."""
    for role, headcount in _NATIONAL_HEADCOUNTS.items():
        yield from [group(role, NATION)] * headcount
    for region in regions():
        yield from [group("regional_subcommittee", region)] * 3
    for cluster in clusters():
        for role, headcount in _CLUSTER_HEADCOUNTS.items():
            yield from [group(role, cluster)] * headcount
    for province in provinces().values():
        yield from _positions_of(province)


def _positions_of(province: Province) -> Iterator[str]:
    for role, headcount in _PROVINCE_HEADCOUNTS.items():
        yield from [group(role, province.code)] * headcount
    for suffix, role, *_ in PARTNERS:
        yield group(role, f"{province.code}-{suffix}")
