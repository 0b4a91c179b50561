"""Reads comparisons of numbers or dates as people type them in Thai or English.

Examples are `=< 1,000,000`, `more than 1 million`, `30 วันขึ้นไป` (30 days or more), `ตั้งแต่ 5 ถึง 10` (from 5 to 10) and
`เกิน 5 แต่ไม่เกิน 10` (over 5 but at most 10). A text that could mean two things is refused.
"""

from __future__ import annotations

import datetime as dt
import re
from collections.abc import Callable, Iterator, Sequence
from dataclasses import dataclass
from decimal import Decimal
from typing import Final, NamedTuple

CellValue = Decimal | dt.date
ValueReader = Callable[[str], CellValue | None]


class Bound(NamedTuple):
    """A comparison with one value. The operator is `=`, `<`, `<=`, `>` or `>=`."""

    operator: str
    value: CellValue


Alternative = tuple[Bound, ...]
"""A single comparison, or a lower and an upper bound."""


@dataclass(frozen=True, slots=True)
class Comparison:
    """Holds for a value that meets any of the alternatives or, if it is negated, none of them."""

    alternatives: tuple[Alternative, ...]
    is_negated: bool = False


class _Token(NamedTuple):
    # P is an operator before its value and S one after it. V is a value, B "between", T "to", A "and" and O "or".
    role: str
    text: str = ""


_PREFIXES: Final = {
    ">": ">|more than|greater than|higher than|larger than|later than|over|above|exceeds|exceeding|after"
    "|เกิน|เกินกว่า|มากกว่า|สูงกว่า|หลัง|หลังจาก",
    ">=": ">=|> =|=>|≥|⩾|≧|at least|no less than|not less than|not under|not below|not before|on or after|from|since"
    "|minimum|min|more than or equal to|greater than or equal to|equal to or more than|equal to or greater than"
    "|ตั้งแต่|นับแต่|จาก|อย่างน้อย|อย่างต่ำ|ขั้นต่ำ|ไม่น้อยกว่า|ไม่ต่ำกว่า|ไม่ก่อน|มากกว่าหรือเท่ากับ|สูงกว่าหรือเท่ากับ|เท่ากับหรือมากกว่า",
    "<": "<|less than|fewer than|lower than|smaller than|earlier than|under|below|before|น้อยกว่า|ต่ำกว่า|ไม่ถึง|ก่อน",
    "<=": "<=|< =|=<|≤|⩽|≦|at most|no more than|not more than|not greater than|not over|not above|not exceeding"
    "|not after|no later than|not later than|on or before|within|maximum|max|less than or equal to"
    "|equal to or less than"
    "|ไม่เกิน|ไม่เกินกว่า|ไม่มากกว่า|ไม่สูงกว่า|อย่างมาก|สูงสุด|ภายใน|น้อยกว่าหรือเท่ากับ|ต่ำกว่าหรือเท่ากับ|เท่ากับหรือน้อยกว่า",
    "=": "=|==|equals|equal to|exactly|เท่ากับ",
}
_SUFFIXES: Final = {
    ">=": "+|or more|or over|or above|or higher|or greater|or later|and over|and above|and up|and later|onwards"
    "|ขึ้นไป|เป็นต้นไป|หรือมากกว่า|หรือสูงกว่า",
    "<=": "or less|or fewer|or under|or below|or lower|or earlier|and under|and below|and earlier"
    "|ลงมา|ลงไป|หรือน้อยกว่า|หรือต่ำกว่า",
}
_CONNECTIVES: Final = {
    "B": "between|ระหว่าง",
    "T": "..|~|to|up to|up to and including|through|until|ถึง|จนถึง",
    "A": "&|and|but|แต่|และ|กับ",
    "O": ";|or|หรือ",
}
_TOKENS: Final = {
    **{phrase: _Token("P", operator) for operator, phrases in _PREFIXES.items() for phrase in phrases.split("|")},
    **{phrase: _Token("S", operator) for operator, phrases in _SUFFIXES.items() for phrase in phrases.split("|")},
    **{phrase: _Token(role) for role, phrases in _CONNECTIVES.items() for phrase in phrases.split("|")},
    ",": _Token("O"),
}
# A suffix ends its comparison, unlike the "or more" in `under 5 or more than 10`.
_END_OF_BOUND: Final = r"(?= ?(?:$|[,;&]|or (?!equal)|and |but |หรือ(?!เท่ากับ)|แต่|และ|ถึง|จนถึง|ไม่))"
# A comma separates alternatives, except within `1,250` and `October 1, 2027`.
_SEPARATING_COMMA: Final = r",(?=[^\d ]| (?!(?:20|25)\d\d(?![\d-]))|$)|(?<![a-z] \d)(?<![a-z] \d\d),(?= )"


