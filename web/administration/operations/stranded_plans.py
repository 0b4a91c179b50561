"""Plans that nobody can move on, and tasks that reach nobody, in words: why, and what mends it."""

from __future__ import annotations

from collections.abc import Collection, Sequence
from dataclasses import dataclass
from typing import TYPE_CHECKING, Final

from flask import url_for
from flask_babel import gettext as _

from web.core.composition import Reading, composition, directory
from web.core.display.acting_orders import unsignable_words
from web.core.text.translated_names import translated
from web.organization.accounts.unattended_tasks import Unattended, unattended
from web.processes.repairs.page import title_of
from web.processes.repairs.values import RunValues
from workflows.notifications.new_tasks.unsignable import unsignable
from workflows.organization.directory.vacancies import existing
from workflows.organization.positions.capacities import filled
from workflows.organization.roles import split_group
from workflows.plans.tracking.waiting_for import By, Mover, movers
from workflows.processes.repairs.task_reassignment import lacking_for

if TYPE_CHECKING:
    import datetime as dt

    from engine import Task

SHOWN: Final = 50


@dataclass(frozen=True, slots=True)
class StrandedLine:
    """One plan that waits for nobody."""

    title: str
    url: str
    since: dt.datetime | None
    reason: str
    remedy: str
    remedy_url: str
    posts: bool  # the remedy is done at once, not a page that leads on
    give_url: str = ""  # where its task is given to somebody, beside the remedy
    order_url: str = ""  # where somebody is let act in a vacant position


@dataclass(frozen=True, slots=True)
class UnattendedLine:
    """One task that reaches nobody, while its plan can go on."""

    task: Unattended
    whose: str
    reason: str
    remedy: str
    remedy_url: str
    give_url: str = ""
    order_url: str = ""


@dataclass(frozen=True, slots=True)
class Stranded:
    """All of them, with those that are shown."""

    total: int
    lines: Sequence[StrandedLine]
    unattended_total: int
    unattended: Sequence[UnattendedLine]


def read_stranded(read: Reading) -> Stranded:
    """Return the plans that nobody can move on, those without any task first."""
    found = sorted((one for one in movers(read, filled) if one.is_unreported), key=lambda one: one.by is By.VACANT)
    unsigned = unsignable(read)
    known = {*(one.task_id for one in found), *(task.id for task in unsigned)}
    tasks = unattended(read, demo=composition().settings.demo, besides=known)
    unnamed = [one for one in tasks if one.persons or not one.groups]  # nobody can move their runs on
    tasks = [one for one in tasks if one.groups and not one.persons]
    groups = {group for some in (found, tasks) for one in some[:SHOWN] for group in one.groups}
    titles = directory().group_titles(read.session, groups)
    there = existing(read.session, groups)
    return Stranded(
        len(found) + len(unnamed) + len(unsigned),
        [
            *(_of_unsignable(read, task) for task in unsigned[:SHOWN]),
            *(_of_persons(read, one) if one.persons else _of_nobody(read, one.task_id) for one in unnamed[:SHOWN]),
            *(_line(read, one, [titles[group] for group in one.groups], there) for one in found[:SHOWN]),
        ],
        len(tasks),
        [UnattendedLine(one, ", ".join(titles[group] for group in one.groups), *_why(one)) for one in tasks[:SHOWN]],
    )


def _give_url(instance_id: str, task_id: str) -> str:
    return url_for("operations.choose_doer", instance_id=instance_id, task=task_id)


def _appoint_url(position: str) -> str:
    return url_for("staffing.show", position=position, appoint=1, _anchor="appoint")


def _order_url(position: str) -> str:
    return url_for("staffing.show", position=position, order=1, _anchor="order")


def _of_unsignable(read: Reading, task: Task) -> StrandedLine:
    """Return the line of a task that nobody at work may sign."""
    run, position = read.instances.get(task.instance_id), task.candidate_groups[0]
    reason = unsignable_words(task.name, directory().group_title(read.session, position))
    page, where = (
        url_for("processes.instance", instance_id=run.id),
        url_for("staffing.show", position=position, order=1),
    )
    remedy = _("Record an acting order")
    return StrandedLine(title_of(read, run), page, task.created_at, reason, remedy, where, posts=False)


