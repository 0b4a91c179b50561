"""The options of a field, row by row: what people read, and the value that is kept."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Any, Final

from flask_babel import gettext as _

from web.core.forms.page_forms import text_field
from web.core.task_forms.schema_reader import read_option
from web.core.text.labels import OUTCOMES
from web.processes.editor.forms.document import LIST, Component, own_part
from web.processes.editor.forms.field_keys import made_name
from web.processes.editor.forms.field_types import OUTCOME, kind_of

Row = Mapping[str, Any]
_WITH_OPTIONS: Final = frozenset({"radio", "select", "checklist", OUTCOME})
_FROM_DATA: Final = ("valuesKey", "valuesExpression")


def options_field(kind: str, component: Component) -> Mapping[str, object] | None:
    """Return the list in which options are edited; None where there are none, or they come from the process."""
    if kind not in _WITH_OPTIONS or any(component.get(name) for name in _FROM_DATA):
        return None
    row = [text_field("label", _("Option label"), longest=300, required=False)]
    folded = [text_field("code", _("Stored value"), longest=100, required=False)]
    if kind == OUTCOME:
        row.append(text_field("explain", _("What happens then"), longest=300, required=False))
        folded.append({"type": "checkbox", "key": "reason", "label": _("A reason must be given")})
        folded.append({"type": "checkbox", "key": "quiet", "label": _("Show as a secondary button")})
    return {
        "type": LIST,
        "path": "options",
        "label": _("Options"),
        "description": _("Rows without a label are ignored."),
        "saanphaen": {"ordered": True},
        "components": [*row, *({**field, "saanphaen": {"folded": "always"}} for field in folded)],
    }


def option_rows(component: Component) -> list[dict[str, Any]]:
    """Return the options as rows."""
    needs_reason = own_part(component).get("reasonRequiredFor")
    rows = []
    for value in _values(component):
        option = read_option(value, needs_reason if isinstance(needs_reason, list) else [])
        quiet = isinstance(value, Mapping) and value.get("quiet") is True
        row = {"label": option.label, "code": option.code, "explain": option.explain}
        rows.append({**row, "reason": option.reason_required, "quiet": quiet})
    return rows


def options_problem(rows: Sequence[Row]) -> str:
    """Return what is wrong with rows that were typed; empty where nothing is."""
    codes = [row["code"] for row in rows if row.get("label") and row.get("code")]
    if not any(row.get("label") for row in rows):
        return str(_("Enter at least one option."))
    return str(_("Two rows have the same value.")) if len(codes) > len(set(codes)) else ""


def write_options(component: Component, rows: Sequence[Row]) -> None:
    """Write rows as options; what an option says beside them stays with it, however it is called now."""
    said, present = [row for row in rows if row.get("label")], option_rows(component)
    if len(said) == len(present) and all(map(_agree, said, present)):
        return
    before = dict(zip((row["code"] for row in present), _values(component), strict=True))
    by_label = {row["label"]: row["code"] for row in present}
    made: list[Component] = []
    codes: list[str] = []
    for row in said:
        known = by_label.get(row["label"], "")
        code = row.get("code") or known or _made_code(component, str(row["label"]), codes)
        codes.append(code)
        made.append(_option(before.get(code, before.get(known)), code, row))
    component["values"] = made
    if isinstance(component.get("saanphaen"), dict):
        component["saanphaen"].pop("reasonRequiredFor", None)  # each option says it now


def _agree(row: Row, present: Row) -> bool:
    """Tell whether a row says what an option says already; no value typed is the one there is."""
    return all((value or "") == (present[name] or "") or (name == "code" and not value) for name, value in row.items())


def _option(before: object, code: str, row: Row) -> Component:
    kept = dict(before) if isinstance(before, Mapping) else {"value": code if before is None else before}
    option = {"label": row["label"]} | kept | {"label": row["label"]}
    if read_option(option).code != code:
        option["value"] = code
    for name, value in (("explain", "explain"), ("reasonRequired", "reason"), ("quiet", "quiet")):
        if row.get(value):
            option[name] = row[value]
        elif value in row:
            option.pop(name, None)
    return option


def _made_code(component: Component, words: str, taken: Sequence[str]) -> str:
    """Return the value for words that are new: of a decision the usual one, else one made of them."""
    usual = next((code for code, label in OUTCOMES.items() if str(label) == words and code not in taken), "")
    return usual if usual and kind_of(component) == OUTCOME else made_name(words, taken)


def _values(component: Component) -> list[Any]:
    found = component.get("values")
    return found if isinstance(found, list) else []
