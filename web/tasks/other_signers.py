"""Whoever has written what a task signs reads who else can sign it, or what to do where nobody at work can."""

from __future__ import annotations

from typing import Final

from flask_babel import gettext as _
from flask_babel import ngettext

from engine import Actor, Task, TaskAlreadyClaimed
from web.core.acting import next_rank_words
from web.core.composition import Reading, directory
from workflows.organization.absences import away
from workflows.organization.capacities import holders_of_any

_NAMED: Final = 5


def who_else_signs(read: Reading, task: Task) -> str:
    """Return in words whom the policy lets do a task now, those at work before those who are away."""
    holders = holders_of_any(read.session, task.candidate_groups, read.now)
    people = dict.fromkeys([*(one.person for one in holders), *task.candidate_users])
    able = [
        person
        for person in people
        if isinstance(read.tasks.refusal("claim", task, Actor(person)), TaskAlreadyClaimed | None)
    ]
    absent = away(read.session, able, read.now)
    if present := [person for person in able if person not in absent]:
        return str(_("Who can sign now: %(names)s.", names=_names(read, present)))
    if able:
        words = _(
            "Nobody who is at work can sign. %(names)s is away, and can sign all the same.", names=_names(read, able)
        )
        return f"{words} {next_rank_words()}"
    return str(_("Nobody else can sign now. Ask a superior or an administrator to let somebody else act by an order."))


def _names(read: Reading, people: list[str]) -> str:
    known = directory().names_of(read.session, people[:_NAMED])
    names = [known.get(person, person) for person in people[:_NAMED]]
    if more := len(people) - len(names):
        names.append(ngettext("and %(num)d more person", "and %(num)d more people", more))
    return ", ".join(names)
