"""Confirms suggested matches, and makes a project for a line that the plan does not have."""

from __future__ import annotations

from collections.abc import Mapping

from sqlalchemy.orm import Session

from engine import UnitOfWork
from workflows.budget.ledger.command_support import checked_text, writable_year
from workflows.budget.ledger.errors import BudgetChanged, BudgetNotFound
from workflows.budget.ledger.lines import AssignedLine, lines_of
from workflows.budget.ledger.models import Line, Statement, YearProject
from workflows.budget.ledger.shares import confirm_shares
from workflows.budget.ledger.statements import statement_of
from workflows.budget.ledger.years import ProjectRow, activities_of, amend_project
from workflows.imports.readers.values.areas import DISTRICT, Areas
from workflows.organization.geography import provinces_around


def statement_around(session: Session, year_id: int, line_id: int) -> tuple[Statement, dict[int, AssignedLine]]:
    """Return the statement of a line with all its lines by id, or raise `BudgetNotFound`."""
    line = session.get(Line, line_id) if 0 < line_id < 2**63 else None
    if line is None:
        raise BudgetNotFound(line_id=line_id)
    statement = statement_of(session, year_id, line.statement_id)
    return statement, {one.line.id: one for one in lines_of(session, statement)}


def confirm_matches(uow: UnitOfWork, year_id: int, matches: Mapping[int, int]) -> int:
    """Give whole lines of one statement to activities, by id. This never replaces someone else's shares."""
    writable_year(uow, year_id)
    lines = statement_around(uow.session, year_id, min(matches))[1] if matches else {}
    shares = {key: {activity: lines[key].line.amount} for key, activity in matches.items() if key in lines}
    if len(shares) < len(matches) or any(lines[key].shares not in ({}, new) for key, new in shares.items()):
        raise BudgetChanged
    return confirm_shares(uow, year_id, shares)


def add_project_for(uow: UnitOfWork, year_id: int, line_id: int, name: str) -> YearProject:
    """Add an unranked project that receives a line's remainder. It has no requested amount."""
    year = writable_year(uow, year_id)
    one = statement_around(uow.session, year_id, line_id)[1][line_id]
    if one.remainder <= 0:
        raise BudgetChanged
    uid = f"line-{line_id}-{one.version}"
    area = Areas(year.unit, provinces_around(year.unit)).in_text(one.line.text, may_be_bare=False).area or ""
    district = area[:DISTRICT] if area.isdecimal() else ""
    row = ProjectRow(uid, checked_text(name, "name", required=True), (), district=district)
    project = amend_project(uow, year_id, row)
    activity = activities_of(uow.session, year_id)[uid]
    confirm_shares(uow, year_id, {line_id: {**one.portions, activity.id: one.remainder}})
    return project
