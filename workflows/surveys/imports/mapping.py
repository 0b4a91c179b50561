"""Matches the columns of a file with a survey's questions, and turns its rows into replies."""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Callable, Sequence
from dataclasses import dataclass, field, replace
from typing import Final

from workflows.lists.opinions.vocabulary import SECTORS
from workflows.lists.tables import plain_heading
from workflows.lists.values.areas import DISTRICT as DISTRICT_DIGITS
from workflows.lists.values.areas import Areas
from workflows.plans.states import Sector
from workflows.surveys.errors import ColumnRepeated
from workflows.surveys.imports.layout import SUMMARY, TICK_OPTIONS, TICKED, Column, tick_answers
from workflows.surveys.imports.options import AnswerReader, asks_for_number, infer_question
from workflows.surveys.imports.reading import ReplyFile, unnumbered
from workflows.surveys.queries import districts_of, provinces_in
from workflows.surveys.questions import FIVE_LEVELS, MAX_LABEL, MAX_OPTIONS, OTHER, Answer, Question, QuestionKind
from workflows.surveys.replies import NewReply
from workflows.thai import arabic, shortened

DISTRICT: Final = "district"
SECTOR: Final = "sector"
SECTOR_ORDER: Final = tuple(one.value for one in reversed(Sector))
"""The order of the sectors on the forms, which gives them their numbers on paper."""
_HEADINGS: Final = {DISTRICT: "อำเภอ|district", SECTOR: "ภาคส่วน|sector"}
_HINTS: Final = {DISTRICT: "พื้นที่|อาศัย|ภูมิลำเนา", SECTOR: "ในฐานะ|สถานะ|ประเภท|กลุ่มผู้|สังกัด"}
_KINDS: Final = frozenset(one.value for one in QuestionKind)


@dataclass(frozen=True, slots=True)
class ColumnUse:
    """How a column is imported."""

    target: str  # `district`, `sector`, a question's key, the kind of a new question, or empty to skip it
    options: tuple[str, ...] = ()  # those to add to the question


@dataclass(slots=True)
class Converted:
    """The questionnaire after an import, the file's replies, and each column's values that matched nothing."""

    questions: list[Question]
    replies: list[NewReply] = field(default_factory=list)
    unmatched: list[Counter[str]] = field(default_factory=list)


def suggest_uses(file: ReplyFile, unit: str, questions: Sequence[Question]) -> list[ColumnUse]:
    """Return the likely use of each column."""
    uses: list[ColumnUse] = []
    has_ticks = any(_holds_ticks(one.cells) and not all(one.cells) for one in file.columns)
    has_answers = _has_answers(file)
    for column in file.columns:
        taken, name = {one.target for one in uses}, _name(column.heading)
        same = [one for one in questions if str(one.key) not in taken and name in (_name(one.text), _name(one.heading))]
        if same:
            exact = next((one for one in same if column.heading in (one.heading, one.text)), same[0])
            uses.append(ColumnUse(str(exact.key), _new_options(exact, _for_question(exact, column, has_answers))))
        elif group := next((one for one in _HEADINGS if one not in taken and _holds(column, one, unit)), None):
            uses.append(ColumnUse(group))
        elif SUMMARY.fullmatch(name) and not file.has_timestamps:
            uses.append(ColumnUse(""))
        else:
            stem = column.heading.rpartition("[")[0]  # The rows of a grid share their options.
            grid = [one for one in file.columns if one is column or (stem and one.heading.startswith(f"{stem}["))]
            heading, cells = unnumbered(column.heading), [cell for one in grid for cell in one.cells]
            if has_ticks and _holds_ticks(cells) and not asks_for_number(heading):
                kind, options = QuestionKind.SINGLE, TICK_OPTIONS
            else:
                kind, options = infer_question(heading, cells)
            uses.append(ColumnUse(kind.value, options))
    return uses


def require_distinct(uses: Sequence[ColumnUse]) -> None:
    """Raise `ColumnRepeated` if two columns have the same target."""
    targets = [one.target for one in uses if one.target and one.target not in _KINDS]
    if len(set(targets)) < len(targets):
        raise ColumnRepeated


