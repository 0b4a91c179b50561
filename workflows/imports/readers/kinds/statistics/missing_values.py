"""The words with which a table explains why a cell has no number."""

from __future__ import annotations

import re
from typing import Final

from saanphaen.workflows.core.thai import canonical
from saanphaen.workflows.core.typed_values.missing_values import Missing
from saanphaen.workflows.imports.readers.values.amounts import is_blank_cell

_REASONS: Final = {
    Missing.PENDING: r"(?:รอ(?![บง])|อยู่(?:ใน)?ระหว่าง|กำลัง|ยังไม่(?:ได้)?(?:ประกาศ|เผยแพร่|ประมวล|ออก|สรุป))\D*|pending",
    Missing.NOT_COLLECTED: r"(?:ยัง)?ไม่(?:ได้|มี)?(?:ทำ)?(?:การ)?(?:จัดเก็บ|เก็บ|สำรวจ)\D*|not (?:collected|surveyed)",
    Missing.NO_DATA: r"no data|not available|nan|#n/a|x|\*+|ไม่(?:มี(?:การ)?รายงาน|เปิดเผย)\D*",
}


def missing_reason(text: str) -> Missing | None:
    """Return why a cell has no number, or None if its text is unreadable."""
    if is_blank_cell(text):
        return Missing.NO_DATA
    plain = canonical(text).lower().strip("()")
    return next((reason for reason, pattern in _REASONS.items() if re.fullmatch(pattern, plain)), None)
