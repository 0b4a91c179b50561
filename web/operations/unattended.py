"""Open tasks that reach nobody: their position is vacant, or whoever holds it has no account."""

from __future__ import annotations

from collections.abc import Collection
from dataclasses import dataclass
from typing import TYPE_CHECKING, Final

from sqlalchemy import select

from web.accounts.models import Account, are_open
from workflows.organization.directory import holders_of_any
from workflows.plans.models import Cycle, Step
from workflows.plans.states import StepState

if TYPE_CHECKING:
    import datetime as dt

    from engine import UnitOfWork

MOST: Final = 5_000  # open tasks that are looked at: a year of the whole country has fewer


@dataclass(frozen=True, slots=True)
class Unattended:
    """One such task."""

    task_id: str
    name: str
    groups: tuple[str, ...]
    since: dt.datetime
    is_vacant: bool  # else somebody is there, who has to be invited


def unattended(read: UnitOfWork, *, besides: Collection[str] = ()) -> list[Unattended]:
    """Return them, the oldest first, but for the tasks with these ids."""
    is_open = (Step.cycle_id.in_(select(Cycle.id)), Step.state == StepState.OPEN, Step.groups != "")
    asked = select(Step.task_id, Step.name, Step.groups, Step.opened_at).where(*is_open)
    steps = read.session.execute(asked.order_by(Step.id).limit(MOST)).all()
    holders = holders_of_any(read.session, {group for step in steps for group in step.groups.split(",")}, read.now)
    people = {holder.person for holder in holders}
    can_come = set(
        read.session.scalars(select(Account.person_id).where(Account.person_id.in_(people), are_open(read.now)))
    )
    held = {holder.position for holder in holders}
    reached = {holder.position for holder in holders if holder.person in can_come}
    found = [
        Unattended(step.task_id, step.name, groups, step.opened_at, is_vacant=held.isdisjoint(groups))
        for step in steps
        if reached.isdisjoint(groups := tuple(step.groups.split(","))) and step.task_id not in besides
    ]
    tasks = read.tasks.named([one.task_id for one in found]) if found else {}
    return [one for one in found if not (tasks[one.task_id].assignee or tasks[one.task_id].candidate_users)]
