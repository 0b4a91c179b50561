"""Confirms which activities a budget line pays for. A share is one activity's part of a line."""

from __future__ import annotations

from collections.abc import Mapping

from sqlalchemy import func, select

from saanphaen.workflows.budget.ledger.command_support import (
    append_entries,
    check_amount,
    log_year_events,
    protect_funds_in_use,
    writable_year,
)
from saanphaen.workflows.budget.ledger.errors import BudgetChanged, BudgetNotFound, SharesExceedLine
from saanphaen.workflows.budget.ledger.lines import Portion, assigned_lines, statement_is_valid
from saanphaen.workflows.budget.ledger.models import LedgerStatement, Share, StatementLine, YearActivity
from saanphaen.workflows.budget.ledger.states import LedgerAction
from saanphaen.workflows.core.database.command_context import Context
from saanphaen.workflows.core.database.ids import is_valid_id

Shares = Mapping[int, int | Portion]


def confirm_shares(
    uow: Context, year_id: int, shares: Mapping[int, Shares], *, versions: Mapping[int, int] | None = None
) -> int:
    """Replace the shares of lines, given by line id and activity id, and return how many lines changed.

    `versions` holds the `AssignedLine.version` that the person saw, to detect simultaneous edits.
    """
    writable_year(uow, year_id)
    statement_ids = select(StatementLine.statement_id).where(
        StatementLine.id.in_([line_id for line_id in shares if is_valid_id(line_id)])
    )
    query = select(LedgerStatement).where(
        LedgerStatement.year_id == year_id, LedgerStatement.id.in_(statement_ids), statement_is_valid()
    )
    by_statement = assigned_lines(uow.session, uow.session.scalars(query).all())
    lines_by_id = {assigned.line.id: assigned for lines in by_statement.values() for assigned in lines}
    if not shares.keys() <= lines_by_id.keys():
        raise BudgetChanged
    changed = {
        lines_by_id[line_id].line: new_shares
        for line_id, new_shares in shares.items()
        if _portions(new_shares) != lines_by_id[line_id].portions
    }
    if versions and any(versions.get(line.id) not in {None, lines_by_id[line.id].version} for line in changed):
        raise BudgetChanged
    with protect_funds_in_use(uow, year_id):
        append_shares(uow, year_id, changed)
    totals = {line: sum(portion.amount for portion in _portions(new).values()) for line, new in changed.items()}
    log_year_events(uow, year_id, [(LedgerAction.SHARES_CONFIRMED, line.text, total) for line, total in totals.items()])
    return len(changed)


def append_shares(uow: Context, year_id: int, shares: Mapping[StatementLine, Shares]) -> None:
    """Check and store shares. The caller holds the year's lock."""
    session = uow.session
    activities = select(YearActivity.id, YearActivity.project_id).where(YearActivity.year_id == year_id)
    activity_projects = {activity.id: activity.project_id for activity in session.execute(activities)}
    version = (session.scalar(select(func.max(Share.version)).where(Share.year_id == year_id)) or 0) + 1
    rows: list[dict[str, object]] = []
    for line, new_shares in shares.items():
        portions = _portions(new_shares)
        if not portions.keys() <= activity_projects.keys():
            raise BudgetNotFound(line_id=line.id)
        _validate_portions(line, portions)
        is_row = is_project_row(line, portions, activity_projects)
        if is_row:
            portions = {activity_id: Portion(portion.amount) for activity_id, portion in portions.items()}
        common = {"line_id": line.id, "version": version, "is_project_row": is_row}
        # A row without an activity records that the line was cleared.
        for activity_id, portion in portions.items() or [(None, Portion(0))]:
            rows.append({**common, "activity_id": activity_id, **portion._asdict()})
    append_entries(uow, Share, year_id, rows)


def is_project_row(line: StatementLine, portions: Mapping[int, Portion], activity_projects: Mapping[int, int]) -> bool:
    """Return whether a line states spending, and belongs wholly to several activities of one project."""
    return (
        len(portions) > 1
        and (line.paid is not None or line.committed is not None)
        and sum(portion.amount for portion in portions.values()) == line.amount
        and len({activity_projects[activity_id] for activity_id in portions}) == 1
    )


def _portions(shares: Shares) -> dict[int, Portion]:
    return {
        activity_id: share if isinstance(share, Portion) else Portion(share) for activity_id, share in shares.items()
    }


def _validate_portions(line: StatementLine, portions: Mapping[int, Portion]) -> None:
    for name in Portion._fields:
        line_amount = getattr(line, name) or 0
        sign = -1 if line_amount < 0 else 1  # the shares of a reversal are negative too
        parts = [sign * (getattr(portion, name) or 0) for portion in portions.values()]
        for part in parts:
            check_amount(part, name)
        if sum(parts) > abs(line_amount):
            raise SharesExceedLine(line_id=line.id, name=line.text, excess=sum(parts) - abs(line_amount))
