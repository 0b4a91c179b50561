"""Adds a project's contracts to its page: the live ones to its money, and their changes to its history."""

from __future__ import annotations

from collections.abc import Iterator

from flask import url_for
from flask_babel import gettext as _

from saanphaen.web.budget.layout import YearFrame
from saanphaen.web.budget.project_sections import HistoryEntry, ProjectLink, ProjectSection
from saanphaen.web.core.composition import Reading
from saanphaen.web.core.withdrawals.kinds import withdrawal_url
from saanphaen.workflows.budget.contracts.commands import (
    why_not_change_contract,
    why_not_record_contract,
    why_not_withdraw_version,
)
from saanphaen.workflows.budget.ledger.contracts.values import Contract, Version
from saanphaen.workflows.budget.ledger.models import YearProject
from saanphaen.workflows.core.money import format_baht


def load_project_section(read: Reading, frame: YearFrame, project: YearProject) -> ProjectSection:
    """Return the contracts that concern a project, including those of its linked years."""
    ledger = frame.ledger(read)
    contracts = ledger.contracts.by_project.get(project.id, [])
    live = [contract for contract in ledger.contracts.in_force(project.id) if not contract.cancelled_on]
    url = url_for("contracts.record", year_id=frame.year.id, project_id=project.id)
    refusal = why_not_record_contract(frame.access, frame.year.unit, project, ledger)
    linked = (year.contracts for year in frame.project_ledgers)
    return ProjectSection(
        history=[entry for contract in contracts for entry in _history(frame, contract)],
        actions=[ProjectLink(_("Record a contract"), url, refusal)],
        facts={
            "record_url": "" if refusal else url,
            "live": [(contract, _live_actions(frame, project, contract)) for contract in live],
            "due_later": ledger.contracts.due_later(project.id, frame.year.fiscal_year, linked),
            "uncovered": [share for share in ledger.contracts.uncovered if share.contract in contracts],
        },
    )


def _live_actions(frame: YearFrame, project: YearProject, contract: Contract) -> list[ProjectLink]:
    def form_url(endpoint: str) -> str:
        came_from = project.id if project.id != contract.project_id else None
        return url_for(
            endpoint,
            year_id=contract.year_id,
            project_id=contract.project_id,
            contract_id=contract.id,
            came_from=came_from,
        )

    refusal = why_not_change_contract(frame.access, frame.year.unit, contract)
    return [
        ProjectLink(_("Amend the contract"), form_url("contracts.amend"), refusal),
        ProjectLink(_("Cancel the contract"), form_url("contracts.cancel"), refusal),
        _withdrawal(frame, contract, contract.id, _("Withdraw this contract")),
    ]


def _withdrawal(frame: YearFrame, contract: Contract, version_id: int, label: str) -> ProjectLink:
    refusal = why_not_withdraw_version(frame.access, frame.year.unit, contract, version_id)
    return ProjectLink(label, withdrawal_url("contract", version_id), refusal, is_dangerous=True)


def _history(frame: YearFrame, contract: Contract) -> Iterator[HistoryEntry]:
    for version in () if contract.is_withdrawn else contract.versions:
        yield _entry(contract, version, version.reason, list(_withdrawals(frame, contract, version)))
    for version_id, reason in contract.withdrawals.items():
        yield _entry(contract, contract.entries[version_id], reason, [], is_withdrawn=True)


def _withdrawals(frame: YearFrame, contract: Contract, version: Version) -> Iterator[ProjectLink]:
    """Yield the withdrawals of a history entry. A corrected signature is both an amendment and the contract itself."""
    if version.id != contract.id:
        label = _("Withdraw the cancellation") if version.is_cancelled else _("Withdraw the amendment")
        yield _withdrawal(frame, contract, version.id, label)
    if not version.changed_on:
        yield _withdrawal(frame, contract, contract.id, _("Withdraw this contract"))


def _entry(
    contract: Contract, version: Version, reason: str, actions: list[ProjectLink], *, is_withdrawn: bool = False
) -> HistoryEntry:
    change = _("Contract cancelled; paid or still owed") if version.is_cancelled else _("Contract amended")
    amount = _("%(baht)s baht", baht=format_baht(sum(version.terms.shares.values())))
    # The money card names the contractor of a live contract.
    contractor = version.terms.contractor if contract.is_withdrawn or contract.cancelled_on else ""
    return HistoryEntry(
        "contract",
        version.changed_on or contract.terms.signed_on,
        change if version.changed_on else _("Contract signed"),
        " · ".join(filter(None, (amount, contract.terms.number, contractor))),
        lines=[(_("Reason"), reason)] if reason else [],
        actions=actions,
        is_withdrawn=is_withdrawn,
    )
