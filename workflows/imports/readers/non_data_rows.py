"""Recognises the rows of a table that hold no data: notes, signatures and totals."""

from __future__ import annotations

import re
from collections.abc import Sequence
from typing import Final

from saanphaen.workflows.core.thai import canonical

_NOTE: Final = re.compile(
    r"(?:หมายเหตุ|ที่มา(?:ของ|ข้อมูล|จาก|(?![ก-๙]))|แหล่งข้อมูล|ข้อมูล\s*(?:ณ|จาก)|\*|note\b|source\b|remark|จัดทำโดย"
    r"|หน้า(?:ที่)?\s*\d(?![\d. ]*(?:เมตร|ม\.|นิ้ว))|\.{3}|\d/ ?[ก-๙a-z]{3})",
    re.IGNORECASE,
)
_SIGNATURE: Final = re.compile(r"\(?\s*(?:ลงชื่อ|ลงนาม|ผู้จัดทำ|ผู้รายงาน|ผู้รับรอง|ผู้ตรวจ|ผู้ให้ข้อมูล|ขอรับรอง)")
_MAX_NOTE_CELLS: Final = 2  # The number of filled cells that a note or a signature row can have.
# Matches the label of a total. The group `of` holds the words after the Thai word for "total".
TOTAL: Final = re.compile(r"(?:ยอด|ผล)?รวม(?P<of>.*)|(?:grand|sub)?\s?total.*|(?:จำนวน)?ทั้ง(?:หมด|สิ้น).*", re.IGNORECASE)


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
