"""Decides from an imported sheet's numbers whether 2,525 has a decimal comma or a thousands separator.

The `Interpreter` records the decision, lets the user override it, and asks the user if it is uncertain.

Beside 4,25 and 1,2 it is 2.525. Without such evidence it is 2525.
"""

from __future__ import annotations

import re
from collections import Counter, defaultdict
from collections.abc import Iterable, Mapping
from dataclasses import dataclass, field
from enum import Enum, auto
from typing import Final

from saanphaen.workflows.core.typed_values.numbers import MONEY_UNIT, MULTIPLIER_WORD
from saanphaen.workflows.imports.readers.formats.formatting import STATUS_MARK
from saanphaen.workflows.imports.readers.interpretation.choices import Aspect, ChoiceOrigin, InterpretationChoice
from saanphaen.workflows.imports.readers.interpretation.interpreter import Interpreter
from saanphaen.workflows.imports.readers.sheets import CellRef, Sheet, Value, column_to_letters, format_cell_value

POINT: Final = "point"
COMMA: Final = "comma"


class _Notation(Enum):
    """The evidence that a number's notation gives about the decimal mark."""

    PROVES_COMMA = auto()  # 0,525 and 1.250,50
    SUGGESTS_COMMA = auto()  # 4,25, which can also be a typing error
    POINT = auto()  # 4.25 and 1,250,000
    SUGGESTS_POINT = auto()  # 250,000, and a number that is not stored as text
    UNCLEAR_COMMA = auto()  # 2,525
    UNCLEAR_POINT = auto()  # 2.525


# Each group names what a number reveals about the decimal mark. In the order of the groups, examples are `0,5`,
# `2,000`, `2,525`, `2.525`, `12,5` and `12.5`.
_NOTATION_PATTERN: Final = re.compile(
    r"(?P<PROVES_COMMA>[0๐],\d+|\d{1,3}(?:[.\s]\d{3})+,\d\d?)"
    r"|(?P<SUGGESTS_POINT>\d{1,3},[0๐]{3})"
    r"|(?P<UNCLEAR_COMMA>\d{1,3},\d{3})"
    r"|(?P<UNCLEAR_POINT>(?![0๐])\d{1,3}\.\d{3})"
    r"|(?P<SUGGESTS_COMMA>\d+,\d+|\d{1,3}(?:[.\s]\d{3})+,\d+|\d{1,3}(?:\.\d{3}){2,})"
    r"|(?P<POINT>\d+\.\d+|\d{1,3}(?:[,\s]\d{3})+\.\d+|\d{1,3}(?:,\d{3}){2,})"
)
_NUMBER: Final = re.compile(
    r"\s*+[-−+(฿]? ?(?P<digits>\d++(?>(?:[.,\s]\d++(?!/))*))(?P<dash>[.,]-)?"
    rf"\s*+(?:[%)]|{STATUS_MARK}|{MONEY_UNIT}|{MULTIPLIER_WORD}*)\s*"
)
_POSSIBLE_COMMA: Final = re.compile(r",(?<=\d,)(?:(?<=\D[0๐],)|(?!\d{3}(?!\d)))\d|\.\d{3}[.,]\d")
_YEARS: Final = re.compile(r"2[05]\d\d(?:,(?:2[05]\d\d))*")
_REFERENCES: Final = re.compile(r"[1-9]\d?(?:[.,][1-9]\d?)*")
_FIGURE_HEADING: Final = re.compile(
    r"2[05]\d\d|๒๕\d\d|บาท|งบ|ร้อยละ|%|ค่า|อัตรา|จำนวน|รวม|value|rate|budget", re.IGNORECASE
)
# Headings of millions or percentages, whose values are more likely 2.525 than 2525.
_SMALL_FIGURES: Final = re.compile(r"(?:งบ|วงเงิน).{0,60}ล้าน|ร้อยละ|%", re.DOTALL)
_SWAPPED: Final = str.maketrans(",.", ".,")
_MIN_EVIDENCE: Final = 2  # A single cell can be a typing error.
_UNCLEAR_PER_CLEAR: Final = 3


