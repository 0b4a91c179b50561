"""The form that requests a service account."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from flask_babel import gettext as _

from web.core.composition import Reading
from web.core.forms import page_forms as fields
from web.service_accounts.words import FIELDS, SCOPES, scope_label
from web.task_forms import TaskForm
from web.text.areas import area_name
from workflows.organization.geography import NATION, clusters, provinces, regions
from workflows.plans.values import as_day
from workflows.service_accounts.commands import LISTS, MAX_DAYS, MAX_TEXT, AddServiceAccount, split_names


def account_form(read: Reading) -> TaskForm:
    """Return the form. The optional lists start collapsed."""
    label = {key: str(words) for key, words in FIELDS.items()}
    codes = (NATION, *sorted(provinces(), key=area_name), *clusters(), *regions())
    areas = fields.choices([(code, area_name(code)) for code in codes])
    scopes = fields.choices([(scope, scope_label(scope)) for scope in SCOPES])
    within: fields.Within = {"earliest": fields.years_away(0), "latest": {**fields.years_away(0), "days": MAX_DAYS}}
    hint = _("Separate names with commas. An empty list adds no restriction.")
    schema = fields.schema(
        "service-account",
        fields.text_field("name", label["name"], longest=MAX_TEXT),
        fields.text_field("responsible", label["responsible"], longest=MAX_TEXT),
        fields.choice_field(
            "unit", label["unit"], hint=_("The system sees this unit and those below it."), values=areas
        ),
        fields.office_field("office", _("Use one office as the unit instead"), required=False),
        fields.choice_field("scopes", label["scopes"], type="checklist", values=scopes),
        fields.date_field("last_day", label["last_day"], within=within),
        *(fields.folded(fields.text_field(key, label[key], hint=hint, longest=2000, required=False)) for key in LISTS),
    )
    return fields.page_form(read, schema)


def command_of(values: Mapping[str, Any]) -> AddServiceAccount:
    """Return the command for a valid form."""
    return AddServiceAccount(
        name=values["name"].strip(),
        unit=values.get("office") or values["unit"],
        scopes=tuple(values["scopes"]),
        responsible=values["responsible"].strip(),
        last_day=as_day(values["last_day"]),
        **{key: split_names(values.get(key) or "") for key in LISTS},
    )


def refusal_of(field: str) -> str:
    """Explain why the domain refused a field."""
    messages = {
        "name": _("Enter a name that no active service account has."),
        "job_types": _("Each job type must begin with “external.”, as in external.archive."),
    }
    return str(messages.get(field) or _("A value is missing or not allowed. Check your entries."))
