"""The pages that keep a project's contracts, their card on the project's page, and a year's export."""

from __future__ import annotations

from collections.abc import Callable

from flask import Blueprint, redirect, request, url_for
from flask.typing import ResponseReturnValue
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from sqlalchemy import select
from werkzeug.wrappers import Response

from saanphaen.engine import UnitOfWork
from saanphaen.web.budget.contracts.forms import AmendContractForm, CancelContractForm, NewContractForm
from saanphaen.web.budget.contracts.project_section import load_project_section
from saanphaen.web.budget.layout import load_readable_year
from saanphaen.web.budget.project_sections import add_project_section
from saanphaen.web.core.composition import Reading, current_access, reading
from saanphaen.web.core.error_pages.refusals import redirect_if_refused
from saanphaen.web.core.forms.confirmations import confirm_edit
from saanphaen.web.core.http.downloads import download_sheet
from saanphaen.web.core.inputs import Query, RecordId, SearchText
from saanphaen.web.core.permissions import expect
from saanphaen.web.core.permissions.access_expectations import describe_route, set_access_heading
from saanphaen.web.core.permissions.route_guards import signed_in
from saanphaen.web.core.record_forms import Form
from saanphaen.workflows.budget.contracts import commands
from saanphaen.workflows.budget.contracts.shares import ProjectContracts
from saanphaen.workflows.budget.ledger.contracts.values import Contract
from saanphaen.workflows.budget.ledger.models import YearProject
from saanphaen.workflows.budget.ledger.permissions import BudgetAccess, readable_project
from saanphaen.workflows.core.money import to_baht
from saanphaen.workflows.core.spreadsheets import ExportSheet, Value
from saanphaen.workflows.core.typed_values.numbers import parse_baht

blueprint = Blueprint("contracts", __name__, url_prefix="/budget/<int:year_id>")
set_access_heading(blueprint, "budget")


class NewContractQuery(Query):
    """The value that the user has already typed in a report."""

    value = SearchText(limit=50)


class ReturnQuery(Query):
    """The project of a linked year from whose page the user came."""

    came_from = RecordId()


@blueprint.route("/projects/<int:project_id>/contracts/new", methods=["GET", "POST"])
@signed_in
@describe_route(_l("Record a contract"), expect.UNIT_PLANNERS, post=expect.UNIT_PLANNERS.checked)
def record(year_id: int, project_id: int) -> ResponseReturnValue:
    """Record a contract of a funded project."""
    with reading() as read:
        current = _writable_contracts(read, year_id, project_id)
        refusal = commands.why_not_record_contract(
            current_access(BudgetAccess), current.unit, current.project, current.ledger
        )
        if response := redirect_if_refused(refusal, _project_url(year_id, project_id), keeps_input=False):
            return response
        form = NewContractForm(current, parse_baht(NewContractQuery().value))

    def save(uow: UnitOfWork) -> None:
        terms = form.terms(commands.lock_contracts(uow, project_id))
        commands.record_contract(uow, project_id, terms)

    return _submit_or_render(form, save, current, _("Record a contract"), confirmation=_("The contract is recorded."))


@blueprint.route("/projects/<int:project_id>/contracts/<int:contract_id>", methods=["GET", "POST"])
@signed_in
@describe_route(_l("Amend the contract"), expect.UNIT_PLANNERS, post=expect.UNIT_PLANNERS.checked)
def amend(year_id: int, project_id: int, contract_id: int) -> ResponseReturnValue:
    """Amend or correct a contract."""
    with reading() as read:
        current = _writable_contracts(read, year_id, project_id)
        form = AmendContractForm(current, current.contract(contract_id))

    def save(uow: UnitOfWork) -> None:
        locked = commands.lock_contracts(uow, project_id)
        terms = form.terms(locked, locked.contract(contract_id))
        commands.amend_contract(uow, project_id, contract_id, terms, form.reason, on=form.changed_on)

    return _submit_or_render(
        form,
        save,
        current,
        _("Amend the contract"),
        confirmation=_("The change to the contract is recorded."),
        contract=form.record,
    )