@dataclass(slots=True)
class _Column:
    """The numbers in one column."""

    headings: list[str] = field(default_factory=list)
    # The row, notation and match of each number that is stored as text.
    text_numbers: list[tuple[int, _Notation, re.Match[str]]] = field(default_factory=list)
    notation_counts: Counter[_Notation] = field(default_factory=Counter)
    has_figures: bool = False
    """Whether the column holds more than references, such as item 1.2 or villages 3,4."""

    @property
    def heading(self) -> str:
        return " ".join(self.headings[-3:])

    def add(self, row: int, value: Value) -> None:
        text = format_cell_value(value)
        number = _NUMBER.fullmatch(text)
        if number is None or _YEARS.fullmatch(text):
            if not self.notation_counts:
                self.headings.append(text)
        elif not isinstance(value, str):
            self.notation_counts[_Notation.SUGGESTS_POINT] += 1
        elif match := _NOTATION_PATTERN.fullmatch(number["digits"]):
            notation = _Notation[str(match.lastgroup)]
            self.notation_counts[notation] += 1
            self.text_numbers.append((row, notation, number))
            self.has_figures = self.has_figures or not _REFERENCES.fullmatch(text.strip())


def with_decimal_points(sheet: Sheet, all_text: str, interpreter: Interpreter) -> dict[tuple[int, int], Value]:
    """Return the cells that use a decimal comma, rewritten with a decimal point, by row and column."""
    is_chosen = any(key.startswith(Aspect.DECIMAL_MARK) for key in interpreter.user_choices)
    if not (is_chosen or sheet.delimiter == ";" or _POSSIBLE_COMMA.search(all_text)):
        return {}
    columns = _figure_columns(sheet)
    return {
        (row, position): _swap_separators(number)
        for position, mark in _decide_marks(sheet, columns, interpreter).items()
        if mark == COMMA
        for row, notation, number in columns[position].text_numbers
        if notation is not _Notation.POINT
    }


def _figure_columns(sheet: Sheet) -> dict[int, _Column]:
    columns: dict[int, _Column] = defaultdict(_Column)
    for row in sheet.rows:
        for position, value in enumerate(row.values):
            if value is not None and position not in sheet.hidden_columns:
                columns[position].add(row.number, value)
    return {
        position: column
        for position, column in sorted(columns.items())
        if column.text_numbers and (column.has_figures or _FIGURE_HEADING.search(column.heading))
    }


def _decide_marks(sheet: Sheet, columns: Mapping[int, _Column], interpreter: Interpreter) -> dict[int, str]:
    """Return each column's decimal mark. One mark applies to the whole sheet unless columns conflict."""
    column_marks = {position: _mark_of_column(column.notation_counts) for position, column in columns.items()}
    is_mixed = {POINT, COMMA} <= set(column_marks.values())
    if is_mixed or any(key.startswith(f"{Aspect.DECIMAL_MARK}:") for key in interpreter.user_choices):
        marks = {}
        for position, column in columns.items():
            mark, is_sure = _likely_mark(column.notation_counts if is_mixed else _sum_notation_counts(columns.values()))
            is_sure = is_sure and not (
                is_mixed and column_marks[position] is None and _count_unclear(column.notation_counts)
            )
            marks[position] = _resolve_mark(
                sheet, {position: column}, column_to_letters(position), (mark, is_sure), interpreter
            )
        return marks
    if not columns:
        return {}
    notation_counts = _sum_notation_counts(columns.values())
    verdict = _likely_mark(notation_counts)
    # Programs separate by semicolons where the comma is the decimal mark.
    has_no_evidence = notation_counts[_Notation.UNCLEAR_COMMA] and not (
        _count_decimal_commas(notation_counts) or notation_counts[_Notation.POINT]
    )
    if (
        has_no_evidence
        and sheet.delimiter == ";"
        and any(_SMALL_FIGURES.search(column.heading) for column in columns.values())
    ):
        verdict = COMMA, False
    return dict.fromkeys(columns, _resolve_mark(sheet, columns, "", verdict, interpreter))


