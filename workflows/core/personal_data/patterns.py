"""Patterns for names, contact details and threats. They help a moderator, and cannot replace one.

`masking` applies the ordinary patterns to texts such as citizens' opinions, and the strict ones to official text.
`[ก-๎]` matches a Thai letter or mark. Most lookarounds exclude ordinary words that contain a title or keyword.
"""

from __future__ import annotations

import re
from collections.abc import Mapping
from functools import cache
from typing import Final

from saanphaen.workflows.core.personal_data.numbers import NO_AMOUNT

THREAT: Final = "threat"
NAME: Final = "name"
NO_PERSON: Final = re.compile(
    "สำนัก|กระทรวง|กรมการ|องค์การ|องค์กร|เทศบาล|อบต|อบจ|อำเภอ|จังหวัด|ที่ทำการ|ศูนย์|สถานี|สถาบัน|โรงเรียน|โรงพยาบาล|"
    "มหาวิทยาลัย|วิทยาลัย|หอการค้า|สภา|สมาคม|สหกรณ์|มูลนิธิ|บริษัท|ธนาคาร|กลุ่ม|เครือข่าย|ชมรม|ชุมชน|หน่วยงาน|ราชการ|"
    "ภาคประชา|ภาคธุรกิจ|ภาคเอกชน|ผู้แทน|ตัวแทน|ผู้เข้าร่วม|ประชาชน|ชาวบ้าน|เกษตรกร|ไม่ระบุ|ไม่ประสงค์"
)
"""Matches the first word of a name that is no person's, such as `เทศบาล` (municipality) or `ไม่ระบุ` (not stated)."""
WORD_ENDS: Final = r"(?![\u0e30-\u0e3a\u0e45-\u0e4e])"  # a following vowel or tone mark makes a different word

