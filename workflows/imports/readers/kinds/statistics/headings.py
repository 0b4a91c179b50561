"""Interprets the column headings of an imported statistical table.

A heading either names the field of its column, such as the measure (what is counted) or the province, or describes a
column of values. A plain heading is one that `plain_heading` has normalized.
"""

from __future__ import annotations

import re
from collections.abc import Collection
from dataclasses import dataclass, replace
from typing import Final

from saanphaen.workflows.core.places.area_names import DISTRICT, PROVINCE
from saanphaen.workflows.core.thai import canonical
from saanphaen.workflows.imports.readers.figures import (
    COMMON_HEADING_PATTERNS,
    OF_DISTRICT,
    OF_PROVINCE,
    OF_TAMBON,
    PLACE,
    ROW_NUMBER,
    YEAR,
    field_finder,
)
from saanphaen.workflows.imports.readers.kinds.statistics.locations import Location, LocationLevel, locate
from saanphaen.workflows.imports.readers.kinds.statistics.measures import is_unit, split_mark, split_unit
from saanphaen.workflows.imports.readers.kinds.statistics.periods import (
    FISCAL,
    NO_PERIOD,
    ParsedPeriod,
    combine_periods,
    split_period,
    split_span,
    without_day,
)
from saanphaen.workflows.imports.readers.non_data_rows import TOTAL
from saanphaen.workflows.imports.readers.tables import YEAR_FIELD_PREFIX, SheetColumn, plain_heading
from saanphaen.workflows.imports.readers.values.years import YEAR_PREFIX

MEASURE = "measure"
DIMENSION = "dimension"
VALUE = "value"
UNIT = "unit"
STATUS = "status"
SOURCE = "source"
REGION = "region"
LOCAL_GOVERNMENT = "local_government"
AREA_CODE = "area_code"
MONTH = "month"
# Recognized columns that are normally not imported, such as codes and coordinates.
OTHER = "other"
# Headings that belong to a list of projects rather than to statistics.
PROJECT_FIELD = "projects"
ISSUE: Final = "issue"
"""The development issue (a theme of a plan). Only an import into a plan reads this field."""
ISSUE_HEADING: Final = re.compile(r"ประเด็น(?:การพัฒนา)?")
AREA_FIELDS: Final = (REGION, OF_PROVINCE, OF_DISTRICT, PLACE, OF_TAMBON)
"""The fields that name an area, from the largest to the smallest."""
PERIOD_FIELDS: Final = (YEAR, MONTH)
LABEL_FIELDS: Final = (MEASURE, UNIT, *AREA_FIELDS)
FIELDS: Final = (
    MEASURE,
    DIMENSION,
    VALUE,
    UNIT,
    *AREA_FIELDS,
    LOCAL_GOVERNMENT,
    AREA_CODE,
    *PERIOD_FIELDS,
    STATUS,
    SOURCE,
    ROW_NUMBER,
)
"""The fields that a column can hold, besides the values of one year."""
CATEGORY_LABEL: Final = re.compile(
    r"(?:- ?)?(?:(?:(?:เพศ)?(?:ชาย|หญิง)|รวม)(?: [a-z]+)?|(?:fe)?male|total|(?:ค่า)?เป้าหมาย|ผล(?:การดำเนินงาน)?"
    r"|(?:ใน|นอก)เขต.*|เขต(?:เมือง|ชนบท)|\d\d?(?: ?- ?\d\d?)?(?: ?ปี)?(?: ?ขึ้นไป| ?และมากกว่า|\+)?|urban|rural|อื่น ?ๆ)",
    re.IGNORECASE,
)
"""Matches a category that means nothing without its measure: `ชาย` (male), `urban` or `15-24 ปี` (15-24 years)."""

