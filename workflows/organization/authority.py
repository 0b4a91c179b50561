"""The central permission policy, which decides who may perform which action on which task.

A position, also called a group, is a role at a unit, such as `governor@TH-52`. A user with several positions works in
one of them at a time, which is their capacity. An acting order lets a person do the work of a position that they do not
hold. Parameters named `act` hold the name of an action.

Every list shows only what this policy allows.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Callable, Collection, Iterable, Mapping
from typing import Final

from sqlalchemy.orm import Session

from saanphaen.engine import SYSTEM, Actor, Instance, NotAuthorized, Process, Task, TaskAlreadyClaimed
from saanphaen.workflows.core.errors import N_
from saanphaen.workflows.core.places.geography import areas_or_nation, cluster_of, province_of
from saanphaen.workflows.organization.assignees import (
    CYCLE_PROCESSES,
    choosing_positions,
    first_positions,
    is_standalone,
    may_have_role,
)
from saanphaen.workflows.organization.positions.capacities import Directory, capacities_of, is_active
from saanphaen.workflows.organization.positions.lent_tasks import has_loan_lapsed
from saanphaen.workflows.organization.requests.exclusions import excluded_people
from saanphaen.workflows.organization.requests.readers import is_hidden_from, positions_for_choice
from saanphaen.workflows.organization.roles import ADMIN, CYCLE_MANAGER, READ_ONLY_ROLES, split_group, superiors_of
from saanphaen.workflows.organization.safeguards.excluded_people import Exclusion
from saanphaen.workflows.organization.safeguards.two_person_rule import (
    ALWAYS_TWO_PERSON,
    TWO_PERSON_DEFAULTS,
    ApprovalNeeded,
    actions_needing_approval,
)
from saanphaen.workflows.organization.structure.installation_scope import plans_for_served_unit
from saanphaen.workflows.organization.supervision import responsible_positions, supervisors_of, time_granters_of

EXTRA_POSITION_BY_ACTION: Final[Mapping[str, str]] = dict.fromkeys(
    ("start", "correlate", "activate", "set_due"), CYCLE_MANAGER
)
"""Actions that a position besides the administrator may perform everywhere, to open or reschedule a cycle."""

AUDITOR: Final = "auditor"

HEADS: Final = frozenset({"governor", "province_office_head", "cluster_head"})
"""Roles whose holders appoint people to, and issue acting orders for, the positions below them.

They may also delegate their own position.
"""

_RANKS: Final = (
    ("governor", "cluster_head"),
    ("deputy_governor",),
    ("province_office_head",),
    ("province_committee", "cluster_committee"),
    ("province_strategy", "cluster_office"),
)
"""The roles of heads and their substitutes, from the highest rank down. All other roles rank below these."""

ESCALATION_ACTIONS: Final = frozenset({"set_priority", "offer", "escalate"})
"""Actions that escalation policies perform on a task. The only people who may perform them are administrators."""

OWN_UNIT_ACTIONS: Final = frozenset({"explain", "read_working_copy"})
"""Actions reserved for a unit's own staff. Higher units neither speak for it nor read its unsubmitted work."""

REPAIR_ACTIONS: Final = frozenset({"release", "assign"})
"""Actions with which an administrator may reassign other people's tasks, without ever doing the tasks."""


WORK_ACTIONS: Final = frozenset({"claim", "save_draft", "complete"})
"""Actions that need the permission to do the task itself. Releasing is not one: the assignee may release."""

CORRECT_ACTION: Final = "correct"
"""The action of correcting a committee's recorded decision. Anybody who may record its decisions may perform it."""

GRANT_TIME: Final = "grant_time"
"""The action of giving another person's open task a later due date, within a province or cluster."""

_OVERSEEING_ACTIONS: Final = frozenset({"set_due", "assign"})
"""Actions on other people's tasks. On the task of a request, only its readers perform them."""

AuthorshipCheck = Callable[[Session, Task, str], bool]
"""Returns whether a person wrote the content that they would sign with a task."""

PaperRecordCheck = Callable[[Session, str], bool]
"""Returns whether a task has an approved paper record, which means that it was done on paper and entered later.

The person who entered the record completes the task, and nobody changes it afterwards.
"""


class OwnWork(NotAuthorized):
    """Expected the signer to be someone other than the writer, but they are the same person."""

    code = "own_work"
    user_message = N_("You cannot sign what you wrote. Reassign the task to someone else.")


