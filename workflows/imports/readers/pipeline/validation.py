"""Validates a user's choices on how to read an imported file, and normalises them for the readers.

A choice's key has the form `aspect[:subject][@sheet]`, such as `column:C`. `Aspect` explains the values.
"""

from __future__ import annotations

import re
from collections.abc import Mapping, Sequence
from typing import Final

from saanphaen.workflows.core.errors import N_, DomainError
from saanphaen.workflows.core.places.area_names import thai_area_name
from saanphaen.workflows.core.places.province_table import NATION, province_rows, region_code
from saanphaen.workflows.core.thai import canonical, tidy
from saanphaen.workflows.imports.readers.interpretation.choices import (
    CONTINUED_ROW,
    SUBTOTAL_ANSWERS,
    Aspect,
    Choices,
    choice_key,
    split_key,
)
from saanphaen.workflows.imports.readers.interpretation.model import RowRole
from saanphaen.workflows.imports.readers.owners.names import owner_key
from saanphaen.workflows.imports.readers.sheets import MAX_COLUMNS, CellRange, OpenedFile, column_to_letters
from saanphaen.workflows.imports.readers.tables import YEAR_FIELD_PREFIX
from saanphaen.workflows.imports.readers.values.areas import province_code
from saanphaen.workflows.imports.readers.values.scales import MONEY_UNITS
from saanphaen.workflows.imports.readers.values.years import read_year

NONE: Final = "none"
_OWN_RECORD: Final = "record"  # Unlike the role `data`, it never continues the project above.
ALLOWED_VALUES: Final[Mapping[Aspect, Sequence[str]]] = {
    Aspect.SHEET: ("read", "skip"),
    Aspect.LAYOUT: ("flat", "printed"),
    Aspect.ROW: (_OWN_RECORD, CONTINUED_ROW, *RowRole),
    Aspect.OTHER_TABLE: ("skip", "read"),
    Aspect.SUBTOTALS: SUBTOTAL_ANSWERS,
    Aspect.RECORD_START: ("row", "number", "amount"),
    Aspect.MONEY_UNIT: tuple(MONEY_UNITS),
    Aspect.MONEY_COLUMNS: ("first", "last", "sum"),
    Aspect.REPEATED_NAMES: ("activities", "projects"),
    Aspect.SEVERAL_YEARS: ("undivided", "evenly", "repeated"),
    Aspect.OTHER_PROVINCES: ("skip", "read"),
    Aspect.ROWS_OF: ("skip", "read"),
    Aspect.DECIMAL_MARK: ("point", "comma"),
    Aspect.VALUE_STATUS: ("final", "provisional", "estimate"),
    Aspect.EMPTY_CELLS: ("above", "empty"),
    Aspect.OLDER_NAME: ("same", "new"),
    Aspect.STORED_FIGURES: ("accept",),
    Aspect.YEARLY_VALUE: ("sum", "mean", "last", "skip"),
    Aspect.DATE_ORDER: ("dmy", "mdy"),
    Aspect.SHORT_YEARS: ("buddhist", "keep"),
    Aspect.SWAPPED_DATES: ("swap", "keep"),
    Aspect.STRUCK_OUT: ("skip", "read", "skip_row"),
    Aspect.HIDDEN_TEXT: ("skip", "read"),
    Aspect.HIDDEN_ROWS: ("read", "skip"),
    Aspect.HIDDEN_CONTENT: ("skip", "read"),
    Aspect.MISMATCH: ("accept",),
    Aspect.DOUBT: ("accept", "empty", "keep", "clear"),
}
EXAMPLES: Final[Mapping[Aspect, Sequence[str]]] = {
    Aspect.RANGE: ("A3:K120",),
    Aspect.HEADER_ROWS: ("3", "3-4", NONE),
    Aspect.COLUMN: ("name", "year:2571", "ignore"),
    Aspect.AREA: ("TH", "TH-52", "5205"),
    Aspect.PERIOD: ("2569", "2569-12", "2569-Q4"),
}
COLUMNS: Final = {column_to_letters(index): index for index in range(MAX_COLUMNS)}
_SUBJECTS: Final = {
    Aspect.MEASURE_NAME: ".+",
    Aspect.COLUMN: r"[A-Z]{1,2}[0-9]{0,7}",
    Aspect.ROW: r"[1-9][0-9]{0,6}(-[0-9]{1,7})?",
}
_MAX_HEADER_ROWS: Final = 10
_MAX_LENGTH: Final = 300


