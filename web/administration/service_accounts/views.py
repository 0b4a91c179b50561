"""The pages that list, request and revoke service accounts, with which other systems use the API.

Each account's token is shown only once.
"""

from __future__ import annotations

import datetime as dt
from typing import Final

from flask import Blueprint, flash, redirect, render_template, url_for
from flask.typing import ResponseReturnValue
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from typing_extensions import override

from saanphaen.engine import StateConflict
from saanphaen.web.administration.service_accounts import labels
from saanphaen.web.administration.service_accounts.labels import FIELDS, SCOPES, scope_label
from saanphaen.web.core.composition import Reading, composition, reading, transact
from saanphaen.web.core.forms.change_commands import register_change_command, register_value_kind
from saanphaen.web.core.forms.confirmations import confirm_outcome
from saanphaen.web.core.forms.date_ranges import limit_years_from_today
from saanphaen.web.core.forms.page_forms import OFFICES
from saanphaen.web.core.pagination import cursor_page, int_cursor
from saanphaen.web.core.permissions import expect
from saanphaen.web.core.permissions.access_expectations import describe_route, set_access_heading
from saanphaen.web.core.permissions.route_guards import requires_admin_or_auditor, requires_role
from saanphaen.web.core.record_forms import (
    Checklist,
    Choice,
    Form,
    PlannedDay,
    Search,
    Text,
)
from saanphaen.web.core.text.areas import area_name
from saanphaen.workflows.administration.service_accounts import commands, queries
from saanphaen.workflows.administration.service_accounts.commands import (
    LIST_FIELDS,
    MAX_DAYS,
    MAX_TEXT,
    AddServiceAccount,
    split_names,
)
from saanphaen.workflows.core.calendar import day_of
from saanphaen.workflows.core.errors import DomainError
from saanphaen.workflows.core.places.geography import NATION, clusters, provinces, regions
from saanphaen.workflows.organization.approvals.commands import InvalidChange
from saanphaen.workflows.organization.roles import ADMINISTRATOR
from saanphaen.workflows.organization.structure.installation_scope import served_unit_code

PAGE_SIZE: Final = 25
blueprint = Blueprint("service_accounts", __name__, url_prefix="/service-accounts")
set_access_heading(blueprint, "administration")

# Register how the approval page shows a request for an account and its values.
register_change_command(commands.AddServiceAccount, subject=lambda _read, command: command.name)
register_value_kind("service_field", lambda _read, field: labels.FIELDS[field])
register_value_kind("service_scope", lambda _read, scope: labels.scope_label(scope))
register_value_kind("service_unit", labels.unit_label)


class AccountForm(Form):
    """Requests a service account. The optional lists start collapsed."""

    # the prefix of the inputs' names in the HTML form
    name_prefix = "v:"

    name = Text(FIELDS["name"], limit=MAX_TEXT)
    responsible = Text(FIELDS["responsible"], limit=MAX_TEXT)
    unit = Choice[str](FIELDS["unit"], hint=_l("The system sees this unit and those below it."))
    office = Search(_l("Use one office as the unit instead"), OFFICES, required=False)
    scopes = Checklist[str](FIELDS["scopes"])
    last_day = PlannedDay(
        FIELDS["last_day"],
        within={"earliest": limit_years_from_today(0), "latest": {**limit_years_from_today(0), "days": MAX_DAYS}},
    )

    def __init__(self, read: Reading) -> None:
        unit = served_unit_code(read.session)
        last_day = day_of(read.now) + dt.timedelta(days=commands.DEFAULT_DAYS)
        super().__init__({"last_day": last_day, "unit": None if unit == NATION else unit})
        codes = (NATION, *sorted(provinces(), key=area_name), *clusters(), *regions())
        self.change("unit", choices={code: area_name(code) for code in codes})
        self.change("scopes", choices={scope: scope_label(scope) for scope in SCOPES})
        hint = _("Separate names with commas. An empty list adds no restriction.")
        for key in LIST_FIELDS:
            self.add(key, Text(FIELDS[key], limit=2000, required=False, hint=hint, folded=True))

    def command(self) -> AddServiceAccount:
        """Return the command for a valid form."""
        return AddServiceAccount(
            name=self.name,
            unit=self.office or self.unit,
            scopes=tuple(self.scopes),
            responsible=self.responsible,
            last_day=self.last_day,
            **{key: split_names(self.values[key]) for key in LIST_FIELDS},
        )

    @override
    def show_refusal(self, error: DomainError) -> None:
        if not isinstance(error, InvalidChange):
            super().show_refusal(error)
            return
        key = str(error.facts["field"])
        messages = {
            "name": _("Enter a name that no active service account has."),
            "job_types": _("List the job types of your own workers, such as send-letter, and no built-in ones."),
        }
        self.add_error(key, messages.get(key) or _("A value is missing or not allowed. Check your entries."))