class OwnRequest(OwnWork):
    """Expected someone other than the requester to do this step, but they are the same."""

    code = "own_request"
    user_message = N_("You made this request, so somebody else must answer it.")


class SecondAnswer(OwnWork):
    """Expected a different person for each task of this step, but this one already has or did another."""

    code = "second_answer"
    user_message = N_("Each person answers this step once, and you already have or did one of its tasks.")


def require_not_excluded(session: Session, action: str, task: Task, person: str) -> None:
    """Raise an error if a person is kept from working on a task.

    Raises:
        NotAuthorized: The task is in somebody else's request. This also holds for withdrawing or reassigning it.
        OwnWork: The diagram excludes the person, as the requester or for having another task of the round.
    """
    exclusion = excluded_people(session, task).get(person)
    if exclusion is Exclusion.OTHERS_REQUEST:
        raise NotAuthorized(
            f"Expected the requester to {action} this task, but {person!r} tried.", act=action, task_id=task.id
        )
    if exclusion and action in WORK_ACTIONS:
        error = OwnRequest if exclusion is Exclusion.REQUESTER else SecondAnswer
        raise error(act=action, task_id=task.id)


def positions_allowed_to(action: str) -> frozenset[str]:
    """Return the positions that may perform an action on anybody's work."""
    return frozenset({ADMIN, EXTRA_POSITION_BY_ACTION.get(action, ADMIN)})


def may_perform(action: str, groups: Collection[str]) -> bool:
    """Return whether these positions may perform an action on anybody's work."""
    return not positions_allowed_to(action).isdisjoint(groups)


def administers(groups: Collection[str]) -> bool:
    """Return whether these positions include the administrator, who approves, repairs and staffs for all offices."""
    return ADMIN in groups


def is_auditor(groups: Collection[str]) -> bool:
    """Return whether one of these positions is an auditor's."""
    return any(split_group(group)[0] == AUDITOR for group in groups)


def is_head_of(groups: Collection[str], unit: str) -> bool:
    """Return whether one of these positions heads exactly this unit."""
    return any(role in HEADS and position_unit == unit for role, position_unit in map(split_group, groups))


def appoints_outside_own_unit(groups: Collection[str], positions: Collection[str]) -> bool:
    """Return whether any of `positions` is outside the units that `groups` head. Always true for administrators."""
    return administers(groups) or not all(is_head_of(groups, split_group(position)[1]) for position in positions)


def reaches_own_rank(held_positions: Collection[str], positions: Collection[str]) -> bool:
    """Return whether any of `positions` ranks at least as high as the highest position that a person holds."""

    def rank(position: str) -> int:
        role = split_group(position)[0]
        return next((place for place, roles in enumerate(_RANKS) if role in roles), len(_RANKS))

    highest = min(map(rank, held_positions), default=len(_RANKS))
    return any(rank(position) <= highest for position in positions)


def delegates_outside_own_authority(groups: Collection[str], positions: Collection[str]) -> bool:
    """Return whether `groups` are neither holder nor superior of one of the positions in an acting order.

    This is always true for administrators.
    """
    return administers(groups) or any(set(groups).isdisjoint(superiors_of(position)) for position in positions)


def may_read_all_deadlines(groups: Collection[str]) -> bool:
    """Return whether these positions may read the orders about every due date, on anybody's work."""
    return may_perform("set_due", groups) or is_auditor(groups)


def may_choose_optional_work(
    groups: Collection[str], process: Process, element_id: str, variables: Mapping[str, object]
) -> bool:
    """Return whether these positions may begin or end optional work, which is an ad-hoc sub-process.

    Besides the positions that may do so everywhere, those that do one of its tasks are allowed.
    """
    return may_perform("activate", groups) or not choosing_positions(process, element_id, variables).isdisjoint(groups)


def is_asked_to_choose(
    groups: Collection[str], process: Process, element_id: str, variables: Mapping[str, object]
) -> bool:
    """Return whether optional work waits for these positions to choose.

    It waits for the positions that do its tasks, or for administrators if the tasks name none.
    """
    return not (choosing_positions(process, element_id, variables) or {ADMIN}).isdisjoint(groups)


def can_be_asked_to_choose(groups: Collection[str], process: Process, element_id: str) -> bool:
    """Return whether optional work can wait for these positions in any instance of a process version."""
    return administers(groups) or may_have_role(process, element_id, {split_group(position)[0] for position in groups})