_NAME_SUFFIX: Final = r"(?:name)?(?:th|thai|t|en|eng|english|e)?(?:name)?"
_field_for_heading_text: Final = field_finder(
    (
        *COMMON_HEADING_PATTERNS,
        (ROW_NUMBER, r"id"),
        (MEASURE, r"(?:ชื่อ|รายการ)?(?:ตัวชี้วัด|ตัวบ่งชี้|เครื่องชี้)(?:สำคัญ|การพัฒนา|จังหวัด|หน่วย(?:นับ|วัด)?)*|รายการ(?:ข้อมูล)?|ชื่อข้อมูล"),
        (MEASURE, r"indicators?|measure|kpi|items?|tablename"),
        (DIMENSION, r"เพศ|(?:กลุ่ม|ช่วง|หมวด)อายุ(?:ปี)?|สัญชาติ|หมู่ที่|sex|gender|agegroup|attribute"),
        (UNIT, r"หน่วย(?:นับ|วัด)?|units?"),
        (STATUS, r"สถานะ(?:ข้อมูล)?|status"),
        (YEAR, r"(?:budget|data)year|year(?:be|ce|ad|th|en)|timeperiod"),
        (MONTH, rf"(?:ปี)?(?:เดือน|ไตรมาส)(?:ที่|ปี)?|วันที่|วันเดือนปี|(?:year)?month{_NAME_SUFFIX}|quarter|date|period|y+mm"),
        (REGION, rf"(?:ชื่อ|ภูมิ)?ภาค|กลุ่มจังหวัด|เขต(?:สุขภาพ|ตรวจราชการ)(?:ที่)?|reg(?:ion)?{_NAME_SUFFIX}"),
        (OF_PROVINCE, rf"(?:prov(?:ince)?|changwat|cwt){_NAME_SUFFIX}"),
        (OF_DISTRICT, rf"(?:district|amp(?:hoe|hur)?){_NAME_SUFFIX}|(?:ชื่อ)?สำนักทะเบียน"),
        (OF_TAMBON, rf"(?:subdistrict|tambon){_NAME_SUFFIX}"),
        (PLACE, r"(?:ภาค|(?:กลุ่ม)?จังหวัด|อำเภอ|เขตการปกครอง|และ){2,}|(?:region|province|district|area|and){2,}"),
        (LOCAL_GOVERNMENT, r"(?:ชื่อ)?(?:อปท|องค์กรปกครองส่วนท้องถิ่น)|localgovernment"),
        (
            AREA_CODE,
            r"รหัส(?:จังหวัด|อำเภอ|ตำบล|พื้นที่)|(?:prov(?:ince)?|cwt|(?:sub)?district|amphoe|tambon|area)(?:code|id)",
        ),
        (PROJECT_FIELD, r"(?:ชื่อ)?โครงการ(?:กิจกรรม)?|(?:ชุด|กลุ่ม)โครงการ(?:สำคัญ)?|แหล่ง(?:งบประมาณ|เงิน)"),
        (SOURCE, r"แหล่ง(?:ที่มา|ข้อมูล).*|ที่มา|source"),
        (OTHER, r"รหัส.*|.*code|หน่วยงาน.*|ผู้รับผิดชอบ|อันดับ(?:ที่)?|ประเด็น(?:การพัฒนา)?|ด้าน|หมวด"),
        (OTHER, r"ลำดับที่(?!ของ|ใน)[ก-๙]+|(?:ค่า)?พิกัด[a-z]*|ละติจูด|ลองจิจูด|lat(?:itude)?|longitude|lon"),
    )
)

_GENERIC_HEADING: Final = re.compile(r"ค่า|ค่าข้อมูล|ค่าตัวชี้วัด|ข้อมูล(?:รายปี|ย้อนหลัง|ปี)?|รายปี|จำนวน|(?:obs)?values?|")
# Words that say whether values are a baseline, a target or actual results.
VALUE_ROLE: Final = re.compile(
    r"(?:ค่า|ข้อมูล)?(?:เป้าหมาย|ฐาน|พื้นฐาน|ผล(?:การดำเนินงาน|งาน)?)(?:รายปี)?|baseline|target|actual"
)
_REMARK: Final = re.compile(r"[(\[].*[)\]]|[a-z]\.?", re.IGNORECASE)
"""A remark in brackets or a single letter. Beside a year, it does not name a measure."""
_ENDS_IN_LETTER: Final = re.compile(r"\S[ _][a-z]$", re.IGNORECASE)
_GROUPED_YEAR: Final = re.compile(r"^2[, ](5\d\d)$")  # a year formatted with a thousands separator
_YEAR_ALONE: Final = re.compile(rf"\(?(?:{YEAR_PREFIX} ?)*(?P<year>(?:25|20|19)\d\d)\)? ?[*per]?", re.IGNORECASE)
REVISED_MARK: Final = re.compile(r"(?:(?<=\d{4})|(?<=\d{4}\))) ?r\d?$|(?<=\d{4}p)\d$", re.IGNORECASE)
"""The mark of a revised year. Its values are ordinary ones."""


@dataclass(frozen=True, slots=True)
class ValueHeading:
    """The measure, unit, period and area that the heading of a value column states."""

    measure: str = ""
    part: str = ""
    """The end of the measure's name, if that is a category such as `ชาย` (male)."""
    unit: str | None = None
    period: ParsedPeriod = NO_PERIOD
    location: Location | None = None
    is_total: bool = False
    """Whether the column adds up the areas or months of the other columns."""
    # A footnote mark, such as "*" or "p" for provisional.
    mark: str | None = None
    text_beside_year: str = ""
    """The words of the measure that share a cell with the year."""
    span: str = ""
    """The part of the year that the values cover."""
    qualifier: str = ""
    """The text that distinguishes the column from others with the same heading."""


def field_of(heading: str) -> str | None:
    """Return the field that a plain heading names."""
    return _field_for_heading_text(REVISED_MARK.sub("", heading))