# Thai has no spaces between words, so นาย (Mr) also occurs inside ทนายความ (lawyer) and ตำบลนายาง (a place).
_BEFORE_A_NAME: Final = (
    r"(?:(?<![ก-๎a-z.])|ชื่อ|ผม|ฉัน|ข้าพเจ้า|ติดต่อ|โดย|จาก|ของ|ให้|กับ|และ|คือ|ว่า|แจ้ง|เรียน|สอบ|ถาม|เพราะ|หน้าบ้าน|ข้างบ้าน)"
)
# Matches a title, such as `นางสาว` (Miss), `ดร.` (Dr), `ร.ต.อ.` (police captain), `นาง` (Mrs) or `นาย` (Mr),
# but not the same letters in `นายจ้าง` (employer) or `นางพยาบาล` (nurse).
_TITLE: Final = (
    r"(?:นางสาว|น\.ส\.|ด\.[ชญต]\.|ดร\.|นพ\.|พญ\.|[พรส]\.ต\.[อทต]\.|นาง(?!รอง|พยาบาล|สาว|งาม|ฟ้า|รำ)"
    r"|นาย(?!ก(?:\s|$|อบ|เทศ|รัฐ|สมาคม|องค์|ฯ|[เแโใไ]|ควร|ช่วย|มา|จะ|และ)|อำเภอ|ทุน|จ้าง|หน้า|ช่าง|ทะเบียน|ท้าย|พราน|แพทย์สา))"
)
# Informal forms of address: khun, uncle and aunt.
_FAMILIAR: Final = r"(?:คุณ(?!ภาพ|ค่า|ธรรม|สมบัติ|ลักษณะ|ประโยชน์|วุฒิ|ครู|หมอ|พ่อ|แม่|ตา|ยาย|ลุง|ป้า|ผู้|งาม)|ลุง|ป้า(?![ยน]))"
# Rejects a common word or an office where a personal name is expected. It allows `สมชาย` (Somchai, a name), but stops
# at words such as ขอ (ask), เป็น (is) and เทศบาล (municipality).
_NO_NAME: Final = (
    "(?!ขอ|อยาก|อยู่|เป็น|ควร|ไม่|และ|ที่|โทร|เบอร์|บ้าน|หมู่|ตำบล|อายุ|ครับ|ค่ะ|จะ|ได้|ช่วย|ต้อง|เสนอ|เห็น|ซึ่ง|เพราะ|เลข|ๆ|"
    f"ตำแหน่ง|โครงการ|{NO_PERSON.pattern})"
)
# Matches a given name with an optional surname, such as `สมชาย ใจดี` (Somchai Jaidee).
_A_NAME: Final = (
    rf"{WORD_ENDS} ?{_NO_NAME}[ก-๎a-z]{{2}}(?:(?!ครับ|ค่ะ|อยาก|อยู่|เป็น|ที่|ไม่|และ|โทร)[ก-๎a-z]){{0,24}}"
    rf"(?: {{1,3}}(?:ณ |นามสกุล ?)?{_NO_NAME}[ก-๎a-z]{{2,30}})?"
)
# One Thai character of a name.
_NAME_CHARACTER: Final = f"{_NO_NAME}(?:(?!ติดต่อ|โทร|เบอร์|สอบถาม|ครับ|ค่ะ|ด้วย|บัตร)[ก-๎])"
_GIVEN_NAME_AND_SURNAME: Final = f"{_NAME_CHARACTER}{{2,12}} {_NAME_CHARACTER}{{3,18}}(?![ก-๎])"
_PATTERNS: Final[Mapping[str, tuple[str, ...]]] = {  # if a pattern has a group, only the group is marked
    "email": (
        r"(?<![\w.+-])[\w.+-]{1,64} ?(?:@|\(at\)|\[at\]|แอท) ?(?:[\w-]{1,63}(?:\.[a-z]{2,20}){1,4}|gmail|hotmail)",
    ),
    "link": (
        r"(?:https?://|www\.)\S+",
        r"(?<![\w.-])[\w.-]{1,80}\.(?:com|net|org|th|ly|me|ee|io|co|cc|gl|xyz|info|app|link|site|shop|vip|bet)\b(?:/\S*)?",
    ),
    # An account name in the LINE messenger.
    "line_id": (
        (
            r"(?:(?<!ออน)(?<!ออฟ)(?<!ไทม์)ไลน์|ไอดี|\bline ?id|\bid ?line|\bline(?= ?[:=]))"
            r"(?: ?(?:id\b|ไอดี|ผม|ฉัน|คือ|มาที่|ที่)){0,4}"
            r"[ :=]{0,3}(?!line\b|official|openchat)(@?\w[\w.-]{3,30})"
        ),
        r"(?<![\w.])@(?=\d{0,9}[a-z])[\w.-]{3,30}",
    ),
    # A vehicle's number plate.
    "plate": (
        rf"ทะเบียน(?:รถ)?[ :]{{0,3}}((?:\d ?)?[ก-ฮ]{{1,3}}[ .-]{{0,2}}\d{{1,4}}|\d\d-\d{{4}}){NO_AMOUNT}",
        (
            rf"(?<!\d)(?:\d|(?<![ก-๎.]))(?!พศ|คศ|งบ|กม|ทล|ทช|รถ|คน|ลด|จน|ตก|จบ)[ก-ฮ]{{2}}[ -]?"
            rf"(?!25[4-9]\d|0)\d{{3,4}}(?![./]\d){NO_AMOUNT}"
        ),
    ),
    # A house number, after its label or before a village, lane or road.
    "address": (
        rf"(?:(?:บ้าน|ห้อง|อยู่)เลขที่|ที่อยู่)[ :]{{0,3}}(\d{{1,5}}(?:/\d{{1,4}})?){NO_AMOUNT}",
        r"(?<![\d/])(\d{1,4}/(?!25\d\d)\d{1,4}) ?(?:หมู่|ม\.|ซอย|ซ\.|ถนน|ถ\.)",
    ),
    # A name is recognised by a title, a kinship term or "my name is" before it, or an age or phone number after it.
    NAME: (
        rf"{_BEFORE_A_NAME}((?:ยาย|อุ๊ย|อุ้ย|ปู่|พ่อหลวง|แม่หลวง){WORD_ENDS}{_GIVEN_NAME_AND_SURNAME})",
        rf"(?<!\S)(?!ผู้|เด็ก|คน)({_GIVEN_NAME_AND_SURNAME}) อายุ ?\d\d(?![\d-]| ?ปีขึ้น)",
        rf"(?<!ท)(?<!ทำ|ถุ)(?<!พัฒ|นคร|ชาว|จ้า|้าน|ำบล)({_TITLE}{WORD_ENDS}{_GIVEN_NAME_AND_SURNAME})",
        rf"(?<!\S)({_GIVEN_NAME_AND_SURNAME}) ?(?:(?:เบอร์|โทร)[ก-๎.:]{{0,9}} ?)?0\d[\d -]{{7}}",
        rf"{_BEFORE_A_NAME}({_TITLE}{_A_NAME})",
        rf"(?:(?<![ก-๎.])|ติดต่อ|ชื่อ|ของ|บ้าน)({_FAMILIAR}(?! ){_A_NAME})",
        (
            rf"(?:(?:ผม|ฉัน|หนู|ข้าพเจ้า|เรา|ข้าเจ้า|ข้อย) ?ชื่อ(?:ว่า)?|(?<![ก-๎])(?:ลงชื่อ|ชื่อ(?:-(?:นาม)?สกุล)?)(?=[ :]))"
            rf"[ :]{{0,3}}({_A_NAME})"
        ),
        r"\b(?:my name is|mrs?\.?|ms\.?|dr\.) ([a-z]{2,20}(?: (?-i:[A-Z])[a-z]{1,25})?)",
    ),
    # Phrases such as "will kill", "will shoot", "will burn down" and "watch yourself".
    THREAT: (
        (
            r"(?:จะ|เดี๋ยว)(?:กู)?(?:ไป|มา|ตาม|บุก|ดัก|เอาปืน|โดน){0,3}(?:ฆ่า(?!เชื้อ|แมลง|หญ้า|ยุง|เวลา|ปลา|สัตว์)|ยิง(?!แอด|โฆษณา|นก|พลุ)|"
            r"(?:วาง|ปา)ระเบิด|กระทืบ|เผา(?:บ้าน|ศาลากลาง|ที่ว่าการ|สำนักงาน|รถ|อบต))"
        ),
        r"ระวังตัว(?:ไว้|ให้ดี)|เอาให้ตาย|(?:มึง|แก)(?:ต้อง)?ตาย|ไม่ตายดี|\b(?:i|we)(?: will|'ll) (?:kill|shoot|bomb)\b",
    ),
}