def may_start(groups: Collection[str], process: Process, variables: Mapping[str, object]) -> bool:
    """Return whether these positions may start a process.

    A standalone process may also be started by the people who do its first step.
    """
    if may_perform("start", groups):
        return True
    return is_standalone(process) and not first_positions(process, variables).isdisjoint(groups)


class Authority:
    """Decides for the engine whether an action is allowed. Implements `engine.AuthorityPolicy`."""

    def __init__(
        self,
        directory: Directory,
        *,
        is_author: AuthorshipCheck | None = None,
        has_paper_record: PaperRecordCheck | None = None,
    ) -> None:
        self._directory = directory
        self._has_paper_record = has_paper_record or (lambda _session, _task_id: False)
        self._is_author = is_author

    def check_task(
        self, session: Session, act: str, task: Task, actor: Actor, at: dt.datetime, *, assignee: str | None = None
    ) -> None:
        """Check that the actor may perform an action on a task.

        A person may do a task if their capacity is among its candidate groups, or if it names them as a candidate.
        Among these people, the assignee may act on the task. The others may act only while the task has no assignee, or
        while the assignee is no longer allowed to do it.

        Nobody may sign content that they wrote, in any position. Superiors within the task's own body may reassign it.

        Raises:
            TaskAlreadyClaimed: The action is a claim, but the task is assigned to another person who may do it.
            OwnWork: The actor wrote the content to be signed, made the request, or would answer twice in a round.
            NotAuthorized: The actor lacks the permission, or the new assignee may not do the task.
        """
        if actor is SYSTEM and act != CORRECT_ACTION:
            return
        groups = self._directory.groups_of(session, actor, at)
        _require_reader(session, act, task, actor, at)
        if act == "set_due":
            if not may_perform(act, groups):
                raise _not_authorized_error(act, actor, task)
            return
        if act in ESCALATION_ACTIONS:
            if not administers(groups):
                raise _not_authorized_error(act, actor, task)
            return
        if act == GRANT_TIME:
            granters = time_granters_of(responsible_positions(session, task, at))
            if groups.isdisjoint(granters) or self.is_own_task(session, task, actor.id, at):
                raise _not_authorized_error(act, actor, task)
            return
        supervises = act == "assign" and groups & supervisors_of(responsible_positions(session, task, at))
        if not supervises and (act not in REPAIR_ACTIONS or not administers(groups)):
            self._check_assignee_or_recorder(session, act, task, actor, at, groups=groups)
        if act == "assign" and not (assignee and self.may_do(session, task, assignee, at)):
            raise NotAuthorized(
                f"Expected to {act} the task to somebody who may do it, but {assignee!r} may not.",
                act=act,
                task_id=task.id,
                assignee=assignee,
            )

    def check(self, session: Session, act: str, actor: Actor, at: dt.datetime, instance: Instance | None) -> None:
        """Check an action that is not about a task, such as deploying, starting or repairing.

        Raises:
            NotAuthorized: The actor lacks the permission.
            ApprovalNeeded: The action needs a second person's approval.
        """
        if actor is SYSTEM:
            return
        allowed = positions_allowed_to(act)
        if self._directory.groups_of(session, actor, at).isdisjoint(allowed):
            raise NotAuthorized(
                f"Expected one of {', '.join(sorted(allowed))} to {act}, but {actor.id!r} is not one of them in this "
                "capacity.",
                act=act,
                instance_id=instance.id if instance is not None else None,
            )
        if act in ALWAYS_TWO_PERSON or (act in TWO_PERSON_DEFAULTS and act in actions_needing_approval(session)):
            raise ApprovalNeeded(act=act, instance_id=instance.id if instance is not None else None)

    def check_start(
        self, session: Session, process: Process, variables: Mapping[str, object], actor: Actor, at: dt.datetime
    ) -> None:
        """Check the start of a process (engine.StartPolicy).

        Raises:
            NotAuthorized: The actor may not start the process.
        """
        groups = self._directory.groups_of(session, actor, at)
        if process.id in CYCLE_PROCESSES and plans_for_served_unit(session, groups):
            return
        if not may_start(groups, process, variables):
            self.check(session, "start", actor, at, None)

    def check_choice(
        self, session: Session, process: Process, instance: Instance, actor: Actor, at: dt.datetime, *, element_id: str
    ) -> None:
        """Check an action in an ad-hoc sub-process (engine.ChoicePolicy). People who do its tasks are allowed.

        Raises:
            NotAuthorized: The actor may not choose the optional work.
        """
        groups = self._directory.groups_of(session, actor, at)
        counted = positions_for_choice(session, instance.id, actor.id, groups, at)
        if may_choose_optional_work(counted, process, element_id, instance.variables):
            return
        if counted != groups:
            message = f"Expected a reader of the request to choose its work, but {actor.id!r} is none."
            raise NotAuthorized(message, act="activate", instance_id=instance.id)
        self.check(session, "activate", actor, at, instance)

    def check_unit(self, session: Session, act: str, actor: Actor, at: dt.datetime, *, unit: str) -> None:
        """Check an action that concerns a unit's work without doing it, such as a reminder or a remark.

        The actor needs a position in the unit, or in the province, cluster, region or nation that contains it. A
        read-only role is not enough. Only the unit's own staff may `explain` a delay or read its working copy.

        Raises:
            NotAuthorized: The actor holds no such position in this capacity.
        """
        if actor is SYSTEM:
            return
        if not may_act_for_unit(self._directory.groups_of(session, actor, at), act, unit):
            raise NotAuthorized(
                f"Expected a position in {unit!r} or above it to {act}, but {actor.id!r} has none in this capacity.",
                act=act,
                unit=unit,
                capacity=actor.capacity,
            )

    def check_position(self, session: Session, act: str, actor: Actor, at: dt.datetime, *, position: str) -> None:
        """Check an action that belongs to one position, with or without a task, such as writing a plan's content.

        Raises:
            NotAuthorized: The actor does not have that position in this capacity.
        """
        if actor is not SYSTEM and position not in self._directory.groups_of(session, actor, at):
            raise NotAuthorized(
                f"Expected {position} to {act}, but {actor.id!r} is not that in this capacity.",
                act=act,
                capacity=actor.capacity,
            )

    def positions(self, session: Session, actor: Actor, at: dt.datetime) -> frozenset[str]:
        """Return the positions whose work, such as assigned parts of a plan, the actor does in this capacity."""
        return self._directory.groups_of(session, actor, at)

    def may_staff(
        self, session: Session, position: str, actor: Actor, at: dt.datetime, *, delegating: bool = False
    ) -> bool:
        """Return whether the actor may appoint to a position or, if `delegating`, let somebody else act in it."""
        return self.staffing_predicate(session, actor, at, delegating=delegating)(position)

    def staffing_predicate(
        self, session: Session, actor: Actor, at: dt.datetime, *, delegating: bool = False
    ) -> Callable[[str], bool]:
        """Return a function that checks whether the actor may appoint people to a given position.

        Heads appoint to the positions below them. The governor and the head of the provincial office also appoint to
        every office in the province. Only the holders of a position may delegate it: a person who acts in it under an
        order cannot pass it on.
        """
        groups = self._directory.groups_of(session, actor, at)
        heads = {group for group in groups if split_group(group)[0] in HEADS}
        capacities = capacities_of(session, actor.id, at) if delegating and heads else ()
        delegable = heads & {capacity.position for capacity in capacities if capacity.order is None}

        def may_appoint_to(position: str) -> bool:
            return administers(groups) or position in delegable or not heads.isdisjoint(appointing_positions(position))

        return may_appoint_to

    def reading(self, session: Session, actor: Actor, at: dt.datetime) -> Callable[[str], bool]:
        """Return a function that checks whether the actor may read a position's past holders and acting orders.

        Auditors may, as may people who appoint to the position or have it in any of their capacities.
        """
        may_appoint_to = self.staffing_predicate(session, actor, at)
        acts_as_auditor = self.works_as_auditor(session, actor, at)
        own_positions = self._directory.groups_of(session, Actor(actor.id), at)
        return lambda position: acts_as_auditor or position in own_positions or may_appoint_to(position)

    def works_as_auditor(self, session: Session, actor: Actor, at: dt.datetime) -> bool:
        """Return whether the actor works as an auditor, who reads all records of authority but changes none."""
        return is_auditor(self._directory.groups_of(session, actor, at))

    def heads_unit(self, session: Session, unit: str, actor: Actor, at: dt.datetime) -> bool:
        """Return whether the actor heads a unit or the province that contains it. Administrators head all units."""
        groups = self._directory.groups_of(session, actor, at)
        return administers(groups) or is_head_of(groups, unit) or is_head_of(groups, province_of(unit) or unit)

    def _check_assignee_or_recorder(
        self, session: Session, action: str, task: Task, actor: Actor, at: dt.datetime, *, groups: frozenset[str]
    ) -> None:
        """Check an action on a task, allowing for paper records.

        A task with an approved paper record can be completed by its recorder, but never reopened or corrected.
        """
        try:
            self._check_assignee(session, action, task, actor, at, groups=groups)
        except NotAuthorized:
            if action != "complete" or not self._has_paper_record(session, task.id):
                raise
        if action in {"reopen", CORRECT_ACTION} and self._has_paper_record(session, task.id):
            raise _not_authorized_error(action, actor, task)

    def _check_assignee(
        self, session: Session, action: str, task: Task, actor: Actor, at: dt.datetime, *, groups: frozenset[str]
    ) -> None:
        """Check that the actor may do a task, and that no other eligible person has claimed it."""
        if not self._is_candidate(session, task, actor.id, groups, at):
            raise _not_authorized_error(action, actor, task)
        if action in WORK_ACTIONS and self._signs_own_work(session, task, actor.id):
            raise OwnWork(act=action, task_id=task.id)
        require_not_excluded(session, action, task, actor.id)
        assignee = task.assignee
        if (
            assignee in (None, actor.id)
            or action in {"reopen", CORRECT_ACTION}
            or not self.may_do(session, task, assignee or "", at)
        ):
            return
        if action == "claim":
            raise TaskAlreadyClaimed(task_id=task.id, by=assignee, at=task.claimed_at)
        raise NotAuthorized(
            f"Expected {assignee!r}, who has the task, to {action} it, but {actor.id!r} tried.",
            act=action,
            task_id=task.id,
            assignee=assignee,
        )

    def may_do(self, session: Session, task: Task, person: str, at: dt.datetime) -> bool:
        """Return whether a person may do a task in any of their capacities."""
        groups = self._directory.groups_of(session, Actor(person), at)
        return (
            self._is_candidate(session, task, person, groups, at)
            and not self._signs_own_work(session, task, person)
            and person not in excluded_people(session, task)
        )

    def is_own_task(self, session: Session, task: Task, person: str, at: dt.datetime) -> bool:
        """Return whether a person has a task, or could get it in any of their capacities."""
        return task.assignee == person or self.may_do(session, task, person, at)

    def _signs_own_work(self, session: Session, task: Task, person: str) -> bool:
        return self._is_author is not None and self._is_author(session, task, person)

    @staticmethod
    def _is_candidate(session: Session, task: Task, person: str, groups: frozenset[str], at: dt.datetime) -> bool:
        if not groups.isdisjoint(task.candidate_groups):
            return True
        is_named = task.is_offered_to(person, groups)
        return is_named and is_active(session, person, at) and not has_loan_lapsed(session, task, person, at)


