"""The one policy: who may do which act, on which task; every list shows what this allows and nothing else."""

from __future__ import annotations

import datetime as dt
from collections.abc import Callable, Collection, Mapping
from typing import Final

from sqlalchemy.orm import Session

from engine import SYSTEM, Actor, Instance, NotAuthorized, Process, Task, TaskAlreadyClaimed
from workflows.organization.assignees import CYCLES, choosers, first_positions, may_have_role, stands_alone
from workflows.organization.geography import areas_or_nation, cluster_of, province_of
from workflows.organization.positions.capacities import Directory, capacities_of, is_active
from workflows.organization.roles import ADMIN, CYCLE_DESK, split_group, superiors_of
from workflows.organization.safeguards.two_person_rule import ALWAYS, FOR_TWO, SecondPersonNeeded, acts_for_two
from workflows.organization.structure.installation_scope import is_own_planner

BESIDE_ADMIN: Final[Mapping[str, str]] = dict.fromkeys(("start", "correlate", "activate", "set_due"), CYCLE_DESK)
"""Acts that others than the administrator may do wherever they are: opening a cycle, re-issuing its dates."""

AUDITOR: Final = "auditor"

HEADS: Final = frozenset({"governor", "province_office_head", "cluster_head"})
"""Roles whose holders say who holds, and who acts in, the positions below them; in their own they may delegate."""

_RANKS: Final = (
    ("governor", "cluster_head"),
    ("deputy_governor",),
    ("province_office_head",),
    ("province_committee", "cluster_committee"),
    ("province_strategy", "cluster_office"),
)
"""The roles of those who act for heads, the highest first; all others come after them."""

ESCALATES: Final = frozenset({"set_priority", "offer", "escalate"})
"""What ladders do with a task; a person only as administrator."""

OWN_WORDS: Final = frozenset({"explain", "read_working_copy"})
"""What nobody above a unit says for it, or reads before it is sent."""

REPAIRS: Final = frozenset({"release", "assign"})
"""What the administrator may do on the tasks of others: bring one to somebody who may do it, never do it."""


DOES: Final = frozenset({"claim", "save_draft", "complete"})
"""What only somebody does who may do the task itself; to give it back is open to whoever has it."""

CORRECTS: Final = "correct"
"""What a body has recorded, anybody corrects who may record for it."""

Wrote = Callable[[Session, Task, str], bool]
"""Tells whether somebody has written what they would sign with a task."""

FromPaper = Callable[[Session, str], bool]
"""Tells whether a task has an approved paper record. Its recorder completes it, and nobody changes it afterwards."""


class OwnWork(NotAuthorized):
    """Expected another person than the one who has written what is signed, but they are the same."""

    code = "own_work"


def who_may(act: str) -> frozenset[str]:
    """Return the positions that may do an act everywhere, whosever work it is about."""
    return frozenset({ADMIN, BESIDE_ADMIN.get(act, ADMIN)})


def may(act: str, groups: Collection[str]) -> bool:
    """Tell whether these positions may do an act everywhere."""
    return not who_may(act).isdisjoint(groups)


def administers(groups: Collection[str]) -> bool:
    """Tell whether one of these positions is the administrator's: it approves, mends and staffs for all offices."""
    return ADMIN in groups


def is_auditor(groups: Collection[str]) -> bool:
    """Tell whether one of these positions is an auditor's."""
    return any(split_group(group)[0] == AUDITOR for group in groups)


def is_head_of(groups: Collection[str], unit: str) -> bool:
    """Tell whether one of these positions heads this very unit."""
    return any(role in HEADS and home == unit for role, home in map(split_group, groups))


def appoints_outside(groups: Collection[str], positions: Collection[str]) -> bool:
    """Tell whether an appointment to some positions leaves the own office; that of an administrator always does."""
    return administers(groups) or not all(is_head_of(groups, split_group(one)[1]) for one in positions)


