"""The auditor's page: one search in all registers, a page at a time or as a spreadsheet."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from dataclasses import astuple, replace
from itertools import islice
from typing import Final
from urllib.parse import urlencode

from flask import Blueprint, redirect, render_template, request, url_for
from flask.typing import ResponseReturnValue
from flask_babel import gettext as _

from web.administration.audit.access_logs import ACCOUNTS, READINGS
from web.administration.audit.authority_changes import AUTHORITY
from web.administration.audit.budget_ledger import LEDGER
from web.administration.audit.data_changes import DATA_CHANGES
from web.administration.audit.data_releases import RELEASES
from web.administration.audit.forms import Asked, search_form
from web.administration.audit.histories import HISTORIES
from web.administration.audit.search_results import Found, Register
from web.administration.audit.verification_status import proof_of
from web.core.composition import Reading, reading
from web.core.forms.page_forms import add_error
from web.core.http.downloads import download_sheet
from web.core.pagination import cursor_page
from web.core.permissions.route_guards import requires_role
from web.core.text.formatting import bangkok_date, clock_time
from workflows.core.spreadsheets import Sheet
from workflows.organization.authority import AUDITOR

ON_A_PAGE: Final = 50
IN_A_SHEET: Final = 10_000
_AT_ONCE: Final = 500
_PERSON: Final = "v:person"
_DAYS: Final = ("v:first", "v:last")
REGISTERS: Final = (HISTORIES, READINGS, AUTHORITY, ACCOUNTS, DATA_CHANGES, RELEASES, LEDGER)
blueprint = Blueprint("audit", __name__, url_prefix="/audit")


@blueprint.get("")
@requires_role(AUDITOR)
def index() -> ResponseReturnValue:
    """Search the histories of all runs."""
    return _search(HISTORIES)


@blueprint.get("/files")
@requires_role(AUDITOR)
def files() -> ResponseReturnValue:
    """Search who read which file."""
    return _search(READINGS)


@blueprint.get("/accounts")
@requires_role(AUDITOR)
def accounts() -> ResponseReturnValue:
    """Search what was done with accounts."""
    return _search(ACCOUNTS)


@blueprint.get("/budget")
@requires_role(AUDITOR)
def budget() -> ResponseReturnValue:
    """Search who changed the budget ledgers."""
    return _search(LEDGER)


@blueprint.get("/data")
@requires_role(AUDITOR)
def data() -> ResponseReturnValue:
    """Search who changed the data catalogues."""
    return _search(DATA_CHANGES)


@blueprint.get("/open-data")
@requires_role(AUDITOR)
def open_data() -> ResponseReturnValue:
    """Search who released or withdrew open data."""
    return _search(RELEASES)


@blueprint.get("/authority")
@requires_role(AUDITOR)
def authority() -> ResponseReturnValue:
    """Search who changed who may."""
    return _search(AUTHORITY)


@blueprint.post("/search")
@requires_role(AUDITOR)
def search() -> ResponseReturnValue:
    """Take the form, and lead to what it finds: a name that was typed does not belong into an address."""
    return _search(next((one for one in REGISTERS if one.endpoint == request.form.get("register")), HISTORIES))


def _search(register: Register) -> ResponseReturnValue:
    typed = {name: values for name, values in request.values.to_dict(flat=False).items() if name.startswith("v:")}
    before = request.args.get("before", "")
    with reading() as read:
        form, asked = search_form(read, typed, register.acts(), of_plans=register.of_plans)
        searched = f"{url_for(register.endpoint)}?{_query(typed, asked)}"
        if request.method == "POST" and not form.errors:
            return redirect(f"{searched}#lists", code=303)
        if "sheet" in request.args and not form.errors:
            whole = list(islice(_all(read, register, asked), IN_A_SHEET + 1))
            if len(whole) <= IN_A_SHEET:
                return download_sheet(_sheet(register, whole), "xlsx")
            told = _("The export is limited to %(num)s rows. Choose a shorter date range.", num=IN_A_SHEET)
            add_error(form, "first", told)
        found = () if form.errors else register.find(read, asked, before, ON_A_PAGE + 1)
        shown, pagination = cursor_page("before", found, ON_A_PAGE, lambda row: row.place)
        page = render_template(
            "audit/index.html",
            registers=REGISTERS,
            register=register,
            proof=proof_of(read),
            form=form,
            plans=_plans(read, asked),
            is_narrowed=any(astuple(asked)),
            found=shown,
            searched=searched,
            elsewhere=_elsewhere(read, register, typed, asked),
            pagination=pagination,
        )
    return page, 422 if form.errors else 200


def _query(typed: Mapping[str, list[str]], asked: Asked) -> str:
    """Return a search as a part of an address: the person by id, whether chosen or found by the name that was typed."""
    kept = {name: values for name, values in typed.items() if not name.startswith(_PERSON)} | {_PERSON: [asked.person]}
    return urlencode([(name, value) for name, values in kept.items() for value in values if value])


def _elsewhere(read: Reading, shown: Register, typed: Mapping[str, list[str]], asked: Asked) -> list[tuple[str, str]]:
    """Return title and address of the other registers that have lines of the person, in the same days."""
    if not asked.person:
        return []
    wide = replace(asked, unit="", cycle="", act="")
    query = _query({name: values for name, values in typed.items() if name.startswith(_DAYS)}, wide)
    others = (one for one in REGISTERS if one is not shown and one.find(read, wide, "", 1))
    return [(str(one.title), f"{url_for(one.endpoint)}?{query}#lists") for one in others]


def _plans(read: Reading, asked: Asked) -> list[tuple[str, str]]:
    """Return the plans of the unit that is searched for, each as its cycle and unit: they have a report."""
    found = read.session.execute(asked.plans().limit(ON_A_PAGE)) if asked.unit else ()
    return [(cycle, asked.unit) for _id, _key, cycle in found]


def _all(read: Reading, register: Register, asked: Asked) -> Iterator[Found]:
    before = ""
    while found := register.find(read, asked, before, _AT_ONCE):
        yield from found
        before = found[-1].place


def _sheet(register: Register, found: list[Found]) -> Sheet:
    headings = (
        _("Day"), _("Time"), _("About"), _("Action type"), _("Outcome"), _("Reason"), _("Person"), _("Details"),
        _("Proof"),
    )  # fmt: skip
    rows = (
        (
            bangkok_date(one.at), clock_time(one.at), one.about, one.act, one.outcome, one.comment, one.who,
            "\n".join([*one.facts, *one.hashes]), one.proof,
        )
        for one in found
    )  # fmt: skip
    return Sheet(str(register.title), headings, rows)