class InvalidChoice(DomainError):
    """A choice has an unknown key, sheet or value."""

    code = "invalid_choice"
    user_message = N_("This choice does not fit the file. Open the preview again and choose one of its options.")

    def __init__(self, key: str, given: str, expected: Sequence[str]) -> None:
        remedy = f"Valid examples: {', '.join(expected)}." if expected else "Correct it or leave it out."
        super().__init__(f"'{given}' is not valid in the choice '{key}'. {remedy} [{self.code}]", key=key, given=given)


def validate_choices(choices: Choices, opened: OpenedFile) -> dict[str, str]:
    """Return the normalized choices for a file, or raise `InvalidChoice`."""
    names = [sheet.name for sheet in opened.sheets if sheet.name is not None]
    valid = dict(normalize(key, value) for key, value in choices.items())
    for key in valid:
        if (sheet := split_key(key)[2]) is not None and sheet not in names:
            raise InvalidChoice(key, sheet, names)
    valid = _with_single_rows(valid, opened)
    for aspect, row, sheet in [split_key(key) for key, value in valid.items() if value == _OWN_RECORD]:
        if aspect is Aspect.ROW:
            valid[choice_key(aspect, row, sheet)] = RowRole.DATA.value
            valid[choice_key(Aspect.RECORD_START, row, sheet)] = "row"
    return valid


def _with_single_rows(choices: Choices, opened: OpenedFile) -> dict[str, str]:
    """Replace each range of rows with its non-empty rows. A single row overrules a range, as does a later range."""
    expanded: dict[str, str] = {}
    others = {}
    for key, value in choices.items():
        aspect, subject, name = split_key(key)
        if aspect is Aspect.ROW and "-" in subject:
            span = parse_rows(subject)
            sheets = (sheet for sheet in opened.sheets if name in (None, sheet.name))
            numbers = [row.number for sheet in sheets for row in sheet.rows if row.number in span]
            # An empty range keeps its first row, so that it is reported as a choice without effect.
            expanded |= {choice_key(aspect, str(number), name): value for number in numbers or span[:1]}
        else:
            others[key] = value
    return expanded | others


def normalize(key: str, value: str) -> tuple[str, str]:
    """Return one choice in its stored form, with years in the common era, or raise `InvalidChoice`."""
    try:
        aspect, subject, sheet = split_key(key)
    except ValueError:
        raise InvalidChoice(key, key, tuple(Aspect)) from None
    subject = canonical(subject)
    if re.fullmatch(r"[a-z]{1,2}[0-9]*", subject) and aspect not in (
        Aspect.MEASURE_NAME,
        Aspect.MEASURE_UNIT,
        Aspect.CONTEXT,
        Aspect.UNIT,
        Aspect.VALUE_STATUS,
    ):
        subject = subject.upper()
    if aspect is Aspect.ROWS_OF and subject:
        subject = owner_key(subject)
    if not re.fullmatch(_SUBJECTS.get(aspect, ".*"), subject) or (aspect is Aspect.ROW and not parse_rows(subject)):
        raise InvalidChoice(key, subject, ("column:C", "row:12", "row:12-40"))
    if aspect is Aspect.DOUBT and "/" not in subject:  # No answer covers rows that nobody has seen.
        raise InvalidChoice(key, key, ("the key that the question prints, such as doubt:jump/3fa2c1d0",))
    if aspect is Aspect.CELL and not subject and value != "keep":
        raise InvalidChoice(key, value[:_MAX_LENGTH], ("cell=keep", "cell:D7=125000"))
    normalized = _normalize_value(aspect, value) if len(value) <= _MAX_LENGTH else None
    if not normalized:
        raise InvalidChoice(key, value[:_MAX_LENGTH], ALLOWED_VALUES.get(aspect) or EXAMPLES.get(aspect, ()))
    return choice_key(aspect, subject, sheet), normalized