@blueprint.route("/projects/<int:project_id>/contracts/<int:contract_id>/cancellation", methods=["GET", "POST"])
@signed_in
@describe_route(_l("Cancel the contract"), expect.UNIT_PLANNERS, post=expect.UNIT_PLANNERS.checked)
def cancel(year_id: int, project_id: int, contract_id: int) -> ResponseReturnValue:
    """Record that a contract has ended early."""
    with reading() as read:
        current = _writable_contracts(read, year_id, project_id)
        contract = current.contract(contract_id)
        form = CancelContractForm(current, contract)

    def save(uow: UnitOfWork) -> None:
        commands.cancel_contract(uow, project_id, contract_id, form.owed, form.reason, on=form.changed_on)

    return _submit_or_render(
        form,
        save,
        current,
        _("Cancel the contract"),
        confirmation=_("The cancellation of the contract is recorded."),
        contract=contract,
    )


@blueprint.get("/contracts.<any(csv, xlsx):kind>")
@signed_in
@describe_route(_l("Contracts"), expect.UNIT_READERS)
def export(year_id: int, kind: str) -> Response:
    """Download the contracts of the projects that the user may read, with a column for each year's share."""
    with reading() as read:
        frame = load_readable_year(read, year_id, require_full_access=False)
        query = select(YearProject).where(frame.access.projects(frame.year))
        contracts = {
            contract.id: (project, contract)
            for project in read.session.scalars(query.order_by(YearProject.rank.nulls_last(), YearProject.id)).all()
            for contract in frame.ledger(read).contracts.in_force(project.id)
        }.values()
        years = sorted({year for _project, contract in contracts for year in contract.yearly_shares})
        headings = [_("Project"), _("Responsible office"), _("Contract number"), _("Contractor")]
        headings += [_("Date of signature"), _("End of the contract"), _("Date of the cancellation")]
        headings += [_("Contract value (baht)"), *(_("Share of fiscal year %(year)s", year=year) for year in years)]
        rows = [[project.name, project.owner_name, *_cells(contract, years)] for project, contract in contracts]
        name = f"contracts-{frame.year.fiscal_year}-{frame.year.unit}"
        return download_sheet(ExportSheet(name, headings, rows), kind)


def _cells(contract: Contract, years: list[int]) -> list[Value]:
    terms = contract.terms
    amounts = [to_baht(terms.value), *(to_baht(contract.yearly_shares.get(year)) for year in years)]
    return [terms.number, terms.contractor, terms.signed_on, terms.ends_on, contract.cancelled_on, *amounts]


def _writable_contracts(read: Reading, year_id: int, project_id: int) -> ProjectContracts:
    frame = load_readable_year(read, year_id, require_full_access=False)
    project = readable_project(read.session, frame.year, project_id, frame.access)
    if refusal := frame.access.why_not_report(frame.year.unit, project.owner):
        raise refusal
    return ProjectContracts(read.session, frame.year, project)


def _project_url(year_id: int, project_id: int) -> str:
    return url_for("budget.project", year_id=year_id, project_id=project_id, _anchor="contracts")


def _submit_or_render(
    form: Form,
    save: Callable[[UnitOfWork], None],
    current: ProjectContracts,
    heading: str,
    *,
    confirmation: str,
    contract: Contract | None = None,
) -> ResponseReturnValue:
    project = current.project
    action = request.script_root + request.path
    back = _project_url(project.year_id, project.id)
    if (came_from := ReturnQuery().came_from) and came_from in current.year_ids:
        action = f"{action}?came_from={came_from}"
        back = _project_url(current.year_ids[came_from], came_from)
    refusal = (
        commands.why_not_change_contract(current_access(BudgetAccess), current.unit, contract) if contract else None
    )
    if response := redirect_if_refused(refusal, back):
        return response
    is_untouched = isinstance(form, AmendContractForm) and form.is_sent_untouched()
    if is_untouched or form.submit(save):
        confirm_edit(not is_untouched, confirmation)
        return redirect(back, 303)
    return form.render(
        "budget/contracts/form.html", action_url=action, back=back, heading=heading, project=project, contract=contract
    )


add_project_section("contracts", load_project_section)
