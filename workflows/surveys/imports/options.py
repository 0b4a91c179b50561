"""Infers a question from its answers, and reads answers by a question's options.

Google Forms joins ticked options with ";" and Google Sheets with ", ". Neither escapes a comma inside an option.
In a typed cell, a line break can separate two options or wrap one.
"""

from __future__ import annotations

import re
from collections import Counter, defaultdict
from collections.abc import Sequence
from functools import lru_cache
from itertools import pairwise
from typing import Final

from workflows.lists.opinions.ratings import is_no_comment
from workflows.surveys.imports.reading import unnumbered
from workflows.surveys.questions import FIVE_LEVELS, MAX_LABEL, MAX_OPTIONS, OTHER, Answer, Question, QuestionKind
from workflows.thai import canonical

_SCALES: Final = (
    FIVE_LEVELS,
    *(tuple(word + level for level in FIVE_LEVELS) for word in ("พอใจ", "พึงพอใจ", "เห็นด้วย", "สำคัญ")),
    *(("ไม่เห็นด้วยอย่างยิ่ง", "ไม่เห็นด้วย", middle, "เห็นด้วย", "เห็นด้วยอย่างยิ่ง") for middle in ("ไม่แน่ใจ", "เฉย ๆ")),
    ("ควรปรับปรุง", "พอใช้", "ดี", "ดีมาก"),
    ("ควรปรับปรุง", "พอใช้", "ปานกลาง", "ดี", "ดีมาก"),
    ("Strongly disagree", "Disagree", "Neutral", "Agree", "Strongly agree"),
    *(tuple(map(str, range(low, high + 1))) for high in (5, 10) for low in (1, 0)),
)
_NOT_RATED: Final = frozenset({"ไม่ทราบ", "ไม่มีความเห็น", "ไม่ตอบ", "ไม่เคยใช้บริการ", "n/a"})
_MISSING_CODES: Final = frozenset({"9", "99"})  # what typists enter for an unanswered question
_SCORE: Final = re.compile(r"^\d ?[-=.]? ?(?=[^\d\W])|(?<=\D) ?\(\d\)$")
_SEPARATOR: Final = re.compile(r"([;,]?\n|;|,(?!\d{3}))")
_CODES: Final = re.compile(r"\d[\d\s,;.]*+$|(?:\d\d?[\s,;]+){2,}")
_OTHER: Final = re.compile(r"^(?:อื่น ?ๆ|others?(?=:|$))(?: ?\(?(?:โปรด)?ระบุ\)?)?[: ]*", re.IGNORECASE)
_FREE_TEXT: Final = re.compile(r"เสนอแนะ|เพิ่มเติม|อธิบาย|comment|suggest", re.IGNORECASE)
_NO_SCALE: Final = re.compile(r"จำนวน|กี่(?!ย|คะแนน)|หมู่ที่|^เพศ|^อายุ|^อาชีพ|how many", re.IGNORECASE)
_SMALL_FILE: Final = 30
_SHORT: Final = 40
_MAX_WRAPS: Final = 3  # line breaks within one option


def infer_question(heading: str, cells: Sequence[str]) -> tuple[QuestionKind, tuple[str, ...]]:
    """Return the likely kind and options. In a larger file, what only one person chose counts as "other"."""
    answers = Counter(filter(None, cells))
    is_small = answers.total() < _SMALL_FILE
    stray = {one for one, count in answers.items() if count == 1 and one not in _SCALES[-1]}
    on_scale = answers.keys() - (stray if _SMALL_FILE * len(stray) <= answers.total() else set())
    levels = {_plain(_SCORE.sub("", one)) for one in on_scale} - _NOT_RATED
    if set("345") <= levels - _MISSING_CODES <= set("12345"):
        levels -= _MISSING_CODES
    for scale in _SCALES if levels - {"0", "1"} and not asks_for_number(heading) else ():
        if levels <= set(map(_plain, scale)):
            return QuestionKind.RATING, scale
    counts = _count_options(answers)
    options = tuple(
        one
        for one, count in counts.most_common(MAX_OPTIONS)
        if len(one) <= MAX_LABEL and not _OTHER.match(one) and (count > 1 or (is_small and len(one) <= _SHORT))
    )
    repeated = sum(counts[one] for one in options if counts[one] > 1 and not is_no_comment(one))
    unique = sum(count for one, count in counts.items() if count == 1 or one not in options)
    if _FREE_TEXT.search(heading) or unique > repeated * (2 if is_small else 1):
        return QuestionKind.TEXT, options
    return QuestionKind.MULTIPLE if counts.total() > answers.total() else QuestionKind.SINGLE, options


