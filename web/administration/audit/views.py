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
from flask_babel import lazy_gettext as _l

from saanphaen.web.administration.audit.access_logs import ACCOUNT_ACTIVITY_LOG, FILE_ACCESS_LOG
from saanphaen.web.administration.audit.authority_changes import AUTHORITY_LOG
from saanphaen.web.administration.audit.budget_ledger import BUDGET_LEDGER_LOG
from saanphaen.web.administration.audit.data_changes import DATA_CHANGES
from saanphaen.web.administration.audit.data_releases import OPEN_DATA_LOG
from saanphaen.web.administration.audit.forms import AuditCriteria, AuditSearchForm
from saanphaen.web.administration.audit.histories import PROCESS_HISTORY_LOG
from saanphaen.web.administration.audit.operator_actions import OPERATOR_LOG
from saanphaen.web.administration.audit.search_results import AuditSearchResult, SearchableLog
from saanphaen.web.administration.audit.verification_status import load_verification_status
from saanphaen.web.core.composition import Reading, reading
from saanphaen.web.core.http.downloads import download_sheet
from saanphaen.web.core.inputs import Action, Code
from saanphaen.web.core.pagination import cursor_page
from saanphaen.web.core.permissions import expect
from saanphaen.web.core.permissions.access_expectations import describe_route, set_access_heading
from saanphaen.web.core.permissions.route_guards import requires_role
from saanphaen.web.core.text.formatting import bangkok_date, clock_time
from saanphaen.web.core.text.years import export_years
from saanphaen.workflows.core.spreadsheets import ExportSheet
from saanphaen.workflows.organization.authority import AUDITOR

PAGE_SIZE: Final = 50
MAX_SHEET_ROWS: Final = 10_000
_BATCH_SIZE: Final = 500
# The form prefixes the name of every input with "v:".
_PERSON_FIELD: Final = "v:person"
_DATE_FIELDS: Final = ("v:first", "v:last")
SEARCHABLE_LOGS: Final = (
    PROCESS_HISTORY_LOG,
    FILE_ACCESS_LOG,
    AUTHORITY_LOG,
    ACCOUNT_ACTIVITY_LOG,
    DATA_CHANGES,
    OPEN_DATA_LOG,
    BUDGET_LEDGER_LOG,
    OPERATOR_LOG,
)
blueprint = Blueprint("audit", __name__, url_prefix="/audit")
set_access_heading(blueprint, "administration")


class SearchAction(Action):
    """The endpoint of the log to search."""

    register = Code()


@blueprint.get("")
@requires_role(AUDITOR)
@describe_route(_l("Search all histories"), expect.AUDITORS_ONLY)
def index() -> ResponseReturnValue:
    """Search the histories of all process instances."""
    return _search(PROCESS_HISTORY_LOG)


@blueprint.get("/files")
@requires_role(AUDITOR)
@describe_route(_l("File access log"), expect.AUDITORS_ONLY)
def files() -> ResponseReturnValue:
    """Search who read which file."""
    return _search(FILE_ACCESS_LOG)


@blueprint.get("/accounts")
@requires_role(AUDITOR)
@describe_route(_l("Account activity"), expect.AUDITORS_ONLY)
def accounts() -> ResponseReturnValue:
    """Search what was done with accounts."""
    return _search(ACCOUNT_ACTIVITY_LOG)


@blueprint.get("/budget")
@requires_role(AUDITOR)
@describe_route(_l("Budget"), expect.AUDITORS_ONLY)
def budget() -> ResponseReturnValue:
    """Search who changed the budget ledgers."""
    return _search(BUDGET_LEDGER_LOG)


@blueprint.get("/data")
@requires_role(AUDITOR)
@describe_route(_l("Data catalogue"), expect.AUDITORS_ONLY)
def data() -> ResponseReturnValue:
    """Search who changed the data catalogues."""
    return _search(DATA_CHANGES)


@blueprint.get("/open-data")
@requires_role(AUDITOR)
@describe_route(_l("Open data"), expect.AUDITORS_ONLY)
def open_data() -> ResponseReturnValue:
    """Search who released or withdrew open data."""
    return _search(OPEN_DATA_LOG)


@blueprint.get("/authority")
@requires_role(AUDITOR)
@describe_route(_l("Appointments and orders"), expect.AUDITORS_ONLY)
def authority() -> ResponseReturnValue:
    """Search who changed appointments, acting orders and other authority."""
    return _search(AUTHORITY_LOG)


