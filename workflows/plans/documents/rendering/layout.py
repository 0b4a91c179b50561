"""Parses and validates the layout of the forms, which the PDF, Word and Excel files all follow.

A layout consists of `key = part | part` lines. It is data and cannot run code. `layout.txt` and `book.txt` together are
the built-in layout.
"""

from __future__ import annotations

import re
from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass
from difflib import get_close_matches
from functools import lru_cache
from typing import Final

from saanphaen.workflows.plans.documents.errors import NotPrinted, PrintProblem
from saanphaen.workflows.plans.documents.rendering import fields
from saanphaen.workflows.plans.documents.rendering.style import shipped_book, shipped_layout

# The Thai names of a layout's sections: three kinds of page, then three kinds of table.
OVERVIEW = "หน้าภาพรวม"
ISSUE = "หน้าประเด็น"
BRIEF = "หน้าโครงการ"
INDICATORS = "ตัวชี้วัด"
ISSUES = "ประเด็น"
PROJECTS = "โครงการ"
# The keys within those sections.
FORM = "แบบ"
PAPER = "กระดาษ"
TITLE = "หัวเรื่อง"
LINE = "บรรทัด"
TABLE = "ตาราง"
NOTE = "ท้าย"
COLUMN = "คอลัมน์"
GROUP = "กลุ่ม"
TOTAL = "รวม"
HEAD = "หัวตาราง"
ROW = "แถว"
# the value of `PAPER` for landscape
WIDE: Final = "แนวนอน"
# The sections for the plan book.
BOOK = "เล่มแผน"
BOOK_NEEDS = "ปัญหาในเล่ม"
BOOK_TARGETS = "เป้าหมายในเล่ม"
BOOK_ISSUES = "ประเด็นในเล่ม"
BOOK_INDICATORS = "ตัวชี้วัดในเล่ม"
BOOK_RESULTS = "ผลของตัวชี้วัดในเล่ม"
BOOK_PROJECTS = "โครงการในเล่ม"
BOOK_LINKS: Final = "ความเชื่อมโยงในเล่ม"
# The keys within the book's sections.
COVER = "ปก"
CONTENTS = "สารบัญ"
CHAPTER = "บท"
EMPTY = "บทว่าง"
PART = "ส่วน"
APPENDIX = "ภาคผนวก"
LIST = "รายการ"
# The forms that an appendix can hold.
SUMMARY = "แบบสรุป"
BRIEFS = "แบบโครงการ"

IN_ORDER: Final = ""
"""Under this key, a section lists all its lines in source order, each preceded by its own key."""

Section = Mapping[str, Sequence[Sequence[str]]]
"""Maps each key to its lines in source order. A line is a sequence of parts."""
Layout = Mapping[str, Section]

CONTROL_CHARACTERS: Final = re.compile(r"[\x00-\x08\x0b-\x1f\ufffe\uffff]")
_MAX_FIELDS: Final = 400
_MAX_SUGGESTIONS: Final = 3  # How many alternatives an error suggests for an unknown word.


@dataclass(frozen=True, slots=True)
class KeyRule:
    """The syntax of a layout key, and how often the key may occur.

    In `parts`, a mapping allows a text with those fields, a tuple allows one of its words, and a range allows a width.
    """

    example: str
    parts: Sequence[Mapping[str, object] | tuple[str, ...] | range]
    min_count: int = 0
    max_count: int = 1
    open_prefixes: tuple[str, ...] = ()  # Fields that begin with one of these need not be listed in `parts`.


def _page_rules(allowed_fields: fields.Fields, *tables: str) -> dict[str, KeyRule]:
    return {
        FORM: KeyRule("แบบ จ.1", [allowed_fields], 1),
        PAPER: KeyRule(WIDE, [(WIDE, "แนวตั้ง")], 1),
        TITLE: KeyRule("ข้อความ", [allowed_fields]),
        LINE: KeyRule("หัวข้อ | ข้อมูล", [allowed_fields, allowed_fields], 0, 20),
        NOTE: KeyRule("ข้อความ", [allowed_fields], 0, 20),
        **({TABLE: KeyRule(tables[0], [tables], 1, len(tables))} if tables else {}),
    }


def _column_rules(allowed_fields: fields.Fields) -> dict[str, KeyRule]:
    return {COLUMN: KeyRule("หัวรวม > หัวคอลัมน์ | 20 | {ชื่อ}", [fields.HEADING, range(1, 1000), allowed_fields], 1, 16)}