def reaches_own_rank(own: Collection[str], positions: Collection[str]) -> bool:
    """Tell whether one of some positions ranks as high as the highest that somebody holds, or higher."""

    def rank(position: str) -> int:
        role = split_group(position)[0]
        return next((place for place, roles in enumerate(_RANKS) if role in roles), len(_RANKS))

    highest = min(map(rank, own), default=len(_RANKS))
    return any(rank(position) <= highest for position in positions)


def orders_outside(groups: Collection[str], positions: Collection[str]) -> bool:
    """Tell whether acting orders in some positions are the act neither of a holder nor of a superior."""
    return administers(groups) or any(set(groups).isdisjoint(superiors_of(one)) for one in positions)


def may_read_clocks(groups: Collection[str]) -> bool:
    """Tell whether these positions read the orders on every due date, whosever work they are about."""
    return may("set_due", groups) or is_auditor(groups)


def may_choose(groups: Collection[str], process: Process, element_id: str, variables: Mapping[str, object]) -> bool:
    """Tell whether these positions may begin or end optional work of a run: whoever does one of its tasks, too."""
    return may("activate", groups) or not choosers(process, element_id, variables).isdisjoint(groups)


def is_asked_to_choose(
    groups: Collection[str], process: Process, element_id: str, variables: Mapping[str, object]
) -> bool:
    """Tell whether optional work waits for these positions: for those of its tasks, else for administrators."""
    return not (choosers(process, element_id, variables) or {ADMIN}).isdisjoint(groups)


def can_be_asked_to_choose(groups: Collection[str], process: Process, element_id: str) -> bool:
    """Tell whether it does so in any run of a version."""
    return administers(groups) or may_have_role(process, element_id, {split_group(one)[0] for one in groups})


def may_start(groups: Collection[str], process: Process, variables: Mapping[str, object]) -> bool:
    """Tell whether these positions may start a process: one that stands alone also whoever does its first step."""
    if may("start", groups):
        return True
    return stands_alone(process) and not first_positions(process, variables).isdisjoint(groups)


