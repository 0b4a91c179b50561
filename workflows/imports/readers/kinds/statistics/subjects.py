"""Finds the subject of an imported table in its title, such as the crop whose output the columns give.

The subject completes labels that are too vague to name a statistic, so that "yield" becomes "yield (rice)".

It is what the title and the sheet's name say besides areas, periods, the table's own quantities and its division. A
sheet's name in Latin letters counts only if the title names no subject. Rows in an import into a plan get none,
because a plan matches indicators by name, unless they name just a quantity.
"""

from __future__ import annotations

import re
from collections.abc import Collection, Iterable
from typing import Final

from saanphaen.workflows.core.places.area_names import DISTRICT, PROVINCE
from saanphaen.workflows.imports.readers.kinds.statistics.locations import locate, locate_region
from saanphaen.workflows.imports.readers.kinds.statistics.periods import split_span
from saanphaen.workflows.imports.readers.tables import plain_heading
from saanphaen.workflows.imports.readers.values.areas import is_province

# Matches a quantity that names no subject, such as `เนื้อที่เก็บเกี่ยว` (harvested area), `ผลผลิตต่อไร่` (yield per rai) or
# `production`.
_QUANTITY: Final = (
    r"(?:เนื้อที่|พื้นที่|ผลผลิต|ปริมาณ|มูลค่า|ราคา|ต้นทุน|คะแนน|น้ำหนัก|จำนวน(?=[ ,]|และ|$)"
    r"|\b(?:(?:planted|harvested) area|area|production|output|yield|quantity|value|price)\b)"
    r"(?:(?:การ)?(?:เพาะปลูก|ปลูก|เก็บเกี่ยว)|ให้ผล(?:ผลิต)?|ยืนต้น|กรีดได้|เสียหาย|รวม|ทั้งหมด|เฉลี่ย|ผลผลิต"
    r"|ต่อ(?:ไร่|เนื้อที่|พื้นที่))*"
)
_QUANTITIES: Final = re.compile(_QUANTITY, re.IGNORECASE)
"""Generic quantities, such as area or price, which do not name a measure without a subject."""
# Matches leading words that name no subject, such as `ตารางแสดงจำนวน` (table showing the number) or `Statistics of`.
_GENERIC_PREFIX: Final = re.compile(
    r"^(?:ตาราง|แสดง|แบบ(?=รายงาน|สรุป)|รายงาน|สรุป|ข้อมูล|สถิติ|สถานการณ์|ตัวชี้วัด|เครื่องชี้|จำนวน|ทั่วไป|พื้นฐาน|(?:ที่)?สำคัญ|ย้อนหลัง|ของ|ด้าน"
    r"|(?:เพื่อ|ประกอบ)?(?:การจัดทำ)?แผน(?:พัฒนา|ปฏิบัติราชการ)|การพัฒนา(?=จังหวัด|กลุ่มจังหวัด| |$)|(?:ระดับ|กลุ่ม)?จังหวัด|ประจำปี"
    r"|(?:และ)?ค่าเป้าหมาย|(?:statistics|data|indicators?|table|report|summary|of|on)\b|[\s:,.-])+",
    re.IGNORECASE,
)
_NO_SUBJECT: Final = re.compile(
    r"(?:(?:ภาพ)?รวม|ทั้งหมด|หน้า|ใหม่|เดิม|แก้ไข|ปรับปรุง|ล่าสุด|ดิบ|หลัก|สำเนา(?:ของ)?|รายชื่อ|รายการ|รายละเอียด|แบบ|ฟอร์ม|แผ่น(?:งาน)?"
    r"|บัญชี|ทะเบียน|ต้นฉบับ|นำเข้า(?=ข้อมูล)|ข้อมูล|ตาราง|กราฟ|แผน|ชุด|ส่วน|ที่|ต่อ|[\d\s().-])+"
)
"""Matches a sheet's name that names no subject, such as `สำเนาของแผ่นงาน 1` (copy of sheet 1) or `ล่าสุด` (latest)."""
_SHEET_NUMBER: Final = re.compile(r"^[a-z]?[\d.-]+[ _]*(?=[ก-๙])|\(\d+\)$", re.IGNORECASE)
_PLANNING_WORDS: Final = re.compile("แผน(?:พัฒนา|ปฏิบัติ)|ยุทธศาสตร์|ประเด็น|เป้าประสงค์|เป้าหมาย|ผลการดำเนินงาน")
_SECTORS: Final = re.compile(
    r"(?:เศรษฐกิจ|สังคม|สิ่งแวดล้อม|ทรัพยากร(?:ธรรมชาติ)?|ความมั่นคง|คุณภาพชีวิต|การศึกษา|สาธารณสุข|ด้าน|และ|[\s,])+"
)
# `subject_of` replaces each quantity with \0. This matches the marker with the conjunctions around it.
_REMOVED_QUANTITY: Final = re.compile(r"(?:และ|\band\b|[\s:,])*\0(?:\0|และ|ของ|\b(?:and|of)\b|[\s:,])*")
_IN_PROVINCE: Final = re.compile(r"(?:ของ|ใน)?(?:จังหวัด|จ\.) ?([ก-๙]+)")
_AREA_LEVEL_PHRASE: Final = re.compile(r"(?:ระดับ|รวมทั้ง)ประเทศ(?:[ ,]|และ|ระดับ|ราย|ภาค|จังหวัด|อำเภอ)*")
_MIN_SUBJECT_LETTERS: Final = 2
_MIN_SHARED_LETTERS: Final = 4


