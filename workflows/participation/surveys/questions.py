"""Questions, answers and the default questionnaire."""

from __future__ import annotations

import hashlib
import re
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, replace
from enum import StrEnum
from typing import Final, NamedTuple

from saanphaen.workflows.participation.surveys.errors import QuestionCount, QuestionInvalid
from saanphaen.workflows.participation.surveys.scales import FIVE_LEVELS, Scores, propose_scores, scores_after_edit

MAX_QUESTIONS: Final = 100
MAX_OPTIONS: Final = 60
MAX_LABEL_LENGTH: Final = 500
MAX_ANSWER_LENGTH: Final = 2_000
OTHER: Final = 0
"""The number of the option "other". The listed options are numbered from 1."""
OTHER_LABEL: Final = "อื่น ๆ"
_NEGATION: Final = re.compile(
    r"ไม่|(?<!ภู)มิ(?!ติ|ตร|ถุนา)|ไร้|ปราศจาก|คัดค้าน|ยกเว้น|\b(?:not?|never|without)\b|n't", re.IGNORECASE
)


class QuestionKind(StrEnum):
    """The type of answer that a question takes."""

    SINGLE = "single"
    MULTIPLE = "multiple"
    RATING = "rating"
    TEXT = "text"


@dataclass(frozen=True, slots=True)
class SurveyQuestion:
    """A question. Its key stays the same when it is reworded or moved."""

    key: int
    text: str
    kind: QuestionKind
    options: tuple[str, ...] = ()
    has_other: bool = False
    heading: str = ""  # of the column from which it was last imported, or else its first wording if it was reworded
    scores: Scores = ()  # Only a rating has them. They are proposed if none are given.
    # The scores from which an earlier release showed another average. They stay until a planner confirms `scores`.
    former_scores: Scores = ()

    def __post_init__(self) -> None:
        is_rating = self.kind is QuestionKind.RATING
        object.__setattr__(self, "scores", (self.scores or propose_scores(self.options)) if is_rating else ())

    def with_options(self, options: tuple[str, ...]) -> SurveyQuestion:
        """Return the question with other options, and with the scores that follow for them."""
        scores = scores_after_edit(self.options, self.scores, options) if self.scores else ()
        return replace(self, options=options, scores=scores)

    def label(self, option: int) -> str:
        """Return the text of an option."""
        return OTHER_LABEL if option == OTHER else self.options[option - 1]

    @property
    def version(self) -> str:
        """A hash of the question's kind and text. It omits the options, because a form sends them as text."""
        return digest(self.kind, self.text)

    @property
    def has_codes(self) -> bool:
        """Whether the paper form numbers the options. It does not if an option is itself a number."""
        return not any(option.isdecimal() for option in self.options)

    @property
    def top_score(self) -> int:
        """The highest score of a rating."""
        return max((score for score in self.scores if score is not None), default=0)


class Answer(NamedTuple):
    """The chosen options, and what was written as free text or beside "other"."""

    options: tuple[int, ...] = ()
    text: str = ""


def digest(*texts: str) -> str:
    """Return a short hash by which a form states which texts it showed."""
    return hashlib.sha256("\n".join(texts).encode()).hexdigest()[:12]


def changed_questions(questions: Sequence[SurveyQuestion], versions: Mapping[int, str]) -> list[int]:
    """Return the keys of the questions that were changed or removed after a form showed these versions."""
    present = {question.key: question.version for question in questions}
    return [key for key, version in versions.items() if version != present.get(key)]


def doubtful_rewordings(old: SurveyQuestion, new: SurveyQuestion) -> list[tuple[str, str]]:
    """Return the old and new text of each option whose meaning may have changed, and of a question that is negated.

    Every reworded level of a rating is doubtful. Another option is safe if it only gains words that neither negate it
    nor name a different option.
    """

    def is_extended(before: str, after: str) -> bool:
        names_another = any(option in after and option not in before for option in old.options)
        return before in after and not names_another and not _is_negated(before, after)

    options = [
        (before, after)
        for before, after in zip(old.options, new.options, strict=False)
        if before != after and (old.kind is QuestionKind.RATING or not is_extended(before, after))
    ]
    return [(old.text, new.text), *options] if _is_negated(old.text, new.text) else options


def _is_negated(before: str, after: str) -> bool:
    return len(_NEGATION.findall(before)) != len(_NEGATION.findall(after))


def validate(questions: Sequence[SurveyQuestion]) -> None:
    """Raise `QuestionCount` or `QuestionInvalid` unless a questionnaire can be used."""
    if not 0 < len({question.text for question in questions}) == len(questions) <= MAX_QUESTIONS:
        raise QuestionCount(field="text")
    for question in questions:
        if not 0 < len(question.text) <= MAX_LABEL_LENGTH:
            raise QuestionInvalid(field="text")
        usable = {option for option in question.options if 0 < len(option) <= MAX_LABEL_LENGTH}
        if question.kind is not QuestionKind.TEXT and not 0 < len(usable) == len(question.options) <= MAX_OPTIONS:
            raise QuestionInvalid(field="options")


DEFAULT_TITLE: Final = "แบบสำรวจปัญหาและความต้องการของประชาชน"
DEFAULT_INTRODUCTION: Final = "คำตอบของท่านจะใช้จัดทำแผนพัฒนาพื้นที่ ข้อใดไม่ประสงค์จะตอบ ท่านข้ามได้"
_TOPICS: Final = (
    "รายได้ อาชีพ และหนี้สิน",
    "ราคาและตลาดสินค้าเกษตร",
    "น้ำกินน้ำใช้และน้ำเพื่อการเกษตร",
    "ถนนและการเดินทาง",
    "ที่ดินทำกินและที่อยู่อาศัย",
    "การรักษาพยาบาล",
    "การศึกษาและทักษะอาชีพ",
    "การดูแลผู้สูงอายุและคนพิการ",
    "ยาเสพติดและความปลอดภัย",
    "ขยะ ฝุ่นควัน และมลพิษ",
    "น้ำท่วม ภัยแล้ง และภัยพิบัติ",
)
_STRENGTHS: Final = (
    "การเกษตรและการแปรรูป",
    "การท่องเที่ยว",
    "วัฒนธรรมและภูมิปัญญา",
    "การค้าและบริการ",
    "อุตสาหกรรม",
    "ทรัพยากรธรรมชาติ",
)
DEFAULT_QUESTIONS: Final = (
    SurveyQuestion(1, "พื้นที่ของท่านมีปัญหาเรื่องใดบ้าง", QuestionKind.MULTIPLE, _TOPICS, has_other=True),
    SurveyQuestion(2, "เรื่องใดควรแก้ไขเป็นอันดับแรก", QuestionKind.SINGLE, _TOPICS, has_other=True),
    SurveyQuestion(3, "พื้นที่ของท่านมีจุดเด่นด้านใดที่ควรส่งเสริม", QuestionKind.MULTIPLE, _STRENGTHS, has_other=True),
    SurveyQuestion(4, "ท่านพอใจกับความเป็นอยู่ในปัจจุบันเพียงใด", QuestionKind.RATING, FIVE_LEVELS),
    SurveyQuestion(5, "ท่านพอใจกับบริการของรัฐในพื้นที่เพียงใด", QuestionKind.RATING, FIVE_LEVELS),
    SurveyQuestion(6, "ท่านอยากให้ทำอะไรในพื้นที่ของท่าน", QuestionKind.TEXT),
)
