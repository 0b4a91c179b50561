"""Edits the options of a choice field as rows, each with a label and a stored value (its `code`).

The options of an outcome field are the buttons that complete a task, and they have further settings.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import replace
from typing import Any, Final

from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from typing_extensions import override

from saanphaen.web.core.record_forms import Checkbox, FieldSet, Rows, Text
from saanphaen.web.core.task_forms import Field
from saanphaen.web.core.task_forms.schema_reader import read_option
from saanphaen.web.core.text.labels import OUTCOMES
from saanphaen.web.processes.editor.forms.document import Component, extension_settings
from saanphaen.web.processes.editor.forms.field_keys import key_from_label
from saanphaen.web.processes.editor.forms.field_types import OUTCOME, component_kind

OptionRow = Mapping[str, Any]
_WITH_OPTIONS: Final = frozenset({"radio", "select", "checklist", OUTCOME})
_DYNAMIC_OPTION_PROPERTIES: Final = ("valuesKey", "valuesExpression")


class OptionFields(FieldSet):
    """One option of a choice."""

    label = Text(_l("Option label"), limit=300, required=False)
    explain = Text(_l("What happens then"), limit=300, required=False)
    code = Text(_l("Stored value"), limit=100, required=False, folded=True, stays_folded=True)
    reason = Checkbox(_l("A reason must be given"), folded=True, stays_folded=True)
    quiet = Checkbox(_l("Show as a secondary button"), folded=True, stays_folded=True)


class OptionRows(Rows[OptionFields]):
    """The options, which the user can reorder."""

    @override
    def schema_field(self, numbers: Iterator[int], name_prefix: str) -> Field:
        return replace(super().schema_field(numbers, name_prefix), ordered=True)


def options_field(kind: str, component: Component) -> OptionRows | None:
    """Return the list field for editing options, or None if the field has none or gets them from process data."""
    if kind not in _WITH_OPTIONS or any(component.get(name) for name in _DYNAMIC_OPTION_PROPERTIES):
        return None
    rows = OptionRows(_("Options"), OptionFields, required=False, hint=_("Rows without a label are ignored."))
    if kind != OUTCOME:
        rows.fields = {key: rows.fields[key] for key in ("label", "code")}
    return rows


def option_rows(component: Component) -> list[dict[str, Any]]:
    """Return the options as rows."""
    needs_reason = extension_settings(component).get("reasonRequiredFor")
    rows = []
    for value in _stored_options(component):
        option = read_option(value, needs_reason if isinstance(needs_reason, list) else [])
        quiet = isinstance(value, Mapping) and value.get("quiet") is True
        row = {"label": option.label, "code": option.code, "explain": option.explain}
        rows.append({**row, "reason": option.reason_required, "quiet": quiet})
    return rows


def options_problem(rows: Sequence[OptionRow]) -> str:
    """Return an error message for the submitted rows, or an empty string if they are valid."""
    codes = [row["code"] for row in rows if row.get("label") and row.get("code")]
    if not any(row.get("label") for row in rows):
        return str(_("Enter at least one option."))
    return str(_("Two rows have the same value.")) if len(codes) > len(set(codes)) else ""


def write_options(component: Component, rows: Sequence[OptionRow]) -> None:
    """Store the submitted rows as options. An option keeps its other properties even if it is renamed."""
    labelled_rows = [row for row in rows if row.get("label")]
    current_rows = option_rows(component)
    if len(labelled_rows) == len(current_rows) and all(map(_is_unchanged, labelled_rows, current_rows)):
        return
    old_options = dict(zip((row["code"] for row in current_rows), _stored_options(component), strict=True))
    codes_with_reason = {row["code"] for row in current_rows if row["reason"]}
    codes_by_label = {row["label"]: row["code"] for row in current_rows}
    options: list[Component] = []
    codes: list[str] = []
    for row in labelled_rows:
        existing_code = codes_by_label.get(row["label"], "")
        code = row.get("code") or existing_code or _code_for_label(component, str(row["label"]), codes)
        codes.append(code)
        old_code = code if code in old_options else existing_code
        # Only the rows of an outcome have a cell for the reason. Other options keep their requirement.
        with_reason = {"reason": old_code in codes_with_reason, **row}
        options.append(_updated_option(old_options.get(old_code), code, with_reason))
    component["values"] = options
    if isinstance(component.get("saanphaen"), dict):
        component["saanphaen"].pop("reasonRequiredFor", None)  # Each option now has its own `reasonRequired`.


def _is_unchanged(row: OptionRow, current: OptionRow) -> bool:
    """Return whether a submitted row matches the current option. An empty code means the existing code."""
    return all((value or "") == (current[name] or "") or (name == "code" and not value) for name, value in row.items())


def _updated_option(before: object, code: str, row: OptionRow) -> Component:
    """Return an option's JSON with a submitted row applied. `before` is None for a new option."""
    properties = dict(before) if isinstance(before, Mapping) else {"value": code if before is None else before}
    # The first operand puts the label first in the JSON, and the last one overrides the old label.
    option = {"label": row["label"]} | properties | {"label": row["label"]}
    if read_option(option).code != code:
        option["value"] = code
    for name, row_key in (("explain", "explain"), ("reasonRequired", "reason"), ("quiet", "quiet")):
        if row.get(row_key):
            option[name] = row[row_key]
        elif row_key in row:
            option.pop(name, None)
    return option


def _code_for_label(component: Component, option_label: str, taken: Sequence[str]) -> str:
    """Return the stored value for a new option: a standard outcome's code, or else one derived from the label."""
    standard_code = next(
        (code for code, label in OUTCOMES.items() if str(label) == option_label and code not in taken), ""
    )
    return (
        standard_code if standard_code and component_kind(component) == OUTCOME else key_from_label(option_label, taken)
    )


def _stored_options(component: Component) -> list[Any]:
    options = component.get("values")
    return options if isinstance(options, list) else []
