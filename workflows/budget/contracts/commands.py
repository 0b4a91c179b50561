"""Appends the versions of a contract. Whoever may report on a project may keep its contracts."""

from __future__ import annotations

import datetime as dt
from collections.abc import Collection
from contextlib import ExitStack
from dataclasses import replace

from sqlalchemy import select

from saanphaen.engine import NotAuthorized, UnitOfWork
from saanphaen.workflows.budget.contracts.availability import signing_in_time
from saanphaen.workflows.budget.contracts.errors import (
    ContractCancelled,
    DuplicateContract,
    OwedOutOfRange,
    ProjectNotFunded,
    SharesMismatch,
)
from saanphaen.workflows.budget.contracts.shares import ProjectContracts
from saanphaen.workflows.budget.ledger import follow_up
from saanphaen.workflows.budget.ledger.balances import BudgetPosition, YearPosition
from saanphaen.workflows.budget.ledger.command_support import (
    audit_columns,
    check_amount,
    checked_text,
    lock_year,
    log_year_event,
)
from saanphaen.workflows.budget.ledger.contracts.values import Contract, Terms
from saanphaen.workflows.budget.ledger.errors import BudgetNotFound, InvalidEntry
from saanphaen.workflows.budget.ledger.models import BudgetYear, ContractShare, ContractVersion, YearProject
from saanphaen.workflows.budget.ledger.notifications import announcing_late_figures
from saanphaen.workflows.budget.ledger.permissions import BudgetAccess, budget_access_of
from saanphaen.workflows.budget.ledger.states import LedgerAction
from saanphaen.workflows.budget.ledger.withdrawing import withdrawing
from saanphaen.workflows.budget.monitoring.reports.recording import ensure_may_report, schedule_task_update
from saanphaen.workflows.budget.monitoring.reports.status import accepts_reports
from saanphaen.workflows.core.calendar import day_of
from saanphaen.workflows.core.calendar.recorded_dates import (
    EventDay,
    ensure_not_after,
    ensure_not_before,
    ensure_recorded_date,
)
from saanphaen.workflows.core.database.entry_notes.commands import note_withdrawal
from saanphaen.workflows.core.database.entry_notes.errors import NothingToWithdraw
from saanphaen.workflows.core.errors import N_, DomainError


def why_not_record_contract(
    access: BudgetAccess, unit: str, project: YearProject, position: YearPosition
) -> DomainError | NotAuthorized | None:
    """Return why a user cannot record a contract of a project. It checks permission."""
    if refusal := access.why_not_report(unit, project.owner):
        return refusal
    return None if accepts_reports(project, position.projects.get(project.id, BudgetPosition())) else ProjectNotFunded()


def why_not_change_contract(access: BudgetAccess, unit: str, contract: Contract) -> DomainError | NotAuthorized | None:
    """Return why a user cannot amend or cancel a contract. It checks permission."""
    return access.why_not_report(unit, contract.owner) or (ContractCancelled() if contract.cancelled_on else None)


def why_not_withdraw_version(
    access: BudgetAccess, unit: str, contract: Contract, version_id: int
) -> DomainError | NotAuthorized | None:
    """Return why a user cannot withdraw a contract, one of its amendments or its cancellation. It checks permission."""
    if refusal := access.why_not_report(unit, contract.owner):
        return refusal
    if version_id in contract.withdrawals:
        return NothingToWithdraw()
    is_amendment = version_id not in (contract.id, contract.versions[-1].id)
    return ContractCancelled() if contract.cancelled_on and is_amendment else None


def lock_contracts(uow: UnitOfWork, project_id: int) -> ProjectContracts:
    """Lock a project's year and the unit's later ones, check the permission, and return the project's contracts."""
    project = _get_project(uow, project_id)
    # A compensation also locks the later year first.
    years = [lock_year(uow, year.id) for year in _years_from(uow, project)]
    ensure_may_report(uow, years[-1], [project_id])
    return ProjectContracts(uow.session, years[-1], project)


