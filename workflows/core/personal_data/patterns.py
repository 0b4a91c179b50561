"""Patterns for names, contact details and threats. They help a moderator, and cannot replace one."""

from __future__ import annotations

import re
from collections.abc import Mapping
from functools import cache
from typing import Final

from workflows.core.personal_data.numbers import NO_AMOUNT

THREAT: Final = "threat"
NAME: Final = "name"
NO_PERSON: Final = re.compile(
    "สำนัก|กระทรวง|กรมการ|องค์การ|องค์กร|เทศบาล|อบต|อบจ|อำเภอ|จังหวัด|ที่ทำการ|ศูนย์|สถานี|สถาบัน|โรงเรียน|โรงพยาบาล|"
    "มหาวิทยาลัย|วิทยาลัย|หอการค้า|สภา|สมาคม|สหกรณ์|มูลนิธิ|บริษัท|ธนาคาร|กลุ่ม|เครือข่าย|ชมรม|ชุมชน|หน่วยงาน|ราชการ|"
    "ภาคประชา|ภาคธุรกิจ|ภาคเอกชน|ผู้แทน|ตัวแทน|ผู้เข้าร่วม|ประชาชน|ชาวบ้าน|เกษตรกร|ไม่ระบุ|ไม่ประสงค์"
)
"""How the names of offices and groups begin, and what is written where nobody is named."""
WORD_ENDS: Final = r"(?![\u0e30-\u0e3a\u0e45-\u0e4e])"  # a vowel or a tone would make another word of it

