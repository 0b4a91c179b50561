"""Edits a field's input options: its default value, pasting, and the checks that warn about or reject an answer.

A check has a FEEL condition (`when`), a message (`say`) and a flag that makes it reject the answer (`refuse`). Checks
are stored under the `saanphaen` key of the field's JSON.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from typing import Any, Final

from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l

from saanphaen.engine import FeelError, compile_expression
from saanphaen.web.core.record_forms import Checkbox, FieldSet, Rows, Text
from saanphaen.web.core.task_forms import BoundForm
from saanphaen.web.processes.editor.forms.document import LIST, Component, extension_settings
from saanphaen.web.processes.editor.forms.field_types import OUTCOME, WITHOUT_ANSWER
from saanphaen.web.processes.text.editor_forms import Fields, grouped, refuse_setting

MAX_TEXT_LENGTH: Final = 1000
CHECKS: Final = "checks"
CheckRow = Mapping[str, Any]


class CheckFields(FieldSet):
    """One check of an answer."""

    when = Text(
        _l("Condition, for example due < previous.due; previous is the row before"),
        limit=MAX_TEXT_LENGTH,
        required=False,
    )
    say = Text(_l("Message to show"), limit=MAX_TEXT_LENGTH, required=False)
    refuse = Checkbox(_l("Reject the answer instead of warning"))


def input_option_fields(kind: str) -> Fields:
    """Return the settings group for a field's input options, which is empty if its kind has none."""
    if kind in {"", OUTCOME, *WITHOUT_ANSWER}:
        return {}
    hint = _("A value from an earlier step, such as meeting.place. This lets a returned step keep its answers.")
    fields: Fields = {"source": Text(_("Default value"), hint=hint, limit=MAX_TEXT_LENGTH, required=False)}
    if kind == LIST:
        fields["paste"] = Checkbox(_("Allow pasting rows from Excel or Word"))
        fields["table"] = Checkbox(_("Show as a table, one line per row"))
    else:
        fields["said"] = Checkbox(_("Read-only"))
        hint = _("A row without a condition is ignored.")
        fields[CHECKS] = Rows(_("Ask whether the answer is right"), CheckFields, required=False, hint=hint)
    return grouped(_("Input options"), fields)


def check_rows(component: Component) -> list[dict[str, Any]]:
    """Return the checks of a field as rows."""
    checks = extension_settings(component).get(CHECKS)
    rows = [row for row in checks if isinstance(row, dict)] if isinstance(checks, list) else []
    return [{"when": row.get("when"), "say": row.get("say"), "refuse": row.get("refuse") is True} for row in rows]


def add_feel_errors(bound: BoundForm) -> None:
    """Add an error to the settings form for each invalid FEEL expression."""
    for key, text in _expressions(bound.values):
        try:
            compile_expression(text.removeprefix("="))
        except FeelError as error:
            refuse_setting(bound, key, _("This is not valid FEEL: %(error)s", error=error))


def write_checks(component: Component, rows: Sequence[CheckRow]) -> None:
    """Store the submitted rows as a field's checks, unless they are unchanged."""
    checks = [row for row in rows if row.get("when")]
    if checks == check_rows(component) or [*map(_check_to_json, checks)] == extension_settings(component).get(CHECKS):
        return
    extension = component.setdefault("saanphaen", {})
    extension[CHECKS] = [_check_to_json(row) for row in checks]
    if not checks:
        del extension[CHECKS]
    if not extension:
        del component["saanphaen"]


def as_expression(text: object) -> object:
    """Prefix entered text with `=`, which marks an expression in a form."""
    return f"={text}" if isinstance(text, str) and text and not text.startswith("=") else text


def _check_to_json(row: CheckRow) -> dict[str, Any]:
    check = {"when": as_expression(row["when"]), "say": row.get("say") or ""}
    return {**check, "refuse": True} if row.get("refuse") else check


def _expressions(values: Mapping[str, object]) -> Iterator[tuple[str, str]]:
    """Yield the settings key and the text of each FEEL expression that the user entered."""
    source = values.get("source")
    rows = values.get(CHECKS)
    if isinstance(source, str) and source:
        yield "source", source
    for row in rows if isinstance(rows, list) else ():
        if row.get("when"):
            yield CHECKS, str(row["when"])
