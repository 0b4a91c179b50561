"""Tasks that name no position, a vacant one, or only people who cannot come: who can mend that is told at once."""

from __future__ import annotations

import datetime as dt
from collections.abc import Collection, Iterable, Iterator, Sequence
from dataclasses import replace
from typing import TYPE_CHECKING, Final

from sqlalchemy.orm import Session

from workflows.core.calendar import day_of
from workflows.notifications.kinds import MessageKind
from workflows.notifications.messages import Notice, notify
from workflows.notifications.new_tasks.unsignable import tell_of_unsignable
from workflows.organization.authority import appointing
from workflows.organization.directory.vacancies import existing
from workflows.organization.geography import NATION, province_of
from workflows.organization.positions.capacities import active_among, filled, holders_of_any
from workflows.organization.positions.titles import position_title
from workflows.organization.roles import ADMIN, split_group
from workflows.organization.safeguards.barred_signers import signs
from workflows.organization.safeguards.closed_accounts import closed_among
from workflows.organization.safeguards.last_administrator import can_sign_in
from workflows.organization.structure.installation_scope import served

if TYPE_CHECKING:
    from engine import Task, UnitOfWork

_LOOKED_AT: Final = 50


def is_before_any_plan(task: Task) -> bool:
    """Tell whether a task of a national body is open from the first day of a cycle, also where none is staffed."""
    return (task.process_id, task.element_id) == ("national-review", "close_intake")


def may_come_on_paper(session: Session, task: Task) -> bool:
    """Tell whether a task asks an agency for data where the installation serves one unit, so that paper is usual."""
    is_request = (task.process_id, task.element_id) == ("provincial-plan", "return_data")
    return is_request and not task.assignee and served(session) != NATION


def persons_of(task: Task) -> tuple[str, ...]:
    """Return the persons for whom a task waits: who has it, else those whom it names."""
    return (task.assignee,) if task.assignee else tuple(task.candidate_users)


def tell_of_nobodys(session: Session, tasks: Collection[Task], now: dt.datetime) -> None:
    """Tell of those among some open tasks that nobody may take; of each position once a day."""
    there = active_among(session, [person for task in tasks for person in persons_of(task)], now)
    free = [task for task in tasks if there.isdisjoint(persons_of(task)) and not is_before_any_plan(task)]
    offered = [task for task in free if task.candidate_groups and not task.assignee]
    if unnamed := [task for task in free if task.assignee or not task.candidate_groups]:
        notify(session, list(_notices_of_unnamed(session, unnamed, now)), now=now)
    held = filled(session, {group for task in offered for group in task.candidate_groups}, now)
    waiting = {task.candidate_groups[0]: task for task in offered if held.isdisjoint(task.candidate_groups)}
    if waiting := {position: task for position, task in waiting.items() if not may_come_on_paper(session, task)}:
        notify(session, list(_notices(session, waiting, now)), now=now)


def tell_of_vacant(uow: UnitOfWork, positions: Collection[str]) -> None:
    """Tell of those among some positions that the last one who can come has left while tasks wait for them."""
    from engine import TaskFilter

    session, now = uow.session, uow.now
    holders = holders_of_any(session, set(positions), now)
    closed = closed_among(session, {one.person for one in holders})
    doubtful = {one.position for one in holders if one.person in closed}
    for position in sorted(doubtful | (set(positions) - {one.position for one in holders})):
        waiting = uow.tasks.find(TaskFilter(candidate_groups=[position], unassigned=True), limit=_LOOKED_AT)
        tell_of_nobodys(session, waiting, now)
        tell_of_closed(session, [(task, _people_of(session, task, now)) for task in waiting if closed], now)
    if signing := [position for position in positions if signs([position])]:
        tell_of_unsignable(uow, uow.tasks.find(TaskFilter(candidate_groups=signing, unassigned=True), limit=_LOOKED_AT))


def tell_of_closed(session: Session, whose: Sequence[tuple[Task, Collection[str]]], now: dt.datetime) -> None:
    """Tell of those among some open tasks, each with its people, that closed accounts leave to nobody."""
    closed = closed_among(session, {person for _task, people in whose for person in people})
    if doubtful := [(task, people) for task, people in whose if not closed.isdisjoint(people)]:
        come = can_sign_in(session, {person for _task, people in doubtful for person in people})
        tell_of_shut_out(session, [task for task, people in doubtful if come.isdisjoint(people)], closed, now)


def _people_of(session: Session, task: Task, now: dt.datetime) -> set[str]:
    return {*task.candidate_users, *(one.person for one in holders_of_any(session, set(task.candidate_groups), now))}


def tell_of_shut_out(session: Session, tasks: Collection[Task], closed: Collection[str], now: dt.datetime) -> None:
    """Tell of open tasks that reach nobody because the accounts of these people are closed."""
    unnamed = [task for task in tasks if task.assignee or not task.candidate_groups]
    offered = (task for task in tasks if task.candidate_groups and not task.assignee and not is_before_any_plan(task))
    waiting = {task.candidate_groups[0]: task for task in offered}
    notices = [*_notices_of_unnamed(session, unnamed, now), *_notices(session, waiting, now)]
    others = (one for one in notices if one.person_id not in closed)
    notify(session, [replace(one, facts={**one.facts, "shut_out": True}) for one in others], now=now)


def _notices_of_unnamed(session: Session, tasks: Iterable[Task], now: dt.datetime) -> Iterator[Notice]:
    """Yield the messages of tasks that wait for no position: to administrators, of each step of a run once a day."""
    people = sorted({one.person for one in holders_of_any(session, {ADMIN}, now)})
    for (run, step), task in {(task.instance_id, task.element_id): task for task in tasks}.items():
        facts = {"name": task.name, "business_key": task.business_key, "as": "concerned", "group": ADMIN}
        for person in people:
            yield Notice(
                person_id=person,
                kind=MessageKind.NOBODYS_TASK,
                key=f"nobody:{run}:{step}:{day_of(now).isoformat()}",
                facts={**facts, "position": "", "exists": False, "title": "", "by_name": bool(persons_of(task))},
                urgent=True,
            )


def _notices(session: Session, waiting: dict[str, Task], now: dt.datetime) -> Iterator[Notice]:
    """Yield the messages: to the heads above, and to administrators unless an office in a province has its heads."""
    there = existing(session, waiting)
    heads = {position: appointing(position) if position in there else () for position in waiting}
    holders = holders_of_any(session, {ADMIN}.union(*heads.values()), now)
    for position, task in waiting.items():
        people = {one.person: one.position for one in holders if one.position in heads[position]}
        unit = split_group(position)[1]
        if not people or province_of(unit) in {None, unit}:
            people = {one.person: ADMIN for one in holders if one.position == ADMIN} | people
        facts = {"name": task.name, "business_key": task.business_key, "as": "concerned", "position": position}
        for person, group in sorted(people.items()):
            yield Notice(
                person_id=person,
                kind=MessageKind.NOBODYS_TASK,
                key=f"nobody:{position}:{day_of(now).isoformat()}",
                facts={
                    **facts,
                    "group": group,
                    "exists": position in there,
                    "title": position_title(session, position),
                },
                urgent=True,
            )