# The strict patterns change official text that nobody reviews afterwards, so they leave a doubtful case alone.
# A title must begin a word, or follow one such as `ติดต่อ` (contact) or `โดย` (by). After "shell", "beach" or "district",
# the same letters begin the name of a thing or place.
_BEFORE_A_TITLE: Final = (
    r"(?:(?<![ก-๎a-z.])(?<!พระ |หอย |หาด )(?<!ตำบล )(?<!อำเภอ )(?<![^ก-๎.][ตอ]\. )|ชื่อ|ข้าพเจ้า|ติดต่อ|โดย|จาก|ของ|ให้|แก่|กับ|"
    r"และ|คือ|แจ้ง|สอบถาม|หน้าบ้าน|ข้างบ้าน|ผู้รับผิดชอบ|ผู้ประสานงาน|เกษตรกร|แปลง|สวน|ที่ดิน|ว่าที่)"
)
# Endings that turn นาย (nai, Mr) into another word, such as `จ้าง` in นายจ้าง (employer) or `ทหาร` in นายทหาร (officer).
_WORDS_WITH_NAI: Final = (
    r"ก(?:\s|อบ|เทศ|รัฐ|สมาคม|สภา|สโมสร|องค์|อง(?:ตรี|โท|เอก)|พบ|ฯ|[เแโใไ])|อำเภอ|ด่าน|ทุน|จ้าง|หน้า|ช่าง|ทะเบียน|ท้าย|พราน|"
    r"ทหาร|ตำรวจ|ร้อย|สิบ|เรือ(?!ง)|ตรวจ|เวร|ประกัน|ฮ้อย|แบบ|แพทย์|สัตวแพทย์"
)
# Endings that turn นาง (nang, Mrs) into another word, such as `พยาบาล` in นางพยาบาล (nurse) or `รอง` in นางรอง (a
# district).
_WORDS_WITH_NANG: Final = (
    rf"สาว{WORD_ENDS}|รอง|พยาบาล|งาม|ฟ้า|พญา|แล|ลือ|บวช|ตะเคียน|แดด|นอน|กวัก|เลิ้ง|แบบ|สงกรานต์|จามเทวี|เจ้า|"
    rf"รม(?![ณย]){WORD_ENDS}|(?:รำ|หลง|นวล|เอก) |แก้ว (?:โพธาราม|ราชบุรี)"
)
# Matches the title of a person, such as `นางสาว` (Miss), `ผศ.ดร.` (Asst. Prof. Dr) or `พ.ต.อ.` (police colonel),
# but not the same letters in `นายอำเภอ` (district chief).
_PERSONAL_TITLE: Final = (
    r"(?:นางสาว(?!ไทย)|น\.ส\.|ด\.[ชญต]\.|(?:[ผร]?ศ\. ?)?(?:ดร|นพ|พญ)\.|[ผร]ศ\.|ทพญ?\.|ภ[กญ]\.|"
    r"(?:พล|[พรส])\.(?:ต\.)?[อทต]\.(?:หญิง)?|จ\.ส\.[อทต]\.|(?:นายแพทย์|แพทย์หญิง)(?!สาธารณสุข|ใหญ่)|"
    rf"นาง(?!{_WORDS_WITH_NANG})|นาย(?!{_WORDS_WITH_NAI}))"
)
# Allows a name such as `สมชาย` (Somchai) to begin here. It also rejects words that follow a title in official texts,
# such as ชำนาญการ (a civil service grade) or เพื่อ (in order to).
_NAME_STARTS: Final = (
    rf"{WORD_ENDS}{_NO_NAME}(?!ระยะ|ประจำ|จำนวน|เพื่อ|เข้า|ลงพื้นที่|หรือ|พระบรม|ชำนาญการ|ปฏิบัติ|เชี่ยวชาญ|ทรงคุณ|"
    r"(?:นาย|นาง|นางสาว)(?![ก-๎]))"
)
_AFTER_A_NAME: Final = "(?:(?![ก-๎])|(?=โทร|เบอร์|ซึ่ง|และ|ได้รับ|เป็น|อยู่|ที่|หมู่|ตำบล))"
# "Position", and "former", "acting", "deputy" or "assistant".
_BEFORE_A_POSITION: Final = r"(?:(?:ดำรง)?ตำแหน่ง[ :]{0,3})?(?:อดีต|รักษาการ|รอง|ผู้ช่วย){0,2}"
# Matches `ผู้ว่าราชการ` (governor), `นายอำเภอ` (district chief), `นายกเทศมนตรี` (mayor) or `ผอ.` (director).
_LEADING_POSITION: Final = (
    r"ผู้ว่า(?:ราชการ|ฯ)|ผวจ\.|ปลัด|นายอำเภอ|นายก(?:เทศมนตรี|รัฐมนตรี|องค์การ|เหล่ากาชาด|เมือง| ?อบ[จต])|รัฐมนตรี|อธิบดี|"
    r"อธิการบดี|เลขาธิการ|ผู้อำนวยการ|ผอ\.|ผู้ตรวจราชการ|ผู้บังคับการ|ผู้บัญชาการ|ผู้กำกับการ|กำนัน|ผู้ใหญ่บ้าน|"
    r"หัวหน้า(?:สำนัก|กลุ่มงาน|ฝ่าย|ส่วน)|ประธาน(?:หอการค้า|สภา)|สมาชิก(?:สภา|วุฒิสภา)"
)
# A ministry's local head is named after the field and the area, as in `ประมงจังหวัด` (provincial fisheries officer).
_LOCAL_HEAD: Final = (
    r"(?:(?:นายแพทย์)?สาธารณสุข|เกษตร(?:และสหกรณ์)?|ประมง|ปศุสัตว์|พาณิชย์|อุตสาหกรรม|พัฒนาการ|วัฒนธรรม|แรงงาน|พลังงาน|"
    r"คลัง|สถิติ|ขนส่ง|ท้องถิ่น|ศึกษาธิการ|ประชาสัมพันธ์|โยธาธิการและผังเมือง|ท่องเที่ยวและกีฬา)(?:จังหวัด|อำเภอ)"
)
# Matches a public office, such as `รองผู้ว่าราชการ` (deputy governor).
_POSITION: Final = rf"{_BEFORE_A_POSITION}(?:{_LEADING_POSITION}|{_LOCAL_HEAD})"
# Matches a given name and surname, such as `สมชาย ใจดี` (Somchai Jaidee). It leaves out the name of an official, which
# is followed by a public office.
_FULL_NAME: Final = (
    rf"{_NAME_STARTS}[ก-๎]{{2,20}} {{1,3}}(?!(?:ณ )?[ก-๎]{{2,30}}[\s,()]{{0,4}}{_POSITION})"
    rf"(?:ณ |นามสกุล ?)?{_NAME_STARTS}[ก-๎]{{2,30}}?{_AFTER_A_NAME}"
)
# The name of the LINE messenger, but not as part of words such as "online" or "timeline".
_LINE: Final = r"(?:(?<!ออน|ออฟ|เบส|ซิป)(?<!ไทม์|ไกด์)ไลน์|\bline)"
_LINE_ID: Final = r"(?!line\b|official|openchat|application)(@?[a-z][\w.-]{3,30}|@\w[\w.-]{3,30})"
_STRICT_PATTERNS: Final[Mapping[str, tuple[str, ...]]] = {
    **_PATTERNS,
    "email": tuple(
        rf"(?![\w.+-]{{1,64}}@example\.(?:com|net|org)(?!\.?[\w-])){pattern}" for pattern in _PATTERNS["email"]
    ),
    "line_id": (
        rf"(?:{_LINE} ?(?:id\b|ไอดี)|(?:ไอดี|\bid) ?(?:ไลน์|line\b))(?: ?คือ)?[ :=]{{0,3}}{_LINE_ID}",
        rf"{_LINE}(?: ?[:=] ?| ?(?=@)| (?=[a-z]{{3,30}}[\d_])){_LINE_ID}",
    ),
    NAME: (
        rf"{_BEFORE_A_TITLE}({_PERSONAL_TITLE} ?{_FULL_NAME})",
        r"\b(?-i:(?:Mrs?|Ms|Dr)(?:\. ?| )[A-Z][a-z]{1,20} [A-Z][a-z]{1,25})",
    ),
}


@cache
def compiled_patterns(kinds: frozenset[str], *, strict: bool = False) -> list[tuple[str, re.Pattern[str]]]:
    """Return the compiled patterns of some kinds, each with its kind."""
    flags = re.IGNORECASE | re.ASCII
    patterns = _STRICT_PATTERNS if strict else _PATTERNS
    return [
        (kind, re.compile(pattern, flags))
        for kind, kind_patterns in patterns.items()
        if kind in kinds
        for pattern in kind_patterns
    ]
