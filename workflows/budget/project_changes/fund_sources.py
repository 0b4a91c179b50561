"""Traces the leftover money that a change uses back to the projects that gave it up."""

from __future__ import annotations

from collections import Counter
from collections.abc import Collection

from sqlalchemy import select
from sqlalchemy.orm import Session

from saanphaen.workflows.budget.ledger.balances import TRANSFERS
from saanphaen.workflows.budget.ledger.models import BudgetYear, Movement, YearActivity, YearProject
from saanphaen.workflows.budget.ledger.permissions import BudgetAccess
from saanphaen.workflows.budget.project_changes.models import ProjectChange
from saanphaen.workflows.budget.project_changes.values import ChangeState, FundSource, ProjectChangeProposal


def trace_sources(session: Session, year_id: int, amount: int, preferred: Collection[str]) -> tuple[FundSource, ...]:
    """Attribute an amount to the projects whose leftover money pays for it.

    The unused money of the preferred projects is used first, and then the oldest money.
    """
    if amount <= 0:
        return ()
    query = select(YearProject, Movement.amount).select_from(Movement)
    query = query.join(YearActivity, YearActivity.id == Movement.source_id).join(YearProject)
    query = query.where(Movement.year_id == year_id, Movement.kind.in_(TRANSFERS), Movement.target_id.is_(None))
    donors = {}
    unused: Counter[str] = Counter()
    for project, released in session.execute(query.order_by(Movement.id)):
        donors[project.uid] = project
        unused[project.uid] += released
    _deduct_other_changes(session, year_id, unused)
    unused = Counter({uid: unused[uid] for uid in sorted(donors, key=lambda uid: uid not in preferred)})
    shares = _allocate_in_order(unused, amount)
    return tuple(FundSource(uid, donors[uid].name, donors[uid].owner, satang) for uid, satang in shares.items())


def readable_sources(proposal: ProjectChangeProposal, year: BudgetYear, access: BudgetAccess) -> list[tuple[str, int]]:
    """Return the names and amounts of the sources that a user may read.

    Money from unknown or hidden sources is added up in a last entry with an empty name.
    """
    reads_all = access.may_read(year.unit)
    named = [(source.name, source.amount) for source in proposal.sources if reads_all or source.owner in access.offices]
    rest = proposal.drawn - sum(amount for _name, amount in named)
    return [*named, ("", rest)] if rest else named


def _deduct_other_changes(session: Session, year_id: int, unused: Counter[str]) -> None:
    """Deduct what other changes use. A change that names no source has used the oldest money."""
    holds_money = ProjectChange.state.in_((ChangeState.PENDING, ChangeState.APPLIED))
    untraced = 0
    for change in session.scalars(select(ProjectChange).where(ProjectChange.year_id == year_id, holds_money)):
        untraced += change.proposal.drawn
        for source in change.proposal.sources:
            unused[source.uid] -= source.amount
            untraced -= source.amount
    unused.subtract(_allocate_in_order(unused, untraced))


def _allocate_in_order(unused: Counter[str], amount: int) -> dict[str, int]:
    """Spread an amount over the projects' unused money in order, and return each project's share."""
    shares = {}
    for uid, available in unused.items():
        if (share := min(available, amount)) > 0:
            shares[uid] = share
            amount -= share
    return shares
