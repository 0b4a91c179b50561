"""The auditor's search pages. All logs share one search form, with paged results and a spreadsheet export."""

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
    """Search the histories of all process instances."""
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
    """Search who changed appointments, acting orders and other authority."""
    return _search(AUTHORITY)


@blueprint.post("/search")
@requires_role(AUDITOR)
def search() -> ResponseReturnValue:
    """Receive the search form and redirect to the results. It uses POST to keep typed names out of URLs."""
    matching = (register for register in REGISTERS if register.endpoint == request.form.get("register"))
    return _search(next(matching, HISTORIES))


def _search(register: Register) -> ResponseReturnValue:
    form_data = {name: values for name, values in request.values.to_dict(flat=False).items() if name.startswith("v:")}
    before = request.args.get("before", "")
    with reading() as read:
        form, criteria = search_form(read, form_data, register.acts(), of_plans=register.of_plans)
        search_url = f"{url_for(register.endpoint)}?{_query(form_data, criteria)}"
        if request.method == "POST" and not form.errors:
            return redirect(f"{search_url}#lists", code=303)
        if "sheet" in request.args and not form.errors:
            all_results = list(islice(_all(read, register, criteria), IN_A_SHEET + 1))
            if len(all_results) <= IN_A_SHEET:
                return download_sheet(_sheet(register, all_results), "xlsx")
            message = _("The export is limited to %(num)s rows. Choose a shorter date range.", num=IN_A_SHEET)
            add_error(form, "first", message)
        results = () if form.errors else register.find(read, criteria, before, ON_A_PAGE + 1)
        page_results, pagination = cursor_page("before", results, ON_A_PAGE, lambda row: row.place)
        page = render_template(
            "audit/index.html",
            registers=REGISTERS,
            register=register,
            proof=proof_of(read),
            form=form,
            plans=_plans(read, criteria),
            is_narrowed=any(astuple(criteria)),
            found=page_results,
            searched=search_url,
            elsewhere=_elsewhere(read, register, form_data, criteria),
            pagination=pagination,
        )
    return page, 422 if form.errors else 200


def _query(form_data: Mapping[str, list[str]], criteria: Asked) -> str:
    """Encode a search as a query string. The person is given by ID, even if the user typed a name."""
    parameters = {name: values for name, values in form_data.items() if not name.startswith(_PERSON)} | {
        _PERSON: [criteria.person]
    }
    return urlencode([(name, value) for name, values in parameters.items() for value in values if value])


def _elsewhere(
    read: Reading, current: Register, form_data: Mapping[str, list[str]], criteria: Asked
) -> list[tuple[str, str]]:
    """Return the title and URL of each other log that has entries for the same person and dates."""
    if not criteria.person:
        return []
    person_criteria = replace(criteria, unit="", cycle="", act="")
    query = _query({name: values for name, values in form_data.items() if name.startswith(_DAYS)}, person_criteria)
    others = (
        register for register in REGISTERS if register is not current and register.find(read, person_criteria, "", 1)
    )
    return [(str(register.title), f"{url_for(register.endpoint)}?{query}#lists") for register in others]


def _plans(read: Reading, criteria: Asked) -> list[tuple[str, str]]:
    """Return the cycle and unit of each plan of the chosen unit, for links to their audit reports."""
    rows = read.session.execute(criteria.plans().limit(ON_A_PAGE)) if criteria.unit else ()
    return [(cycle, criteria.unit) for _id, _key, cycle in rows]


def _all(read: Reading, register: Register, criteria: Asked) -> Iterator[Found]:
    before = ""
    while results := register.find(read, criteria, before, _AT_ONCE):
        yield from results
        before = results[-1].place


def _sheet(register: Register, results: list[Found]) -> Sheet:
    headings = (
        _("Day"),
        _("Time"),
        _("About"),
        _("Action type"),
        _("Outcome"),
        _("Reason"),
        _("Person"),
        _("Details"),
        _("Proof"),
    )
    rows = (
        (
            bangkok_date(result.at),
            clock_time(result.at),
            result.about,
            result.act,
            result.outcome,
            result.comment,
            result.who,
            "\n".join([*result.facts, *result.hashes]),
            result.proof,
        )
        for result in results
    )
    return Sheet(str(register.title), headings, rows)