def record_contract(uow: UnitOfWork, project_id: int, terms: Terms) -> int:
    """Record a contract and return its id."""
    current = lock_contracts(uow, project_id)
    if refusal := why_not_record_contract(budget_access_of(uow), current.unit, current.project, current.ledger):
        raise refusal
    terms = replace(terms, shares=terms.shares or current.propose(terms.value, terms.signed_on))
    _check_terms(uow, current, terms, None)
    with signing_in_time(uow, current, terms):
        return _append(uow, current, None, terms, LedgerAction.CONTRACT_RECORDED)


def amend_contract(
    uow: UnitOfWork, project_id: int, contract_id: int, terms: Terms, reason: str, *, on: dt.date | None = None
) -> int:
    """Change a contract from a day on, and return the version's id. Without a day, this corrects the latest terms."""
    current = lock_contracts(uow, project_id)
    contract = _changeable_contract(uow, current, contract_id)
    changed_on = on or contract.versions[-1].changed_on
    shares = terms.shares or current.propose(terms.value, changed_on or terms.signed_on, replaces=contract)
    terms = replace(terms, shares=shares)
    _check_terms(uow, current, terms, contract)
    if on:
        ensure_recorded_date(on, day_of(uow.now), _signature(terms), _signature(contract.terms), field="changed_on")
    first_change = min(filter(None, (version.changed_on for version in contract.versions)), default=None)
    ensure_not_after(terms.signed_on, EventDay(first_change, N_("the date of the first amendment")), field="signed_on")
    reason = checked_text(reason, "reason", required=True)
    with signing_in_time(uow, current, terms, contract, changed_on):
        action = LedgerAction.CONTRACT_AMENDED
        return _append(uow, current, contract, terms, action, changed_on=changed_on, reason=reason)


def cancel_contract(uow: UnitOfWork, project_id: int, contract_id: int, owed: int, reason: str, *, on: dt.date) -> int:
    """Reduce a contract's shares to what was paid or is still owed, and return the version's id."""
    current = lock_contracts(uow, project_id)
    contract = _changeable_contract(uow, current, contract_id)
    ensure_recorded_date(on, day_of(uow.now), latest_contract_event(contract), field="changed_on")
    check_amount(owed, "owed")
    if not current.paid_shares(contract, on).total() <= owed <= contract.terms.value:
        raise OwedOutOfRange(field="owed")
    terms = replace(contract.terms, shares=current.reduce(contract, owed))
    reason = checked_text(reason, "reason", required=True)
    action = LedgerAction.CONTRACT_CANCELLED
    return _append(uow, current, contract, terms, action, changed_on=on, is_cancelled=True, reason=reason)


def withdraw_contract_version(
    uow: UnitOfWork, project_id: int, version_id: int, reason: str, wrong_repeats: Collection[str] = ()
) -> None:
    """Mark an amendment or a cancellation as recorded in error, or the whole contract if it is the first version."""
    year_id = _get_project(uow, project_id).year_id
    follow_up.lock_year_process(uow, year_id)
    current = lock_contracts(uow, project_id)
    contract = next((contract for contract in current.contracts if version_id in contract.entries), None)
    if contract is None:
        raise NothingToWithdraw
    if refusal := why_not_withdraw_version(budget_access_of(uow), current.unit, contract, version_id):
        raise refusal
    contract = current.contract(contract.id)
    reason = note_withdrawal(uow, "contract", version_id, reason).reason
    terms = replace(contract.terms, shares={})
    version = uow.session.get_one(ContractVersion, version_id)
    year = uow.session.get_one(BudgetYear, year_id)
    with follow_up.asking_again(uow, year), withdrawing(uow, [version], reason, wrong_repeats):
        _append(uow, current, contract, terms, LedgerAction.CONTRACT_WITHDRAWN, withdraws_id=version_id, reason=reason)