def _book_chapter_rules(allowed_fields: fields.Fields) -> dict[str, KeyRule]:
    lines = KeyRule("หัวข้อ | ข้อมูล", [allowed_fields, allowed_fields], 0, 20)
    return {TITLE: KeyRule("{ชื่อ}", [allowed_fields], 1), LINE: lines, LIST: lines}


_TOTAL: Final = KeyRule("รวมทั้งสิ้น", [fields.PLAN])
_INDICATORS: Final = _column_rules(fields.INDICATOR | fields.FIGURES_OF_YEAR)
_PROJECTS: Final = {
    **_column_rules(fields.PROJECT | fields.MONEY_OF_YEAR),
    GROUP: KeyRule("{ชุดโครงการ} | {ชื่อ} | โครงการอื่น", [fields.PROJECT, fields.GROUP, fields.PLAN], 0, 3),
    TOTAL: _TOTAL,
}
_PARTS: Final = (BOOK_INDICATORS, BOOK_NEEDS, BOOK_TARGETS, BOOK_ISSUES, BOOK_PROJECTS, BOOK_LINKS)
_RULES: Final[Mapping[str, Mapping[str, KeyRule]]] = {
    OVERVIEW: _page_rules(fields.PLAN | fields.SUMS, INDICATORS, ISSUES),
    ISSUE: _page_rules(fields.ISSUE, INDICATORS, PROJECTS),
    INDICATORS: _INDICATORS,
    ISSUES: {**_column_rules(fields.ISSUE | fields.MONEY_OF_YEAR), TOTAL: _TOTAL},
    PROJECTS: _PROJECTS,
    BRIEF: {
        **_page_rules(fields.PROJECT),
        HEAD: KeyRule("หัวข้อ | รายละเอียด", [fields.PLAN, fields.PLAN], 1),
        ROW: KeyRule("1. หัวข้อ | {ชื่อ}", [fields.PROJECT, fields.PROJECT], 1, 40),
    },
    BOOK: {
        COVER: KeyRule("ข้อความ", [fields.PLAN], 0, 8),
        CONTENTS: KeyRule(CONTENTS, [fields.PLAN], 1),
        CHAPTER: KeyRule("บทที่ {ลำดับ} {ชื่อ}", [fields.NAMED], 1),
        EMPTY: KeyRule("ข้อความ", [fields.PLAN]),
        PART: KeyRule(f"{BOOK_NEEDS} | หัวข้อ | ชื่อบท", [_PARTS, fields.PLAN, fields.PLAN], 0, len(_PARTS)),
        APPENDIX: KeyRule(f"{SUMMARY} | ภาคผนวก {{ลำดับ}}", [(SUMMARY, BRIEFS), fields.NAMED], 0, 2),
    },
    BOOK_NEEDS: _column_rules(fields.NEED),
    BOOK_TARGETS: _book_chapter_rules(fields.TARGET),
    BOOK_ISSUES: _book_chapter_rules(fields.ISSUE_IN_BOOK),
    **{name: {TITLE: KeyRule("ข้อความ", [fields.PLAN]), **_INDICATORS} for name in (BOOK_INDICATORS, BOOK_RESULTS)},
    BOOK_PROJECTS: _PROJECTS,
    BOOK_LINKS: {
        **_column_rules(fields.LINK),
        GROUP: KeyRule("{ชื่อ} | {ชื่อ} | อื่น ๆ", [fields.LINK, fields.NAMED, fields.PLAN]),
    },
}


@lru_cache(maxsize=8)
def parse_layout(source: str) -> Layout:
    """Parse a layout of the forms. Any plan can be printed with a layout that passes.

    Raises:
        NotPrinted: The layout is invalid. The error names the line.
    """
    return {**parse_sections(shipped_book(), _RULES), **parse_sections(source, _RULES, (ISSUE, BRIEF))}


def parse_sections(source: str, rules: Mapping[str, Mapping[str, KeyRule]], needed: Sequence[str] = ()) -> Layout:
    """Parse a text into sections, and validate each section against its rules.

    Raises:
        NotPrinted: The text is invalid. The error names the line.
    """
    layout: dict[str, dict[str, list[Sequence[str]]]] = {}
    start_lines: dict[str, int] = {}
    name = ""
    field_count = 0
    line_number = 0
    for line_number, line in enumerate(map(str.strip, source.split("\n")), 1):
        if not line or line.startswith("#"):
            continue
        if (field_count := field_count + line.count("{")) > _MAX_FIELDS:
            raise NotPrinted(PrintProblem.TOO_OFTEN, f"{{…}} × {_MAX_FIELDS}", line_number)
        if line.startswith("[") or not name:
            name = require_one_of(line, [f"[{section_name}]" for section_name in rules], line_number)[1:-1]
            layout.setdefault(name, {key: [] for key in (*rules[name], IN_ORDER)})
            start_lines.setdefault(name, line_number)
        else:
            _parse_line(layout[name], rules[name], line, line_number)
    for name in (*needed, *(table for section in layout.values() for (table,) in section.get(TABLE, ()))):
        if name not in layout:
            raise NotPrinted(PrintProblem.LACKS, f"[{name}]", line_number)
    for name, section in layout.items():
        for key, rule in rules[name].items():
            if len(section[key]) < rule.min_count:
                raise NotPrinted(PrintProblem.LACKS, f"{key} = {rule.example}", start_lines[name])
    return layout


