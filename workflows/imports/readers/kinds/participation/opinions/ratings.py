"""Distinguishes the answers to a form's closed questions (scores, scales, yes or no) from free text."""

from __future__ import annotations

import re
from collections.abc import Sequence
from typing import Final

from saanphaen.workflows.imports.readers.tables import plain_heading

# A score up to 10, or a word of a scale, such as `ไม่` (not), `มาก` (much), `เห็นด้วย` (agree) or `คะแนน` (points).
_THAI_SCALE_WORD: Final = (
    r"(?:10|\d)(?!\d)|ไม่|ค่อนข้าง|ค่อย|มาก|น้อย|ที่สุด|ปานกลาง|อย่างยิ่ง|อย่าง|เห็นด้วย|เห็นชอบ|พึง|พอใจ|พอใช้|ดี|เยี่ยม|แย่|สูง|ต่ำ|ควร|ต้อง|ปรับปรุง"
    r"|เหมาะสม|ชัดเจน|สอดคล้อง|ครอบคลุม|สำคัญ|จำเป็น|เร่งด่วน|แน่ใจ|เฉย|ๆ|ใช่|เคย|ทราบ|ยินยอม|บางส่วน|ทั้งหมด|งดออกเสียง|ระดับ|คะแนน|ดาว"
)
_ENGLISH_SCALE_WORD: Final = (
    r"slightly|extremely|moderately|quite|likely|atall|dontknow|clear|useful|bad"
    r"|strongly|somewhat|very|neither|nor|not|dis|un|agree|satisfied|neutral|sure|excellent|good|fair|poor|average"
    r"|high|medium|low|important|yes|no|maybe|true|false|stars?"
)
# Matches an answer that consists of such words, without its spaces: `ไม่เห็นด้วยอย่างยิ่ง` (strongly disagree) or
# `verygood`. The words `มี` (have) and `ต้องการ` (want) count only alone or after "not".
_SCALE: Final = re.compile(rf"(?>(?:{_THAI_SCALE_WORD}|{_ENGLISH_SCALE_WORD})+)|(?:ไม่)?(?:มี|ต้องการ)")
_NO_COMMENT: Final = re.compile(
    r"ไม่(?:มี|แสดง|ออก(?=ความ))(?:ความ(?:คิด)?เห็น|ข้อเสนอ(?:แนะ)?|เพิ่มเติม|ครับ|ค่ะ|คะ)*|none|nocomments?"
)
_OPTION_LETTER: Final = re.compile(r"^[ก-จa-e][.)]\s*", re.IGNORECASE)
_SCORE: Final = re.compile(r"(?:10|\d) ?(?:/|out of) ?(?:5|10)|[★☆⭐👍👎😀-🙄 \ufe0f]+")
_MAX_RATING_LENGTH: Final = 40
_MAX_GRID_OPTIONS: Final = 7
_MIN_RATING_SHARE: Final = 0.8


def is_rating(text: str) -> bool:
    """Return whether a text is only a point on a scale."""
    return 0 < len(text) <= _MAX_RATING_LENGTH and bool(
        _SCALE.fullmatch(plain_heading(_OPTION_LETTER.sub("", text))) or _SCORE.fullmatch(text)
    )


def is_no_comment(text: str) -> bool:
    """Return whether an answer only says that the sender has nothing to add."""
    return len(text) <= _MAX_RATING_LENGTH and _NO_COMMENT.fullmatch(plain_heading(text)) is not None


def is_closed_question(heading: str, texts: Sequence[str]) -> bool:
    """Return whether a column holds only ratings, or the few short options of a grid question.

    A grid question has a heading of the form `Question [item]`.
    """
    answers = [text for text in texts if text.strip("-–— ") and not is_no_comment(text)]
    distinct = set(answers)
    if not answers or max(map(len, distinct)) > _MAX_RATING_LENGTH:
        return False
    is_grid = heading.endswith("]") and len(distinct) <= min(_MAX_GRID_OPTIONS, len(answers) - 1)
    return is_grid or sum(map(is_rating, distinct)) > _MIN_RATING_SHARE * len(distinct)
