"""Tells planners and offices which figures an upgrade has changed.

A year has one task for this, to which every conversion adds. Compare the positions with `changed_figures`, and pass the
result to `ask_to_review`.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Any, Final, NamedTuple

from saanphaen.engine import UnitOfWork
from saanphaen.workflows.budget.ledger.balances import BudgetPosition
from saanphaen.workflows.budget.ledger.follow_up import amounts_to_review, ask_to_review_amounts
from saanphaen.workflows.budget.ledger.models import BudgetYear, YearProject
from saanphaen.workflows.budget.ledger.notifications import announce_correction
from saanphaen.workflows.organization.assignees import BUDGET_REENTRY
from saanphaen.workflows.processes.definitions import bundle
from saanphaen.workflows.processes.shipped.commands import upgrade
from saanphaen.workflows.processes.shipped.history import find_update_drafts, version_in_force

COMPARED_AMOUNTS: Final = (
    "allotted",
    "budget",
    "paid",
    "committed",
    "carried",
    "returned",
    "lapsed",
    "lapsed_contract",
)


class ChangedFigures(NamedTuple):
    """A project's satang before and after a conversion, by the name of the field in `BudgetPosition`."""

    old: dict[str, int]
    new: dict[str, int]


def changed_figures(
    before: Mapping[int, BudgetPosition], after: Mapping[int, BudgetPosition]
) -> dict[int, ChangedFigures]:
    """Compare two sets of positions by project id, and return the projects whose figures differ."""
    compared = {key: ChangedFigures(_amounts(before[key]), _amounts(money)) for key, money in after.items()}
    return {project_id: figures for project_id, figures in compared.items() if figures.old != figures.new}


def ask_to_review(
    uow: UnitOfWork, year: BudgetYear, changes: Mapping[int, ChangedFigures], **lists: Sequence[object]
) -> None:
    """Add changes to a year's task, which this opens if needed, and notify the offices of the changed projects.

    The caller acts as the system, and has locked the year's process and the year. Each of `lists` becomes a variable of
    the task's process, for the template `changed_amounts.html`. A year without a process gets no task.
    """
    if not year.process_instance_id:
        return
    rows: dict[int, dict[str, Any]] = {int(row["project"]): row for row in amounts_to_review(uow, year)}
    for project_id, figures in changes.items():
        earliest = rows[project_id]["old"] if project_id in rows else {}
        name = uow.session.get_one(YearProject, project_id).name
        rows[project_id] = {"project": project_id, "name": name, "old": figures.old | earliest, "new": figures.new}
    _deploy_review_step(uow)
    ask_to_review_amounts(uow, year, {"changes": list(rows.values()), **lists})
    announce_correction(uow, year.id, changes)


def _deploy_review_step(uow: UnitOfWork) -> None:
    """Deploy the shipped process with the planners' task, which 1.0.0 lacked. Operators deploy only later."""
    in_force = version_in_force(uow, BUDGET_REENTRY, find_update_drafts(uow, BUDGET_REENTRY))
    if in_force is None or not in_force.is_customised:
        upgrade(uow, BUDGET_REENTRY, bundle(BUDGET_REENTRY))


def _amounts(money: BudgetPosition) -> dict[str, int]:
    return {name: getattr(money, name) or 0 for name in COMPARED_AMOUNTS}
