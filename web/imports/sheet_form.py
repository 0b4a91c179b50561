"""Turns a submitted form of the sheet preview into the choices with which the file is read again."""

from __future__ import annotations

from collections.abc import Mapping
from urllib.parse import parse_qsl

from flask import abort
from flask_babel import gettext as _

from web.imports.sheet import SheetPreview
from web.imports.sheet_fields import PREFIX, Field, Submitted
from web.imports.sheet_values import InvalidEntry, read_entry
from web.imports.sheet_window import PARAMETERS, Window
from workflows.lists.interpretation.choices import Aspect, split_key


def submit(sheet: SheetPreview, form: Mapping[str, str]) -> Submitted:
    """Return the choices after a form, or its errors. Choices that the form does not name are kept."""
    match form.get("act"):
        case "reset":
            return Submitted(choices={}, next_url=sheet.url)
        case "reuse":
            return Submitted(choices=_changed(sheet, sheet.offered), next_url=sheet.url)
        case "forget":
            choices = _changed(sheet, dict.fromkeys(sheet.remembered, ""))
            return Submitted(choices=choices, next_url=sheet.url, forget=True)
    entries = {name: form[name] for name in form}
    texts = {name.removeprefix(PREFIX): text.strip() for name, text in entries.items() if name.startswith(PREFIX)}
    changes, errors = {}, {}
    if (asked := entries.get("question")) is not None:
        texts = {asked: entries.get("other", "").strip() or texts.get(asked, "")}
        if not texts[asked]:
            errors[asked] = _("Choose or enter an answer.")
    for key, text in texts.items():
        field = _field(sheet, key)
        try:
            if text != field.entry:
                changes[key] = text and read_entry(sheet, field, text)
        except InvalidEntry as error:
            errors[key] = f"{field.label}: {error}"
    window = dict(parse_qsl(entries.get("window", "")))
    return Submitted(
        choices=_changed(sheet, changes),
        next_url=_next_url(sheet, window, entries),
        errors=errors,
        entries=entries,
        window=window,
    )


def _field(sheet: SheetPreview, key: str) -> Field:
    """The preview writes the keys itself, so an invalid one is no mistake of the user's."""
    try:
        aspect, subject, name = split_key(key)
    except ValueError:
        abort(400)
    if name is not None and all(one.name != name for one in sheet.opened.sheets):
        abort(400)
    return sheet.fields.find(aspect, subject, name)


def _changed(sheet: SheetPreview, changes: Mapping[str, str]) -> dict[str, str]:
    """Apply changes. A difference that was accepted on a sheet is asked about again when that sheet is corrected."""
    corrected = {name for aspect, _subject, name in map(split_key, changes) if aspect is not Aspect.MISMATCH}
    kept = {}
    for key, value in sheet.choices.items():
        aspect, _subject, name = split_key(key)
        if not (aspect is Aspect.MISMATCH and corrected and (name is None or corrected & {name, None})):
            kept[key] = value
    return {key: value for key, value in {**kept, **changes}.items() if value}


def _next_url(sheet: SheetPreview, window: Mapping[str, str], entries: Mapping[str, str]) -> str:
    """Navigation stays in edit mode. Anything else leads to the top of the page, where the result is."""
    if not window:
        return sheet.url
    moves = {name: entries[name] for name in PARAMETERS if name in entries and (entries[name] or name == "sheet_role")}
    query = Window(sheet.opened, sheet.interpretation, window).moved(moves)
    return sheet.url_of({**query, "sheet_edit": 1}) if moves else sheet.url_of(query, anchor="")