@blueprint.get("")
@requires_admin_or_auditor
@describe_route(_l("Service accounts"), expect.ADMINS_AND_AUDITORS)
def index() -> str:
    """List the accounts, newest first."""
    settings = composition().settings
    with reading() as read:
        candidates = queries.list_accounts(read.session, limit=PAGE_SIZE + 1, before=int_cursor("before"))
        accounts, page = cursor_page("before", candidates, PAGE_SIZE, lambda account: account.id)
        rows = [
            (
                account,
                labels.unit_label(read, account.unit),
                queries.service_account_state(account, read.now),
                queries.last_valid_day(account),
                queries.expires_soon(account, read.now),
            )
            for account in accounts
        ]
        is_api_enabled = settings.api or settings.demo
        return render_template(
            "service_accounts/index.html", rows=rows, page=page, words=labels, is_api_enabled=is_api_enabled
        )


@blueprint.get("/new")
@requires_role(ADMINISTRATOR)
@describe_route(_l("Form for a new service account"), expect.ADMINS)
def new() -> str:
    """Show the form for a new account."""
    with reading() as read:
        return render_template("service_accounts/new.html", form=AccountForm(read))


@blueprint.post("/new")
@requires_role(ADMINISTRATOR)
@describe_route(_l("Add a service account"), expect.ADMINS)
def add() -> ResponseReturnValue:
    """Ask a second administrator to approve a new account."""
    with reading() as read:
        form = AccountForm(read)
    if form.submit_change(form.command):
        return _redirect_to_list(_("The service account is ready. Now create its token."), "done")
    return form.render("service_accounts/new.html")


@blueprint.post("/<int:service_id>/token")
@requires_role(ADMINISTRATOR)
@describe_route(_l("Create the token"), expect.RECORD_ADMINS)
def token(service_id: int) -> ResponseReturnValue:
    """Create an approved account's token and show it."""
    try:
        issued = transact(lambda uow: commands.issue_token(uow, service_id))
    except StateConflict:
        return _redirect_to_list(
            _("A token is shown only once. If it is lost, cancel the account and add a new one."), "due"
        )
    return render_template("service_accounts/token.html", token=issued), {"Cache-Control": "no-store"}


@blueprint.post("/<int:service_id>/revoke")
@requires_role(ADMINISTRATOR)
@describe_route(_l("Cancel a service account"), expect.RECORD_ADMINS)
def revoke(service_id: int) -> ResponseReturnValue:
    """Revoke an account immediately."""
    is_revoked = transact(lambda uow: commands.revoke(uow, service_id))
    confirm_outcome(is_revoked, _("The service account is cancelled. Its token no longer works."))
    return redirect(url_for("service_accounts.index"), code=303)


def _redirect_to_list(message: str, tone: str) -> ResponseReturnValue:
    """Flash a message and return to the list. The tone is "done" for success or "due" for a warning."""
    flash(message, tone)
    return redirect(url_for("service_accounts.index"), code=303)
