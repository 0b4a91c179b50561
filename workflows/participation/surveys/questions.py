"""Questions, answers and the default questionnaire."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass
from enum import StrEnum
from typing import Final, NamedTuple

from workflows.participation.surveys.errors import QuestionCount, QuestionInvalid

MAX_QUESTIONS: Final = 100
MAX_OPTIONS: Final = 60
MAX_LABEL: Final = 500
MAX_ANSWER: Final = 2_000
OTHER: Final = 0
"""The number of the option "other". The listed options are numbered from 1."""
OTHER_LABEL: Final = "อื่น ๆ"
FIVE_LEVELS: Final = ("น้อยที่สุด", "น้อย", "ปานกลาง", "มาก", "มากที่สุด")


class QuestionKind(StrEnum):
    """How a question is answered."""

    SINGLE = "single"
    MULTIPLE = "multiple"
    RATING = "rating"  # The options run from the lowest to the highest.
    TEXT = "text"


@dataclass(frozen=True, slots=True)
class Question:
    """A question. Its key stays the same when it is reworded or moved."""

    key: int
    text: str
    kind: QuestionKind
    options: tuple[str, ...] = ()
    has_other: bool = False
    heading: str = ""  # of the column from which it was last imported

    def label(self, option: int) -> str:
        """Return the text of an option."""
        return OTHER_LABEL if option == OTHER else self.options[option - 1]

    @property
    def has_codes(self) -> bool:
        """Whether the paper form numbers the options. It does not if an option is itself a number."""
        return not any(one.isdecimal() for one in self.options)

    @property
    def scores(self) -> list[int]:
        """The values of a rating's options."""
        is_numeric = all(one.isdecimal() for one in self.options)
        return [int(one) if is_numeric else number for number, one in enumerate(self.options, 1)]


class Answer(NamedTuple):
    """The chosen options, and what was written as free text or beside "other"."""

    options: tuple[int, ...] = ()
    text: str = ""


def validate(questions: Sequence[Question]) -> None:
    """Raise `QuestionCount` or `QuestionInvalid` unless a questionnaire can be used."""
    if not 0 < len({one.text for one in questions}) == len(questions) <= MAX_QUESTIONS:
        raise QuestionCount(field="text")
    for one in questions:
        if not 0 < len(one.text) <= MAX_LABEL:
            raise QuestionInvalid(field="text")
        usable = {option for option in one.options if 0 < len(option) <= MAX_LABEL}
        if one.kind is not QuestionKind.TEXT and not 0 < len(usable) == len(one.options) <= MAX_OPTIONS:
            raise QuestionInvalid(field="options")


DEFAULT_TITLE: Final = "แบบสำรวจปัญหาและความต้องการของประชาชน"
DEFAULT_INTRODUCTION: Final = "คำตอบของท่านจะใช้จัดทำแผนพัฒนาพื้นที่ ข้อใดไม่ประสงค์จะตอบ ท่านข้ามได้"
_TOPICS: Final = (
    "รายได้ อาชีพ และหนี้สิน", "ราคาและตลาดสินค้าเกษตร", "น้ำกินน้ำใช้และน้ำเพื่อการเกษตร", "ถนนและการเดินทาง",
    "ที่ดินทำกินและที่อยู่อาศัย", "การรักษาพยาบาล", "การศึกษาและทักษะอาชีพ", "การดูแลผู้สูงอายุและคนพิการ",
    "ยาเสพติดและความปลอดภัย", "ขยะ ฝุ่นควัน และมลพิษ", "น้ำท่วม ภัยแล้ง และภัยพิบัติ",
)  # fmt: skip
_STRENGTHS: Final = (
    "การเกษตรและการแปรรูป", "การท่องเที่ยว", "วัฒนธรรมและภูมิปัญญา", "การค้าและบริการ", "อุตสาหกรรม", "ทรัพยากรธรรมชาติ",
)  # fmt: skip
DEFAULT_QUESTIONS: Final = (
    Question(1, "พื้นที่ของท่านมีปัญหาเรื่องใดบ้าง", QuestionKind.MULTIPLE, _TOPICS, has_other=True),
    Question(2, "เรื่องใดควรแก้ไขเป็นอันดับแรก", QuestionKind.SINGLE, _TOPICS, has_other=True),
    Question(3, "พื้นที่ของท่านมีจุดเด่นด้านใดที่ควรส่งเสริม", QuestionKind.MULTIPLE, _STRENGTHS, has_other=True),
    Question(4, "ท่านพอใจกับความเป็นอยู่ในปัจจุบันเพียงใด", QuestionKind.RATING, FIVE_LEVELS),
    Question(5, "ท่านพอใจกับบริการของรัฐในพื้นที่เพียงใด", QuestionKind.RATING, FIVE_LEVELS),
    Question(6, "ท่านอยากให้ทำอะไรในพื้นที่ของท่าน", QuestionKind.TEXT),
)