def _phrase_pattern(phrase: str) -> str:
    pattern = rf"(?<![a-z]){phrase}(?![a-z])" if phrase.isascii() and phrase[0].isalpha() else re.escape(phrase)
    return pattern + _END_OF_BOUND if _TOKENS[phrase].role == "S" else pattern


_PHRASES: Final = sorted(_TOKENS.keys() - {","}, key=len, reverse=True)
_KEYWORD: Final = re.compile(f"({'|'.join(map(_phrase_pattern, _PHRASES))}|{_SEPARATING_COMMA})")
NEGATION: Final = re.compile(
    r"(?:≠|!=|<>|=/=|(?:is )?not(?: equal to)?\b|(?:anything )?except\b|other than\b|ไม่เท่ากับ|ไม่ใช่|ยกเว้น) ?(.+)",
    re.IGNORECASE,
)
"""Matches `≠ 5` or `ไม่ใช่ 5`. The group is what follows the negation."""
# Words that add nothing: `is at least 5`, `x > 5` and `ก่อนวันที่ 1/10/2570`.
_FILLER: Final = re.compile(r"\bis |(?<![a-z])[x?] ?(?=[<>=≤≥])|วันที่ ?(?=\d)")
_CHAINED: Final = re.compile(r"(.+?) ?(<=?|≤) ?[x?] ?((?:<=?|≤).+)")  # as in `5 < x <= 10`
# A range in FEEL, such as `(5..10]`.
_INTERVAL: Final = re.compile(r"([\[(\]]) ?([^\[\]]+?) ?\.\. ?((?:date\([^)]*\)|[^()\[\]])+?) ?([\])\[])")
_TWO_BOUNDS: Final = re.compile(r"(B?)(P?VS?)(A?T?)(P?VS?)")
_DASH: Final = re.compile(r"[-–—]")
_SHORT_NUMBERS: Final = re.compile(r"\d\d?(?:,\d\d?)+")  # as in `1,2,3`
_FIGURE_AND_UNIT: Final = re.compile(r"([\d,.]+)( ?[^\d,.-]+)")  # as in `10 ล้านบาท`
_LOST_DIGIT_GROUP: Final = re.compile(r", 0\d\d(?!\d)")  # as in `500, 000`
_MAX_ALTERNATIVE_LENGTH: Final = 200


def read_comparison(text: str, read_value: ValueReader) -> Comparison | None:
    """Return what a text in lower case with single spaces and ASCII digits means, or None if that is unclear."""
    if alternatives := _read_alternatives(text, read_value):
        return Comparison(alternatives)
    negation = NEGATION.fullmatch(text)
    if negation is None:
        return None
    is_feel = text.startswith("not(") and text.endswith(")")
    alternatives = _read_alternatives(negation[1][1:-1] if is_feel else negation[1], read_value)
    # In `not under 5 or over 10`, the negation may or may not reach the second comparison.
    has_open_end = any(len(bounds) == 1 and bounds[0].operator != "=" for bounds in alternatives)
    is_unclear = len(alternatives) > 1 and has_open_end and not is_feel
    return Comparison(alternatives, is_negated=True) if alternatives and not is_unclear else None


def _read_alternatives(text: str, read_value: ValueReader) -> tuple[Alternative, ...]:
    if _LOST_DIGIT_GROUP.search(text):
        return ()
    groups: list[list[_Token]] = [[]]
    for position, part in enumerate(_KEYWORD.split(_without_notations(text))):
        token = _TOKENS[part] if position % 2 else _Token("V", part.strip())
        if token.role == "O":
            groups.append([])
        elif token.role != "V" or token.text:
            groups[-1].append(token)
    alternatives = [_read_alternative(tokens, read_value) for tokens in groups if tokens]
    return tuple(alternatives) if all(alternatives) else ()