def asks_for_number(heading: str) -> bool:
    """Tell whether a question's numbers are counts or codes, and so neither scores nor ticks."""
    return bool(_NO_SCALE.search(heading))


class AnswerReader:
    """Reads cells that hold the texts of options, or their numbers on the paper form."""

    def __init__(self, question: Question) -> None:
        self._kind = question.kind
        numbered = list(enumerate(question.options, 1))
        self._numbers = {_plain(text): number for number, text in numbered}
        self._uses_codes = question.has_codes
        if self._uses_codes:
            self._numbers |= {str(number): number for number, _text in numbered}
        self._longest = max((len(_SEPARATOR.split(one)) for one in question.options), default=1)

    def read(self, cell: str) -> Answer | None:
        """Return the answer in a cell. Whatever matches no option becomes "other" with its text."""
        if self._kind is not QuestionKind.MULTIPLE:
            cell = cell.replace("\n", " ")
        if self._kind is QuestionKind.TEXT or not cell:
            return Answer(text=cell) if cell and not is_no_comment(cell) else None
        if number := self._find(cell) or (self._kind is QuestionKind.RATING and self._find(_SCORE.sub("", cell))):
            return Answer((number,))
        if self._kind is not QuestionKind.MULTIPLE:
            return Answer((OTHER,), _OTHER.sub("", cell))
        if self._uses_codes and (codes := _CODES.match(cell)):
            cell = ";".join([*re.findall(r"\d+", codes[0]), cell[codes.end() :]])
        parts, chosen, rest, start = _SEPARATOR.split(cell), set(), [], 0
        longest = self._longest + 2 * min(cell.count("\n"), _MAX_WRAPS)
        while start < len(parts):  # The odd parts are separators. The longest matching option wins.
            ends = range(min(len(parts), start + longest), start, -2)
            end = next((one for one in ends if self._find("".join(parts[start:one]))), start + 1)
            if text := "".join(parts[start:end]).strip():
                chosen.add(number := self._find(text))
                rest += [text] if number == OTHER else []
            start = end + 1
        return Answer(tuple(sorted(chosen)), _OTHER.sub("", ", ".join(rest))) if chosen else None

    def _find(self, text: str) -> int:
        return self._numbers.get(_plain(text)) or self._numbers.get(_plain(unnumbered(text.strip())), OTHER)


@lru_cache(maxsize=1_024)
def _plain(text: str) -> str:
    return canonical(text).casefold().replace(" ", "")


def _count_options(answers: Counter[str]) -> Counter[str]:
    has_semicolons = 10 * sum(count for cell, count in answers.items() if re.search(r";(?!\s)", cell)) > answers.total()
    separator = r"[;,]?\n|" + (";" if has_semicolons else r";(?! )|, |,(?=[ก-ไ])")
    split = {cell: [one.strip() for one in re.split(separator, cell) if one.strip()] for cell in answers}
    joined = _inseparable(list(split.values()))
    unwrapped = {_plain(one) for parts in split.values() for one in parts}
    counts, spellings = Counter[str](), dict[str, str]()
    for cell, parts in split.items():
        options, lines = parts[:1], (re.split(separator, line) for line in cell.splitlines())
        breaks = {(above[-1].strip(), below[0].strip()) for above, below in pairwise(lines)}
        for pair in pairwise(parts):
            if is_break := pair in breaks:
                continues = pair in joined or _plain("".join(pair)) in unwrapped
            else:
                continues = pair in joined and not has_semicolons
            if len(options[-1]) <= MAX_LABEL and (continues or options[-1].count("(") > options[-1].count(")")):
                options[-1] += (" " if is_break else ", ") + pair[1]
            else:
                options.append(pair[1])
        for one in options:
            counts[spellings.setdefault(_plain(one), one)] += answers[cell]
    return counts


def _inseparable(rows: Sequence[Sequence[str]]) -> set[tuple[str, str]]:
    """Return the neighbouring fragments that never occur apart, and so belong to one option."""
    after: dict[str, set[str]] = defaultdict(set)
    before: dict[str, set[str]] = defaultdict(set)
    for row in rows:
        for first, second in pairwise(["", *row, ""]):
            after[first].add(second)
            before[second].add(first)
    endings = {end for end, starts in before.items() if all(one and after[one] == {end} for one in starts)}
    beginnings = {start for start, ends in after.items() if all(one and before[one] == {start} for one in ends)}
    return {(start, end) for start, ends in after.items() for end in ends if start in beginnings or end in endings}
