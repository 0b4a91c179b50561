"""Matches the columns of a file with a survey's questions, and turns its rows into replies.

A question can be inferred from its answers, and answers are read by the question's options. Google Forms joins ticked
options with ";" and Google Sheets with ", ". Neither escapes a comma inside an option. In a typed cell, a line break
can separate two options or wrap one.
"""

from __future__ import annotations

import re
from collections import Counter, defaultdict
from collections.abc import Callable, Iterable, Sequence
from dataclasses import dataclass, field, replace
from functools import lru_cache
from itertools import compress, pairwise
from typing import Final

from saanphaen.workflows.core.places.area_names import DISTRICT as DISTRICT_DIGITS
from saanphaen.workflows.core.thai import comparison_key, shortened, to_arabic_digits
from saanphaen.workflows.imports.readers.kinds.participation.opinions.ratings import is_no_comment
from saanphaen.workflows.imports.readers.kinds.participation.opinions.vocabulary import SECTORS
from saanphaen.workflows.imports.readers.kinds.participation.survey_replies.layout import (
    SUMMARY,
    TICK_OPTIONS,
    TICKED,
    ReplyColumn,
    tick_answers,
)
from saanphaen.workflows.imports.readers.kinds.participation.survey_replies.reader import ReplyFile, unnumbered
from saanphaen.workflows.imports.readers.tables import plain_heading
from saanphaen.workflows.imports.readers.values.areas import AreaLookup
from saanphaen.workflows.participation.surveys.errors import ColumnRepeated
from saanphaen.workflows.participation.surveys.queries import districts_of, provinces_in
from saanphaen.workflows.participation.surveys.questions import (
    MAX_LABEL_LENGTH,
    MAX_OPTIONS,
    OTHER,
    Answer,
    QuestionKind,
    SurveyQuestion,
)
from saanphaen.workflows.participation.surveys.replies import NewReply
from saanphaen.workflows.participation.surveys.scales import (
    FIVE_LEVELS,
    SCALES,
    level_name,
    rated_levels,
    scale_of,
    without_number,
)
from saanphaen.workflows.plans.states import Sector

_SEPARATOR: Final = re.compile(r"([;,]?\n|;|,(?!\d{3}))")
# Option numbers as typed from a paper form, such as "1, 3 5".
_CODES: Final = re.compile(r"\d[\d\s,;.]*+$|(?:\d\d?[\s,;]+){2,}")
_OTHER: Final = re.compile(r"^(?:อื่น ?ๆ|others?(?=:|$))(?: ?\(?(?:โปรด)?ระบุ\)?)?[: ]*", re.IGNORECASE)
_FREE_TEXT: Final = re.compile(r"เสนอแนะ|เพิ่มเติม|อธิบาย|comment|suggest", re.IGNORECASE)
_ASKS_FOR_NUMBER: Final = re.compile(r"จำนวน|กี่(?!ย|คะแนน)|หมู่ที่|^เพศ|^อายุ|^อาชีพ|how many", re.IGNORECASE)
_SMALL_FILE_ANSWERS: Final = 30
_SHORT_OPTION_LENGTH: Final = 40
_MAX_WRAPS: Final = 3  # line breaks within one option

DISTRICT: Final = "district"
SECTOR: Final = "sector"
UNDECIDED: Final = "undecided"
"""The target of a column that may be either a new question or a reworded one. The user must choose."""
SECTOR_ORDER: Final = tuple(sector.value for sector in reversed(Sector))
"""The order of the sectors on the forms, which gives them their numbers on paper."""
# A group column holds the respondent's district or sector, by which results are broken down.
_GROUP_HEADINGS: Final = {DISTRICT: "อำเภอ|district", SECTOR: "ภาคส่วน|sector"}
_HINTS: Final = {DISTRICT: "พื้นที่|อาศัย|ภูมิลำเนา", SECTOR: "ในฐานะ|สถานะ|ประเภท|กลุ่มผู้|สังกัด"}
_KINDS: Final = frozenset(kind.value for kind in QuestionKind)