def project_headings(year_count: int) -> list[list[str]]:
    """Return the headings of the projects in the built-in form จ.1: both rows joined, and the lower row alone.

    The fields in braces are left out, and so is the column that only a plan with money outside its period has.
    """
    headings = []
    for heading, _width, text in parse_layout(shipped_layout())[PROJECTS][COLUMN]:
        if fields.BUDGET_OUTSIDE_PERIOD not in text:
            plain = re.sub(r"\{[^}]*\}", "", heading.replace("{บาท}", "บาท"))
            headings += [plain] * (year_count if "{ปี}" in heading else 1)
    return [headings, [heading.rpartition(">")[2] for heading in headings]]


def fields_by_section() -> dict[str, list[str]]:
    """Return the plan-wide fields under the key "", followed by the additional fields of each section."""
    by_section = {"": list(fields.PLAN)}
    for name, rules in _RULES.items():
        text_parts = [part for rule in rules.values() for part in rule.parts if isinstance(part, dict)]
        allowed_fields = dict.fromkeys(field for part in text_parts for field in part)
        by_section[f"[{name}]"] = [field for field in allowed_fields if field not in fields.PLAN]
    return by_section


def _parse_line(
    section: dict[str, list[Sequence[str]]], rules: Mapping[str, KeyRule], line: str, line_number: int
) -> None:
    """Validate a `key = part | part` line and add it to its section."""
    key, _equals, text = map(str.strip, line.partition("="))
    rule = rules[require_one_of(key, rules, line_number)]
    parts = [part.strip().replace("\\n", "\n") for part in text.split("|")]
    syntax_error = NotPrinted(PrintProblem.SHAPE, f"{key} = {rule.example}", line_number)
    if len(parts) != len(rule.parts) or not text or CONTROL_CHARACTERS.search(text):
        raise syntax_error
    if len(section[key]) == rule.max_count:
        raise NotPrinted(PrintProblem.TOO_OFTEN, f"{key} × {rule.max_count}", line_number)
    for part, allowed in zip(parts, rule.parts, strict=True):
        if isinstance(allowed, tuple):
            require_one_of(part, allowed, line_number)
        elif isinstance(allowed, range):
            if not (re.fullmatch(r"\d{1,4}", part) and int(part) in allowed):
                raise syntax_error
        elif {"{", "}"} & set(fields.FIELD.sub("", part)):
            raise syntax_error
        else:
            for field in (name for name in fields.FIELD.findall(part) if not name.startswith(rule.open_prefixes)):
                require_one_of(f"{{{field}}}", [f"{{{name}}}" for name in allowed], line_number)
    if key == COLUMN:
        _check_column(parts, line_number, is_first=not section[key])
    section[key].append(parts)
    section[IN_ORDER].append([key, *parts])


def _check_column(parts: Sequence[str], line_number: int, *, is_first: bool) -> None:
    """Refuse a yearly figure under a heading without a year, and a sum in the first column.

    The first column holds the labels of total and group rows.
    """
    heading, _width, text = parts
    yearly_fields = fields.MONEY_OF_YEAR | fields.FIGURES_OF_YEAR
    if fields.extract_field_names(text) & yearly_fields.keys() and not fields.is_yearly(heading):
        raise NotPrinted(PrintProblem.SHAPE, f"{COLUMN} = พ.ศ. {{ปี}} | 20 | {text}", line_number)
    if is_first and fields.is_sum(text):
        raise NotPrinted(PrintProblem.LACKS, f"{COLUMN} = ชื่อ | 40 | {{ชื่อ}}", line_number)


def require_one_of(word: str, allowed: Collection[str], line_number: int) -> str:
    """Return an allowed word, or raise `NotPrinted` with the closest matches."""
    if word not in allowed:
        raise NotPrinted(
            PrintProblem.WORD,
            ", ".join(get_close_matches(word[:100], list(allowed), _MAX_SUGGESTIONS, 0)),
            line_number,
            word=word[:100],
        )
    return word
