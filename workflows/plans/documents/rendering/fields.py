"""Defines the fields that a layout of the official forms may use in braces, and fills them into texts.

Administrators write layouts, so the field names are Thai. Each table below maps the names that are allowed in one
context, such as a project's row, to the functions that give their values.
"""

from __future__ import annotations

import re
from collections.abc import Callable, Sequence
from dataclasses import dataclass
from decimal import Decimal
from functools import lru_cache
from typing import Any, Final

from saanphaen.workflows.core.places.area_names import thai_area_name
from saanphaen.workflows.core.typed_values.funding_sources import Funder
from saanphaen.workflows.plans.content.objects.issue_numbers import item_label
from saanphaen.workflows.plans.content.objects.kinds import Body, Guideline, Programme, Project
from saanphaen.workflows.plans.content.objects.tree import Item
from saanphaen.workflows.plans.content.objects.values import Alignment, Horizon, Kind, Part
from saanphaen.workflows.plans.content.projects.served_provinces import provinces_served
from saanphaen.workflows.plans.documents.rendering.filled_forms import EMPTY_DASH, Cell
from saanphaen.workflows.plans.documents.rendering.wording import (
    ContentFormatter,
    describe_place,
    join_distinct,
    name_of,
    target_for_year,
)

FIELD: Final = re.compile(r"\{([^{}\n]*)\}")
_NO_ITEM: Final = Item(uid="", body=Body())
_NO_LINK: Final = Alignment(tree="", node="")


@dataclass(frozen=True, slots=True)
class FieldSubject:
    """The source of field values: the plan, an issue, a group, a project or an indicator.

    A subject can be limited to one year or one funder. `formatter` supplies the plan's content and its formatting.
    """

    formatter: ContentFormatter
    name: str = ""
    number: str = ""
    projects: Sequence[Item[Project]] = ()  # The projects whose amounts are summed.
    item: Item[Any] = _NO_ITEM
    year: int = 0
    link: Alignment = _NO_LINK
    funder: Funder | None = None


Fields = dict[str, Callable[[FieldSubject], str | Decimal | None]]


def _sum_requested(subject: FieldSubject, includes_year: Callable[[int], bool]) -> Decimal | None:
    amounts = [
        satang
        for project in subject.projects
        for year, satang in subject.formatter.requested_amounts(project.uid, subject.funder).items()
        if includes_year(year)
    ]
    return subject.formatter.style.amount(sum(amounts)) if amounts else None


def _linked_names_field(kind: Kind) -> Callable[[FieldSubject], str]:
    """Return a field that lists the objects of a kind that a project serves."""
    return lambda subject: join_distinct(map(name_of, subject.formatter.served_objects(subject.item, kind)))


def _issue_labels(subject: FieldSubject) -> str:
    formatter = subject.formatter
    labels = (item_label(formatter.content, issue) for issue in formatter.served_objects(subject.item, Kind.ISSUE))
    return join_distinct(
        re.sub(r"^\d+(?=\. )", lambda match: formatter.style.number(match[0]), label) for label in labels
    )


def _linked_goal(subject: FieldSubject) -> str:
    link = subject.link
    return join_distinct((link.node, link.name or subject.formatter.references.name(link.tree, link.node)), " ")


def _child_names_field(kind: type[Body]) -> Callable[[FieldSubject], str]:
    return lambda subject: join_distinct(
        " ".join(child.body.name.split()) for child in subject.formatter.content.parts(subject.item.uid, kind)
    )