def infer_question(heading: str, cells: Sequence[str]) -> tuple[QuestionKind, tuple[str, ...]]:
    """Return a question's likely kind and options. In a larger file, an answer given once counts as "other"."""
    answers = Counter(filter(None, cells))
    is_small = answers.total() < _SMALL_FILE_ANSWERS
    # Up to one answer in 30 may be off the scale without stopping the column from being a rating.
    stray = {answer for answer, count in answers.items() if count == 1 and answer not in SCALES[-1]}
    on_scale = answers.keys() - (stray if _SMALL_FILE_ANSWERS * len(stray) <= answers.total() else set())
    levels = rated_levels(set(map(level_name, on_scale)))
    if levels - {"0", "1"} and not asks_for_number(heading) and (scale := scale_of(levels)):
        return QuestionKind.RATING, scale
    counts = _count_options(answers)
    options = tuple(
        option
        for option, count in counts.most_common(MAX_OPTIONS)
        if len(option) <= MAX_LABEL_LENGTH
        and not _OTHER.match(option)
        and (count > 1 or (is_small and len(option) <= _SHORT_OPTION_LENGTH))
    )
    repeated = sum(counts[option] for option in options if counts[option] > 1 and not is_no_comment(option))
    unique = sum(count for option, count in counts.items() if count == 1 or option not in options)
    if _FREE_TEXT.search(heading) or unique > repeated * (2 if is_small else 1):
        return QuestionKind.TEXT, options
    return QuestionKind.MULTIPLE if counts.total() > answers.total() else QuestionKind.SINGLE, options


def asks_for_number(heading: str) -> bool:
    """Return whether a question's numbers are counts or codes, and so neither scores nor ticks."""
    return bool(_ASKS_FOR_NUMBER.search(heading))


class AnswerReader:
    """Reads cells that hold the texts of options, or their numbers on the paper form."""

    def __init__(self, question: SurveyQuestion) -> None:
        self._kind = question.kind
        numbered = list(enumerate(question.options, 1))
        self._numbers = {_normalise(text): number for number, text in numbered}
        self._uses_codes = question.has_codes
        if self._uses_codes:
            self._numbers |= {str(number): number for number, _text in numbered}
        self._max_option_parts = max((len(_SEPARATOR.split(option)) for option in question.options), default=1)

    def read(self, cell: str) -> Answer | None:
        """Return the answer in a cell. Text that matches no option becomes an "other" answer."""
        if self._kind is not QuestionKind.MULTIPLE:
            cell = cell.replace("\n", " ")
        if self._kind is QuestionKind.TEXT or not cell:
            return Answer(text=cell) if cell and not is_no_comment(cell) else None
        if number := self._option_number(cell) or (
            self._kind is QuestionKind.RATING and self._option_number(without_number(cell))
        ):
            return Answer((number,))
        if self._kind is not QuestionKind.MULTIPLE:
            return Answer((OTHER,), _OTHER.sub("", cell))
        if self._uses_codes and (codes := _CODES.match(cell)):
            cell = ";".join([*re.findall(r"\d+", codes[0]), cell[codes.end() :]])
        parts = _SEPARATOR.split(cell)
        chosen = set()
        rest = []
        start = 0
        longest = self._max_option_parts + 2 * min(cell.count("\n"), _MAX_WRAPS)
        while start < len(parts):  # The odd parts are separators. The longest matching option wins.
            ends = range(min(len(parts), start + longest), start, -2)
            end = next((stop for stop in ends if self._option_number("".join(parts[start:stop]))), start + 1)
            if text := "".join(parts[start:end]).strip():
                number = self._option_number(text)
                chosen.add(number)
                if number == OTHER:
                    rest.append(text)
            start = end + 1
        return Answer(tuple(sorted(chosen)), _OTHER.sub("", ", ".join(rest))) if chosen else None

    def _option_number(self, text: str) -> int:
        return self._numbers.get(_normalise(text)) or self._numbers.get(_normalise(unnumbered(text.strip())), OTHER)


@lru_cache(maxsize=1_024)
def _normalise(text: str) -> str:
    return comparison_key(text)


