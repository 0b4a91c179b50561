"""Recognises the codes in an imported tree of goals: `1.2`, `SDG 3`, `010102` or `Milestone 1`."""

from __future__ import annotations

import re
from typing import Final

from saanphaen.workflows.core.thai import canonical

MAX_CODE_LENGTH: Final = 100
# Matches the word for a level of goals, such as `ยุทธศาสตร์ชาติ` (national strategy) or `หมุดหมาย` (milestone).
GOAL_LEVEL_WORDS: Final = (
    "(?:ประเด็น)?ยุทธศาสตร์(?:ชาติ)?(?:ด้าน)?|แผนแม่บท(?:ประเด็น)?|แผนย่อย|หมุดหมาย|เป้าหมาย|เป้าประสงค์|กลยุทธ์|ประเด็น"
    "|แนวทาง|ทิศทาง|มิติ|ด้าน|หมวด|goal|target|milestone|strategy|pillar"
)
# Matches a code and the name after it: `เป้าหมายที่ 1.2 น้ำ` (target 1.2, water), `SDG 3 Health` or `010102 Security`.
_LEADING_CODE: Final = re.compile(
    rf"(?P<code>(?i:{GOAL_LEVEL_WORDS})(?:ย่อย|หลัก|การพัฒนา)?(?:ที่)? ?\d+(?:\.\d+)*+|SDG ?\d+(?:\.\d+)*+"
    r"|\(?[A-Z]?(?:\d{1,2}|0\d+|\d{6})(?:\.(?:\d+|[a-z]\b))*+)(?![\d,])(?:[.):] ?| |$|(?=[ก-ไ]))(?:[-–:] )?(?P<name>.*)"
)
_NUMBER: Final = re.compile(r"\d.*")
_DECIMAL: Final = re.compile(r"(\d{1,6})\.(\d{1,3})")
_UNUSABLE: Final = re.compile(
    r"\d{4}-\d\d-\d\d.*|\d\d?/\d\d?/\d{2,4}|\d\d?-(?:[A-Z][a-z]{2}|[ก-๙]+\.[ก-๙]).*|[\d.]+E\+\d+|#.*|.*\[.*"
    r"|(?i:nan|null|n/a)"
)


def normalize_code(text: str) -> str:
    """Return a code with Arabic digits, regular spacing and no punctuation around it."""
    code = re.sub(r"(?<=\d) ?[.,] ?(?=\d)", ".", canonical(text)).rstrip(". ")
    code = re.sub(r"^(\d+)\.0+$", r"\1", code)
    return re.sub(r"ที่(?=\d)", "ที่ ", re.sub(r"^\(?([\d.]+)\)?$", r"\1", code))


def split_code(text: str) -> tuple[str, str]:
    """Return the code with which a text begins, if any, and the rest."""
    match = _LEADING_CODE.fullmatch(text)
    return (normalize_code(match["code"]), match["name"]) if match else ("", text)


def number_of(code: str) -> str:
    """Return a code without its leading words."""
    match = _NUMBER.search(code)
    return match[0] if match else code


def is_usable(code: str) -> bool:
    """Return whether a code is intact. Excel turns some codes into dates, rounded numbers or errors."""
    return len(code) <= MAX_CODE_LENGTH and not _UNUSABLE.fullmatch(code)


class TrailingZeroRestorer:
    """Restores 1.10 where Excel has stored 1.1. It must see the codes of one column from top to bottom."""

    def __init__(self) -> None:
        self._last_by_prefix: dict[str, int] = {}
        self._restored_codes: dict[str, dict[str, str]] = {}

    def restore(self, code: str, name: str) -> str:
        """Return 1.10 for a second 1.1 that has another name and follows 1.9."""
        match = _DECIMAL.fullmatch(code)
        if not match:
            return code
        by_name = self._restored_codes.setdefault(code, {})
        number = match[2]
        if name not in by_name:
            following = str(self._last_by_prefix.get(match[1], 0) + 1)
            if by_name and following.rstrip("0") == number:
                number = following
            by_name[name] = f"{match[1]}.{number}"
            self._last_by_prefix[match[1]] = int(number)
        return by_name[name]
