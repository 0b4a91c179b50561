"""The pages and the form that list, request and revoke service accounts. Each token is shown once."""

from __future__ import annotations

import datetime as dt
from collections.abc import Mapping
from typing import Any, Final

from flask import Blueprint, flash, redirect, render_template, request, url_for
from flask.typing import ResponseReturnValue
from flask_babel import gettext as _

from engine import StateConflict
from web.administration.service_accounts import labels as words
from web.administration.service_accounts.labels import FIELDS, SCOPES, scope_label
from web.core.composition import Reading, composition, reading, transact
from web.core.forms import page_forms as fields
from web.core.forms.change_commands import presents, submit_change, value_kind
from web.core.forms.page_forms import add_error
from web.core.pagination import cursor_page, int_cursor
from web.core.permissions.route_guards import oversees, requires_role
from web.core.task_forms import TaskForm
from web.core.text.areas import area_name
from workflows.administration.service_accounts import commands, queries
from workflows.administration.service_accounts.commands import LISTS, MAX_DAYS, MAX_TEXT, AddServiceAccount, split_names
from workflows.core.calendar import day_of
from workflows.core.form_values import as_day
from workflows.organization.approvals.commands import InvalidChange
from workflows.organization.geography import NATION, clusters, provinces, regions
from workflows.organization.roles import ADMINISTRATOR
from workflows.organization.structure.installation_scope import served

PAGE_SIZE: Final = 25
blueprint = Blueprint("service_accounts", __name__, url_prefix="/service-accounts")

presents(commands.AddServiceAccount, subject=lambda _read, command: command.name)
value_kind("service_field", lambda _read, field: words.FIELDS[field])
value_kind("service_scope", lambda _read, scope: words.scope_label(scope))
value_kind("service_unit", words.unit_label)


@blueprint.get("")
@oversees
def index() -> str:
    """List the accounts, newest first."""
    settings = composition().settings
    with reading() as read:
        found = queries.list_accounts(read.session, limit=PAGE_SIZE + 1, before=int_cursor("before"))
        accounts, page = cursor_page("before", found, PAGE_SIZE, lambda account: account.id)
        rows = [
            (one, words.unit_label(read, one.unit), queries.state_of(one, read.now), queries.last_day_of(one))
            for one in accounts
        ]
        is_served = settings.api or settings.demo
        return render_template("service_accounts/index.html", rows=rows, page=page, words=words, is_served=is_served)


@blueprint.get("/new")
@requires_role(ADMINISTRATOR)
def new() -> str:
    """Show the form for a new account."""
    with reading() as read:
        last_day = day_of(read.now) + dt.timedelta(days=commands.DEFAULT_DAYS)
        unit = served(read.session)
        form = account_form(read).open({"last_day": last_day.isoformat(), "unit": None if unit == NATION else unit})
        return render_template("service_accounts/new.html", form=form)


@blueprint.post("/new")
@requires_role(ADMINISTRATOR)
def add() -> ResponseReturnValue:
    """Ask a second administrator to approve a new account."""
    with reading() as read:
        form = account_form(read).submit({}, request.form.to_dict(flat=False))
    if not form.errors:
        try:
            submit_change(command_of(form.values))
        except InvalidChange as error:
            field = str(error.facts["field"])
            add_error(form, field, refusal_of(field))
        else:
            return _back(_("The service account is ready. Now create its token."), "done")
    return render_template("service_accounts/new.html", form=form), 422


@blueprint.post("/<int:service_id>/token")
@requires_role(ADMINISTRATOR)
def token(service_id: int) -> ResponseReturnValue:
    """Create an approved account's token and show it."""
    try:
        issued = transact(lambda uow: commands.issue_token(uow, service_id))
    except StateConflict:
        return _back(_("A token is shown only once. If it is lost, revoke the account and add a new one."), "due")
    return render_template("service_accounts/token.html", token=issued), {"Cache-Control": "no-store"}


@blueprint.post("/<int:service_id>/revoke")
@requires_role(ADMINISTRATOR)
def revoke(service_id: int) -> ResponseReturnValue:
    """End an account at once."""
    transact(lambda uow: commands.revoke(uow, service_id))
    return _back(_("The service account is revoked. Its token no longer works."), "done")


def _back(message: str, tone: str) -> ResponseReturnValue:
    flash(message, tone)
    return redirect(url_for("service_accounts.index"), code=303)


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