def appointing_positions(position: str) -> tuple[str, ...]:
    """Return the positions whose holders appoint people to a position, besides administrators."""
    # `superiors_of` starts with the position itself, which is skipped.
    superiors = [*superiors_of(position), *_province_heads(position)][1:]
    return tuple(group for group in superiors if split_group(group)[0] in HEADS)


def _province_heads(position: str) -> tuple[str, ...]:
    """Return the heads of the province that contains a position's office, or nothing for other kinds of unit."""
    unit = split_group(position)[1]
    province = province_of(unit)
    return () if province in {None, unit} else (f"province_office_head@{province}", f"governor@{province}")


def _require_reader(session: Session, action: str, task: Task, actor: Actor, at: dt.datetime) -> None:
    if action in _OVERSEEING_ACTIONS and is_hidden_from(session, task, actor.id, at):
        raise _not_authorized_error(action, actor, task)


def _not_authorized_error(action: str, actor: Actor, task: Task) -> NotAuthorized:
    return NotAuthorized(
        f"Expected somebody who may {action} the task, but {actor.id!r} may not in this capacity.",
        act=action,
        task_id=task.id,
        capacity=actor.capacity,
        candidate_groups=task.candidate_groups,
    )


def may_act_for_unit(groups: Iterable[str], act: str, unit: str) -> bool:
    """Apply the rule of `Authority.check_unit` to groups that are already loaded."""
    allowed_units = {unit} if act in OWN_UNIT_ACTIONS else {*areas_or_nation(unit), cluster_of(unit), unit}
    return any(unit in allowed_units and role not in READ_ONLY_ROLES for role, unit in map(split_group, groups))
