"""Recognises the rows of a table that hold no data: notes, signatures and totals.

This module has the only vocabulary of total rows. Words alone cannot tell the subtotal รวมงานน้ำ from the project
รวมพลังชุมชน, so a reader uses the pattern that fits what else it knows about the row.
"""

from __future__ import annotations

import re
from collections.abc import Sequence
from typing import Final

from saanphaen.workflows.core.thai import canonical

# Matches the start of a note, such as `หมายเหตุ` (note), `ที่มา:` (source), `หน้า 2` (page 2) or `1/ estimate`,
# but not of `หน้า 4 เมตร` (4 metres wide).
_NOTE: Final = re.compile(
    r"(?:หมายเหตุ|ที่มา(?:ของ|ข้อมูล|จาก|(?![ก-๙]))|แหล่งข้อมูล|ข้อมูล\s*(?:ณ|จาก)|\*|note\b|source\b|remark|จัดทำโดย"
    r"|หน้า(?:ที่)?\s*\d(?![\d. ]*(?:เมตร|ม\.|นิ้ว))|\.{3}|\d/ ?[ก-๙a-z]{3})",
    re.IGNORECASE,
)
_SIGNATURE: Final = re.compile(r"\(?\s*(?:ลงชื่อ|ลงนาม|ผู้จัดทำ|ผู้รายงาน|ผู้รับรอง|ผู้ตรวจ|ผู้ให้ข้อมูล|ขอรับรอง)")
_MAX_NOTE_CELLS: Final = 2  # The number of filled cells that a note or a signature row can have.

_ALL: Final = "ทั้ง(?:สิ้น|หมด)"
_ENGLISH_TOTAL: Final = r"(?:(?:grand|sub)[\s-]?)?total"
# Matches what a total can cover, after รวม (total): `ทุก` (all), `งบ` (budget) or `ประเด็น` (issue).
_SCOPE: Final = (
    "ทั้ง|ทุก|ย่อย|สุทธิ|ยอด|จำนวน|งบ|เงิน|เป็นเงิน|วงเงิน|บาท|รายจ่าย|หมวด|ค่า(?!ย(?!า))|หน้า|รายการ"
    "|โครงการ|กิจกรรม|ชุด|แผน|ผลผลิต|ประเด็น|ยุทธ|แนวทาง|(?:กลุ่ม)?จังหวัด|สำนัก"
)

SUM_WORD: Final = f"(?:(?<!ไม่)รวม|{_ALL}|total)"
"""Part of a pattern: a word that makes a heading or a sentence speak of a sum, as in `งบประมาณทั้งสิ้น`."""
TOTAL_WORD: Final = f"(?:(?:ยอด|ผล)?รวม(?:ยอด)?(?: ?{_ALL})?(?: total)?|(?:จำนวน)?{_ALL}|{_ENGLISH_TOTAL})"
"""Part of a pattern: the words for "total" without a subject, such as `ยอดรวมทั้งสิ้น` and `Grand total`."""
BARE_TOTAL: Final = re.compile(f"{TOTAL_WORD} ?:?", re.IGNORECASE)
"""Matches the whole of a label that says "total" and nothing else."""
CARRIED_FORWARD: Final = re.compile(r"(?:รวม|ยอด| )*ยก(?:ยอด)?(?:ไป|มา)(?:$|[ (]|จาก|หน้า)")
"""Matches the start of a total that is carried from one printed page to the next, such as `ยอดยกมา`."""
TOTAL_LABEL: Final = re.compile(
    rf"{TOTAL_WORD}(?:$|[\s\d:(]|{_SCOPE})|(?:ยอด|ผล)รวม|{CARRIED_FORWARD.pattern}"
    rf"|(?:งบประมาณ|วงเงิน|(?:จำนวน|เป็น|ยอด)เงิน) ?(?:รวม|{_ALL})|.* (?:total|ผลรวม)$",
    re.IGNORECASE,
)
"""Matches the start of a label that can only be a total's.

Examples are `รวมงบลงทุน` (total investment budget), `วงเงินรวม` (total amount) and a pivot table's `Lampang Total`.
"""
TOTAL: Final = re.compile(f"(?:ยอด|ผล)?รวม(?P<of>.*)|{_ENGLISH_TOTAL}.*|(?:จำนวน)?{_ALL}.*", re.IGNORECASE)
"""Matches whatever begins with a word for "total", even a name. The group `of` holds the words after `รวม`."""
POSSIBLE_TOTAL: Final = re.compile(f"{TOTAL.pattern}|{TOTAL_LABEL.pattern}", re.IGNORECASE)
"""Matches the start of every label that may be a total's."""
WHOLE_TABLE_WORD: Final = re.compile("สิ้น|หมด|ทุก|grand", re.IGNORECASE)
"""Finds the word that tells a grand total such as `รวมทั้งสิ้น` from a subtotal."""


def names_part(label: str) -> bool:
    """Return whether the label of a total names what it adds up, as `รวมค่าวัสดุ` does and `รวมทั้งสิ้น` does not."""
    return bool(label) and not (BARE_TOTAL.fullmatch(label) or WHOLE_TABLE_WORD.search(label))


def is_note(texts: Sequence[str]) -> bool:
    """Return whether a row is a note or a separator made of punctuation."""
    if len(texts) == 1 and not any(map(str.isalnum, texts[0])):
        return True
    return (len(texts) <= _MAX_NOTE_CELLS or texts[0].endswith(":")) and _NOTE.match(canonical(texts[0])) is not None


def is_signature(texts: Sequence[str], *, in_signature_block: bool) -> bool:
    """Return whether a row belongs to the signature block below a table.

    The row must be short, and must either start the block or follow its start (`in_signature_block`).
    """
    if len(texts) > _MAX_NOTE_CELLS or (len(texts) > 1 and texts[0].rstrip(".").isdecimal()):
        return False
    return in_signature_block or any(_SIGNATURE.match(canonical(text)) for text in texts)
