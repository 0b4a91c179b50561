"""Recognises the words of a question that say nothing about its subject."""

from __future__ import annotations

import re
from typing import Final

# Matches the first words of `how do i find a plan` or `who is the governor`.
_ENGLISH_OPENING: Final = (
    r"^(?:how(?: much| many)?|who(?= is| are|['’]s)|what|where|when|why|which|can|please"
    r"|show me|i (?:want|need|would like))(?:['’]s)? "
    r"(?:(?:do|can|i|we|to) )*(?:(?:find|see|view|get) )?"
)
# Matches `ฉันอยากดู` (I want to see), `วิธี` (how to) or `ทำไม` (why). Chana (จะนะ) is a district.
_THAI_OPENING: Final = r"^(?:ฉัน|ผม)?(?:ใคร(?:เป็น|คือ)|(?:อยาก|ต้องการ)(?:จะ|ดู|รู้|ทราบ)?|วิธี(?:การ)?|ขอดู|ทำไม|จะ(?!นะ))"
# Thai puts most question words last. Matches `ต้องทำอย่างไร` (what must be done) or `อยู่ที่ไหน` (where is).
_THAI_QUESTION_WORD: Final = (
    r"(?:(?:ต้อง)?ทำ|(?<!ไม่)(?<!ราย)ได้|อยู่|คือ|ชื่อ)?"
    r"(?:อย่างไร|ยังไง|ไง|ที่ไหน|ตรงไหน|อะไร|เมื่อไหร่|เมื่อไร|เท่าไหร่|เท่าไร|หรือไม่)(?:ดี|บ้าง)?"
)
# Matches `ได้ไหม` (is it possible) or the polite particle `ครับ`, but not `ไหม` alone, which also means silk.
_THAI_ENDING: Final = r"(?:คือใคร|ได้ไหม|อยู่ไหน|มั้ย)|(?:ครับ|ค่ะ|คะ)$"
_QUESTION: Final = re.compile(f"{_ENGLISH_OPENING}|{_THAI_OPENING}|{_THAI_QUESTION_WORD}|{_THAI_ENDING}")
# Matches one word without a subject, such as `the`, `someone`, `ของ` (of) or `หน้า` (page).
_FILLER: Final = re.compile(
    "an?|the|and|or|of|for|to|in|into|on|at|as|by|with|from|about|all|is|are|am|was|were|be|has|have|do|does|did|can"
    "|should|i|me|my|we|our|you|your|it|its|this|that|there|how|what|where|when|someone|somebody|else|list|page"
    "|การ|ที่|ใน|กับ|หน้า|รายการ|และ|ของ|หรือ|ฉัน|ให้|จาก|เป็น|แล้ว|ดู|ไหน|บ้าง|คนอื่น"
)


def is_question(text: str) -> bool:
    """Return whether a search is phrased as a question or a wish."""
    return _QUESTION.search(text.lower()) is not None


def question_subject(text: str) -> str:
    """Return a search in lower case and without phrases such as "how do I"."""
    return _QUESTION.sub(" ", text.lower()).strip()


def is_filler(word: str) -> bool:
    """Return whether a word is too common to narrow a search."""
    return _FILLER.fullmatch(word) is not None
