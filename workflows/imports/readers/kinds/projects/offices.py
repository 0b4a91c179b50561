"""Recognises the office that a title, a heading or a sheet's name gives for projects, and collects its clues.

A text that begins like an office's name may only describe the rows, as "organisations that received grants" does.
"""

from __future__ import annotations

import re
from collections.abc import Sequence
from itertools import chain, combinations, takewhile
from typing import Final

from saanphaen.workflows.core.names.abbreviations import expand_abbreviations
from saanphaen.workflows.core.places.area_names import thai_area_name
from saanphaen.workflows.imports.readers.interpretation.clues import Clue
from saanphaen.workflows.imports.readers.pipeline.validation import NONE
from saanphaen.workflows.imports.readers.values.areas import AreaLookup, is_province
from saanphaen.workflows.imports.readers.values.office_headings import is_office

_OFFICE_LABEL: Final = re.compile(r"(?:ชื่อ)?(?:หน่วย(?:ดำเนิน)?งาน|ส่วนราชการ)(?:ที่|รับผิดชอบ|ขอ|เสนอ|หลัก)*(?: ?: ?| )")
_RESPONSIBLE: Final = re.compile(r"(?:หมายเหตุ|[\s:*])*(?=หน่วย(?:ดำเนินงาน|งาน(?:ที่)?รับผิดชอบ))")
# Words such as "district" and "committee", which begin a title that does not name the responsible office.
_NO_OFFICE: Final = re.compile(r"อำเภอ|อ\.|จังหวัด|กลุ่ม(?!งาน)|ส่วน|หน่วย|งาน|คณะกรรมการ|กองทุน")
_AFTER_OFFICE: Final = re.compile(r" (?:อำเภอ|อ\.|จังหวัด|จ\.|ประจำปี|ปีงบ|โทร).*")
# Within a title, a name goes on after a space only with its parent office, its place or its number.
_NAME_GOES_ON: Final = re.compile(r"(?:ตำบล|ต\.|เขต|ที่$|\d{1,2}$)")
_PROJECT_LIST: Final = re.compile(r"(?:บัญชี|รายชื่อ|รายการ|รายละเอียด|สรุป|แผน|โครงการ)[^:]*")
# Finds a relative clause, as in `หน่วยงานที่เกี่ยวข้อง` (offices that are involved), or a word such as `ทุก` (every),
# but not the ที่ in `ที่ดิน` (land) or `เขตที่ 1` (zone 1).
_DESCRIPTION: Final = re.compile(
    r"(?<!พื้น)(?<!สถาน)(?<!หน้า)(?<!ท้อง)(?<!แผน)(?<!เคลื่อน)ที่(?!ดิน|ทำการ|ว่าการ|ปรึกษา|ยว| ?\d|$)"
    r"|ซึ่ง|ทั้งหมด|ทุก(?!ข์)|ต่าง ?ๆ|ในสังกัด|(?:จำแนก|แยก)ตาม"
)
# The kinds of office that a title does not use as common nouns, unlike "school" or "association".
_KIND_OF_OFFICE: Final = re.compile(
    r"สำนักงาน|สำนัก|ที่ทำการ|ที่ว่าการ|กอง|กรม|กระทรวง|เทศบาล|องค์การบริหาร|แขวง|ฝ่าย|กลุ่มงาน|ตำรวจ|การไฟฟ้า|การประปา"
    r"|โครงการชลประทาน"
)
_IRRIGATION_OFFICE: Final = re.compile(r"โครงการชลประทาน([ก-๙]+)")
_PLACE: Final = re.compile(r"(?:จังหวัด|อำเภอ|ตำบล|บ้าน|วัด|[จอต]\.)[ก-๙]")
# "In" before a kind of area. ภายใน (internal) is part of the names of some offices.
_IN_AREA: Final = re.compile(r"(?<!ภาย)ใน ?(?:เขต|พื้นที่|จังหวัด|อำเภอ|ตำบล|[จอต]\.)")
_SOURCE_LABEL: Final = re.compile(r"[\s*]*(?:(?:แหล่ง)?ที่มา(?:ของข้อมูล)?|แหล่งข้อมูล)[\s:]*")
_WORD_START: Final = re.compile(r"(?<=[ (])|(?<=ของ)")
# An office can follow these words without a space, but so can a programme's name, such as สำนักงานสีเขียว (green office).
_LIST_NAME: Final = re.compile(r"(?:บัญชี|รายชื่อ|สรุป)โครงการ(?! )")
# The words before a funder, an addressee, an author, a location or an exception.
_OTHER_ROLE: Final = re.compile(
    r"(?:จาก|โดย|ต่อ|เสนอ|ส่ง|เรียน|ถึง|แก่|ให้|กับ|และ| ณ|ใน|เขต|พื้นที่|สังกัด|รวบรวม|จัดทำ|ที่มา)[ :(]*$|ไม่รวม|ยกเว้น"
)
_AND: Final = re.compile(r"(?:และ|ร่วมกับ|[,/]) ?")
# Matches a word that names a list, its plan, its area, its years or its size, such as `บัญชี` (list), `แผน` (plan) or
# `จังหวัดน่าน` (Nan province). Such words give an office no other role.
_PLAIN_WORD: Final = re.compile(
    r"บัญชี|รายชื่อ|รายการ|รายละเอียด|สรุป|แผน|งาน|ปฏิบัติ|ราชการ|การ|พัฒนา|กลุ่ม|ท้องถิ่น|โครงการ|กิจกรรม|ข้อเสนอ|คำขอ"
    r"|(?:จังหวัด|อำเภอ|[จอต]\.)(?:(?!ตาม)[ก-๙])*|งบ|ประมาณ|ตาม|ภายใต้|ประจำ|ปี|พ\.ศ|ของ|และ|จำนวน|ดำเนิน|ฉบับ|ทบทวน"
    r"|เพิ่มเติม|สำคัญ|ต่อ|ครั้งที่|หน่วย|ส่วน|บาท|โทร|[\d ฯ:./()–-]"
)
_MAX_TITLE_LENGTH: Final = 300
_PREFIX_LENGTH: Final = 3
WITHIN_TITLE: Final = "within title"
"""The kind of a clue that is only a part of its title."""
AMONG_OTHER_WORDS: Final = "among other words"
"""The kind of such a clue if the rest of the title could give the office another role. The user is asked about it."""
_NATIONAL: Final = re.compile(r"กระทรวง|แห่งชาติ|นายกรัฐมนตรี|^กรม|^สำนักงบประมาณ|^สำนักงาน(?:ปลัด|คณะกรรมการ)")


