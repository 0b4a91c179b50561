"""Confirms which activities a budget line pays for, and adds a project for a line that the plan lacks."""

from __future__ import annotations

from collections.abc import Collection, Mapping
from typing import Final

from sqlalchemy.orm import Session

from saanphaen.engine import UnitOfWork
from saanphaen.workflows.budget.ledger.balances import load_year_position
from saanphaen.workflows.budget.ledger.balances.letters import answered_lines
from saanphaen.workflows.budget.ledger.command_support import checked_text, writable_year
from saanphaen.workflows.budget.ledger.errors import BudgetChanged, BudgetNotFound
from saanphaen.workflows.budget.ledger.lines import AssignedLine, load_statement_lines
from saanphaen.workflows.budget.ledger.matching.division import divide_lines
from saanphaen.workflows.budget.ledger.matching.suggestions import load_match_targets
from saanphaen.workflows.budget.ledger.models import LedgerStatement, StatementLine, YearProject
from saanphaen.workflows.budget.ledger.shares import confirm_shares
from saanphaen.workflows.budget.ledger.statements import get_ledger_statement
from saanphaen.workflows.budget.ledger.states import StatementKind
from saanphaen.workflows.budget.ledger.years import ProjectRow, activities_of, amend_project
from saanphaen.workflows.core.database.ids import is_valid_id
from saanphaen.workflows.core.places.area_names import DISTRICT
from saanphaen.workflows.core.places.geography import provinces_overlapping
from saanphaen.workflows.imports.readers.values.areas import AreaLookup

_ADDED_UP: Final = (StatementKind.SPENDING, StatementKind.ALLOTMENT)


def statement_containing_line(
    session: Session, year_id: int, line_id: int
) -> tuple[LedgerStatement, dict[int, AssignedLine]]:
    """Return the statement of a line with all its lines by id, or raise `BudgetNotFound`."""
    line = session.get(StatementLine, line_id) if is_valid_id(line_id) else None
    if line is None:
        raise BudgetNotFound(line_id=line_id)
    statement = get_ledger_statement(session, year_id, line.statement_id)
    return statement, {assigned.line.id: assigned for assigned in load_statement_lines(session, statement)}


def lines_to_match(session: Session, statement: LedgerStatement) -> list[AssignedLine]:
    """Return the lines of a statement. For spending and allotments, return the stored lines that still count."""
    if statement.kind not in _ADDED_UP:
        return load_statement_lines(session, statement)
    position = load_year_position(session, statement.year_id)
    if statement.kind == StatementKind.ALLOTMENT:
        lines = (*position.lines.get(statement.kind, ()), *answered_lines(position))
        return list({assigned.line.id: assigned for assigned in lines}.values())
    stored = {assigned.line.id: assigned for sheet in position.sheets for assigned in sheet.lines}
    return [stored[assigned.line.id] for assigned in position.lines.get(statement.kind, ())]


def confirm_matches(
    uow: UnitOfWork, year_id: int, matches: Mapping[tuple[int, ...], Collection[int]], versions: Mapping[int, int]
) -> int:
    """Divide groups of one statement's lines among activities, by id, and return how many lines changed.

    Raises:
        BudgetChanged: A line or activity no longer exists, or a line has received different shares since the version in
            `versions`.
    """
    writable_year(uow, year_id)
    line_ids = {line_id for group in matches for line_id in group}
    if not line_ids:
        return 0
    statement, lines = statement_containing_line(uow.session, year_id, min(line_ids))
    if statement.kind in _ADDED_UP:
        lines = {assigned.line.id: assigned for assigned in lines_to_match(uow.session, statement)}
    untouched = [member for line_id, member in lines.items() if line_id not in line_ids]
    targets = {target.activity.id: target for target in load_match_targets(uow.session, year_id, untouched)}
    if not line_ids <= lines.keys() or any(
        activity_id not in targets for activity_ids in matches.values() for activity_id in activity_ids
    ):
        raise BudgetChanged
    shares: dict[int, dict[int, int]] = {}
    # Lines with one activity come first, because they reduce what that activity needs from a pool.
    for group, activity_ids in sorted(matches.items(), key=lambda match: len(match[1])):
        shares |= divide_lines(
            [lines[line_id].line for line_id in group], [targets[activity_id] for activity_id in activity_ids]
        )
        for activity_id in activity_ids:
            targets[activity_id].assigned_satang += sum(shares[line_id][activity_id] for line_id in group)
    for line_id, new_shares in shares.items():
        if lines[line_id].shares not in ({}, new_shares) and versions.get(line_id) != lines[line_id].version:
            raise BudgetChanged
    return confirm_shares(uow, year_id, shares)


def add_project_for_line(uow: UnitOfWork, year_id: int, line_id: int, name: str) -> YearProject:
    """Add an unranked project that receives a line's remainder. It has no requested amount."""
    year = writable_year(uow, year_id)
    assigned = statement_containing_line(uow.session, year_id, line_id)[1][line_id]
    if assigned.remainder <= 0:
        raise BudgetChanged
    uid = f"line-{line_id}-{assigned.version}"
    area = (
        AreaLookup(year.unit, provinces_overlapping(year.unit)).in_text(assigned.line.text, may_be_bare=False).area
        or ""
    )
    # The first `DISTRICT` digits of an area code identify the district.
    district = area[:DISTRICT] if area.isdecimal() else ""
    row = ProjectRow(uid, checked_text(name, "name", required=True), (), district=district)
    project = amend_project(uow, year_id, row)
    activity = activities_of(uow.session, year_id)[uid]
    confirm_shares(uow, year_id, {line_id: {**assigned.portions, activity.id: assigned.remainder}})
    return project