PLAN: Final[Fields] = {
    # the prefix of the form's name, for a province or a cluster
    "จ": lambda subject: subject.formatter.form_prefix,
    # the word "province" or "cluster"
    "จังหวัด": lambda subject: subject.formatter.area,
    # the name of the province or cluster
    "เจ้าของแผน": lambda subject: subject.formatter.unit,
    # the plan's range of years
    "ช่วงปี": lambda subject: subject.formatter.year_range,
    "ปีงบประมาณ": lambda subject: subject.formatter.style.year(subject.formatter.content.frame.fiscal_year),
    "ฉบับแผนชาติ": lambda subject: subject.formatter.national_plan,
    "บาท": lambda subject: subject.formatter.style.money_unit_name,
    "เป้าหมาย": lambda subject: join_distinct(map(name_of, subject.formatter.targets)),
}
HEADING: Final[Fields] = PLAN | {"ปี": lambda subject: subject.formatter.style.year(subject.year)}
BUDGET_OUTSIDE_PERIOD: Final = "งบนอกช่วงแผน"
BUDGET_IN_PERIOD: Final = "งบในช่วงแผน"
SUMS: Final[Fields] = {
    "จำนวนโครงการ": lambda subject: Decimal(len(subject.projects)),
    "งบรวม": lambda subject: _sum_requested(subject, lambda _year: True),
    BUDGET_IN_PERIOD: lambda subject: _sum_requested(
        subject, lambda year: year in subject.formatter.content.frame.years
    ),
    BUDGET_OUTSIDE_PERIOD: lambda subject: _sum_requested(
        subject, lambda year: year not in subject.formatter.content.frame.years
    ),
}
MONEY_OF_YEAR: Final[Fields] = {"งบรายปี": lambda subject: _sum_requested(subject, lambda year: year == subject.year)}
FIGURES_OF_YEAR: Final[Fields] = {
    "ค่าเป้าหมายรายปี": lambda subject: target_for_year(subject.item.body, subject.year),
    "ผลรายปี": lambda subject: next(
        (yearly.actual for yearly in subject.item.body.values if yearly.year == subject.year), None
    ),
}
NAMED: Final[Fields] = PLAN | {"ลำดับ": lambda subject: subject.number, "ชื่อ": lambda subject: subject.name}
GROUP: Final[Fields] = NAMED | SUMS
ISSUE: Final[Fields] = GROUP | {"ที่": lambda subject: subject.number and f"ที่ {subject.number}"}
INDICATOR: Final[Fields] = NAMED | {
    "หน่วยวัด": lambda subject: subject.item.body.unit,
    "ค่าฐาน": lambda subject: subject.formatter.baseline(subject.item.body),
    "ค่าเป้าหมายสิ้นแผน": lambda subject: target_for_year(subject.item.body, subject.formatter.content.frame.last_year),
    "สูตร": lambda subject: subject.item.body.formula,
    "แหล่งข้อมูล": lambda subject: subject.item.body.source,
    "ผู้รับผิดชอบ": lambda subject: subject.item.body.owner and subject.item.body.owner.name,
}
PROJECT: Final[Fields] = GROUP | {
    "ประเด็น": _issue_labels,
    "แนวทาง": _linked_names_field(Kind.GUIDELINE),
    "แผนงาน": _linked_names_field(Kind.PROGRAMME),
    "แผนงานหลัก": lambda subject: join_distinct(main for main, _sub in subject.formatter.programmes(subject.item)),
    "แผนงานย่อย": lambda subject: join_distinct(sub for _main, sub in subject.formatter.programmes(subject.item)),
    "เป้าหมายระยะยาว": lambda subject: join_distinct(subject.formatter.twenty_year_targets(subject.item), ", "),
    "ชุดโครงการ": lambda subject: name_of(subject.formatter.content.parent_of(subject.item) or ""),
    # the indicators of the project's issues, and the project's own
    "ตัวชี้วัดของประเด็น": lambda subject: subject.formatter.describe_issue_indicators(subject.item),
    "ตัวชี้วัด": lambda subject: subject.formatter.describe_indicators(subject.item),
    # links to the national strategy, the national development plan and the regional targets
    "ยุทธศาสตร์": lambda subject: subject.formatter.describe_alignments(subject.item, ""),
    "แผนชาติ": lambda subject: subject.formatter.describe_alignments(subject.item, "nesd"),
    "เป้าหมายภาค": lambda subject: subject.formatter.describe_alignments(subject.item, "region"),
    "หลักการและเหตุผล": lambda subject: subject.item.body.reason,
    "วัตถุประสงค์": lambda subject: subject.item.body.objectives,
    "กลุ่มเป้าหมาย": lambda subject: subject.item.body.target_group,
    "ผลผลิต": lambda subject: subject.item.body.output,
    "ผลลัพธ์": lambda subject: subject.item.body.outcome,
    "พื้นที่": lambda subject: join_distinct(subject.formatter.places(subject.item)),
    "จังหวัดที่ได้รับประโยชน์": lambda subject: join_distinct(
        map(thai_area_name, provinces_served(subject.formatter.content, subject.item.uid)), " "
    ),
    "กิจกรรม": lambda subject: "\n".join(subject.formatter.activities(subject.item)),
    "หน่วยงานหลัก": lambda subject: join_distinct(subject.formatter.offices(subject.item, Part.LEADS), ", "),
    "หน่วยงานที่เกี่ยวข้อง": lambda subject: join_distinct(subject.formatter.offices(subject.item, Part.TAKES_PART), ", "),
    "ระยะเวลา": lambda subject: subject.formatter.period(subject.item),
    "แหล่งงบ": lambda subject: join_distinct(subject.formatter.sources(subject.item), ", "),
    "งบประมาณของ": lambda subject: subject.formatter.budgets(subject.item),
    "งบแยกปี": lambda subject: "\n".join(
        (subject.formatter.describe_yearly_amounts(subject.item.uid), *subject.formatter.funder_lines(subject.item.uid))
    ),
    "รหัส": lambda subject: join_distinct(f"{code.scheme} {code.value}" for code in subject.item.body.codes),
}
NEED: Final[Fields] = NAMED | {
    "พื้นที่ของปัญหา": lambda subject: subject.item.body.place and describe_place(subject.item.body.place),
    "ความเร่งด่วน": lambda subject: subject.formatter.style.number(subject.item.body.urgency or ""),
    "ผู้ที่ดำเนินการได้": lambda subject: subject.item.body.who_can_act,
    "ประเด็น": PROJECT["ประเด็น"],
}
TARGET: Final[Fields] = NAMED | {
    "ระยะของเป้าหมาย": lambda subject: (
        subject.formatter.style.number("20 ปี")
        if subject.item.body.horizon is Horizon.TWENTY_YEARS
        else f"พ.ศ. {subject.formatter.year_range}"
    ),
    "แผนงานของเป้าหมาย": _child_names_field(Programme),
}
ISSUE_IN_BOOK: Final[Fields] = NAMED | {
    "ที่": ISSUE["ที่"],
    "วัตถุประสงค์": PROJECT["วัตถุประสงค์"],
    "แนวทางของประเด็น": _child_names_field(Guideline),
}
LINK: Final[Fields] = NAMED | {
    "แผนที่เชื่อมโยง": lambda subject: subject.formatter.references.title(subject.link.tree),
    "เป้าหมายที่เชื่อมโยง": _linked_goal,
    "ความสอดคล้อง": lambda subject: subject.link.judgement,
    "เหตุผลที่เชื่อมโยง": lambda subject: subject.link.reason,
}
_ALL_FIELDS: Final[Fields] = (
    HEADING | LINK | NEED | TARGET | ISSUE_IN_BOOK | ISSUE | INDICATOR | PROJECT | MONEY_OF_YEAR | FIGURES_OF_YEAR
)
_SUMMED_FIELDS: Final = frozenset(f"{{{name}}}" for name in SUMS | MONEY_OF_YEAR)
_FIGURES: Final = _SUMMED_FIELDS | {"{ค่าฐาน}", "{ค่าเป้าหมายรายปี}", "{ผลรายปี}", "{ค่าเป้าหมายสิ้นแผน}"}
# Numbers, units of measure and the codes of linked goals are centred.
_CENTRED: Final = frozenset({"{ลำดับ}", "{ความเร่งด่วน}", "{หน่วยวัด}", "{ยุทธศาสตร์}", "{แผนชาติ}", "{เป้าหมายภาค}"})


