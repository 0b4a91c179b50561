"""The fields for opening an action plan and for its envelope."""

from __future__ import annotations

from collections.abc import Mapping

from flask_babel import gettext as _

from web.core.composition import Reading
from web.core.forms.page_forms import (
    A_DUE_DATE,
    ON_A_PAPER,
    add_error,
    date_field,
    folded,
    page_form,
    schema,
    text_field,
)
from web.cycles.forms import calendar_field, year_field
from web.projects.choices import read_amount
from web.task_forms import BoundForm, TaskForm

_LONGEST_AMOUNT = 60


def envelope_key(unit: str) -> str:
    """Return the key of the field for a unit's envelope."""
    return f"envelope_{unit.replace('-', '')}"


def opening_form(read: Reading, units: Mapping[str, str]) -> TaskForm:
    """Return the form that opens a fiscal year for some units, which are given with their names."""
    if len(units) == 1:
        hint = _("Last year's amount is enough for now. You can change it later.")
        near, further = [_amount(envelope_key(code), _("Budget envelope (baht)"), hint) for code in units], []
    else:
        amounts = [_amount(envelope_key(code), name) for code, name in units.items()]
        near, further = (
            [],
            [folded({"type": "group", "label": _("Envelope of each unit (baht)"), "components": amounts})],
        )
    fields = (
        year_field("fiscal_year", _("Fiscal year (B.E.)")),
        *near,
        calendar_field(_("Due dates"), A_DUE_DATE),
        folded(text_field("number", _("Number of the circular"), longest=80, required=False)),
        folded(date_field("date", _("Date of the circular"), required=False, within=ON_A_PAPER)),
        *further,
    )
    return page_form(read, schema("action-opening", *fields))


def envelope_form(read: Reading) -> TaskForm:
    """Return the form that changes the envelope."""
    final = {"type": "checkbox", "key": "final", "label": _("This is the officially announced amount")}
    return page_form(read, schema("action-envelope", _amount("envelope", _("Budget envelope (baht)")), final))


def satang_in(form: BoundForm, key: str) -> int | None:
    """Return the amount in a field. An unreadable amount becomes an error of that field."""
    typed = str(form.values.get(key) or "").strip()
    satang = read_amount(typed) if typed else None
    if typed and not satang:
        add_error(form, key, _("Enter an amount in baht above zero, such as 250,000,000."))
    return satang


def _amount(key: str, label: str, hint: str = "") -> dict[str, object]:
    return text_field(key, label, hint=hint, longest=_LONGEST_AMOUNT, required=False)
