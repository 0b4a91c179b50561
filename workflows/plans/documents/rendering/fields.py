"""The fields that a layout may name in braces, and how a text with them is filled in."""

from __future__ import annotations

import re
from collections.abc import Callable, Sequence
from dataclasses import dataclass
from decimal import Decimal
from functools import lru_cache
from typing import Any, Final

from workflows.imports.readers.values.areas import full_name
from workflows.plans.content.objects.issue_numbers import label_of
from workflows.plans.content.objects.kinds import Body, Guideline, Programme, Project
from workflows.plans.content.objects.tree import Item
from workflows.plans.content.objects.values import Alignment, Horizon, Kind, Part
from workflows.plans.content.projects.served_provinces import provinces_served
from workflows.plans.documents.rendering.filled_forms import NOTHING, Cell
from workflows.plans.documents.rendering.wording import Wording, joined, name_of, place_of, target_of

FIELD: Final = re.compile(r"\{([^{}\n]*)\}")
_NO_ITEM: Final = Item(uid="", body=Body())
_NO_LINK: Final = Alignment(tree="", node="")


@dataclass(frozen=True, slots=True)
class Subject:
    """What a text speaks of: the plan, an issue, a group, a project or an indicator, maybe in one year."""

    words: Wording
    name: str = ""
    number: str = ""
    projects: Sequence[Item[Project]] = ()  # whose money is summed
    item: Item[Any] = _NO_ITEM
    year: int = 0
    link: Alignment = _NO_LINK


Fields = dict[str, Callable[[Subject], str | Decimal | None]]


def _money(it: Subject, counts: Callable[[int], bool]) -> Decimal | None:
    amounts = [satang for one in it.projects for year, satang in it.words.asked(one.uid).items() if counts(year)]
    return it.words.style.amount(sum(amounts)) if amounts else None


def _served(kind: Kind) -> Callable[[Subject], str]:
    return lambda it: joined(map(name_of, it.words.served(it.item, kind)))


def _issues(subject: Subject) -> str:
    words = subject.words
    labels = (label_of(words.content, issue) for issue in words.served(subject.item, Kind.ISSUE))
    return joined(re.sub(r"^\d+(?=\. )", lambda found: words.style.number(found[0]), label) for label in labels)


def _linked_goal(subject: Subject) -> str:
    link = subject.link
    return joined((link.node, link.name or subject.words.references.name(link.tree, link.node)), " ")


def _below(kind: type[Body]) -> Callable[[Subject], str]:
    return lambda it: joined(" ".join(one.body.name.split()) for one in it.words.content.parts(it.item.uid, kind))