def _count_options(answers: Counter[str]) -> Counter[str]:
    """Split the cells into options, rejoining options that contain a separator, and count each option."""
    has_semicolons = 10 * sum(count for cell, count in answers.items() if re.search(r";(?!\s)", cell)) > answers.total()
    separator = r"[;,]?\n|" + (";" if has_semicolons else r";(?! )|, |,(?=[ก-ไ])")
    split = {cell: [part.strip() for part in re.split(separator, cell) if part.strip()] for cell in answers}
    joined = _inseparable_pairs(list(split.values()))
    unwrapped = {_normalise(part) for parts in split.values() for part in parts}
    counts = Counter[str]()
    spellings = dict[str, str]()
    for cell, parts in split.items():
        options = parts[:1]
        lines = (re.split(separator, line) for line in cell.splitlines())
        breaks = {(above[-1].strip(), below[0].strip()) for above, below in pairwise(lines)}
        for pair in pairwise(parts):
            if is_break := pair in breaks:
                continues = pair in joined or _normalise("".join(pair)) in unwrapped
            else:
                continues = pair in joined and not has_semicolons
            if len(options[-1]) <= MAX_LABEL_LENGTH and (continues or options[-1].count("(") > options[-1].count(")")):
                options[-1] += (" " if is_break else ", ") + pair[1]
            else:
                options.append(pair[1])
        for option in options:
            counts[spellings.setdefault(_normalise(option), option)] += answers[cell]
    return counts


def _inseparable_pairs(rows: Sequence[Sequence[str]]) -> set[tuple[str, str]]:
    """Return the neighbouring fragments that never occur apart, and so belong to one option."""
    after: dict[str, set[str]] = defaultdict(set)
    before: dict[str, set[str]] = defaultdict(set)
    for row in rows:
        for first, second in pairwise(["", *row, ""]):
            after[first].add(second)
            before[second].add(first)
    endings = {end for end, starts in before.items() if all(start and after[start] == {end} for start in starts)}
    beginnings = {start for start, ends in after.items() if all(end and before[end] == {start} for end in ends)}
    return {(start, end) for start, ends in after.items() for end in ends if start in beginnings or end in endings}


@dataclass(frozen=True, slots=True)
class ColumnUse:
    """The way in which a column is imported."""

    target: str  # `district`, `sector`, a question's key, a new question's kind, `UNDECIDED`, or empty to skip it
    options: tuple[str, ...] = ()  # the options to add to the question


@dataclass(slots=True)
class ConvertedReplies:
    """The questionnaire after an import, the file's replies, and each column's values that matched nothing."""

    questions: list[SurveyQuestion]
    replies: list[NewReply] = field(default_factory=list)
    unmatched: list[Counter[str]] = field(default_factory=list)


def suggest_uses(file: ReplyFile, unit: str, questions: Sequence[SurveyQuestion]) -> list[ColumnUse]:
    """Return the likely use of each column: an existing question, a group of respondents, none, or a new question."""
    uses: list[ColumnUse] = []
    has_ticks = _has_ticks(file)
    has_answers = file.has_answers
    for column in file.columns:
        used_targets = {use.target for use in uses}
        free_questions = (question for question in questions if str(question.key) not in used_targets)
        free_groups = (group for group in _GROUP_HEADINGS if group not in used_targets)
        if question := _question_with_heading(column.heading, free_questions):
            new_options = _new_options(question, _with_tick_answers(question, column, has_answers))
            uses.append(ColumnUse(str(question.key), new_options))
        elif group := next((group for group in free_groups if _is_group_column(column, group, unit)), None):
            uses.append(ColumnUse(group))
        elif SUMMARY.fullmatch(_heading_key(column.heading)) and not file.has_timestamps:
            uses.append(ColumnUse(""))
        else:
            uses.append(_use_as_new_question(column, file, has_ticks=has_ticks))
    return uses


def with_reworded_questions(
    file: ReplyFile, uses: Sequence[ColumnUse], questions: Sequence[SurveyQuestion], is_imported: Sequence[bool]
) -> list[ColumnUse]:
    """Give columns whose headings were reworded in the online form to the imported questions that lack a column.

    A question that was added to the form differs from these, because it has no answers in the rows imported earlier.
    """
    reworded = [
        index
        for index, use in enumerate(uses)
        if use.target in _KINDS and any(compress(file.columns[index].cells, is_imported))
    ]
    targets = {use.target for use in uses}
    unmatched = [question for question in questions if question.heading and str(question.key) not in targets]
    result = list(uses)
    if len(reworded) == len(unmatched):
        for index, question in zip(reworded, unmatched, strict=True):
            result[index] = use_as(str(question.key), file, index, questions)
    return result


