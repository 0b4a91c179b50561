"""Invented plans of any size: chapters, issues, indicators, and projects with three activities each."""

from __future__ import annotations

import random
from collections.abc import Iterator
from decimal import Decimal
from functools import cache
from typing import Final

from saanphaen.workflows.core.places.area_names import names_within
from saanphaen.workflows.imports.readers.values.areas import AreaLookup
from saanphaen.workflows.plans.content.objects.kinds import (
    Activity,
    Body,
    Guideline,
    Indicator,
    Issue,
    Need,
    Project,
    ProjectSet,
    Section,
)
from saanphaen.workflows.plans.content.objects.tree import Item, PlanFrame
from saanphaen.workflows.plans.content.objects.values import (
    Baseline,
    Block,
    Kind,
    Link,
    Money,
    Party,
    Place,
    Run,
    YearValue,
)
from saanphaen.workflows.plans.content.storage.working_copy import derive_uid

UNIT: Final = "TH-52"
# The plan's identity and years. Its key uses the Buddhist Era, in which 2571 is 2028.
FRAME: Final = PlanFrame(
    plan=f"FY2571-NEW/{UNIT}", unit=UNIT, level="province", first_year=2028, last_year=2032, fiscal_year=2028
)
_ISSUES = 5
_GUIDELINES = 15
_INDICATORS = 40
_SETS = 10
_VERBS: Final = ("ก่อสร้าง", "ปรับปรุง", "พัฒนา", "ซ่อมแซม", "ขยาย", "ฟื้นฟู", "ยกระดับ", "เพิ่มประสิทธิภาพ")
_FACILITIES: Final = (
    "ถนนคอนกรีตเสริมเหล็ก",
    "ฝายน้ำล้น",
    "ระบบประปา",
    "อ่างเก็บน้ำ",
    "แหล่งท่องเที่ยว",
    "ตลาดชุมชน",
    "แนวกันไฟป่า",
    "ศูนย์เรียนรู้เกษตรอินทรีย์",
    "สะพานข้ามลำห้วย",
    "คลองส่งน้ำ",
    "ศูนย์ดูแลผู้สูงอายุ",
    "โรงคัดแยกขยะ",
)
_AIMS: Final = ("", "เพื่อการเกษตร", "เพื่อลดภัยแล้ง", "เชื่อมแหล่งผลิต", "อย่างยั่งยืน", "เพื่อสร้างรายได้", "ของวิสาหกิจชุมชน")
_VILLAGE_PREFIXES: Final = ("ป่า", "ทุ่ง", "หนอง", "ห้วย", "สัน", "ดอน", "ท่า", "วัง", "นา", "ปง")
_VILLAGE_SUFFIXES: Final = ("ตาล", "ม่วง", "หลวง", "งาม", "ทอง", "แก้ว", "บัว", "ไผ่", "เหนือ", "ใหม่", "กลาง", "ยาง")
_WORDS: Final = (
    *_VERBS,
    *_FACILITIES,
    "จังหวัด",
    "ประชาชน",
    "ในพื้นที่",
    "และ",
    "ให้",
    "มี",
    "ร้อยละ 15 ",
    "ทุกอำเภอ ",
    "ต่อเนื่อง ",
)


def objects(projects: int, chapters: int = 60, *, seed: int = 2571) -> Iterator[Item[Body]]:
    """Yield the objects of a reproducible plan, parents first. A tenth of its projects are incomplete."""
    rng = random.Random(seed)
    for index in range(chapters):
        blocks = (
            Block(id=f"p{offset}", runs=(Run(text=random_text(rng, 250)),)) for offset in range(15 if index else 25)
        )
        yield Item(uid=uid(Kind.SECTION, index), body=Section(name=random_text(rng, 30), blocks=tuple(blocks)))
    for index in range(_ISSUES):
        yield Item(uid=uid(Kind.NEED, index), body=Need(name=random_text(rng, 80), links=(_link(Kind.ISSUE, index),)))
        yield Item(uid=uid(Kind.ISSUE, index), body=Issue(name=random_text(rng, 50), objectives=random_text(rng, 200)))
    for index in range(_GUIDELINES):
        yield Item(
            uid=uid(Kind.GUIDELINE, index),
            parent=uid(Kind.ISSUE, index % _ISSUES),
            body=Guideline(name=random_text(rng, 60)),
        )
    for index in range(_INDICATORS):
        values = tuple(YearValue(year=year, target=Decimal(index + offset)) for offset, year in enumerate(FRAME.years))
        baseline = Baseline(value=Decimal(index), year=FRAME.first_year - 2) if index % 10 else None
        body = Indicator(name=random_text(rng, 50), unit="ร้อยละ", source="สำนักงานสถิติ", baseline=baseline, values=values)
        yield Item(uid=uid(Kind.INDICATOR, index), parent=uid(Kind.ISSUE, index % _ISSUES), body=body)
    for set_index in range(_SETS):
        yield Item(uid=uid(Kind.PROJECT_SET, set_index), body=ProjectSet(name=random_text(rng, 40)))
        for index in range(set_index, projects, _SETS):
            yield from _project(rng, index)


def uid(kind: Kind, index: int) -> str:
    """Return the UID of the object with this kind and zero-based index."""
    return derive_uid("bench", str(kind), index)


def random_project_name(rng: random.Random) -> str:
    """Return a random project name."""
    verb, facility, aim, *village = (
        rng.choice(words) for words in (_VERBS, _FACILITIES, _AIMS, _VILLAGE_PREFIXES, _VILLAGE_SUFFIXES)
    )
    return f"โครงการ{verb}{facility}{aim} บ้าน{''.join(village)} หมู่ที่ {rng.randint(1, 14)}"


def random_text(rng: random.Random, length: int) -> str:
    """Return about `length` characters of random Thai words."""
    return "".join(rng.choices(_WORDS, k=length // 9)).strip()


def _project(rng: random.Random, index: int) -> Iterator[Item[Body]]:
    project_uid = uid(Kind.PROJECT, index)
    is_complete = index % 10 != 1
    links = [_link(Kind.GUIDELINE, index % _GUIDELINES)]
    if is_complete:
        links.append(_link(Kind.INDICATOR, index % _INDICATORS))
    body = Project(
        name=random_project_name(rng),
        reason=random_text(rng, 200),
        objectives=random_text(rng, 100),
        output=random_text(rng, 60),
        outcome=random_text(rng, 60),
        target_group=random_text(rng, 30),
        first_year=FRAME.first_year,
        last_year=FRAME.last_year,
        links=tuple(links),
        places=(rng.choice(_places()),) if is_complete else (),
        parties=(Party(name="โครงการชลประทานลำปาง", unit=f"{UNIT}-A8"),),
    )
    yield Item(uid=project_uid, parent=uid(Kind.PROJECT_SET, index % _SETS), body=body)
    for offset in range(3):
        money = (
            Money(year=year, satang=rng.randint(1, 900) * 10**6, source="งบจังหวัด") for year in FRAME.years[offset:]
        )
        yield Item(
            uid=uid(Kind.ACTIVITY, 3 * index + offset),
            parent=project_uid,
            body=Activity(name=random_text(rng, 40), money=tuple(money)),
        )


def _link(kind: Kind, index: int) -> Link:
    return Link(kind=kind, uid=uid(kind, index))


@cache
def _places() -> list[Place]:
    areas = AreaLookup(UNIT)
    return [Place(text=area_name, area=areas.in_text(area_name).area) for area_name in names_within([UNIT])]