class Authority:
    """Answers the engine whether an act may happen (engine.AuthorityPolicy)."""

    def __init__(
        self, directory: Directory, *, wrote: Wrote | None = None, from_paper: FromPaper | None = None
    ) -> None:
        self._directory = directory
        self._from_paper = from_paper or (lambda _session, _task_id: False)
        self._wrote = wrote

    def check_task(
        self, session: Session, act: str, task: Task, actor: Actor, at: dt.datetime, *, assignee: str | None = None
    ) -> None:
        """Check an act on a task.

        One may do a task in a capacity that is among its candidate groups, or as a candidate by name. Of those, whoever
        has the task may act on it, the others only while nobody has it, or while whoever has it may do it no longer.

        Nobody signs what they wrote, in whatever position.

        Raises:
            TaskAlreadyClaimed: Another person, who may do it, has the task, and the act is to claim it.
            OwnWork: The actor has written what is signed.
            NotAuthorized: The actor may not, or the one who would get the task may not do it.
        """
        if actor.id == SYSTEM.id and act != CORRECTS:
            return
        groups = self._directory.groups_of(session, actor, at)
        if act == "set_due":
            if not may(act, groups):
                raise _refused(act, actor, task)
            return
        if act in ESCALATES:
            if not administers(groups):
                raise _refused(act, actor, task)
            return
        if act not in REPAIRS or not administers(groups):
            self._check_doer_or_recorder(session, act, task, actor, at, groups=groups)
        if act == "assign" and not (assignee and self.may_do(session, task, assignee, at)):
            raise NotAuthorized(
                f"Expected to {act} the task to somebody who may do it, but {assignee!r} may not.",
                act=act,
                task_id=task.id,
                assignee=assignee,
            )

    def check(self, session: Session, act: str, actor: Actor, at: dt.datetime, instance: Instance | None) -> None:
        """Check an act that is not about a task: deploying, starting, repairing.

        Raises:
            NotAuthorized: The actor may not.
            SecondPersonNeeded: They may, but not without another's approval.
        """
        if actor.id == SYSTEM.id:
            return
        allowed = who_may(act)
        if self._directory.groups_of(session, actor, at).isdisjoint(allowed):
            raise NotAuthorized(
                f"Expected one of {', '.join(sorted(allowed))} to {act}, but {actor.id!r} is none in this capacity.",
                act=act,
                instance_id=instance.id if instance is not None else None,
            )
        if act in ALWAYS or (act in FOR_TWO and act in acts_for_two(session)):
            raise SecondPersonNeeded(act=act, instance_id=instance.id if instance is not None else None)

    def check_start(
        self, session: Session, process: Process, variables: Mapping[str, object], actor: Actor, at: dt.datetime
    ) -> None:
        """Check the start of a process (engine.StartPolicy).

        Raises:
            NotAuthorized: The actor may not.
        """
        groups = self._directory.groups_of(session, actor, at)
        if process.id in CYCLES and is_own_planner(session, groups):
            return
        if not may_start(groups, process, variables):
            self.check(session, "start", actor, at, None)

    def check_choice(
        self, session: Session, process: Process, instance: Instance, actor: Actor, at: dt.datetime, *, element_id: str
    ) -> None:
        """Check an act in an ad-hoc sub-process (engine.ChoicePolicy): whoever does one of its tasks may.

        Raises:
            NotAuthorized: The actor may not.
        """
        if not may_choose(self._directory.groups_of(session, actor, at), process, element_id, instance.variables):
            self.check(session, "activate", actor, at, instance)

    def check_unit(self, session: Session, act: str, actor: Actor, at: dt.datetime, *, unit: str) -> None:
        """Check an act that is about a unit's work but does none of it: to remind of it, to add a remark.

        It is for those who hold a position in the unit, or in the province, cluster, region or nation that it lies in;
        auditors only look. To say why it is late (`explain`) and to read its working copy are the unit's own.

        Raises:
            NotAuthorized: The actor holds none in this capacity.
        """
        if actor.id == SYSTEM.id:
            return
        above = {unit} if act in OWN_WORDS else {*areas_or_nation(unit), cluster_of(unit), unit}
        held = (split_group(group) for group in self._directory.groups_of(session, actor, at))
        if not any(home in above and role != AUDITOR for role, home in held):
            raise NotAuthorized(
                f"Expected a position in {unit!r} or above it to {act}, but {actor.id!r} has none in this capacity.",
                act=act,
                unit=unit,
                capacity=actor.capacity,
            )

    def check_position(self, session: Session, act: str, actor: Actor, at: dt.datetime, *, position: str) -> None:
        """Check an act that is the work of one position, with or without a task: to write the content of a plan.

        Raises:
            NotAuthorized: The actor is not in it in this capacity.
        """
        if actor.id != SYSTEM.id and position not in self._directory.groups_of(session, actor, at):
            raise NotAuthorized(
                f"Expected {position} to {act}, but {actor.id!r} is not that in this capacity.",
                act=act,
                capacity=actor.capacity,
            )

    def positions(self, session: Session, actor: Actor, at: dt.datetime) -> frozenset[str]:
        """Return the positions whose work is somebody's in this capacity, such as the parts of a plan given to them."""
        return self._directory.groups_of(session, actor, at)

    def may_staff(
        self, session: Session, position: str, actor: Actor, at: dt.datetime, *, delegating: bool = False
    ) -> bool:
        """Tell whether somebody may say who holds a position; `delegating`, whether they may let another act in it."""
        return self.staffing(session, actor, at, delegating=delegating)(position)

    def staffing(
        self, session: Session, actor: Actor, at: dt.datetime, *, delegating: bool = False
    ) -> Callable[[str], bool]:
        """Return what tells of each of many positions whether somebody may say who holds it.

        Heads do so for those below them; whoever heads a province or its office also for every office in the province.
        In their own position only its holders delegate: whoever acts in it by an order cannot pass that on.
        """
        groups = self._directory.groups_of(session, actor, at)
        heads = {group for group in groups if split_group(group)[0] in HEADS}
        capacities = capacities_of(session, actor.id, at) if delegating and heads else ()
        held = heads & {one.position for one in capacities if one.order is None}

        def staffs(position: str) -> bool:
            return administers(groups) or position in held or not heads.isdisjoint(appointing(position))

        return staffs

    def reading(self, session: Session, actor: Actor, at: dt.datetime) -> Callable[[str], bool]:
        """Return what tells of each of many positions whether somebody reads who was in it, and by which orders.

        Auditors do, whoever staffs it, and whoever is in it in any of their capacities.
        """
        staffs, audits = self.staffing(session, actor, at), self.audits(session, actor, at)
        own = self._directory.groups_of(session, Actor(actor.id), at)
        return lambda position: audits or position in own or staffs(position)

    def audits(self, session: Session, actor: Actor, at: dt.datetime) -> bool:
        """Tell whether somebody acts as auditor: they read who had which authority everywhere, and change none."""
        return is_auditor(self._directory.groups_of(session, actor, at))

    def heads(self, session: Session, unit: str, actor: Actor, at: dt.datetime) -> bool:
        """Tell whether somebody heads a unit, or the province in which an office lies; administrators head all."""
        groups = self._directory.groups_of(session, actor, at)
        return administers(groups) or is_head_of(groups, unit) or is_head_of(groups, province_of(unit) or unit)

    def _check_doer_or_recorder(
        self, session: Session, act: str, task: Task, actor: Actor, at: dt.datetime, *, groups: frozenset[str]
    ) -> None:
        try:
            self._check_doer(session, act, task, actor, at, groups=groups)
        except NotAuthorized:
            if act != "complete" or not self._from_paper(session, task.id):
                raise
        if act in {"reopen", CORRECTS} and self._from_paper(session, task.id):
            raise _refused(act, actor, task)

    def _check_doer(
        self, session: Session, act: str, task: Task, actor: Actor, at: dt.datetime, *, groups: frozenset[str]
    ) -> None:
        if not self._is_candidate(session, task, actor.id, groups, at):
            raise _refused(act, actor, task)
        if act in DOES and self._signs_own_work(session, task, actor.id):
            raise OwnWork(act=act, task_id=task.id)
        has_it = task.assignee
        if has_it in (None, actor.id) or act == CORRECTS or not self.may_do(session, task, has_it or "", at):
            return
        if act == "claim":
            raise TaskAlreadyClaimed(task_id=task.id, by=has_it, at=task.claimed_at)
        raise NotAuthorized(
            f"Expected {has_it!r}, who has the task, to {act} it, but {actor.id!r} tried.",
            act=act,
            task_id=task.id,
            assignee=has_it,
        )

    def may_do(self, session: Session, task: Task, person: str, at: dt.datetime) -> bool:
        """Tell whether a person may do a task in any of their capacities."""
        groups = self._directory.groups_of(session, Actor(person), at)
        return self._is_candidate(session, task, person, groups, at) and not self._signs_own_work(session, task, person)

    def _signs_own_work(self, session: Session, task: Task, person: str) -> bool:
        return self._wrote is not None and self._wrote(session, task, person)

    @staticmethod
    def _is_candidate(session: Session, task: Task, person: str, groups: frozenset[str], at: dt.datetime) -> bool:
        if not groups.isdisjoint(task.candidate_groups):
            return True
        return task.is_offered_to(person, groups) and is_active(session, person, at)  # the diagram names persons


def appointing(position: str) -> tuple[str, ...]:
    """Return the positions whose holders say who holds a position, beside administrators."""
    above = [*superiors_of(position), *_heads_around(position)][1:]
    return tuple(group for group in above if split_group(group)[0] in HEADS)


def _heads_around(position: str) -> tuple[str, ...]:
    """Return who heads the province in which an office lies; nobody where the unit is no office in one."""
    unit = split_group(position)[1]
    home = province_of(unit)
    return () if home in {None, unit} else (f"province_office_head@{home}", f"governor@{home}")


def _refused(act: str, actor: Actor, task: Task) -> NotAuthorized:
    return NotAuthorized(
        f"Expected somebody who may {act} the task, but {actor.id!r} may not in this capacity.",
        act=act,
        task_id=task.id,
        capacity=actor.capacity,
        candidate_groups=task.candidate_groups,
    )
