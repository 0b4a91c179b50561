"""Loads contracts, and finds the activity that pays each share."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Collection, Iterable, Mapping, Sequence
from dataclasses import dataclass, field
from functools import cache
from typing import Any, Final

from sqlalchemy import Select, bindparam, func, select
from sqlalchemy.orm import Session, aliased

from saanphaen.workflows.budget.ledger.contracts.values import (
    Contract,
    MovedShare,
    PlacedShare,
    ShareKey,
    Terms,
    Version,
    YearContracts,
)
from saanphaen.workflows.budget.ledger.models import (
    BudgetYear,
    ContractShare,
    ContractVersion,
    YearActivity,
    YearProject,
)
from saanphaen.workflows.budget.ledger.spans import load_spans

_HOME: Final = BudgetYear.__table__.alias("contract_year")
_CONTRACT_IDS: Final = (
    select(func.coalesce(ContractVersion.first_id, ContractVersion.id))
    .join_from(ContractVersion, ContractShare)
    .join(_HOME, _HOME.c.id == ContractVersion.year_id)
    .where(_HOME.c.unit == BudgetYear.unit)
    .where((_HOME.c.id == BudgetYear.id) | (ContractShare.fiscal_year == BudgetYear.fiscal_year))
    .correlate(BudgetYear)
)
HAS_CONTRACTS: Final = _CONTRACT_IDS.exists()
"""Whether a budget year has contracts or shares. A year without any needs no further query."""


@dataclass(slots=True)
class _YearRows:
    fiscal_year: int
    contracts: dict[int, Contract] = field(default_factory=dict)
    activities: dict[str, tuple[int, int]] = field(default_factory=dict)  # The project and activity ids by uid.


def load_contracts(
    session: Session,
    year_ids: Collection[int],
    funded: Mapping[int, Sequence[int]],
    project_ids: Collection[int] | None,
) -> dict[int, YearContracts]:
    """Return the contracts by year id. `funded` holds the ids of the activities with a budget, by project id.

    A later year's share goes to the funded activity with its uid, or else to the only funded activity of the project
    that continues the work. Finding that project takes a second query.

    `project_ids` selects the contracts of these projects, and those that name their activities.
    """
    years = {year_id: YearContracts() for year_id in year_ids}
    unplaced = []
    for year_id, rows in _read_contracts(session, year_ids, project_ids).items():
        for contract in rows.contracts.values():
            if contract.year_id == year_id:
                years[year_id].by_project.setdefault(contract.project_id, []).append(contract)
            for key in sorted(key for key in contract.keys if key.fiscal_year == rows.fiscal_year):
                project_id, activity_id = rows.activities.get(key.activity_uid, (0, 0))
                if contract.year_id == year_id or activity_id in funded.get(project_id, ()):
                    _place(years[year_id], PlacedShare(contract, key), project_id, [activity_id])
                else:
                    unplaced.append((year_id, PlacedShare(contract, key), project_id))
    if unplaced:
        linked = load_spans(session, year_ids, all_links=True).linked
        for year_id, share, named_project_id in unplaced:
            continuing = (other.id for other in linked.get(share.contract.project_id, ()) if other.year_id == year_id)
            project_id = next(continuing, named_project_id)
            _place(years[year_id], share, project_id, funded.get(project_id, ()))
    return years


def _place(year: YearContracts, share: PlacedShare, project_id: int, activity_ids: Sequence[int]) -> None:
    if project_id and share.contract not in year.by_project.setdefault(project_id, []):
        year.by_project[project_id].append(share.contract)
    if len(activity_ids) == 1:
        year.by_activity.setdefault(activity_ids[0], []).append(share)
    elif share.amount():
        year.uncovered.append(share)


@cache
def _contracts_query() -> Select[Any]:
    home = aliased(BudgetYear)
    is_named = (YearActivity.year_id == BudgetYear.id) & (YearActivity.uid == ContractShare.activity_uid)
    return (
        select(BudgetYear.id, BudgetYear.fiscal_year, home.fiscal_year, YearProject.owner)
        .add_columns(ContractVersion, ContractShare, YearActivity.project_id, YearActivity.id)
        .join_from(BudgetYear, home, home.unit == BudgetYear.unit)
        .join(ContractVersion, ContractVersion.year_id == home.id)
        .join(YearProject, YearProject.id == ContractVersion.project_id)
        .outerjoin(ContractShare, ContractShare.version_id == ContractVersion.id)
        .outerjoin(YearActivity, is_named)
        .where(BudgetYear.id.in_(bindparam("year_ids", expanding=True)))
        .where(
            (home.id == BudgetYear.id) | func.coalesce(ContractVersion.first_id, ContractVersion.id).in_(_CONTRACT_IDS)
        )
        .order_by(ContractVersion.id, ContractShare.id)
    )


def _read_contracts(
    session: Session, year_ids: Collection[int], project_ids: Collection[int] | None
) -> dict[int, _YearRows]:
    years: dict[int, _YearRows] = {}
    shares: defaultdict[int, dict[ShareKey, int]] = defaultdict(dict)
    query = _contracts_query()
    if project_ids is not None:
        contract_id = func.coalesce(ContractVersion.first_id, ContractVersion.id)
        uids = select(YearActivity.uid).where(YearActivity.project_id.in_(project_ids)).correlate(None)
        naming = (
            select(contract_id).join_from(ContractVersion, ContractShare).where(ContractShare.activity_uid.in_(uids))
        )
        query = query.where(ContractVersion.project_id.in_(project_ids) | contract_id.in_(naming.correlate(None)))
    found: Iterable[Sequence[Any]] = session.execute(query, {"year_ids": list(year_ids)})
    for year_id, fiscal_year, home_year, owner, row, share, project_id, activity_id in found:
        rows = years.setdefault(year_id, _YearRows(fiscal_year))
        first = Contract(row.id, row.year_id, home_year, row.project_id, owner)
        contract = rows.contracts.setdefault(row.first_id or row.id, first)
        _add_version(contract, row, shares[row.id])
        if activity_id is not None:
            rows.activities[share.activity_uid] = project_id, activity_id
        if share is not None:
            key = ShareKey(share.fiscal_year, share.activity_uid)
            if share.moved_on and share.lapsed_year and share.lapsed_uid:
                source = ShareKey(share.lapsed_year, share.lapsed_uid)
                _add_move(contract, MovedShare(source, key, share.amount, share.moved_on))
            else:
                shares[row.id][key] = share.amount
    return years


def _add_move(contract: Contract, move: MovedShare) -> None:
    """Add a compensation. A later row for the same source and target corrects its amount."""
    for index, earlier in enumerate(contract.moves):
        if (earlier.source, earlier.target) == (move.source, move.target):
            contract.moves[index] = earlier._replace(amount=earlier.amount + move.amount)
            return
    contract.moves.append(move)


def _add_version(contract: Contract, row: ContractVersion, shares: Mapping[ShareKey, int]) -> None:
    if row.withdraws_id:
        contract.withdrawals[row.withdraws_id] = row.reason
    else:
        terms = Terms(row.value, row.signed_on, row.ends_on, row.number, row.contractor, row.is_company, shares)
        contract.entries[row.id] = Version(row.id, terms, row.changed_on, row.is_cancelled, row.reason)
