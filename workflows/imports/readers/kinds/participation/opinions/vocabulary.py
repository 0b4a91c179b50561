"""Recognises the names that opinion lists use for sectors and channels."""

from __future__ import annotations

import re
from collections.abc import Mapping
from typing import Final

from saanphaen.workflows.imports.readers.tables import plain_heading

_MAX_TEXT_LENGTH: Final = 150


class Vocabulary:
    """A set of codes, each with one pattern for its names and one for its keywords. The first match decides."""

    def __init__(self, prefixes: str, patterns: Mapping[str, tuple[str, str]]) -> None:
        self._names = {code: re.compile(f"(?:{prefixes})*(?:{code}|{names})") for code, (names, _) in patterns.items()}
        self._keywords = {code: re.compile(keywords) for code, (_, keywords) in patterns.items()}

    def exact_match(self, text: str) -> str | None:
        """Return a code if the whole text is one of its names."""
        plain = plain_heading(text).lstrip("0123456789") if len(text) <= _MAX_TEXT_LENGTH else ""
        return next((code for code, names in self._names.items() if names.fullmatch(plain)), None)

    def best_match(self, text: str) -> str | None:
        """Return the code that best matches a cell's text. The first part of the text takes priority."""
        first = re.split("[(/,;]", text)[0]
        return (
            self.exact_match(text)
            or self.exact_match(first)
            or next(iter(self.keyword_matches(first) or self.keyword_matches(text)), None)
        )

    def keyword_matches(self, text: str) -> list[str]:
        """Return all codes whose keywords occur in a text."""
        plain = plain_heading(text[:_MAX_TEXT_LENGTH])
        return [code for code, keywords in self._keywords.items() if keywords.search(plain)]


SECTORS: Final = Vocabulary(
    "ภาคส่วน|ภาค|ผู้แทน|ตัวแทน|กลุ่ม|ความ(?:คิด)?เห็น|ของ|จาก",
    {
        "central": ("(?:ส่วน)?(?:ราชการ)?ส่วนกลาง|central(?:agencies|government)", "ส่วนกลาง|^กระทรวง|^กรม"),
        "local": (
            "(?:องค์กรปกครอง|ราชการ)?(?:ส่วน)?ท้องถิ่น|อปท|อบต|อบจ|เทศบาล|localgovernments?",
            "ท้องถิ่น(?!จังหวัด|อำเภอ)|อปท|อบต|อบจ|เทศบาล|เทศมนตรี|องค์การบริหารส่วน|เมืองพัทยา",
        ),
        "state": (
            "รัฐวิสาหกิจ|รสก|หน่วยงานอื่นของรัฐ|otherbodiesofthestate|othergovernmentbodies|stateenterprises?",
            "รัฐวิสา|อื่นของรัฐ|องค์การมหาชน|การไฟฟ้า|การประปา|มหาวิทยาลัย|สถาบันการศึกษา|สถานศึกษา",
        ),
        "civil": (
            "ประชาสังคม|ปชส|civilsociety|ngos?",
            "ประชาสังคม|พัฒนาเอกชน|เอ็นจีโอ|^ngo|มูลนิธิ|องค์กรชุมชน|เครือข่าย|ชมรม|สมาคม(?!ธุรกิจ|การค้า|ผู้ประกอบ)",
        ),
        "business": (
            "(?:ธุรกิจ)?เอกชน|ธุรกิจ|private(?:business|sector)?",
            "เอกชน|ธุรกิจ|การค้า|สภาอุตสาหกรรม|ผู้ประกอบการ|บริษัท|หจก|ร้านค้า",
        ),
        "regional": (
            "(?:ส่วน|หน่วยงาน)?ราชการ(?:(?:ใน|ประจำ)?จังหวัด)?|(?:ราชการ)?(?:ส่วน)?ภูมิภาค|รัฐ|agenciesintheprovince",
            "ภูมิภาค|ราชการ|(?:ภาค|ของ|หน่วยงาน)รัฐ|^(?:สำนักงาน|สนง|ที่ทำการ|ที่ว่าการ).*(?:จังหวัด|อำเภอ)",
        ),
        "citizen": (
            "ประชาชน(?:ทั่วไป)?|ปชช|ชาวบ้าน|citizens",
            "ประชาชน|ชาวบ้าน|ราษฎร|บุคคลทั่วไป|เกษตรกร|นักเรียน|นักศึกษา|เยาวชน|ผู้สูงอายุ",
        ),
    },
)
CHANNEL_VOCABULARY: Final = Vocabulary(
    "ช่องทาง|ทาง|ผ่าน|ความ(?:คิด)?เห็น|รับ|จาก",
    {
        "invited": ("(?:แบบตอบ(?:ของ)?)?ผู้ได้รับเชิญ|แบบตอบ(?:รับ|กลับ)?|replyofaninvitedparty", "เชิญ"),
        "line": ("ไลน์|line(?:oa)?|messageinline", "(?<!ออน)(?<!ออฟ)ไลน์|(?<!on)(?<!off)(?<!hot)line"),
        "meeting": ("เวที(?:ประชุม|ประชาคม)?|(?:ที่|การ)?ประชุม|saidatameeting", "เวที|ประชุม|ประชาคม|วาจา|forum|zoom"),
        "public": (
            "เว็[บป](?:ไซ[ตท]์)?|ออนไลน์|(?:public)?web(?:site)?|online",
            "เว็?[บป]|ออนไลน์|web|online|google|กูเกิ|qr|คิวอาร์|อินเ[ทต]อร์เน็ต",
        ),
        "agency": ("หนังสือ(?:ราชการ|ของหน่วยงาน)|letter(?:of|from)anagency", "หนังสือ(?:ราชการ|(?:ของ|จาก)?หน่วยงาน|$)"),
        "paper": ("(?:แบบ)?กระดาษ|paperform", "กระดาษ|^แบบสอบถาม$|^แบบฟอร์ม$|^เอกสาร$|จดหมาย$|ไปรษณีย์$|(?:กล่อง|ตู้)รับ"),
    },
)