PLAN: Final[Fields] = {
    "จ": lambda it: it.words.letter,
    "จังหวัด": lambda it: it.words.area,
    "เจ้าของแผน": lambda it: it.words.unit,
    "ช่วงปี": lambda it: it.words.span,
    "ปีงบประมาณ": lambda it: it.words.style.year(it.words.content.frame.fiscal_year),
    "ฉบับแผนชาติ": lambda it: it.words.national_plan,
    "บาท": lambda it: it.words.style.money_word,
    "เป้าหมาย": lambda it: joined(map(name_of, it.words.targets)),
}
HEADING: Final[Fields] = PLAN | {"ปี": lambda it: it.words.style.year(it.year)}
OUTSIDE: Final = "งบนอกช่วงแผน"
SUMS: Final[Fields] = {
    "จำนวนโครงการ": lambda it: Decimal(len(it.projects)),
    "งบรวม": lambda it: _money(it, lambda _year: True),
    OUTSIDE: lambda it: _money(it, lambda year: year not in it.words.content.frame.years),
}
MONEY_OF_YEAR: Final[Fields] = {"งบรายปี": lambda it: _money(it, lambda year: year == it.year)}
FIGURES_OF_YEAR: Final[Fields] = {
    "ค่าเป้าหมายรายปี": lambda it: target_of(it.item.body, it.year),
    "ผลรายปี": lambda it: next((one.actual for one in it.item.body.values if one.year == it.year), None),
}
NAMED: Final[Fields] = PLAN | {"ลำดับ": lambda it: it.number, "ชื่อ": lambda it: it.name}
GROUP: Final[Fields] = NAMED | SUMS
ISSUE: Final[Fields] = GROUP | {"ที่": lambda it: it.number and f"ที่ {it.number}"}
INDICATOR: Final[Fields] = NAMED | {
    "หน่วยวัด": lambda it: it.item.body.unit,
    "ค่าฐาน": lambda it: it.words.baseline(it.item.body),
    "ค่าเป้าหมายสิ้นแผน": lambda it: target_of(it.item.body, it.words.content.frame.last_year),
    "สูตร": lambda it: it.item.body.formula,
    "แหล่งข้อมูล": lambda it: it.item.body.source,
    "ผู้รับผิดชอบ": lambda it: it.item.body.owner and it.item.body.owner.name,
}
PROJECT: Final[Fields] = GROUP | {
    "ประเด็น": _issues,
    "แนวทาง": _served(Kind.GUIDELINE),
    "แผนงาน": _served(Kind.PROGRAMME),
    "แผนงานหลัก": lambda it: joined(main for main, _below in it.words.programmes(it.item)),
    "แผนงานย่อย": lambda it: joined(below for _main, below in it.words.programmes(it.item)),
    "เป้าหมายระยะยาว": lambda it: joined(it.words.long_targets(it.item), ", "),
    "ชุดโครงการ": lambda it: name_of(it.words.content.above(it.item) or ""),
    "ตัวชี้วัดของประเด็น": lambda it: it.words.measures_of_issues(it.item),
    "ตัวชี้วัด": lambda it: it.words.measures(it.item),
    "ยุทธศาสตร์": lambda it: it.words.aligned(it.item, ""),
    "แผนชาติ": lambda it: it.words.aligned(it.item, "nesd"),
    "เป้าหมายภาค": lambda it: it.words.aligned(it.item, "region"),
    "หลักการและเหตุผล": lambda it: it.item.body.reason,
    "วัตถุประสงค์": lambda it: it.item.body.objectives,
    "กลุ่มเป้าหมาย": lambda it: it.item.body.target_group,
    "ผลผลิต": lambda it: it.item.body.output,
    "ผลลัพธ์": lambda it: it.item.body.outcome,
    "พื้นที่": lambda it: joined(it.words.places(it.item)),
    "จังหวัดที่ได้รับประโยชน์": lambda it: joined(map(full_name, provinces_served(it.words.content, it.item.uid)), " "),
    "กิจกรรม": lambda it: "\n".join(it.words.activities(it.item)),
    "หน่วยงานหลัก": lambda it: joined(it.words.offices(it.item, Part.LEADS), ", "),
    "หน่วยงานที่เกี่ยวข้อง": lambda it: joined(it.words.offices(it.item, Part.TAKES_PART), ", "),
    "ระยะเวลา": lambda it: it.words.period(it.item),
    "แหล่งงบ": lambda it: joined(it.words.sources(it.item), ", "),
    "งบประมาณของ": lambda it: it.words.budgets(it.item),
    "งบแยกปี": lambda it: it.words.by_year(it.item.uid),
    "รหัส": lambda it: joined(f"{one.scheme} {one.value}" for one in it.item.body.codes),
}
NEED: Final[Fields] = NAMED | {
    "พื้นที่ของปัญหา": lambda it: it.item.body.place and place_of(it.item.body.place),
    "ความเร่งด่วน": lambda it: it.words.style.number(it.item.body.urgency or ""),
    "ผู้ที่ดำเนินการได้": lambda it: it.item.body.who_can_act,
    "ประเด็น": PROJECT["ประเด็น"],
}
TARGET: Final[Fields] = NAMED | {
    "ระยะของเป้าหมาย": lambda it: (
        it.words.style.number("20 ปี") if it.item.body.horizon is Horizon.TWENTY_YEARS else f"พ.ศ. {it.words.span}"
    ),
    "แผนงานของเป้าหมาย": _below(Programme),
}
ISSUE_IN_BOOK: Final[Fields] = NAMED | {
    "ที่": ISSUE["ที่"],
    "วัตถุประสงค์": PROJECT["วัตถุประสงค์"],
    "แนวทางของประเด็น": _below(Guideline),
}
LINK: Final[Fields] = NAMED | {
    "แผนที่เชื่อมโยง": lambda it: it.words.references.title(it.link.tree),
    "เป้าหมายที่เชื่อมโยง": _linked_goal,
    "ความสอดคล้อง": lambda it: it.link.judgement,
    "เหตุผลที่เชื่อมโยง": lambda it: it.link.reason,
}
_EVERY: Final[Fields] = (
    HEADING | LINK | NEED | TARGET | ISSUE_IN_BOOK | ISSUE | INDICATOR | PROJECT | MONEY_OF_YEAR | FIGURES_OF_YEAR
)
_ADDED_UP: Final = frozenset(f"{{{one}}}" for one in SUMS | MONEY_OF_YEAR)
_FIGURES: Final = _ADDED_UP | {"{ค่าฐาน}", "{ค่าเป้าหมายรายปี}", "{ผลรายปี}", "{ค่าเป้าหมายสิ้นแผน}"}
_CENTRED: Final = frozenset({"{ลำดับ}", "{ความเร่งด่วน}", "{หน่วยวัด}", "{ยุทธศาสตร์}", "{แผนชาติ}", "{เป้าหมายภาค}"})


