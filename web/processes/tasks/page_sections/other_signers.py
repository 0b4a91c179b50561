"""Explains to an author, who may not sign their own work, who else can sign or what to do instead.

A user can hold several positions (`capacities`), for example as a planner and as the governor's substitute. `OwnWork`
is the error for an attempt to sign a plan that one has written.
"""

from __future__ import annotations

from collections.abc import Collection
from typing import Final

from flask_babel import gettext as _
from flask_babel import ngettext

from saanphaen.engine import Actor, Task, TaskAlreadyClaimed
from saanphaen.web.core.composition import Reading, directory
from saanphaen.web.core.display.acting_orders import other_signer_hint
from saanphaen.web.core.users.current_user import SignedIn
from saanphaen.workflows.organization.authority import OwnWork, appointing_positions
from saanphaen.workflows.organization.delegation.absences import substitutes_of_absent
from saanphaen.workflows.organization.positions.capacities import holders_of_any
from saanphaen.workflows.organization.roles import split_group
from saanphaen.workflows.organization.safeguards.barred_signers import find_barred_signers, includes_signer

_MAX_NAMED: Final = 5


def own_work_elsewhere(read: Reading, task: Task, user: SignedIn) -> OwnWork | None:
    """Return the error that the user would get in another position for signing their own work, if any."""
    holds_signing_position = includes_signer(task.candidate_groups) and any(
        not capacity.groups.isdisjoint(task.candidate_groups) for capacity in user.capacities
    )
    refused = read.tasks.refusal("claim", task, Actor(user.person_id)) if holds_signing_position else None
    return refused if isinstance(refused, OwnWork) else None


def own_work_warning(read: Reading, task: Task, user: SignedIn) -> str:
    """Warn the submitter of an edition in which of their positions they cannot sign it, and say who can."""
    units = {split_group(group)[1] for group in task.candidate_groups}
    position_titles = {
        f"{capacity.role}@{capacity.unit}": capacity.title for capacity in user.capacities if capacity.unit in units
    }
    sentences = []
    for position in (code for code in position_titles if includes_signer([code])):
        others = dict.fromkeys(holder.person for holder in holders_of_any(read.session, [position], read.now))
        barred = {user.person_id, *find_barred_signers(read.session, position, others)}
        warning = _(
            "If you wrote part of this plan, or are the last to complete one of its writing steps, you cannot sign or"
            " record a resolution on it as %(position)s.",
            position=position_titles[position],
        )
        sentences += [
            warning,
            _describe_signers(read, [person for person in others if person not in barred], [position]),
        ]
    return " ".join(sentences)


def describe_other_signers(read: Reading, task: Task) -> str:
    """Describe who may do a task now. Absent people are named only if nobody is at work."""
    holders = holders_of_any(read.session, task.candidate_groups, read.now)
    people = dict.fromkeys([*(holder.person for holder in holders), *task.candidate_users])
    signers = [
        person
        for person in people
        if isinstance(read.tasks.refusal("claim", task, Actor(person)), TaskAlreadyClaimed | None)
    ]
    return _describe_signers(read, signers, task.candidate_groups)


def _describe_signers(read: Reading, signers: list[str], positions: Collection[str]) -> str:
    absent = substitutes_of_absent(read.session, signers, read.now)
    if present := [person for person in signers if person not in absent]:
        return str(_("Who can sign now: %(names)s.", names=_join_names(read, present)))
    if signers:
        message = _(
            "Nobody who is at work can sign. %(names)s is away, and can sign anyway.", names=_join_names(read, signers)
        )
        return f"{message} {other_signer_hint()}"
    message = _("Nobody else can sign now. Ask a superior or an administrator to let somebody else act by an order.")
    superiors = dict.fromkeys(superior for position in positions for superior in appointing_positions(position))
    titles = directory().group_titles(read.session, set(superiors))
    if not superiors:
        return str(message)
    return f"{message} " + str(_("Superiors: %(names)s", names=", ".join(titles[superior] for superior in superiors)))


def _join_names(read: Reading, people: list[str]) -> str:
    names_by_id = directory().names_of(read.session, people[:_MAX_NAMED])
    names = [names_by_id.get(person, person) for person in people[:_MAX_NAMED]]
    if remaining := len(people) - len(names):
        names.append(ngettext("and %(num)d more person", "and %(num)d more people", remaining))
    return ", ".join(names)