# Thai has no blanks between words: นาย also stands in ทนายความ and in ตำบลนายาง.
_BEFORE_A_NAME: Final = (
    r"(?:(?<![ก-๎a-z.])|ชื่อ|ผม|ฉัน|ข้าพเจ้า|ติดต่อ|โดย|จาก|ของ|ให้|กับ|และ|คือ|ว่า|แจ้ง|เรียน|สอบ|ถาม|เพราะ|หน้าบ้าน|ข้างบ้าน)"
)
_TITLE: Final = (
    r"(?:นางสาว|น\.ส\.|ด\.[ชญต]\.|ดร\.|นพ\.|พญ\.|[พรส]\.ต\.[อทต]\.|นาง(?!รอง|พยาบาล|สาว|งาม|ฟ้า|รำ)"
    r"|นาย(?!ก(?:\s|$|อบ|เทศ|รัฐ|สมาคม|องค์|ฯ|[เแโใไ]|ควร|ช่วย|มา|จะ|และ)|อำเภอ|ทุน|จ้าง|หน้า|ช่าง|ทะเบียน|ท้าย|พราน|แพทย์สา))"
)
_FAMILIAR: Final = r"(?:คุณ(?!ภาพ|ค่า|ธรรม|สมบัติ|ลักษณะ|ประโยชน์|วุฒิ|ครู|หมอ|พ่อ|แม่|ตา|ยาย|ลุง|ป้า|ผู้|งาม)|ลุง|ป้า(?![ยน]))"
_NO_NAME: Final = (
    "(?!ขอ|อยาก|อยู่|เป็น|ควร|ไม่|และ|ที่|โทร|เบอร์|บ้าน|หมู่|ตำบล|อายุ|ครับ|ค่ะ|จะ|ได้|ช่วย|ต้อง|เสนอ|เห็น|ซึ่ง|เพราะ|เลข|ๆ|"
    f"ตำแหน่ง|โครงการ|{NO_PERSON.pattern})"
)
_A_NAME: Final = (
    rf"{WORD_ENDS} ?{_NO_NAME}[ก-๎a-z]{{2}}(?:(?!ครับ|ค่ะ|อยาก|อยู่|เป็น|ที่|ไม่|และ|โทร)[ก-๎a-z]){{0,24}}"
    rf"(?: {{1,3}}(?:ณ |นามสกุล ?)?{_NO_NAME}[ก-๎a-z]{{2,30}})?"
)
_WORD: Final = f"{_NO_NAME}(?:(?!ติดต่อ|โทร|เบอร์|สอบถาม|ครับ|ค่ะ|ด้วย|บัตร)[ก-๎])"
_TWO_NAMES: Final = f"{_WORD}{{2,12}} {_WORD}{{3,18}}(?![ก-๎])"
_PATTERNS: Final[Mapping[str, tuple[str, ...]]] = {  # where one has a group, that is the place
    "email": (
        r"(?<![\w.+-])[\w.+-]{1,64} ?(?:@|\(at\)|\[at\]|แอท) ?(?:[\w-]{1,63}(?:\.[a-z]{2,20}){1,4}|gmail|hotmail)",
    ),
    "link": (
        r"(?:https?://|www\.)\S+",
        r"(?<![\w.-])[\w.-]{1,80}\.(?:com|net|org|th|ly|me|ee|io|co|cc|gl|xyz|info|app|link|site|shop|vip|bet)\b(?:/\S*)?",
    ),
    "line_id": (
        (
            r"(?:(?<!ออน)(?<!ออฟ)(?<!ไทม์)ไลน์|ไอดี|\bline ?id|\bid ?line|\bline(?= ?[:=]))"
            r"(?: ?(?:id\b|ไอดี|ผม|ฉัน|คือ|มาที่|ที่)){0,4}"
            r"[ :=]{0,3}(?!line\b|official|openchat)(@?\w[\w.-]{3,30})"
        ),
        r"(?<![\w.])@(?=\d{0,9}[a-z])[\w.-]{3,30}",
    ),
    "plate": (
        rf"ทะเบียน(?:รถ)?[ :]{{0,3}}((?:\d ?)?[ก-ฮ]{{1,3}}[ .-]{{0,2}}\d{{1,4}}|\d\d-\d{{4}}){NO_AMOUNT}",
        (
            rf"(?<!\d)(?:\d|(?<![ก-๎.]))(?!พศ|คศ|งบ|กม|ทล|ทช|รถ|คน|ลด|จน|ตก|จบ)[ก-ฮ]{{2}}[ -]?"
            rf"(?!25[4-9]\d|0)\d{{3,4}}(?![./]\d){NO_AMOUNT}"
        ),
    ),
    "address": (
        rf"(?:(?:บ้าน|ห้อง|อยู่)เลขที่|ที่อยู่)[ :]{{0,3}}(\d{{1,5}}(?:/\d{{1,4}})?){NO_AMOUNT}",
        r"(?<![\d/])(\d{1,4}/(?!25\d\d)\d{1,4}) ?(?:หมู่|ม\.|ซอย|ซ\.|ถนน|ถ\.)",
    ),
    NAME: (
        rf"{_BEFORE_A_NAME}((?:ยาย|อุ๊ย|อุ้ย|ปู่|พ่อหลวง|แม่หลวง){WORD_ENDS}{_TWO_NAMES})",
        rf"(?<!\S)(?!ผู้|เด็ก|คน)({_TWO_NAMES}) อายุ ?\d\d(?![\d-]| ?ปีขึ้น)",
        rf"(?<!ท)(?<!ทำ|ถุ)(?<!พัฒ|นคร|ชาว|จ้า|้าน|ำบล)({_TITLE}{WORD_ENDS}{_TWO_NAMES})",
        rf"(?<!\S)({_TWO_NAMES}) ?(?:(?:เบอร์|โทร)[ก-๎.:]{{0,9}} ?)?0\d[\d -]{{7}}",
        rf"{_BEFORE_A_NAME}({_TITLE}{_A_NAME})",
        rf"(?:(?<![ก-๎.])|ติดต่อ|ชื่อ|ของ|บ้าน)({_FAMILIAR}(?! ){_A_NAME})",
        (
            rf"(?:(?:ผม|ฉัน|หนู|ข้าพเจ้า|เรา|ข้าเจ้า|ข้อย) ?ชื่อ(?:ว่า)?|(?<![ก-๎])(?:ลงชื่อ|ชื่อ(?:-(?:นาม)?สกุล)?)(?=[ :]))"
            rf"[ :]{{0,3}}({_A_NAME})"
        ),
        r"\b(?:my name is|mrs?\.?|ms\.?|dr\.) ([a-z]{2,20}(?: (?-i:[A-Z])[a-z]{1,25})?)",
    ),
    THREAT: (
        (
            r"(?:จะ|เดี๋ยว)(?:กู)?(?:ไป|มา|ตาม|บุก|ดัก|เอาปืน|โดน){0,3}(?:ฆ่า(?!เชื้อ|แมลง|หญ้า|ยุง|เวลา|ปลา|สัตว์)|ยิง(?!แอด|โฆษณา|นก|พลุ)|"
            r"(?:วาง|ปา)ระเบิด|กระทืบ|เผา(?:บ้าน|ศาลากลาง|ที่ว่าการ|สำนักงาน|รถ|อบต))"
        ),
        r"ระวังตัว(?:ไว้|ให้ดี)|เอาให้ตาย|(?:มึง|แก)(?:ต้อง)?ตาย|ไม่ตายดี|\b(?:i|we)(?: will|'ll) (?:kill|shoot|bomb)\b",
    ),
}


@cache
def patterns_of(kinds: frozenset[str]) -> list[tuple[str, re.Pattern[str]]]:
    """Return the compiled patterns of some kinds, each with its kind."""
    flags = re.IGNORECASE | re.ASCII
    return [(kind, re.compile(one, flags)) for kind, its in _PATTERNS.items() if kind in kinds for one in its]
