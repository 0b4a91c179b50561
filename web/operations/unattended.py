"""Open tasks that reach nobody: their position is vacant, or nobody in it can sign in."""

from __future__ import annotations

from collections.abc import Collection, Sequence
from dataclasses import dataclass
from typing import TYPE_CHECKING, Final

from sqlalchemy import select

from web.accounts.models import Account, who_signs_in
from workflows.organization.directory import holders_of_any
from workflows.plans.models import Cycle, Step
from workflows.plans.movers import REVIEW
from workflows.plans.states import StepState

if TYPE_CHECKING:
    import datetime as dt

    from engine import UnitOfWork

PAGE: Final = 2_000  # open tasks that are looked at at once


@dataclass(frozen=True, slots=True)
class Unattended:
    """One such task."""

    task_id: str
    name: str
    groups: tuple[str, ...]
    since: dt.datetime
    is_vacant: bool
    account: int | None  # of somebody in the position: it is closed, or its invitation was not used yet


def unattended(read: UnitOfWork, *, demo: bool, besides: Collection[str] = ()) -> list[Unattended]:
    """Return them, the oldest first, but for the tasks with these ids.

    A vacant national body is none of a province's concern until its plan waits there: then the plan is stuck.
    """
    is_open = (Step.cycle_id.in_(select(Cycle.id)), Step.state == StepState.OPEN, Step.groups != "")
    asked = select(Step).where(*is_open).order_by(Step.id).limit(PAGE)
    found: list[Unattended] = []
    after = 0
    while steps := read.session.scalars(asked.where(Step.id > after)).all():
        found += _among(read, steps, demo=demo, besides=besides)
        after = steps[-1].id
    return found


def _among(read: UnitOfWork, steps: Sequence[Step], *, demo: bool, besides: Collection[str]) -> list[Unattended]:
    holders = holders_of_any(read.session, {group for step in steps for group in step.groups.split(",")}, read.now)
    theirs = Account.person_id.in_({holder.person for holder in holders})
    can_come = set(read.session.scalars(who_signs_in(demo=demo).where(theirs)))
    accounts = dict(read.session.execute(select(Account.person_id, Account.id).where(theirs)).all())
    held = {holder.position for holder in holders}
    reached = {holder.position for holder in holders if holder.person in can_come}
    unused = {holder.position: accounts[holder.person] for holder in holders if holder.person in accounts}
    found = []
    for step in steps:
        groups = tuple(step.groups.split(","))
        is_vacant = held.isdisjoint(groups)
        if reached.isdisjoint(groups) and step.task_id not in besides and not (is_vacant and step.process_id == REVIEW):
            account = next((unused[group] for group in groups if group in unused), None)
            found.append(Unattended(step.task_id, step.name, groups, step.opened_at, is_vacant, account))
    tasks = read.tasks.named([one.task_id for one in found]) if found else {}
    return [one for one in found if not (tasks[one.task_id].assignee or tasks[one.task_id].candidate_users)]
