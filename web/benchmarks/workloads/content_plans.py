"""Invented plans of any size: chapters, issues, indicators, and projects with three activities each."""

from __future__ import annotations

import random
from collections.abc import Iterator
from decimal import Decimal
from functools import cache
from typing import Final

from workflows.imports.readers.values.areas import Areas, names_within
from workflows.plans.content.objects.kinds import (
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
from workflows.plans.content.objects.tree import Frame, Item
from workflows.plans.content.objects.values import Baseline, Block, Kind, Link, Money, Party, Place, Run, YearValue
from workflows.plans.content.storage.working_copy import uid_of

UNIT: Final = "TH-52"
FRAME: Final = Frame(
    plan=f"FY2571-NEW/{UNIT}", unit=UNIT, level="province", first_year=2028, last_year=2032, fiscal_year=2028
)
_ISSUES, _GUIDELINES, _INDICATORS, _SETS = 5, 15, 40, 10
_DEEDS: Final = ("ก่อสร้าง", "ปรับปรุง", "พัฒนา", "ซ่อมแซม", "ขยาย", "ฟื้นฟู", "ยกระดับ", "เพิ่มประสิทธิภาพ")
_THINGS: Final = (
    "ถนนคอนกรีตเสริมเหล็ก", "ฝายน้ำล้น", "ระบบประปา", "อ่างเก็บน้ำ", "แหล่งท่องเที่ยว", "ตลาดชุมชน", "แนวกันไฟป่า",
    "ศูนย์เรียนรู้เกษตรอินทรีย์", "สะพานข้ามลำห้วย", "คลองส่งน้ำ", "ศูนย์ดูแลผู้สูงอายุ", "โรงคัดแยกขยะ",
)  # fmt: skip
_AIMS: Final = ("", "เพื่อการเกษตร", "เพื่อลดภัยแล้ง", "เชื่อมแหล่งผลิต", "อย่างยั่งยืน", "เพื่อสร้างรายได้", "ของวิสาหกิจชุมชน")
_VILLAGES: Final = ("ป่า", "ทุ่ง", "หนอง", "ห้วย", "สัน", "ดอน", "ท่า", "วัง", "นา", "ปง")
_CALLED: Final = ("ตาล", "ม่วง", "หลวง", "งาม", "ทอง", "แก้ว", "บัว", "ไผ่", "เหนือ", "ใหม่", "กลาง", "ยาง")
_WORDS: Final = (*_DEEDS, *_THINGS, "จังหวัด", "ประชาชน", "ในพื้นที่", "และ", "ให้", "มี", "ร้อยละ 15 ", "ทุกอำเภอ ", "ต่อเนื่อง ")


def objects(projects: int, chapters: int = 60, *, seed: int = 2571) -> Iterator[Item[Body]]:
    """Yield a plan, parents first and the same each time; a tenth of its projects lack something."""
    dice = random.Random(seed)  # noqa: S311 - no secret
    for at in range(chapters):
        blocks = (Block(id=f"p{n}", runs=(Run(text=text(dice, 250)),)) for n in range(15 if at else 25))
        yield Item(uid=uid(Kind.SECTION, at), body=Section(name=text(dice, 30), blocks=tuple(blocks)))
    for at in range(_ISSUES):
        yield Item(uid=uid(Kind.NEED, at), body=Need(name=text(dice, 80), links=(_link(Kind.ISSUE, at),)))
        yield Item(uid=uid(Kind.ISSUE, at), body=Issue(name=text(dice, 50), objectives=text(dice, 200)))
    for at in range(_GUIDELINES):
        yield Item(
            uid=uid(Kind.GUIDELINE, at), parent=uid(Kind.ISSUE, at % _ISSUES), body=Guideline(name=text(dice, 60))
        )
    for at in range(_INDICATORS):
        values = tuple(YearValue(year=year, target=Decimal(at + n)) for n, year in enumerate(FRAME.years))
        baseline = Baseline(value=Decimal(at), year=FRAME.first_year - 2) if at % 10 else None
        body = Indicator(name=text(dice, 50), unit="ร้อยละ", source="สำนักงานสถิติ", baseline=baseline, values=values)
        yield Item(uid=uid(Kind.INDICATOR, at), parent=uid(Kind.ISSUE, at % _ISSUES), body=body)
    for its_set in range(_SETS):
        yield Item(uid=uid(Kind.PROJECT_SET, its_set), body=ProjectSet(name=text(dice, 40)))
        for at in range(its_set, projects, _SETS):
            yield from _project(dice, at)


def uid(kind: Kind, at: int) -> str:
    """Return the uid of the object of a kind with this number, from 0."""
    return uid_of("bench", str(kind), at)


def name(dice: random.Random) -> str:
    """Return what a project is called."""
    deed, thing, aim, *village = (dice.choice(words) for words in (_DEEDS, _THINGS, _AIMS, _VILLAGES, _CALLED))
    return f"โครงการ{deed}{thing}{aim} บ้าน{''.join(village)} หมู่ที่ {dice.randint(1, 14)}"


def text(dice: random.Random, signs: int) -> str:
    """Return Thai words, about so many signs of them."""
    return "".join(dice.choices(_WORDS, k=signs // 9)).strip()


def _project(dice: random.Random, at: int) -> Iterator[Item[Body]]:
    own, is_whole = uid(Kind.PROJECT, at), at % 10 != 1
    body = Project(
        name=name(dice), reason=text(dice, 200), objectives=text(dice, 100), output=text(dice, 60),
        outcome=text(dice, 60), target_group=text(dice, 30), first_year=FRAME.first_year, last_year=FRAME.last_year,
        links=(_link(Kind.GUIDELINE, at % _GUIDELINES), _link(Kind.INDICATOR, at % _INDICATORS))[: 1 + is_whole],
        places=(dice.choice(_places()),) if is_whole else (),
        parties=(Party(name="โครงการชลประทานลำปาง", unit=f"{UNIT}-A8"),),
    )  # fmt: skip
    yield Item(uid=own, parent=uid(Kind.PROJECT_SET, at % _SETS), body=body)
    for n in range(3):
        money = (Money(year=year, satang=dice.randint(1, 900) * 10**6, source="งบจังหวัด") for year in FRAME.years[n:])
        yield Item(
            uid=uid(Kind.ACTIVITY, 3 * at + n), parent=own, body=Activity(name=text(dice, 40), money=tuple(money))
        )


def _link(kind: Kind, at: int) -> Link:
    return Link(kind=kind, uid=uid(kind, at))


@cache
def _places() -> list[Place]:
    areas = Areas(UNIT)
    return [Place(text=one, area=areas.in_text(one).area) for one in names_within([UNIT])]