def _of_persons(read: Reading, task: Unattended) -> StrandedLine:
    """Return the line of a task that waits for persons who cannot come."""
    names = directory().names_of(read.session, task.persons)
    reason = _(
        "“%(step)s” has no assignee: it waits for %(names)s, who is unknown, has left or cannot sign in.",
        step=task.name,
        names=", ".join(names.get(person, person) for person in task.persons),
    )
    run, where = read.instances.get(task.instance_id), _give_url(task.instance_id, task.task_id)
    page = url_for("processes.instance", instance_id=run.id)
    return StrandedLine(title_of(read, run), page, task.since, reason, _("Assign"), where, posts=False)


def _why(task: Unattended) -> tuple[str, ...]:
    """Return the reason, what mends it, and where."""
    unit = split_group(task.groups[0])[1]
    if not task.exists:
        where = url_for("processes.repair", instance_id=task.instance_id)
        return *_no_such_position(), where, _give_url(task.instance_id, task.task_id)
    if task.is_vacant:
        where = _appoint_url(task.groups[0])
        return _("Nobody holds this position."), _("Appoint somebody"), where, "", _order_url(task.groups[0])
    if task.account is None:
        return _("Whoever holds it has no account."), _("Invite people"), url_for("inviting.show", area=unit)
    reason = _("Whoever holds it cannot sign in: the invitation is not used yet, or the account is closed.")
    return reason, _("View the account"), url_for("users.show", account_id=task.account)


def _of_nobody(read: Reading, task_id: str) -> StrandedLine:
    """Return the line of a task that names no position; its remedy is the value that would."""
    task = read.tasks.get(task_id)
    run = read.instances.get(task.instance_id)
    lacking = lacking_for(read.deployments.process(task.definition_id).elements[task.element_id], task.variables)
    if lacking:
        name = RunValues.of(read, run).label(lacking[0])
        reason = _(
            "“%(step)s” has no assignee: “%(name)s” determines the assignee and is empty.", step=task.name, name=name
        )
        remedy = _("Fill in “%(name)s”", name=name)
    else:
        reason = _("“%(step)s” has no assignee: the step names no position for this case.", step=translated(task.name))
        remedy = _("Repair the case")
    page = url_for("processes.instance", instance_id=run.id)
    where = url_for("processes.repair", instance_id=run.id, value=next(iter(lacking), None))
    return StrandedLine(
        title_of(read, run),
        page,
        task.created_at,
        reason,
        remedy,
        where,
        posts=False,
        give_url=_give_url(run.id, task.id),
    )


def _no_such_position() -> tuple[str, str]:
    reason = _("There is no such position: the process, or a value of this case, names it wrongly.")
    return reason, _("Repair the case")


def _line(read: Reading, mover: Mover, titles: Sequence[str], there: Collection[str]) -> StrandedLine:
    if mover.by is By.VACANT and not mover.groups:
        return _of_nobody(read, mover.task_id)
    page = url_for("plans.plan", cycle=mover.cycle, unit=mover.unit)
    if mover.by is By.VACANT and not any(group in there for group in mover.groups):
        reason, remedy = _no_such_position()
        said = f"“{mover.step}” · {', '.join(titles)}: {reason}"
        run = read.tasks.get(mover.task_id).instance_id
        where, give = url_for("processes.repair", instance_id=run), _give_url(run, mover.task_id)
        return StrandedLine(mover.title, page, mover.since, said, remedy, where, posts=False, give_url=give)
    if mover.by is By.VACANT:
        vacant = next(one for one in mover.groups if one in there)
        reason = _(
            "“%(step)s” is waiting for %(position)s, and nobody holds this position.", step=mover.step,
            position=", ".join(titles),
        )  # fmt: skip
        return StrandedLine(
            mover.title,
            page,
            mover.since,
            reason,
            str(_("Appoint somebody")),
            _appoint_url(vacant),
            posts=False,
            order_url=_order_url(vacant),
        )
    if mover.by is By.STOPPED:
        reason = _("The case cannot continue by itself.")
        return StrandedLine(mover.title, page, mover.since, reason, _("View and repair"), page, posts=False)
    reason = _("The plan was handed in, and no committee is reviewing it.")
    where = url_for("cycles.open_intake", code=mover.cycle)
    return StrandedLine(mover.title, page, mover.since, reason, str(_("Open the intake now")), where, posts=True)