def _sum_notation_counts(columns: Iterable[_Column]) -> Counter[_Notation]:
    return sum((column.notation_counts for column in columns), Counter())


def _count_decimal_commas(notation_counts: Counter[_Notation]) -> int:
    return notation_counts[_Notation.PROVES_COMMA] + notation_counts[_Notation.SUGGESTS_COMMA]


def _count_unclear(notation_counts: Counter[_Notation]) -> int:
    return notation_counts[_Notation.UNCLEAR_COMMA] + notation_counts[_Notation.UNCLEAR_POINT]


def _mark_of_column(notation_counts: Counter[_Notation]) -> str | None:
    """Return the mark that a column shows without help from other columns."""
    mark, is_sure = _likely_mark(notation_counts)
    evidence = (
        notation_counts[_Notation.POINT]
        if mark == POINT
        else notation_counts[_Notation.PROVES_COMMA] or _count_decimal_commas(notation_counts) >= _MIN_EVIDENCE
    )
    return mark if is_sure and evidence else None


def _likely_mark(notation_counts: Counter[_Notation]) -> tuple[str, bool]:
    """Return the more likely mark, and whether it is certain enough not to ask."""
    commas = _count_decimal_commas(notation_counts)
    points = notation_counts[_Notation.POINT] + notation_counts[_Notation.SUGGESTS_POINT]
    if notation_counts[_Notation.PROVES_COMMA] and not notation_counts[_Notation.POINT]:
        return COMMA, points <= _MIN_EVIDENCE * commas
    if points >= _MIN_EVIDENCE * commas:  # The few cells with a comma are reported as unreadable.
        return POINT, True
    if commas <= points or commas * _UNCLEAR_PER_CLEAR < notation_counts[_Notation.UNCLEAR_COMMA]:
        return POINT, not _count_unclear(notation_counts)
    if points:
        return COMMA, not (_count_unclear(notation_counts) or notation_counts[_Notation.SUGGESTS_POINT])
    return COMMA, commas >= _MIN_EVIDENCE or not _count_unclear(notation_counts)


def _resolve_mark(
    sheet: Sheet, columns: Mapping[int, _Column], subject: str, verdict: tuple[str, bool], interpreter: Interpreter
) -> str:
    """Propose a decimal mark with an example cell, ask if it is uncertain, and return the mark to use."""
    mark, is_sure = verdict
    evidence = (_Notation.POINT,) if mark == POINT else (_Notation.PROVES_COMMA, _Notation.SUGGESTS_COMMA)
    example_forms = (
        evidence if is_sure else (_Notation.UNCLEAR_COMMA, _Notation.UNCLEAR_POINT, _Notation.SUGGESTS_POINT)
    )
    _, row, position, text = min(
        (notation not in example_forms, row, position, number.string)
        for position, column in columns.items()
        for row, notation, number in column.text_numbers
    )
    proposal = InterpretationChoice(
        aspect=Aspect.DECIMAL_MARK,
        value=mark,
        sheet=sheet.name,
        subject=subject,
        origin=ChoiceOrigin.FILE if is_sure else ChoiceOrigin.ASSUMED,
        source=CellRef(sheet.name, row, position),
        options=(POINT, COMMA),
    )
    choice = interpreter.decide(proposal) if is_sure else interpreter.ask(proposal, "decimal_mark", text=text.strip())
    return choice.value


def _swap_separators(number: re.Match[str]) -> str:
    text = number.string
    end = max(number.end("digits"), number.end("dash"))
    return text[: number.start("digits")] + number["digits"].translate(_SWAPPED) + text[end:]
