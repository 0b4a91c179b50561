"""Turns a submitted form of the import preview into the choices with which the file is read again.

A choice is a correction such as a column's meaning or the table's range. A user enters an area by its name, and may
enter only rows that exist in the sheet.
"""

from __future__ import annotations

import re
from collections.abc import Mapping
from typing import Final
from urllib.parse import parse_qsl

from flask import abort
from flask_babel import gettext as _

from saanphaen.web.core.text.areas import find_area
from saanphaen.web.imports.sheet import SheetPreview
from saanphaen.web.imports.sheet_fields import CHOICE_FIELD_PREFIX, ChoiceField, SubmittedChoices
from saanphaen.web.imports.sheet_window import WINDOW_PARAMETERS, Window
from saanphaen.workflows.core.places.geography import provinces_overlapping
from saanphaen.workflows.core.thai import canonical
from saanphaen.workflows.imports.readers.cells.corrections import find_cell
from saanphaen.workflows.imports.readers.interpretation.choices import Aspect, choice_key, split_key
from saanphaen.workflows.imports.readers.pipeline.validation import NONE, InvalidChoice, normalize, parse_rows
from saanphaen.workflows.imports.readers.sheets import Sheet
from saanphaen.workflows.imports.readers.values.areas import AreaLookup, province_code

_NONE_IN_THAI: Final = "ไม่มี"


class InvalidEntry(Exception):
    """Expected a valid value for a choice. The message tells the user what to enter."""


def read_entry(sheet: SheetPreview, field: ChoiceField, text: str) -> str:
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
    area_match = AreaLookup(unit, provinces_overlapping(unit)).in_text(text)
    return area_match.area if area_match.area and area_match.doubt is None else ""


def _check_rows(sheet: SheetPreview, name: str | None, value: str) -> None:
    ends = [int(digits) for digits in re.findall(r"\d+", value)]
    numbers = [
        row.number for worksheet in sheet.opened.sheets if name in (None, worksheet.name) for row in worksheet.rows
    ]
    if ends and not any(min(ends) <= number <= max(ends) for number in numbers):
        last = max(numbers, default=0)
        raise InvalidEntry(_("These rows are empty. Enter rows with content; the last one is %(row)s.", row=last))


def parse_submitted_choices(sheet: SheetPreview, form: Mapping[str, str]) -> SubmittedChoices:
    """Return the choices after a form, or its errors. Choices that the form does not name are kept."""
    # The buttons discard all corrections, or accept or delete those remembered from earlier files.
    match form.get("act"):
        case "reset":
            return SubmittedChoices(choices={}, next_url=sheet.url)
        case "reuse":
            return SubmittedChoices(choices=merge_choices(sheet, sheet.offered), next_url=sheet.url)
        case "all_owners":
            ticks = {owner.choice.key: "read" for owner in sheet.interpretation.owners}
            return SubmittedChoices(choices=merge_choices(sheet, ticks), next_url=sheet.url)
        case "forget":
            choices = merge_choices(sheet, dict.fromkeys(sheet.remembered, ""))
            return SubmittedChoices(choices=choices, next_url=sheet.url, forget=True)
    entries = {name: form[name] for name in form}
    texts = {
        name.removeprefix(CHOICE_FIELD_PREFIX): text.strip()
        for name, text in entries.items()
        if name.startswith(CHOICE_FIELD_PREFIX)
    }
    changes = {}
    errors = {}
    if (question_key := entries.get("question")) is not None:
        texts = {question_key: entries.get("other", "").strip() or texts.get(question_key, "")}
        if not texts[question_key]:
            errors[question_key] = _("Choose or enter an answer.")
    for key, text in texts.items():
        field = _field(sheet, key)
        try:
            if text != field.entry:
                changes[key] = read_entry(sheet, field, text) if text else ""
        except InvalidEntry as error:
            errors[key] = f"{field.label}: {error}"
    window = dict(parse_qsl(entries.get("window", "")))
    added, refused = _read_additions(sheet, window, entries)
    return SubmittedChoices(
        choices=merge_choices(sheet, changes | added),
        next_url=_next_url(sheet, window, entries),
        errors=errors | refused,
        entries=entries,
        window=window,
        is_correction=question_key is None,
    )


def _read_additions(
    sheet: SheetPreview, window: Mapping[str, str], entries: Mapping[str, str]
) -> tuple[dict[str, str], dict[str, str]]:
    """Return the corrections of a typed cell and a typed range of rows, and the errors by field name."""
    changes = {}
    refused = []
    address, text, rows, role = sheet.fields.additions()
    for aspect, place_field, value_field in ((Aspect.CELL, address, text), (Aspect.ROW, rows, role)):
        place = canonical(entries.get(place_field.name, "")).replace(" ", "").replace("–", "-").upper()
        entry = entries.get(value_field.name, "").strip()
        if not place and not entry:
            continue
        worksheet = Window(sheet.opened, sheet.interpretation, window).sheet
        if not (find_cell(worksheet, place) if aspect is Aspect.CELL else _has_rows(worksheet, parse_rows(place))):
            refused.append(place_field)
            continue
        try:
            key, value = normalize(choice_key(aspect, place, worksheet.name), entry)
        except InvalidChoice:
            refused.append(value_field)
        else:
            changes[key] = value
    return changes, {field.name: f"{field.label}: {field.hint}" for field in refused}


def _has_rows(worksheet: Sheet, numbers: range) -> bool:
    return any(row.number in numbers for row in worksheet.rows)


def _field(sheet: SheetPreview, key: str) -> ChoiceField:
    """Return the field of a key. An invalid key gives a 400 response, because users never type keys."""
    try:
        aspect, subject, name = split_key(key)
    except ValueError:
        abort(400)
    if name is not None and all(worksheet.name != name for worksheet in sheet.opened.sheets):
        abort(400)
    return sheet.fields.find(aspect, subject, name)


def merge_choices(sheet: SheetPreview, changes: Mapping[str, str]) -> dict[str, str]:
    """Return the sheet's choices with the changes applied. An empty value removes a choice.

    If the user had accepted a wrong total on a sheet, correcting that sheet withdraws the acceptance.
    """
    acceptances = (Aspect.MISMATCH, Aspect.DOUBT)
    corrected = {name for aspect, _subject, name in map(split_key, changes) if aspect not in acceptances}
    retained = {}
    for key, value in sheet.choices.items():
        aspect, _subject, name = split_key(key)
        if not (aspect is Aspect.MISMATCH and corrected and (name is None or corrected & {name, None})):
            retained[key] = value
    return {key: value for key, value in {**retained, **changes}.items() if value}


def _next_url(sheet: SheetPreview, window: Mapping[str, str], entries: Mapping[str, str]) -> str:
    """Return the URL to open after the form.

    Navigation stays in edit mode. Anything else leads to the result at the top of the page.
    """
    if not window:
        return sheet.url
    moves = {
        name: entries[name] for name in WINDOW_PARAMETERS if name in entries and (entries[name] or name == "sheet_role")
    }
    query = Window(sheet.opened, sheet.interpretation, window).query_with(moves)
    return sheet.url_of({**query, "sheet_edit": 1}) if moves else sheet.url_of(query, anchor="")
