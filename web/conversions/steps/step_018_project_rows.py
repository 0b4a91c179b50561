"""Lets the rows that sheets have for whole projects count undivided. Versions up to 1.1.0 divided them by budget.

Each such line gets a newer version of its shares, without spending. A year that is closed or has a year end keeps the
division, because its carry-overs and compensations were decided by activity.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterable, Iterator, Mapping
from typing import Final

from sqlalchemy import func, select

from saanphaen.engine import UnitOfWork
from saanphaen.web.conversions.changed_figures import ask_to_review, changed_figures
from saanphaen.web.conversions.conversion import Conversion, Installation
from saanphaen.workflows.budget.ledger.balances import YearPosition, load_year_position
from saanphaen.workflows.budget.ledger.command_support import lock_year
from saanphaen.workflows.budget.ledger.follow_up import is_closed, lock_year_process
from saanphaen.workflows.budget.ledger.lines import Portion, assigned_lines
from saanphaen.workflows.budget.ledger.models import LedgerStatement, Share, StatementLine, Withdrawal
from saanphaen.workflows.budget.ledger.reconciliation import imported_figures
from saanphaen.workflows.budget.ledger.shares import append_shares, is_project_row
from saanphaen.workflows.budget.ledger.states import StatementKind
from saanphaen.workflows.core.calendar import day_of


def _years_with_shared_lines(read: UnitOfWork) -> Iterable[int]:
    query = select(Share.year_id).where(~Share.is_project_row).group_by(Share.year_id, Share.line_id, Share.version)
    return set(read.session.scalars(query.having(func.count() > 1)))


def _convert_year(uow: UnitOfWork, year_id: int, _installation: Installation) -> None:
    with uow.as_system():
        lock_year_process(uow, year_id)
        year = lock_year(uow, year_id)
        before = load_year_position(uow.session, year_id)
        if before.has_year_end or is_closed(year, before, day_of(uow.now)):
            return
        if not (shares := _shares_to_renew(uow, year_id, before)):
            return
        append_shares(uow, year_id, shares)
        changes = changed_figures(before.projects, load_year_position(uow.session, year_id).projects)
        repeated = list(_repeated_payments(before))
        if changes or repeated:
            ask_to_review(uow, year, changes, repeated_payments=repeated)


def _shares_to_renew(
    uow: UnitOfWork, year_id: int, position: YearPosition
) -> dict[StatementLine, Mapping[int, Portion]]:
    """Return the projects' rows, and the lines paired with them, which must not inherit from the newer version."""
    query = select(LedgerStatement).filter_by(year_id=year_id, kind=StatementKind.SPENDING)
    statements = uow.session.scalars(query.where(LedgerStatement.id.not_in(select(Withdrawal.statement_id)))).all()
    lines = [assigned for lines in assigned_lines(uow.session, statements).values() for assigned in lines]
    row_keys = {
        assigned.line.key
        for assigned in lines
        if not assigned.is_project_row and is_project_row(assigned.line, assigned.portions, position.activity_projects)
    }
    return {assigned.line: assigned.portions for assigned in lines if assigned.line.key in row_keys}


def _repeated_payments(position: YearPosition) -> Iterator[dict[str, object]]:
    """Yield the reports whose payments equal an activity's part of an earlier row, which the form had prefilled."""
    first_days = defaultdict(list)  # By activity id and payments.
    for day, _statement, lines in position.sheet_versions:
        divided = {key for line in lines if len(line.portions) > 1 for key, part in line.portions.items() if part.paid}
        figures, _remainders = imported_figures(lines, day)
        for key in divided & figures.keys():
            first_days[key, figures[key].paid].append(day)
    for activity_id, reports in position.reported.items():
        for report in reports:
            if any(day <= report.as_of for day in first_days[activity_id, report.paid]):
                yield {
                    "project": position.activity_projects[activity_id],
                    "name": position.activity_names[activity_id],
                    "day": report.as_of.isoformat(),
                    "paid": report.paid,
                }


CONVERSION: Final = Conversion(
    "Counting the rows for whole projects undivided", _years_with_shared_lines, _convert_year, batch_size=1
)