def _begins_with_office(text: str) -> bool:
    """Return whether a text begins with an office. A province's irrigation office is called a project (โครงการ)."""
    if irrigation := _IRRIGATION_OFFICE.match(text):
        return is_province(irrigation[1])
    return is_office(text) and not _NO_OFFICE.match(text)


def office_prefix(name: str) -> str:
    """Return the first letters of an office's name, which its peers share. An irrigation office is one of สำนักงาน."""
    return ("สำนักงาน" if _IRRIGATION_OFFICE.match(name) else name)[:_PREFIX_LENGTH]


def office_in(title: str) -> str | None:
    """Return the office that a title consists of, or names after a label."""
    if label := _OFFICE_LABEL.match(title):
        return _AFTER_OFFICE.sub("", title[label.end() :]).strip(" .…") or None
    return _AFTER_OFFICE.sub("", title) if _begins_with_office(title) else None


def office_within(title: str) -> str | None:
    """Return the first office that a title mentions after other words, with the rest of its name."""
    if office_in(title) or len(title) > _MAX_TITLE_LENGTH:
        return None
    rests = (title[start.end() :] for start in chain(_WORD_START.finditer(title), _LIST_NAME.finditer(title)))
    rest = next((rest for rest in rests if _begins_with_office(rest)), "")
    first, *others = re.split(r"[()]", _AFTER_OFFICE.sub("", rest))[0].split(" ")
    return " ".join([first, *takewhile(lambda word: is_office(word) or _NAME_GOES_ON.match(word), others)]) or None