def identifies_indicator_table(fields: Collection[str]) -> bool:
    """Return whether the recognized fields identify an indicator table by its measures, areas or periods."""
    years = sum(field.startswith(YEAR_FIELD_PREFIX) for field in fields)
    return years > 1 or any(
        field in (MEASURE, VALUE, LOCAL_GOVERNMENT, AREA_CODE, *PERIOD_FIELDS, *AREA_FIELDS) for field in fields
    )


def read_heading(
    column: SheetColumn, provinces: tuple[str, ...], label_headings: Collection[str], *, is_fiscal: bool
) -> ValueHeading:
    """Parse the header cells of a value column. `label_headings` are the headings of the text columns."""
    heading = ValueHeading()
    words = []
    is_fiscal = is_fiscal or bool(FISCAL.search(column.heading))
    is_dated = split_period(split_span(canonical(column.heading))[0])[0].year or column.field
    for header_cell in column.levels:
        text, unit = split_unit(REVISED_MARK.sub("", _GROUPED_YEAR.sub(r"2\1", canonical(header_cell))))
        if is_dated:
            text, span = split_span(text)
            heading = replace(heading, span=span or heading.span)
        unmarked, mark = split_mark(text)
        period, rest = split_period(unmarked)
        if period.month and rest:
            rest = split_period(without_day(unmarked))[1]
        # The letter is part of a name, as in วิตามิน E (vitamin E).
        if not any(period) and _ENDS_IN_LETTER.search(text):
            rest = text
            mark = None
        elif period.year and not mark:  # The mark can precede the year, as in (p) 2566.
            rest, mark = split_mark(rest) if _REMARK.fullmatch(rest) else (rest, None)
        heading = replace(
            heading, period=combine_periods(period, heading.period, is_fiscal=is_fiscal), mark=mark or heading.mark
        )
        plain = plain_heading(rest)
        is_label_word = not unit and field_of(plain) in (*PERIOD_FIELDS, *LABEL_FIELDS, DIMENSION)
        if is_label_word and (header_cell in label_headings or not _is_counted(header_cell, column, provinces)):
            continue
        location = _area_of(rest, provinces)
        if is_unit(rest):
            unit = rest
        elif location.level not in (None, LocationLevel.LOCAL_GOVERNMENT):
            heading = replace(heading, location=location, is_total=bool(TOTAL.match(rest)))
        elif not _GENERIC_HEADING.fullmatch(plain):
            words.append(rest)
            heading = replace(heading, text_beside_year=rest) if period.year else heading
        heading = replace(heading, unit=unit or heading.unit)
    endings = (" ".join(words[start:]) for start in range(len(words)))
    return replace(heading, measure=" ".join(words), part=next(filter(CATEGORY_LABEL.fullmatch, endings), ""))


def mistranslated_years(column: SheetColumn) -> list[tuple[int, str]]:
    """Return the Buddhist and the Common Era year of a heading, each with its text, if they are not the same year."""
    by_era = {
        match["year"].startswith("25"): (split_period(match["year"])[0].year, text)
        for text in map(canonical, column.levels)
        if (match := _YEAR_ALONE.fullmatch(text))
    }
    return [by_era[True], by_era[False]] if len({year for year, _text in by_era.values()}) > 1 else []


def _area_of(text: str, provinces: tuple[str, ...]) -> Location:
    """Return the area that a heading names, alone or as a total such as `รวมภาคเหนือ`."""
    location = locate(text, (DISTRICT, PROVINCE), provinces)
    total = None if location.is_certain else TOTAL.fullmatch(text)
    summed = (
        locate((total["of"] or "").strip().removeprefix("ทั้ง"), (DISTRICT, PROVINCE), provinces) if total else location
    )
    return summed if summed.is_certain else location


def _is_counted(header_cell: str, column: SheetColumn, provinces: tuple[str, ...]) -> bool:
    """Return whether a word such as `อำเภอ` (district) names what its column counts.

    Otherwise the word only introduces the headings below it.
    """
    others = [canonical(other) for other in column.levels if other != header_cell]
    field = field_of(plain_heading(header_cell))
    if field not in AREA_FIELDS:
        return field in (MEASURE, UNIT) and not others
    return not any(TOTAL.fullmatch(text) or _area_of(text, provinces).level for text in others)


def split_role(heading: ValueHeading) -> tuple[str, str]:
    """Split a heading into the name of the measure and the remaining words.

    The remaining words are a role such as `เป้าหมาย` (target), or a remark such as `(r)` beside the year.
    """
    remark = heading.text_beside_year if _REMARK.fullmatch(heading.text_beside_year) else ""
    words = "".join(heading.measure.rsplit(remark, 1) if remark else heading.measure).split()
    roles = [word for word in words if VALUE_ROLE.fullmatch(word)]
    return " ".join(word for word in words if word not in roles), " ".join([*roles, remark]).strip()