def is_quantity(label: str) -> bool:
    """Return whether a label is only a generic quantity, such as `ผลผลิต` (output), without a subject."""
    return _QUANTITIES.fullmatch(label.replace(" ", "") if not label.isascii() else label) is not None


def subject_of(lines: Iterable[str], labels: Collection[str]) -> str:
    """Return what the lines of a title add to the labels of the table."""
    repeated = {_stem(match[0]) for label in labels for match in _QUANTITIES.finditer(label)}
    is_listed = any(map(is_quantity, labels))  # The title then lists quantities, also those of other tables.
    parts = []
    for line in lines:
        placeless = _IN_PROVINCE.sub(_without_province, _AREA_LEVEL_PHRASE.sub(" ", line))
        marked = _QUANTITIES.sub(
            lambda match: "\0" if is_listed or _stem(match[0]) in repeated else match[0], placeless
        )
        text = _GENERIC_PREFIX.sub("", _REMOVED_QUANTITY.sub(" ", _GENERIC_PREFIX.sub("", marked))).strip(" :,-")
        if (
            sum(map(str.isalpha, text)) >= _MIN_SUBJECT_LETTERS
            and not _NO_SUBJECT.fullmatch(text)
            and not locate_region(text).is_certain
        ):
            parts.append(text[1:-1] if re.fullmatch(r"\([^()]*\)", text) else text)
    return " ".join(" ".join(dict.fromkeys(parts)).split())


def names_subject(line: str) -> bool:
    """Return whether a line says more than which quantities a table has."""
    return bool(subject_of([_QUANTITIES.sub(" ", line).replace("และ", " ")], ()))


def names_collection(line: str, labels: Collection[str]) -> bool:
    """Return whether a line names a plan, a whole sector, or several topics that the labels mention themselves."""
    subject = subject_of([line], ())
    topics = [words[0] for topic in subject.split("และ") if (words := topic.split())]
    is_listed = len(topics) > 1 and any(topic in label for topic in topics for label in labels)
    return bool(is_listed or _PLANNING_WORDS.search(line) or _SECTORS.fullmatch(subject))


def is_sibling(subject: str, label: str) -> bool:
    """Return whether a subject and a label begin alike and then differ, as the names of two kinds of rice do."""
    own = subject_of([label], [label])
    begins_alike = subject[:_MIN_SHARED_LETTERS] == own[:_MIN_SHARED_LETTERS]
    return begins_alike and own not in subject and subject not in own


def words_not_in(subject: str, known: Iterable[str]) -> str:
    """Return the words of a subject that some texts do not contain."""
    plain = "|".join(map(plain_heading, known))
    words = [word for word in subject.split() if plain_heading(word) not in plain]
    return " ".join(words) if any(map(str.isalpha, "".join(words))) else ""


def subject_of_sheet(lines: Iterable[str], labels: Collection[str], provinces: tuple[str, ...]) -> str:
    """Return what the name of a sheet says besides its number, its area and its months."""
    names = (_SHEET_NUMBER.sub("", split_span(line)[0]) for line in lines)
    words = " ".join(names).replace("_", " ").split()
    remaining = (
        word for word in words if word.isdecimal() or not locate(word, (DISTRICT, PROVINCE), provinces).is_certain
    )
    return subject_of([" ".join(remaining)], labels)


def name_with_subject(label: str, subject: str) -> str:
    """Return the name of a measure. A label that already contains the subject needs no more."""
    return label if plain_heading(subject) in plain_heading(label) else f"{label} ({subject})"


def _without_province(match: re.Match[str]) -> str:
    """Remove a province's name from a match. Thai has no space after a name, so other words can follow."""
    words = match[1]
    return next((f" {words[end:]}" for end in range(len(words), 0, -1) if is_province(words[:end])), match[0])


def _stem(quantity: str) -> str:
    """Return the stem by which a quantity in a title is compared with one in a heading.

    Titles abbreviate the headings, and use either of the two Thai words for "area".
    """
    return quantity.lower().replace("พื้นที่", "เนื้อที่")[:4] if not quantity.isascii() else quantity.lower().split()[-1]