@lru_cache(maxsize=1_000)
def names(text: str) -> frozenset[str]:
    """Return the fields that a text names."""
    return frozenset(FIELD.findall(text))


def is_sum(text: str) -> bool:
    """Tell whether a column with this text is added up in the rows of groups and totals."""
    return text in _ADDED_UP


def is_yearly(heading: str) -> bool:
    """Tell whether a column stands once for each year of the plan."""
    return "ปี" in names(heading)


def worded(text: str, it: Subject) -> str:
    """Return a text with its fields filled in; its own numbers get the digits of the form, typed ones stay."""
    return _filled(text, it)[0]


def told(text: str, it: Subject) -> str:
    """Return it without the lines whose own fields are all empty; a dash where nothing is left."""
    lines = (_filled(line, it) for line in text.split("\n"))
    return "\n".join(line for line, says in lines if says) or (text and NOTHING)


def cell_of(text: str, it: Subject) -> Cell:
    """Return the cell of a column; a figure that stands alone stays a number."""
    if text in _FIGURES:
        value = _EVERY[text[1:-1]](it)
        return Cell(_shown(value, it) or NOTHING, value if isinstance(value, Decimal) else None, align="right")
    return Cell(told(text, it), align="center" if text in _CENTRED else "left", places=names_places(text))


def names_places(text: str) -> bool:
    """Tell whether a text may hold names of places."""
    return not names(text).isdisjoint({"ชื่อ", "พื้นที่", "พื้นที่ของปัญหา", "จังหวัดที่ได้รับประโยชน์"})


def _filled(text: str, it: Subject) -> tuple[str, bool]:
    parts, own = FIELD.split(text), []
    for place, part in enumerate(parts):
        parts[place] = _shown(_EVERY[part](it), it) if place % 2 else it.words.style.number(part)
        if place % 2 and part not in PLAN:
            own.append(parts[place])
    filled = "".join(parts)
    return filled, any(own) if own else bool(filled)


def _shown(value: str | Decimal | None, it: Subject) -> str:
    return it.words.style.number(value) if isinstance(value, Decimal) else (value or "").strip()
