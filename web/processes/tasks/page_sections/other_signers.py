"""Whoever has written what a task signs reads who else can sign it, or what to do where nobody at work can."""

from __future__ import annotations

from collections.abc import Collection
from typing import Final

from flask_babel import gettext as _
from flask_babel import ngettext

from engine import Actor, Task, TaskAlreadyClaimed
from web.core.composition import Reading, directory
from web.core.display.acting_orders import next_rank_words
from web.core.users.current_user import SignedIn
from workflows.organization.authority import OwnWork, appointing
from workflows.organization.delegation.absences import away
from workflows.organization.positions.capacities import holders_of_any
from workflows.organization.roles import split_group
from workflows.organization.safeguards.barred_signers import barred_among, signs

_NAMED: Final = 5


def own_work_elsewhere(read: Reading, task: Task, user: SignedIn) -> OwnWork | None:
    """Return the refusal that somebody would meet in another of their positions, having written what a task signs."""
    is_theirs = signs(task.candidate_groups) and any(
        not one.groups.isdisjoint(task.candidate_groups) for one in user.capacities
    )
    refused = read.tasks.refusal("claim", task, Actor(user.person_id)) if is_theirs else None
    return refused if isinstance(refused, OwnWork) else None


def before_own_work(read: Reading, task: Task, user: SignedIn) -> str:
    """Return to somebody who sends an edition on in which of their positions they will not sign it, and who can."""
    units = {split_group(one)[1] for one in task.candidate_groups}
    held = {f"{one.role}@{one.unit}": one.title for one in user.capacities if one.unit in units}
    told = []
    for position in (one for one in held if signs([one])):
        others = dict.fromkeys(one.person for one in holders_of_any(read.session, [position], read.now))
        barred = {user.person_id, *barred_among(read.session, position, others)}
        own = _(
            "Having written this plan, you cannot sign or record a resolution on it as %(position)s.",
            position=held[position],
        )
        told += [own, _who_can(read, [one for one in others if one not in barred], [position])]
    return " ".join(told)


def who_else_signs(read: Reading, task: Task) -> str:
    """Return in words whom the policy lets do a task now, those at work before those who are away."""
    holders = holders_of_any(read.session, task.candidate_groups, read.now)
    people = dict.fromkeys([*(one.person for one in holders), *task.candidate_users])
    able = [
        person
        for person in people
        if isinstance(read.tasks.refusal("claim", task, Actor(person)), TaskAlreadyClaimed | None)
    ]
    return _who_can(read, able, task.candidate_groups)


def _who_can(read: Reading, able: list[str], positions: Collection[str]) -> str:
    absent = away(read.session, able, read.now)
    if present := [person for person in able if person not in absent]:
        return str(_("Who can sign now: %(names)s.", names=_names(read, present)))
    if able:
        words = _("Nobody who is at work can sign. %(names)s is away, and can sign anyway.", names=_names(read, able))
        return f"{words} {next_rank_words()}"
    words = _("Nobody else can sign now. Ask a superior or an administrator to let somebody else act by an order.")
    above = dict.fromkeys(one for position in positions for one in appointing(position))
    titles = directory().group_titles(read.session, set(above))
    return (
        f"{words} " + _("Superiors: %(names)s", names=", ".join(titles[one] for one in above)) if above else str(words)
    )


def _names(read: Reading, people: list[str]) -> str:
    known = directory().names_of(read.session, people[:_NAMED])
    names = [known.get(person, person) for person in people[:_NAMED]]
    if more := len(people) - len(names):
        names.append(ngettext("and %(num)d more person", "and %(num)d more people", more))
    return ", ".join(names)