@lru_cache(maxsize=1_000)
def extract_field_names(text: str) -> frozenset[str]:
    """Return the fields that a text names."""
    return frozenset(FIELD.findall(text))


def is_sum(text: str) -> bool:
    """Return whether a column with this text is summed in group and total rows."""
    return text in _SUMMED_FIELDS


def is_yearly(heading: str) -> bool:
    """Return whether a column is repeated for each year of the plan."""
    return "ปี" in extract_field_names(heading)


def fill_text(text: str, subject: FieldSubject) -> str:
    """Fill in the fields of a text.

    The layout's own numbers are converted to the form's digits. Numbers that users typed are unchanged.
    """
    return _fill_fields(text, subject)[0]


def fill_text_or_dash(text: str, subject: FieldSubject) -> str:
    """Fill in a text, omitting the lines whose fields are all empty. Return a dash if no line remains."""
    lines = (_fill_fields(line, subject) for line in text.split("\n"))
    filled = "\n".join(line for line, has_content in lines if has_content)
    if text and not filled:
        return EMPTY_DASH
    return filled


def build_cell(text: str, subject: FieldSubject) -> Cell:
    """Return a subject's cell in a column. A cell that consists of one figure keeps its numeric value."""
    if text in _FIGURES:
        value = _ALL_FIELDS[text[1:-1]](subject)
        return Cell(
            _format_value(value, subject) or EMPTY_DASH, value if isinstance(value, Decimal) else None, align="right"
        )
    return Cell(
        fill_text_or_dash(text, subject), align="center" if text in _CENTRED else "left", places=has_place_fields(text)
    )


def has_place_fields(text: str) -> bool:
    """Return whether a text has fields that may contain place names."""
    return not extract_field_names(text).isdisjoint({"ชื่อ", "พื้นที่", "พื้นที่ของปัญหา", "จังหวัดที่ได้รับประโยชน์"})


def _fill_fields(text: str, subject: FieldSubject) -> tuple[str, bool]:
    """Return the filled text and whether it has content.

    If the text has fields other than the plan-wide ones, at least one of those must have a value.
    """
    parts = FIELD.split(text)
    subject_values = []
    # Splitting puts the field names at the odd indexes.
    for index, part in enumerate(parts):
        parts[index] = (
            _format_value(_ALL_FIELDS[part](subject), subject) if index % 2 else subject.formatter.style.number(part)
        )
        if index % 2 and part not in PLAN:
            subject_values.append(parts[index])
    filled = "".join(parts)
    return filled, any(subject_values) if subject_values else bool(filled)


def _format_value(value: str | Decimal | None, subject: FieldSubject) -> str:
    return subject.formatter.style.number(value) if isinstance(value, Decimal) else (value or "").strip()