def latest_contract_event(contract: Contract) -> EventDay:
    """Return a contract's latest amendment, or else its signature. A cancellation cannot precede it."""
    changed_on = contract.versions[-1].changed_on
    return EventDay(changed_on, N_("the date of the latest amendment")) if changed_on else _signature(contract.terms)


def _signature(terms: Terms) -> EventDay:
    return EventDay(terms.signed_on, N_("the date of signature"))


def _get_project(uow: UnitOfWork, project_id: int) -> YearProject:
    project = uow.session.get(YearProject, project_id)
    if project is None:
        raise BudgetNotFound(project_id=project_id)
    return project


def _years_from(uow: UnitOfWork, project: YearProject) -> list[BudgetYear]:
    """Return the unit's years from the latest back to the project's."""
    year = uow.session.get_one(BudgetYear, project.year_id)
    query = select(BudgetYear).where(BudgetYear.unit == year.unit, BudgetYear.fiscal_year >= year.fiscal_year)
    return list(uow.session.scalars(query.order_by(BudgetYear.fiscal_year.desc())))


def _changeable_contract(uow: UnitOfWork, current: ProjectContracts, contract_id: int) -> Contract:
    contract = current.contract(contract_id)
    if refusal := why_not_change_contract(budget_access_of(uow), current.unit, contract):
        raise refusal
    return contract


def _check_terms(uow: UnitOfWork, current: ProjectContracts, terms: Terms, replaces: Contract | None) -> None:
    check_amount(terms.value, "value")
    if not terms.value:
        raise InvalidEntry(field="value")
    stored = replaces.terms.signed_on if replaces else None
    ensure_recorded_date(terms.signed_on, day_of(uow.now), current.start_of_work, field="signed_on", stored=stored)
    ensure_not_before(terms.ends_on, _signature(terms), field="ends_on")
    known_uids = {key.activity_uid for key in (*current.payers, *(replaces.keys if replaces else ()))}
    for key, amount in terms.shares.items():
        check_amount(amount, "value")
        is_later = key.fiscal_year in current.fiscal_years[1:] and key.activity_uid in known_uids
        if key not in current.payers and not is_later:
            raise InvalidEntry(field="activity")
    if sum(terms.shares.values()) != terms.value:
        raise SharesMismatch(field="value")
    others = (other for other in current.contracts if other is not replaces and not other.cancelled_on)
    if any(other.terms.identity == terms.identity for other in others):
        raise DuplicateContract(field="number")


def _append(
    uow: UnitOfWork,
    current: ProjectContracts,
    contract: Contract | None,
    terms: Terms,
    action: LedgerAction,
    **columns: object,
) -> int:
    """Store a version, and log it in every year that it concerns, whose tasks and warnings then follow."""
    project = current.project
    row = ContractVersion(
        **audit_columns(uow, project.year_id),
        **columns,
        project_id=project.id,
        first_id=contract.id if contract else None,
        number=checked_text(terms.number, "number"),
        contractor=checked_text(terms.contractor, "contractor"),
        is_company=terms.is_company,
        value=terms.value,
        signed_on=terms.signed_on,
        ends_on=terms.ends_on,
        shares=[ContractShare(**key._asdict(), amount=amount) for key, amount in terms.shares.items() if amount],
    )
    detail = " · ".join(filter(None, (project.name, row.number, row.reason)))
    earlier_keys = (
        (*contract.keys, *(key for old in contract.entries.values() for key in old.terms.shares)) if contract else ()
    )
    fiscal_years = {key.fiscal_year for key in (*terms.shares, *earlier_keys)}
    years = [
        year for year in _years_from(uow, project) if year.id == project.year_id or year.fiscal_year in fiscal_years
    ]
    with ExitStack() as announcements:
        for year in years:
            announcements.enter_context(announcing_late_figures(uow, year.id))
        uow.session.add(row)
        for year in years:
            log_year_event(uow, year.id, action, detail, sum(terms.shares.values()) or None)
            schedule_task_update(uow, year.id)
    return row.id