def with_undecided_columns(uses: Sequence[ColumnUse], questions: Sequence[SurveyQuestion]) -> list[ColumnUse]:
    """Leave unknown headings to the user while a question lacks a column, because one of them may reword it.

    Similar wording would prove nothing: "Satisfaction with roads" also resembles "Satisfaction with water".
    """
    lacks_column = {str(question.key) for question in questions} - {use.target for use in uses}
    return [ColumnUse(UNDECIDED) if lacks_column and use.target in _KINDS else use for use in uses]


def use_as(target: str, file: ReplyFile, index: int, questions: Sequence[SurveyQuestion]) -> ColumnUse:
    """Return a column's use for a given target, with the options that its answers add to that target."""
    column = file.columns[index]
    if question := next((question for question in questions if str(question.key) == target), None):
        return ColumnUse(target, _new_options(question, _with_tick_answers(question, column, file.has_answers)))
    if target in _KINDS:
        return replace(_use_as_new_question(column, file, has_ticks=_has_ticks(file)), target=target)
    return ColumnUse(target)


def needs_other_options(earlier: ColumnUse, chosen: ColumnUse) -> bool:
    """Return whether the user has changed a column's target, but left the options that suited the earlier one."""
    is_retargeted = chosen.target != earlier.target and not {chosen.target, earlier.target} <= _KINDS
    return is_retargeted and chosen.options == earlier.options


def _question_with_heading(heading: str, questions: Iterable[SurveyQuestion]) -> SurveyQuestion | None:
    """Return the question that a heading names. An exact match is preferred to one that is spelled differently."""
    key = _heading_key(heading)
    similar = [
        question for question in questions if key in (_heading_key(question.text), _heading_key(question.heading))
    ]
    exact = [question for question in similar if heading in (question.heading, question.text)]
    return next(iter(exact or similar), None)


def _use_as_new_question(column: ReplyColumn, file: ReplyFile, *, has_ticks: bool) -> ColumnUse:
    """Infer a question from its answers. The rows of a grid, such as `Roads [Safety]` and `Roads [Cost]`, pool them."""
    stem = column.heading.rpartition("[")[0]
    grid = [other for other in file.columns if other.heading.startswith(f"{stem}[")] if stem else [column]
    cells = [cell for other in grid for cell in other.cells]
    heading = unnumbered(column.heading)
    if has_ticks and _holds_ticks(cells) and not asks_for_number(heading):
        return ColumnUse(QuestionKind.SINGLE.value, TICK_OPTIONS)
    kind, options = infer_question(heading, cells)
    return ColumnUse(kind.value, options)


def require_distinct(uses: Sequence[ColumnUse]) -> None:
    """Raise `ColumnRepeated` if two columns have the same target."""
    targets = [use.target for use in uses if use.target not in {"", UNDECIDED, *_KINDS}]
    if len(set(targets)) < len(targets):
        raise ColumnRepeated


def convert_replies(
    file: ReplyFile, unit: str, questions: Sequence[SurveyQuestion], uses: Sequence[ColumnUse], *, first_key: int = 1
) -> ConvertedReplies:
    """Read all rows. A row without any answer is not a reply."""
    result = ConvertedReplies(list(questions))
    answers: list[dict[int, Answer]] = [{} for _key in file.keys]
    groups = {name: [""] * len(file.keys) for name in _GROUP_HEADINGS}
    has_answers = file.has_answers
    for column, use in zip(file.columns, uses, strict=True):
        unmatched = Counter[str]()
        if use.target in groups:
            groups[use.target] = codes = _group_codes(column, use.target, unit, by_number=bool(questions))
            unmatched.update(cell for cell, code in zip(column.cells, codes, strict=True) if cell and not code)
        elif question := _merge_question(result.questions, column, use, first_key):
            reader = AnswerReader(question)
            cells = _with_tick_answers(question, column, has_answers).cells
            by_cell = {cell: reader.read(cell) for cell in set(cells)}
            for row, cell in zip(answers, cells, strict=True):
                if answer := by_cell[cell]:
                    row[question.key] = answer
                    if OTHER in answer.options:
                        unmatched[answer.text or cell] += 1
        result.unmatched.append(unmatched)
    rows = zip(file.keys, answers, groups[DISTRICT], groups[SECTOR], strict=True)
    result.replies = [NewReply(*row) for row in rows if row[1]]
    return result


