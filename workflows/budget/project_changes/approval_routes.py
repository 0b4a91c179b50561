"""Finds the committees (bodies) that must approve a change to a budget year's projects.

A change is classified into cases, such as editing or replacing a project. A decision table names the highest body for
each case, and the route is the list of steps up to that body.
"""

from __future__ import annotations

from collections.abc import Collection
from typing import Final

from sqlalchemy.orm import Session

from saanphaen.workflows.budget.ledger.states import ScreeningOutcome
from saanphaen.workflows.budget.project_changes.errors import NoAuthorityRule
from saanphaen.workflows.budget.project_changes.projects import unit_level
from saanphaen.workflows.budget.project_changes.values import (
    BODIES,
    Case,
    ProjectChangeProposal,
    ProjectChangeStep,
    ProjectDifference,
)
from saanphaen.workflows.organization.assignees import PROJECT_CHANGE
from saanphaen.workflows.organization.roles import position_for_unit
from saanphaen.workflows.organization.structure.installation_scope import planner_of
from saanphaen.workflows.processes.decision_tables.evaluation import (
    compile_decision_table,
    latest_version,
    load_decision_table,
)
from saanphaen.workflows.processes.definitions import bundle

_TABLE: Final = "saanphaen-change-authority"
# The number of bodies on the route, by the table's name for the highest one.
_BODY_COUNTS: Final = {"committee": 1, "regional": 2, "national": 3}


def classify_change(proposal: ProjectChangeProposal) -> set[Case]:
    """Return every case that applies. Taking all of a project's money counts as cancelling it."""
    # A compensation adds its own project last, and that project counts only as `Case.LAPSE`.
    differences = proposal.projects[:-1] if proposal.compensation else proposal.projects
    leaves_plan = any(map(_is_outside_plan, differences))
    cases = {case for case, used in ((Case.LEFTOVER, proposal.leftover), (Case.LAPSE, proposal.compensation)) if used}
    for difference in differences:
        loses_money = difference.after.budget < difference.before.budget
        if (
            _is_outside_plan(difference)
            or not difference.after.active
            or (loses_money and (leaves_plan or not difference.after.budget))
        ):
            cases.add(Case.REPLACE_FLAGSHIP if difference.before.flagship else Case.REPLACE)
        else:
            cases.add(Case.EDIT_FLAGSHIP if difference.before.flagship else Case.EDIT)
    return cases


def _is_outside_plan(difference: ProjectDifference) -> bool:
    return difference.is_new or any(
        old.outcome == ScreeningOutcome.UNSUPPORTED and new.budget and not old.budget
        for old, new in difference.activities
    )


def table_inputs(unit: str, case: Case, amount: int) -> dict[str, object]:
    """Return the inputs of the decision table."""
    return {"change_case": int(case), "amount": amount, "level": unit_level(unit)}


def approval_route_for(
    session: Session, unit: str, cases: Collection[Case], amount: int
) -> tuple[Case, tuple[ProjectChangeStep, ...]]:
    """Return the case that needs the highest body, with all its steps."""
    if latest_version(session, PROJECT_CHANGE):
        rules = load_decision_table(session, _TABLE)
    else:
        rules = compile_decision_table(_TABLE, bundle(PROJECT_CHANGE)[f"{_TABLE}.dmn"])
    answers = []
    for case in cases:
        rows = rules.rows(table_inputs(unit, case, amount))
        if not rows or rows[0]["authority"] not in _BODY_COUNTS:
            raise NoAuthorityRule(case=int(case))
        answers.append((_BODY_COUNTS[rows[0]["authority"]], case))
    count, case = max(answers)
    return case, (ProjectChangeStep.OPINION, *BODIES[:count], ProjectChangeStep.TRANSFER)


def highest_authority(route: Collection[ProjectChangeStep]) -> str:
    """Return the decision table's name for the highest body of a route."""
    count = sum(body in route for body in BODIES)
    return next(name for name, bodies in _BODY_COUNTS.items() if bodies == count)


def position_for_change_step(step: ProjectChangeStep, unit: str) -> str:
    """Return the position that may record a step, regardless of the assignment in the diagram."""
    roles = dict(
        zip(BODIES, (f"{unit_level(unit)}_committee", "regional_subcommittee", "policy_committee"), strict=True)
    )
    return (position_for_unit(roles[step], unit) or "") if step in roles else planner_of(unit)
