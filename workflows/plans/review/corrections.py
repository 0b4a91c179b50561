"""A body corrects what it has recorded, until somebody has gone on from it: a new version, and the old one stays.

What leaves the plan on its way is corrected here; what would send it another way is recalled (`recalls`).
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from contextlib import suppress
from typing import TYPE_CHECKING, Final

from sqlalchemy import select
from sqlalchemy.orm import Session

from engine import Task, TaskNotActive
from workflows.core.errors import ValueRefused
from workflows.core.form_values import as_one_text, code, day, lines, points_of, text
from workflows.organization.authority import CORRECTS
from workflows.organization.bodies import Body, Outcome
from workflows.plans.editions.lifecycle import find_edition
from workflows.plans.errors import NotCorrectable, ReasonRequired
from workflows.plans.models import Carrying, Cycle, Decision, Edition, Observation, Step
from workflows.plans.review.decisions import About, ensure_complete, observe
from workflows.plans.review.postponements import ask_anew
from workflows.plans.review.recorded_decisions import Recorded, recorded_in, steps_after
from workflows.plans.rules.meeting_numbers import meeting_number
from workflows.plans.signing.document_evidence import DECIDED, decided_on
from workflows.plans.states import FORWARD, ObservationState, StepState, Subject
from workflows.plans.tracking.decision_notifications import tell_decided

if TYPE_CHECKING:
    from engine import UnitOfWork

_SAME: Final = (
    "cycle_id", "document_id", "body", "subject", "outcome", "word", "edition_number", "edition_hash", "comment",
    "remarks", "meeting_no", "meeting_date", "task_id",
)  # fmt: skip


def goes_the_same_way(recorded: str, other: str) -> bool:
    """Tell whether an outcome can stand for another without that the plan goes elsewhere."""
    return other == recorded or (recorded in FORWARD and other in FORWARD and other != Outcome.SKIPPED)


def correct(uow: UnitOfWork, task: Task, decision_id: int, said: Mapping[str, object], *, why: str) -> bool:
    """Record another version of a decision; another meeting or date holds for all of the task that can be corrected.

    Returns:
        Whether anything differs from what stood there.

    Raises:
        NotAuthorized: The actor does not record for this body.
        NotCorrectable: Somebody has gone on from it, or another version stands.
        ValueRefused: The outcome would send the plan another way.
        ReasonRequired: It does not say why, or the outcome lacks its reason.
        ObservationRequired: It is "with observations" and there is none.
    """
    recorded, others = hold_open(uow, task, decision_id, why=why)
    outcome = code(Outcome, said.get("outcome"))
    if not goes_the_same_way(recorded.standing.outcome, outcome):
        raise ValueRefused(f"Expected an outcome that goes the way of {recorded.standing.outcome}, but got {outcome}.")
    ensure_complete(outcome, said)
    meeting = {"meeting_no": meeting_number(text(said, "meeting_no")), "meeting_date": day(said, "meeting_date")}
    words = {"outcome": outcome, "word": text(said, "word"), "comment": text(said, "comment")}
    changed = meeting | words | {"remarks": as_one_text(lines(said.get("observations")))}
    if outcome is Outcome.DEFER and "fix_by" in said:  # that of a return is the due date of a task by now
        changed |= {"fix_by": day(said, "fix_by")}
    if not _differs(recorded, changed):
        return False
    if _differs(recorded, meeting):
        for other in others:
            add_version(uow, task, other, meeting, why=why)
    add_version(uow, task, recorded, changed, why=why)
    return True


def hold_open(uow: UnitOfWork, task: Task, decision_id: int, *, why: str) -> tuple[Recorded, list[Recorded]]:
    """Return a decision that the actor may correct, and the other such of its task; nobody goes on from them now.

    Raises:
        NotAuthorized: The actor does not record for this body.
        NotCorrectable: Somebody has gone on from it, or another version stands.
        ReasonRequired: It does not say why.
    """
    uow.tasks.check(CORRECTS, task)
    if not why.strip():
        raise ReasonRequired("Expected to be told why a decision is corrected, but nothing is said.")
    decision = uow.session.get(Decision, decision_id)
    if decision is not None and decision.task_id == task.id:
        beside = [one.id for one in uow.tasks.open_in(task.instance_id, limit=1)]
        for following in (*beside, *(step.task_id for step in open_after(uow.session, decision))):
            with suppress(TaskNotActive):  # whoever was faster is found below
                uow.tasks.hold(following)
    found = [one for one in recorded_in(uow.session, task.id) if one.is_open]
    wanted = next((one for one in found if one.standing.id == decision_id), None)
    if wanted is None:
        raise NotCorrectable(decision=decision_id)
    return wanted, [one for one in found if one is not wanted]


def open_after(session: Session, decision: Decision) -> Sequence[Step]:
    """Return the open steps of a plan, or of the cycle, that have come of a decision."""
    return session.scalars(steps_after(decision.task_id or "", [decision], StepState.OPEN).order_by(Step.id)).all()


def add_version(uow: UnitOfWork, task: Task, recorded: Recorded, changes: Mapping[str, object], *, why: str) -> None:
    """Let a version that differs so stand for the last one, on the same edition and hash."""
    old = recorded.standing
    fix_by = old.fix_by if changes.get("outcome", old.outcome) == old.outcome else None
    new = Decision(
        **{name: getattr(old, name) for name in _SAME} | {"fix_by": fix_by} | dict(changes),
        corrects=old.id,
        correction=why.strip(),
        actor=uow.actor.id,
        capacity=uow.actor.capacity,
        at=uow.now,
    )
    uow.session.add(new)
    uow.session.flush()
    if recorded.document is not None:
        number = new.edition_number
        edition = find_edition(uow.session, recorded.document, number) if number is not None else None
        if edition is not None:
            said = decided_on(uow.session, recorded.document, edition, new)
            uow.history.attest(task.instance_id, DECIDED, said, element_id=task.element_id)
        _follow_remarks(uow, recorded, new, edition)
        tell_decided(uow.session, recorded.document, new)
        if new.outcome == Outcome.DEFER:
            ask_anew(uow, recorded.document, old, new)


def _differs(recorded: Recorded, changes: Mapping[str, object]) -> bool:
    return any(getattr(recorded.standing, name) != value for name, value in changes.items() if name != "word")


def _follow_remarks(uow: UnitOfWork, recorded: Recorded, new: Decision, edition: Edition | None) -> None:
    """Let the register hold the observations of the version that stands; what was answered or carried on stays."""
    session, document = uow.session, recorded.document
    assert document is not None
    wanted = points_of(new.remarks)
    made = (Observation.document_id == document.id, Observation.decision_id == recorded.standing.id)
    carried = set(session.scalars(select(Carrying.observation_id).join(Observation).where(*made)))
    for observation in session.scalars(select(Observation).where(*made).with_for_update()).all():
        if observation.text in wanted:
            wanted.remove(observation.text)
            observation.decision_id = new.id
        elif observation.state == ObservationState.OPEN and observation.id not in carried:
            session.delete(observation)
    about = About(
        cycle=session.get_one(Cycle, new.cycle_id),
        body=Body(new.body),
        subject=Subject(new.subject),
        document=document,
        edition=edition,
    )
    for remark in wanted:
        observe(session, about, remark, decision=new, now=uow.now)
    session.flush()