def parse_range(text: str) -> CellRange | None:
    """Return the cells of a range such as `A3:K120`."""
    match = re.fullmatch(r"([A-Z]+)([0-9]{1,7}):([A-Z]+)([0-9]{1,7})", text)
    if not match or match[1] not in COLUMNS or match[3] not in COLUMNS:
        return None
    area = CellRange(
        first_row=int(match[2]), first_column=COLUMNS[match[1]], last_row=int(match[4]), last_column=COLUMNS[match[3]]
    )
    return area if 0 < area.first_row <= area.last_row and area.first_column <= area.last_column else None


def parse_rows(text: str) -> range:
    """Return the row numbers of `3` or `3-4`. Any other text gives an empty range."""
    match = re.fullmatch(r"([1-9][0-9]{0,6})(?:-([0-9]{1,7}))?", text)
    return range(int(match[1]), int(match[2] or match[1]) + 1) if match else range(0)


def _normalize_value(aspect: Aspect, typed: str) -> str | None:
    """Return the stored form of a typed value, or None if it is not valid for the aspect."""
    text = canonical(typed).replace(" ", "").replace("–", "-").lower()
    value: str | None
    match aspect:
        case Aspect.HEADER_ROWS | Aspect.PERIOD if text == NONE:
            value = NONE
        case Aspect.HEADER_ROWS:
            value = text if 0 < len(parse_rows(text)) <= _MAX_HEADER_ROWS else None
        case Aspect.RANGE:
            value = text.upper() if parse_range(text.upper()) else None
        case Aspect.PERIOD:
            value = _normalize_period(text.upper())
        case Aspect.COLUMN:
            value = _normalize_column_meaning(text)
        case Aspect.NAME_COLUMN:
            value = text.upper() if text.upper() in COLUMNS else None
        case Aspect.MEASURE_NAME if text == NONE:
            value = None
        case Aspect.AREA:
            value = _normalize_area(text)
        case _ if aspect in ALLOWED_VALUES:
            is_multiplier = aspect is Aspect.MONEY_UNIT and re.fullmatch(r"10{2,12}", text)
            value = text if text in ALLOWED_VALUES[aspect] or is_multiplier else None
        case _:
            value = tidy(typed)
    return value


def _normalize_period(text: str) -> str | None:
    match = re.fullmatch(r"([^-]+)(?:-(0?[1-9]|1[0-2]|Q[1-4]))?", text)
    if not match or not (year := read_year(match[1])):
        return None
    return f"{year}-{match[2]:0>2}" if match[2] else str(year)


def _normalize_column_meaning(text: str) -> str | None:
    if re.fullmatch(r"[a-z_]+", text):
        return text
    year = read_year(text.removeprefix(YEAR_FIELD_PREFIX))
    return f"{YEAR_FIELD_PREFIX}{year}" if year else None


def _normalize_area(text: str) -> str | None:
    """Return the code of a known area. A province can also be given by its name."""
    code = text.upper()
    if re.fullmatch(r"[0-9]{4}|[0-9]{6}", code):
        # For an unknown code, `thai_area_name` returns the code itself or the name of the parent area.
        return code if thai_area_name(code) not in (code, thai_area_name(code[:-2])) else None
    cluster_and_region_codes = {
        area_code for row in province_rows() for area_code in (row["cluster_code"], region_code(row["region_en"]))
    }
    is_province = re.fullmatch(r"TH-[0-9]{2}", code) and thai_area_name(code) != code
    return code if is_province or code in (NATION, *cluster_and_region_codes) else province_code(text)