def _without_notations(text: str) -> str:
    """Rewrite the notations of mathematics and FEEL as phrases."""
    if _SHORT_NUMBERS.fullmatch(text):
        return text.replace(",", ";")
    if chained := _CHAINED.fullmatch(text):
        return f"{'>' if chained[2] == '<' else '>='} {chained[1]} and {chained[3]}"

    def as_phrase(span: re.Match[str]) -> str:
        return f"{'>=' if span[1] == '[' else '>'} {span[2]} and {'<=' if span[4] == ']' else '<'} {span[3]}"

    return _FILLER.sub("", _INTERVAL.sub(as_phrase, text))


def _read_alternative(tokens: Sequence[_Token], read_value: ValueReader) -> Alternative:
    if sum(len(token.text) for token in tokens) > _MAX_ALTERNATIVE_LENGTH:
        return ()
    alone = [_Token("P", "<=") if token.role == "T" else token for token in tokens]  # as in `up to 5`
    if re.fullmatch("P?VS?", _roles(alone)) and (bound := _read_bound(alone, "=", read_value)):
        return (bound,)
    ranges = (_read_range(variant, read_value) for variant in (tokens, *_split_at_dashes(tokens)))
    return next(filter(None, ranges), ())


def _split_at_dashes(tokens: Sequence[_Token]) -> Iterator[list[_Token]]:
    """Yield the ways to read one dash as "to". The other dashes may be minus signs or parts of dates."""
    for position, token in enumerate(tokens):
        for dash in _DASH.finditer(token.text):
            left, right = token.text[: dash.start()].strip(), token.text[dash.end() :].strip()
            parts = [_Token("V", left), _Token("T"), *([_Token("V", right)] if right else [])]
            yield [*tokens[:position], *parts, *tokens[position + 1 :]]


def _read_range(tokens: Sequence[_Token], read_value: ValueReader) -> Alternative:
    shape = _TWO_BOUNDS.fullmatch(_roles(tokens))
    if shape is None:
        return ()
    first, second = (tokens[slice(*shape.span(group))] for group in (2, 4))
    has_upper_end = "T" in shape[3] or bool(shape[1] and shape[3])  # Without "between", `5 and 10` is no range.
    bounds = (
        _read_bound(_with_shared_unit(first, second, read_value), ">=", read_value),
        _read_bound(second, "<=" if has_upper_end else "=", read_value),
    )
    low = next((bound for bound in bounds if bound and bound.operator.startswith(">")), None)
    high = next((bound for bound in bounds if bound and bound.operator.startswith("<")), None)
    if low is None or high is None:
        return ()
    is_closed = (low.operator, high.operator) == (">=", "<=")
    return (low, high) if _is_less(low.value, high.value) or (is_closed and low.value == high.value) else ()


def _with_shared_unit(first: Sequence[_Token], second: Sequence[_Token], read_value: ValueReader) -> list[_Token]:
    """Apply the unit in `50–100 million` to both ends, unless the first figure is larger, as in `500,000–2 million`."""
    start, end = _value_text(first), _FIGURE_AND_UNIT.fullmatch(_value_text(second))
    figures = (read_value(start), read_value(end[1])) if end and re.fullmatch(r"[\d,.]+", start) else (None, None)
    if end is None or figures[0] is None or figures[1] is None or _is_less(figures[1], figures[0]):
        return list(first)
    return [_Token("V", start + end[2]) if token.role == "V" else token for token in first]


def _read_bound(tokens: Sequence[_Token], default_operator: str, read_value: ValueReader) -> Bound | None:
    operators = [token.text for token in tokens if token.role != "V"]
    inequalities = [operator for operator in operators if operator != "="]
    value = read_value(_value_text(tokens))
    if value is None or len({operator[0] for operator in inequalities}) > 1:  # as in `at most 5 or more`
        return None
    return Bound((*inequalities, *operators, default_operator)[0], value)


def _is_less(left: CellValue, right: CellValue) -> bool:
    if isinstance(left, Decimal):
        return isinstance(right, Decimal) and left < right
    return isinstance(right, dt.date) and left < right


def _value_text(tokens: Sequence[_Token]) -> str:
    return next(token.text for token in tokens if token.role == "V")


def _roles(tokens: Sequence[_Token]) -> str:
    return "".join(token.role for token in tokens)