def _has_ticks(file: ReplyFile) -> bool:
    return any(_holds_ticks(column.cells) and not all(column.cells) for column in file.columns)


def _holds_ticks(cells: Sequence[str]) -> bool:
    return set(filter(None, cells)) <= TICKED


def _with_tick_answers(question: SurveyQuestion, column: ReplyColumn, has_answers: Sequence[bool]) -> ReplyColumn:
    """Read 1 as a tick if the question expects ticks. Elsewhere it is a score or the number of an option."""
    is_ticked = TICK_OPTIONS[0] in question.options and _holds_ticks(column.cells)
    return ReplyColumn(column.heading, tick_answers(column.cells, has_answers)) if is_ticked else column


def _merge_question(
    questions: list[SurveyQuestion], column: ReplyColumn, use: ColumnUse, first_key: int
) -> SurveyQuestion | None:
    """Add or extend the column's question in the list, and return it. A new key is at least `first_key`."""
    if use.target in _KINDS:
        kind = QuestionKind(use.target)
        key = max([first_key, *(question.key + 1 for question in questions)])
        text = shortened(unnumbered(column.heading), MAX_LABEL_LENGTH - 10)
        if any(question.text == text for question in questions):
            text += f" ({key})"
        questions.append(
            SurveyQuestion(key, text, kind, FIVE_LEVELS if kind is QuestionKind.RATING and not use.options else ())
        )
        use = replace(use, target=str(key))
    for index, question in enumerate(questions):
        if str(question.key) == use.target:
            options = () if question.kind is QuestionKind.TEXT else tuple(dict.fromkeys(question.options + use.options))
            questions[index] = replace(question.with_options(options), heading=column.heading)
            return questions[index]
    return None


def _new_options(question: SurveyQuestion, column: ReplyColumn) -> tuple[str, ...]:
    """Return the options that a longer export shows for the first time."""
    if question.has_other or question.kind in (QuestionKind.TEXT, QuestionKind.RATING):
        return ()
    reader = AnswerReader(question)
    options = (option for option in infer_question("", column.cells)[1] if not option.isdecimal())
    return tuple(option for option in options if reader.read(option) == Answer((OTHER,), option))[
        : MAX_OPTIONS - len(question.options)
    ]


def _heading_key(heading: str) -> str:
    return plain_heading(re.sub(r"\((?:เลือก|ตอบ)ได้[^()]*\)", "", unnumbered(heading))) or heading


def _is_group_column(column: ReplyColumn, group: str, unit: str) -> bool:
    """Return whether a column holds the district or the sector, as named by `group`."""
    name = _heading_key(column.heading)
    if re.fullmatch(_GROUP_HEADINGS[group], name):
        return True
    if not re.search(f"{_GROUP_HEADINGS[group]}|{_HINTS[group]}", name):
        return False
    sample = [cell for cell in column.cells if cell][:200]
    return 3 * sum(map(bool, _group_codes(ReplyColumn("", sample), group, unit))) > 2 * len(sample)


def _group_codes(column: ReplyColumn, group: str, unit: str, *, by_number: bool = False) -> list[str]:
    """Return each row's district or sector. Numbers have a meaning only on an existing survey's paper form."""
    areas = AreaLookup(unit, provinces_in(unit))

    def district(cell: str) -> str:
        return (areas.by_name(cell, (DISTRICT_DIGITS,)).area or "")[:DISTRICT_DIGITS]

    find: Callable[[str], str | None] = district if group == DISTRICT else SECTORS.best_match
    valid_codes = tuple(districts_of(unit)) if group == DISTRICT else SECTOR_ORDER
    numbered = {str(number): code for number, code in enumerate(valid_codes, 1) if by_number}
    codes = {cell: numbered.get(to_arabic_digits(cell)) or find(cell) or "" for cell in set(column.cells) if cell}
    return [codes[cell] if codes.get(cell) in valid_codes else "" for cell in column.cells]