@blueprint.get("/server")
@requires_role(AUDITOR)
@describe_route(_l("Confirmations on the server"), expect.AUDITORS_ONLY)
def server() -> ResponseReturnValue:
    """Search who confirmed the server's time or accepted the loss of an upload."""
    return _search(OPERATOR_LOG)


@blueprint.post("/search")
@requires_role(AUDITOR)
@describe_route(_l("Search by plan, person, action and date"), expect.AUDITORS_ONLY)
def search() -> ResponseReturnValue:
    """Receive the search form and redirect to the results. It uses POST to keep typed names out of URLs."""
    matching = (log for log in SEARCHABLE_LOGS if log.endpoint == SearchAction().register)
    return _search(next(matching, PROCESS_HISTORY_LOG))


def _search(log: SearchableLog) -> ResponseReturnValue:
    with reading() as read:
        form = AuditSearchForm(read, log.list_actions(), has_plan_filter=log.has_plan_filter)
        form.validate()
        criteria = form.criteria()
        form_data = {name: values for name, values in form.submission().items() if name.startswith(form.name_prefix)}
        search_url = f"{url_for(log.endpoint)}?{_query_string(form_data, criteria)}"
        if request.method == "POST" and not form.errors:
            return redirect(f"{search_url}#lists", code=303)
        if form.sheet and not form.errors:
            with export_years():
                all_results = list(islice(_all_results(read, log, criteria), MAX_SHEET_ROWS + 1))
                if len(all_results) <= MAX_SHEET_ROWS:
                    return download_sheet(_results_sheet(log, all_results), "xlsx")
            message = _("The export is limited to %(num)s rows. Choose a shorter date range.", num=MAX_SHEET_ROWS)
            form.add_error("first", message)
        results = () if form.errors else log.find(read, criteria, form.before, PAGE_SIZE + 1)
        page_results, pagination = cursor_page("before", results, PAGE_SIZE, lambda row: row.place)
        page = render_template(
            "audit/index.html",
            logs=SEARCHABLE_LOGS,
            register=log,
            proof=load_verification_status(read),
            form=form,
            plans=_plans_with_reports(read, criteria),
            is_filtered=any(astuple(criteria)),
            found=page_results,
            search_url=search_url,
            other_log_links=_links_to_other_logs(read, log, form_data, criteria),
            pagination=pagination,
        )
    return page, form.status


def _query_string(form_data: Mapping[str, list[str]], criteria: AuditCriteria) -> str:
    """Encode a search as a query string. The person is given by ID, even if the user typed a name."""
    parameters = {name: values for name, values in form_data.items() if not name.startswith(_PERSON_FIELD)} | {
        _PERSON_FIELD: [criteria.person]
    }
    return urlencode([(name, value) for name, values in parameters.items() for value in values if value])


def _links_to_other_logs(
    read: Reading, current: SearchableLog, form_data: Mapping[str, list[str]], criteria: AuditCriteria
) -> list[tuple[str, str]]:
    """Return the title and URL of each other log that has entries for the same person and dates."""
    if not criteria.person:
        return []
    person_criteria = replace(criteria, unit="", cycle="", action="")
    query = _query_string(
        {name: values for name, values in form_data.items() if name.startswith(_DATE_FIELDS)}, person_criteria
    )
    others = (log for log in SEARCHABLE_LOGS if log is not current and log.find(read, person_criteria, "", 1))
    return [(str(log.title), f"{url_for(log.endpoint)}?{query}#lists") for log in others]


def _plans_with_reports(read: Reading, criteria: AuditCriteria) -> list[tuple[str, str]]:
    """Return the cycle and unit of each plan of the chosen unit, for links to their audit reports."""
    rows = read.session.execute(criteria.plans_query().limit(PAGE_SIZE)) if criteria.unit else ()
    return [(cycle, criteria.unit) for _id, _key, cycle in rows]


def _all_results(read: Reading, log: SearchableLog, criteria: AuditCriteria) -> Iterator[AuditSearchResult]:
    before = ""
    while results := log.find(read, criteria, before, _BATCH_SIZE):
        yield from results
        before = results[-1].place


def _results_sheet(log: SearchableLog, results: list[AuditSearchResult]) -> ExportSheet:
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
            result.action,
            result.outcome,
            result.comment,
            result.actor_name,
            "\n".join([*result.facts, *result.hashes]),
            result.proof,
        )
        for result in results
    )
    return ExportSheet(str(log.title), headings, rows)
