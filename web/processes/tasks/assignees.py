"""Describes who has a task, or who could claim it.

A task is offered to positions (its candidate groups), each a role at a unit. A position's holders are the people
appointed to it and any substitutes, who have an acting order (`holder.order`).
"""

from __future__ import annotations

from collections.abc import Collection, Mapping, Sequence
from typing import Final, NamedTuple

from flask_babel import gettext as _
from flask_babel import ngettext

from saanphaen.engine import Task, TaskFilter, TaskState
from saanphaen.web.core.composition import Reading, directory
from saanphaen.web.core.display.skipped_tasks import skipped_tasks
from saanphaen.web.core.permissions.partner_masking import hidden_office_label, hides_opinion_author
from saanphaen.web.core.text.template_texts import language
from saanphaen.web.core.users.current_user import SignedIn
from saanphaen.workflows.organization.delegation.absences import substitutes_of_absent
from saanphaen.workflows.organization.positions.acting_orders import displayed_acting_kind
from saanphaen.workflows.organization.positions.capacities import filter_filled_positions, holders_of_any
from saanphaen.workflows.organization.positions.titles import acting_title
from saanphaen.workflows.organization.roles import ROLES, split_group
from saanphaen.workflows.organization.safeguards.barred_signers import find_barred_signers

MAX_NAMED: Final = 3
"""The maximum number of positions, or of following tasks, that a message names."""


class AssigneeLabel(NamedTuple):
    """The text that tells a reader who has a task."""

    words: str = ""
    is_hidden: bool = False  # The assignee is masked for this reader.


def describe_task_holders(read: Reading, tasks: Sequence[Task], *, reader: SignedIn | None = None) -> dict[str, str]:
    """Describe who has each task, by task ID. All names are loaded together.

    Args:
        read: The read-only transaction.
        tasks: The tasks to describe.
        reader: The user whose own tasks are described as "with you", or None to name everybody.
    """
    return {task_id: label.words for task_id, label in assignee_labels(read, tasks, reader=reader).items()}


def assignee_labels(read: Reading, tasks: Sequence[Task], *, reader: SignedIn | None) -> dict[str, AssigneeLabel]:
    """Describe who has each task, by task ID, and mark the assignees that are hidden from the reader."""
    reader_id = reader.person_id if reader else None
    people = {person for task in tasks for person in ((task.assignee,) if task.assignee else task.candidate_users)}
    people = people - {reader_id}
    offered = {task.id: task.candidate_groups for task in tasks if not task.assignee}
    staffed = _without_vacant_positions(read, offered)
    names = directory().names_of(read.session, people) if people else {}
    groups = {group for positions in staffed.values() for group in positions[:MAX_NAMED]}
    titles = _position_titles(read, groups) if groups else {}
    labels = {
        task.id: _describe_assignee(task, reader_id, names, abbreviate_positions(staffed.get(task.id, ()), titles))
        for task in tasks
    }
    hidden = {task.id for task in tasks if reader and task.ended_at is None and hides_opinion_author(task)}
    labels |= {task_id: hidden_office_label() for task_id in hidden} | skipped_tasks(read, tasks)
    return {task_id: AssigneeLabel(label, is_hidden=task_id in hidden) for task_id, label in labels.items()}


def describe_candidate_positions(read: Reading, positions: Sequence[str]) -> str:
    """Name the positions whose holders could claim a task or, if all are vacant, name them as vacant."""
    (staffed,) = _without_vacant_positions(read, {"": positions}).values()
    return ", ".join(abbreviate_positions(staffed, _position_titles(read, staffed[:MAX_NAMED])))


def prefetch_positions(read: Reading, positions: Collection[str]) -> None:
    """Load the holders of many positions at once, so that describing them needs no query for each."""
    filter_filled_positions(read.session, positions, read.now)
    holders = holders_of_any(
        read.session, [position for position in positions if _has_single_holder(position)], read.now
    )
    if any(holder.order for holder in holders):
        substitutes_of_absent(read.session, {holder.person for holder in holders}, read.now)
    directory().group_titles(read.session, positions)


def _has_single_holder(position: str) -> bool:
    role = ROLES.get(split_group(position)[0])
    return role is not None and role.has_single_holder


def describe_awaited_position(read: Reading, position: str, tasks: Sequence[Task]) -> str:
    """Name a position that tasks wait for, or its substitutes if its sole holder is absent or missing."""
    holders = holders_of_any(read.session, [position], read.now) if _has_single_holder(position) else []
    absent = (
        substitutes_of_absent(read.session, {holder.person for holder in holders}, read.now)
        if any(holder.order for holder in holders)
        else {}
    )
    present = [holder for holder in holders if holder.person not in absent]
    if not present or any(holder.order is None for holder in present):
        return describe_candidate_positions(read, [position])
    assignees = {task.assignee for task in tasks if task.assignee and position in task.candidate_groups}
    # Substitutes who are not allowed to sign for this position are not named.
    barred = find_barred_signers(read.session, position, {holder.person for holder in present})
    title = directory().group_title(read.session, position)
    acting = [
        f"{holder.name} {acting_title(displayed_acting_kind(holder.kind, position), title, language=language())}"
        for holder in present
        if holder.kind and holder.person not in barred and (not assignees or holder.person in assignees)
    ]
    return ", ".join(acting) or title


def _without_vacant_positions(read: Reading, offered: Mapping[str, Sequence[str]]) -> dict[str, Sequence[str]]:
    """Remove the vacant positions from each task's candidates, unless all of them are vacant."""
    shared_positions = {position for positions in offered.values() if len(positions) > 1 for position in positions}
    staffed = filter_filled_positions(read.session, shared_positions, read.now)
    return {
        task_id: [position for position in positions if position in staffed] or list(positions)
        for task_id, positions in offered.items()
    }


def _position_titles(read: Reading, positions: Collection[str]) -> dict[str, str]:
    """Return the titles of positions, with vacant ones marked as such."""
    staffed = filter_filled_positions(read.session, positions, read.now)
    titles = directory().group_titles(read.session, positions)
    return {
        position: title if position in staffed else str(_("%(position)s (vacant)", position=title))
        for position, title in titles.items()
    }


def join_with_remaining_count(read: Reading, descriptions: Sequence[str], criteria: TaskFilter) -> str:
    """Join the descriptions of the first open tasks, and add how many more there are."""
    remaining = read.tasks.count(criteria) - len(descriptions) if len(descriptions) >= MAX_NAMED else 0
    parts = list(descriptions)
    if remaining > 0:
        parts.append(str(ngettext("and %(num)d more", "and %(num)d more", remaining)))
    return ", ".join(parts)


def abbreviate_positions(positions: Sequence[str], titles: Mapping[str, str]) -> list[str]:
    """Return the titles of the first positions, and how many more there are."""
    remaining = len(positions) - MAX_NAMED
    labels = [titles[position] for position in positions[:MAX_NAMED]]
    if remaining > 0:
        labels.append(str(ngettext("and %(num)d more position", "and %(num)d more positions", remaining)))
    return labels


def _describe_assignee(task: Task, reader_id: str | None, names: Mapping[str, str], offered: Sequence[str]) -> str:
    if task.state is TaskState.COMPLETED:
        return str(_("done"))
    if task.state is TaskState.CANCELLED:
        return str(_("no longer needed"))
    if task.assignee:
        return str(_("with you")) if task.assignee == reader_id else names.get(task.assignee, task.assignee)
    candidates = [*offered]
    candidates += [
        str(_("with you")) if person == reader_id else names.get(person, person) for person in task.candidate_users
    ]
    return ", ".join(candidates) or str(_("nobody yet"))