def owner_within(title: str, areas: AreaLookup) -> str | None:
    """Return the office within the title of a list of projects, if it is one local office without another role."""
    office = office_within(title)
    if not office or _is_national(office) or not _KIND_OF_OFFICE.match(expand_abbreviations(office)):
        return None
    before, _office, after = title.partition(office)
    is_owner = _PROJECT_LIST.fullmatch(before) and not _OTHER_ROLE.search(before)
    is_several = any(_begins_with_office(part) for part in _AND.split(office + after)[1:])
    return office if is_owner and is_certain_name(office, areas) and not (is_several or describes_rows(title)) else None


def kind_within(title: str, office: str) -> str:
    """Return the kind of clue that an office within a title is, which decides whether the user is asked."""
    other_words = _PLAIN_WORD.sub("", title.replace(office, " "))
    has_rivals = any(are_rivals(*names) for names in combinations(office.split(), 2))
    may_name_project = f"โครงการ{office}" in title
    return AMONG_OTHER_WORDS if other_words or has_rivals or may_name_project else WITHIN_TITLE


def office_in_source(note: str) -> str | None:
    """Return the office that a note names as the source of a list. It may only have compiled the list."""
    label = _SOURCE_LABEL.match(note)
    return office_in(note[label.end() :]) if label else None


def office_in_note(note: str) -> str | None:
    """Return the office that a note calls responsible. Any other office below a list may only have compiled it."""
    label = _RESPONSIBLE.match(note)
    labelled = note[label.end() :] if label else ""
    office = office_in(labelled)
    return office if office and (":" in labelled or is_office(office)) else None


def describes_rows(title: str) -> bool:
    """Return whether a text without the label "office" reads as a description rather than a name."""
    return not _OFFICE_LABEL.match(title) and _DESCRIPTION.search(_AFTER_OFFICE.sub("", title)) is not None


def is_certain_name(title: str, areas: AreaLookup) -> bool:
    """Return whether a label, the kind of office or a place shows that a text names one office.

    A place counts only as part of the name. After ใน (in) or a space, it may say where several offices are.
    """
    if _OFFICE_LABEL.match(title):
        return True
    text = expand_abbreviations(_AFTER_OFFICE.sub("", title))
    if _IN_AREA.search(text):
        return False
    text = re.sub("(?<=ใน).*", "", text)
    if _KIND_OF_OFFICE.match(text) or _PLACE.search(text):
        return True
    return any(thai_area_name(code).removeprefix("จ.") in text for code in areas.province_codes)


def office_clues(stated: Sequence[Clue]) -> list[Clue]:
    """Return the clues for the office of some projects, beginning with the proposal. `stated` ends with the nearest.

    A description speaks for no office, and is ignored beside a real name. Offices of different kinds do not conflict,
    because one can be a part of the other. Neither do a name and its short form, or a national and a local office, of
    which the local one is proposed. An office on a line of its own is proposed before one within a longer title.
    """
    names = [clue for clue in reversed(stated) if not describes_rows(clue.text)]
    names.sort(key=lambda clue: (_is_national(clue.value), clue.kind == AMONG_OTHER_WORDS, clue.kind == WITHIN_TITLE))
    if not names:
        return [Clue(NONE, stated[-1].source, stated[-1].text), stated[-1]]
    return [names[0], *(clue for clue in names[1:] if are_rivals(names[0].value, clue.value))]


def _is_national(name: str) -> bool:
    text = expand_abbreviations(name)
    return _NATIONAL.search(text) is not None and not _PLACE.search(text)


def are_rivals(first: str, second: str) -> bool:
    """Return whether two names are different offices of one kind, of which neither is a part of the other."""
    if _is_national(first) != _is_national(second):
        return False
    names = ["".join(expand_abbreviations(name).split()).rstrip("ฯ") for name in (first, second)]
    kinds = {kind[0] if (kind := _KIND_OF_OFFICE.match(name)) else None for name in names}
    return len(kinds) == 1 and None not in kinds and names[0] not in names[1] and names[1] not in names[0]
