"""Reads what a user has entered for one choice: an area by its name, or rows that exist in the sheet."""

from __future__ import annotations

import re
from typing import Final

from flask_babel import gettext as _

from web.imports.sheet import SheetPreview
from web.imports.sheet_fields import Field
from web.text.areas import find_area
from workflows.lists.interpretation.choices import Aspect
from workflows.lists.reading.validation import NONE, InvalidChoice, normalize
from workflows.lists.values.areas import Areas, province_code
from workflows.organization.geography import provinces_around

_NONE_IN_THAI: Final = "ไม่มี"


class InvalidEntry(Exception):
    """Expected a valid value for a choice. The message tells the user what to enter."""


def read_entry(sheet: SheetPreview, field: Field, text: str) -> str:
    """Return the value of a choice, or raise `InvalidEntry`."""
    choice = field.choice
    remedy = field.hint or (_("Enter a short text, or “none”.") if field.is_typed else _("Choose one of the options."))
    if text != choice.value and text not in field.options:
        if not field.is_typed:
            raise InvalidEntry(remedy)
        if choice.aspect is Aspect.AREA:
            text = _area(text, sheet.province)
    try:
        value = normalize(choice.key, NONE if text == _NONE_IN_THAI else text)[1]
    except InvalidChoice as error:
        raise InvalidEntry(remedy) from error
    if choice.aspect in (Aspect.RANGE, Aspect.HEADER_ROWS):
        _check_rows(sheet, choice.sheet, value)
    return value


def _area(text: str, unit: str) -> str:
    """Return the code of a named area, or nothing if the name is unknown, ambiguous or only similar."""
    if (code := find_area(text) or province_code(text)) or not unit:
        return code or ""
    named = Areas(unit, provinces_around(unit)).in_text(text)
    return named.area if named.area and named.doubt is None else ""


def _check_rows(sheet: SheetPreview, name: str | None, value: str) -> None:
    ends = [int(digits) for digits in re.findall(r"\d+", value)]
    numbers = [row.number for one in sheet.opened.sheets if name in (None, one.name) for row in one.rows]
    if ends and not any(min(ends) <= number <= max(ends) for number in numbers):
        last = max(numbers, default=0)
        raise InvalidEntry(_("These rows are empty. Enter rows with content; the last one is %(row)s.", row=last))
