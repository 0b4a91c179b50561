"""Who has a task now, or could take it, in words."""

from __future__ import annotations

from collections.abc import Collection, Mapping, Sequence
from typing import Final, NamedTuple

from flask_babel import gettext as _
from flask_babel import ngettext

from engine import Task, TaskFilter, TaskState
from web.core.composition import Reading, directory
from web.core.display.skipped_tasks import skipped_tasks
from web.core.permissions.partner_masking import an_invited_office, hides_giver
from web.core.text.template_texts import language
from web.core.users.current_user import SignedIn
from workflows.organization.delegation.absences import away
from workflows.organization.positions.acting_orders import signing_kind
from workflows.organization.positions.capacities import filled, holders_of_any
from workflows.organization.positions.titles import acting_title
from workflows.organization.roles import ROLES, split_group
from workflows.organization.safeguards.barred_signers import barred_among

NAMED: Final = 3
"""Positions that are named where a task is for many, and tasks where many follow."""


class Holder(NamedTuple):
    """Who has a task, as a reader is told."""

    words: str = ""
    is_hidden: bool = False  # the words name nobody


def holders_of(read: Reading, tasks: Sequence[Task], *, reader: SignedIn | None = None) -> dict[str, str]:
    """Return in words who has each task now, by its id; asks for all names at once.

    Args:
        read: Where the names are.
        tasks: Those that are shown.
        reader: Who is told "with you" of what they have; nobody where it is told of a third person.
    """
    return {task: one.words for task, one in held_by(read, tasks, reader=reader).items()}


def held_by(read: Reading, tasks: Sequence[Task], *, reader: SignedIn | None) -> dict[str, Holder]:
    """Return the same, and of which tasks the reader is not told who has them."""
    me = reader.person_id if reader else None
    people = {person for task in tasks for person in ((task.assignee,) if task.assignee else task.candidate_users)} - {
        me
    }
    offered = {task.id: task.candidate_groups for task in tasks if not task.assignee}
    able = _able(read, offered)
    names = directory().names_of(read.session, people) if people else {}
    groups = {group for some in able.values() for group in some[:NAMED]}
    titles = _titles(read, groups) if groups else {}
    held = {task.id: _holder(task, me, names, told_positions(able.get(task.id, ()), titles)) for task in tasks}
    hidden = {task.id for task in tasks if reader and task.ended_at is None and hides_giver(task)}
    held |= {task: an_invited_office() for task in hidden} | skipped_tasks(read, tasks)
    return {task: Holder(words, is_hidden=task in hidden) for task, words in held.items()}


def whom(read: Reading, positions: Sequence[str]) -> str:
    """Name the positions in which somebody could take a task; where there is nobody, those that should, as vacant."""
    (able,) = _able(read, {"": positions}).values()
    return ", ".join(told_positions(able, _titles(read, able[:NAMED])))


def read_positions(read: Reading, positions: Collection[str]) -> None:
    """Read who is in many positions at once, so that `waited_for` and `whom` need no statement for each."""
    filled(read.session, positions, read.now)
    holders = holders_of_any(read.session, [position for position in positions if _is_sole(position)], read.now)
    if any(holder.order for holder in holders):
        away(read.session, {holder.person for holder in holders}, read.now)
    directory().group_titles(read.session, positions)


def _is_sole(position: str) -> bool:
    role = ROLES.get(split_group(position)[0])
    return role is not None and role.sole


def waited_for(read: Reading, position: str, tasks: Sequence[Task]) -> str:
    """Name a position that some tasks wait for; while its one holder is away or lacking, whoever can act instead."""
    there = holders_of_any(read.session, [position], read.now) if _is_sole(position) else []
    absent = away(read.session, {one.person for one in there}, read.now) if any(one.order for one in there) else {}
    present = [one for one in there if one.person not in absent]
    if not present or any(one.order is None for one in present):
        return whom(read, [position])
    have_it = {task.assignee for task in tasks if task.assignee and position in task.candidate_groups}
    barred = barred_among(read.session, position, {one.person for one in present})
    title = directory().group_title(read.session, position)
    acting = [
        f"{one.name} {acting_title(signing_kind(one.kind, position), title, language=language())}"
        for one in present
        if one.kind and one.person not in barred and (not have_it or one.person in have_it)
    ]
    return ", ".join(acting) or title


def _able(read: Reading, offered: Mapping[str, Sequence[str]]) -> dict[str, Sequence[str]]:
    """Leave out the vacant ones of several positions to which a task is offered, by its id."""
    several = {position for positions in offered.values() if len(positions) > 1 for position in positions}
    there = filled(read.session, several, read.now)
    return {
        task: [position for position in positions if position in there] or list(positions)
        for task, positions in offered.items()
    }


def _titles(read: Reading, positions: Collection[str]) -> dict[str, str]:
    """Return the titles of positions; of one that nobody is in, it is said."""
    there = filled(read.session, positions, read.now)
    titles = directory().group_titles(read.session, positions)
    return {
        position: title if position in there else str(_("%(position)s (vacant)", position=title))
        for position, title in titles.items()
    }


def with_the_rest(read: Reading, named: Sequence[str], wanted: TaskFilter) -> str:
    """Join what is said of the first open tasks, and count those that are not named."""
    more = read.tasks.count(wanted) - len(named) if len(named) >= NAMED else 0
    return ", ".join([*named, *([str(ngettext("and %(num)d more", "and %(num)d more", more))] if more > 0 else [])])


def told_positions(positions: Sequence[str], titles: Mapping[str, str]) -> list[str]:
    """Return the titles of the first positions, and how many more there are."""
    more = len(positions) - NAMED
    told = [titles[position] for position in positions[:NAMED]]
    return [*told, str(ngettext("and %(num)d more position", "and %(num)d more positions", more))] if more > 0 else told


def _holder(task: Task, me: str | None, names: Mapping[str, str], offered: Sequence[str]) -> str:
    if task.state is TaskState.COMPLETED:
        return str(_("done"))
    if task.state is TaskState.CANCELLED:
        return str(_("no longer needed"))
    if task.assignee:
        return str(_("with you")) if task.assignee == me else names.get(task.assignee, task.assignee)
    asked = [*offered]
    asked += [str(_("with you")) if person == me else names.get(person, person) for person in task.candidate_users]
    return ", ".join(asked) or str(_("nobody yet"))