def convert(file: ReplyFile, unit: str, questions: Sequence[Question], uses: Sequence[ColumnUse]) -> Converted:
    """Read all rows. A row without any answer is not a reply."""
    result = Converted(list(questions))
    answers: list[dict[int, Answer]] = [{} for _key in file.keys]
    groups = {name: [""] * len(file.keys) for name in _HEADINGS}
    has_answers = _has_answers(file)
    for column, use in zip(file.columns, uses, strict=True):
        unmatched = Counter[str]()
        if use.target in groups:
            groups[use.target] = codes = _codes(column, use.target, unit, by_number=bool(questions))
            unmatched.update(cell for cell, code in zip(column.cells, codes, strict=True) if cell and not code)
        elif question := _merge_question(result.questions, column, use):
            reader, cells = AnswerReader(question), _for_question(question, column, has_answers).cells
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


def _has_answers(file: ReplyFile) -> list[bool]:
    return [any(row) for row in zip(*(one.cells for one in file.columns), strict=True)]


def _holds_ticks(cells: Sequence[str]) -> bool:
    return set(filter(None, cells)) <= TICKED


def _for_question(question: Question, column: Column, has_answers: Sequence[bool]) -> Column:
    """Read 1 as a tick if the question expects ticks. Elsewhere it is a score or the number of an option."""
    is_ticked = TICK_OPTIONS[0] in question.options and _holds_ticks(column.cells)
    return Column(column.heading, tick_answers(column.cells, has_answers)) if is_ticked else column


def _merge_question(questions: list[Question], column: Column, use: ColumnUse) -> Question | None:
    """Add or extend the column's question in the list, and return it."""
    if use.target in _KINDS:
        kind, key = QuestionKind(use.target), max((one.key for one in questions), default=0) + 1
        text = shortened(unnumbered(column.heading), MAX_LABEL - 10)
        text += f" ({key})" if any(one.text == text for one in questions) else ""
        questions.append(
            Question(key, text, kind, FIVE_LEVELS if kind is QuestionKind.RATING and not use.options else ())
        )
        use = replace(use, target=str(key))
    for index, one in enumerate(questions):
        if str(one.key) == use.target:
            options = () if one.kind is QuestionKind.TEXT else tuple(dict.fromkeys(one.options + use.options))
            questions[index] = replace(one, options=options, heading=column.heading)
            return questions[index]
    return None


def _new_options(question: Question, column: Column) -> tuple[str, ...]:
    """Return the options that a longer export shows for the first time."""
    if question.has_other or question.kind in (QuestionKind.TEXT, QuestionKind.RATING):
        return ()
    reader = AnswerReader(question)
    found = (one for one in infer_question("", column.cells)[1] if not one.isdecimal())
    return tuple(one for one in found if reader.read(one) == Answer((OTHER,), one))[
        : MAX_OPTIONS - len(question.options)
    ]


def _name(heading: str) -> str:
    return plain_heading(re.sub(r"\((?:เลือก|ตอบ)ได้[^()]*\)", "", unnumbered(heading))) or heading


def _holds(column: Column, group: str, unit: str) -> bool:
    name = _name(column.heading)
    if re.fullmatch(_HEADINGS[group], name):
        return True
    if not re.search(f"{_HEADINGS[group]}|{_HINTS[group]}", name):
        return False
    sample = [cell for cell in column.cells if cell][:200]
    return 3 * sum(map(bool, _codes(Column("", sample), group, unit))) > 2 * len(sample)


def _codes(column: Column, group: str, unit: str, *, by_number: bool = False) -> list[str]:
    """Return each row's district or sector. Numbers have a meaning only on an existing survey's paper form."""
    areas = Areas(unit, provinces_in(unit))

    def district(cell: str) -> str:
        return (areas.by_name(cell, (DISTRICT_DIGITS,)).area or "")[:DISTRICT_DIGITS]

    find: Callable[[str], str | None] = district if group == DISTRICT else SECTORS.meant
    known = tuple(districts_of(unit)) if group == DISTRICT else SECTOR_ORDER
    numbered = {str(number): code for number, code in enumerate(known, 1) if by_number}
    codes = {cell: numbered.get(arabic(cell)) or find(cell) or "" for cell in set(column.cells) if cell}
    return [codes[cell] if codes.get(cell) in known else "" for cell in column.cells]
