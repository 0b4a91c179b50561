"""Where the word of a body comes from: a task that was done or left out, once, on the edition that lay before it."""

from __future__ import annotations

from collections.abc import Callable, Mapping, Sequence
from typing import Final

from sqlalchemy import select
from sqlalchemy.orm import Session

from engine import Actor, DecidedByOthers, HandlerContext
from workflows.core.form_values import mapping, text
from workflows.organization.bodies import Body, Outcome
from workflows.plans.access.visibility import NATION
from workflows.plans.editions.lifecycle import signer_of
from workflows.plans.editions.task_edition import sent_until
from workflows.plans.models import Cycle, CycleUnit, Decision, Document, LeftOutStep, Step
from workflows.plans.review.decisions import About
from workflows.plans.signing.decision_authority import has_authority, position_of
from workflows.plans.states import FORWARD, StepState, Subject
from workflows.processes.decision_tasks import SAYS, tasks_deciding

_MOST_STEPS: Final = 1_000  # of one kind in a cycle
_MEETING: Final = "hold_meeting"  # follows every invitation
_LETTERS: Final = frozenset({"signature", "invitation"})  # whoever returns one has not signed it
_REFUSALS: Final = frozenset({Outcome.RETURN, Outcome.REJECT, Outcome.DEFER, Outcome.DISAGREE})

IsKept = Callable[[Step], bool]
"""Tells whether what a task has said was carried out already."""


def ensure_decided(context: HandlerContext, about: About, is_kept: IsKept | None = None) -> Actor:
    """Return who has taken the decision that a work is about to keep, also where that work is tried again.

    A word of which no record of decisions is made comes with `is_kept`.

    Raises:
        DecidedByOthers: Nobody with that authority has decided so on this edition, or it is on record already.
    """
    process, session = context.process, context.session
    work = process.elements[context.element_id].work if process is not None else None
    if process is None or work is None or (word := SAYS.get(work.type.text)) is None:
        raise _undecided(context, about)
    deciding = tasks_deciding(process, context.element_id)
    position = None if word == "announcement" else position_of(session, about.body, about.document)
    outcome = text(mapping(context.variables.get(word)), "outcome")
    document_id = about.document.id if about.document is not None else None
    wanted = select(Step).where(Step.cycle_id == about.cycle.id, Step.process_id == context.process_id)
    wanted = wanted.where(Step.element_id.in_(deciding)).order_by(Step.id.desc())
    wanted = wanted.where(Step.document_id.is_(None) | (Step.document_id == document_id))
    if context.after is not None and (step := session.scalar(wanted.where(Step.task_id == context.after.id))):
        chosen = context.after.outcome
        is_reversed = chosen in _REFUSALS and (word in _LETTERS or (outcome != chosen and outcome in FORWARD))
        if not is_reversed and has_authority(session, step, position, context.actor, context.now):
            return context.actor
    elif about.document is not None and about.document.plan_key != context.business_key:  # a national body has many
        steps = session.scalars(wanted.limit(_MOST_STEPS)).all()
        if unkept := [one for one in steps if _is_unkept(session, one, about) and _counts(context, one, position)]:
            return _who_of(context, unkept, about.document)
    elif step := session.scalar(wanted.where(Step.document_id == document_id).limit(1)):
        is_void = (word in _LETTERS and step.outcome in _REFUSALS) or (is_kept and is_kept(step))
        is_said = not is_void and _has_said(session, step, about, outcome) and _is_unkept(session, step, about)
        if is_said and _counts(context, step, position):
            return Actor(step.actor, step.capacity or "") if step.actor else context.actor
    raise _undecided(context, about)


def _counts(context: HandlerContext, step: Step, position: str | None) -> bool:
    """Tell whether an earlier task was completed with authority. One that was lawfully skipped needs none."""
    if step.state != StepState.DONE or step.actor is None:
        return step.outcome == Outcome.SKIPPED
    actor = Actor(step.actor, step.capacity or "")
    return has_authority(context.session, step, position, actor, step.done_at or context.now)


def _undecided(context: HandlerContext, about: About) -> DecidedByOthers:
    return DecidedByOthers(
        f"Expected a decision of {about.body} that is not on record yet, but there is none; let it decide again. "
        "If the diagram gives its task to another role, first restore the role and migrate the instance.",
        element_id=context.element_id,
    )


def ensure_said_by(context: HandlerContext, body: Body, document: Document) -> Actor:
    """Return who has said the word of a body on a plan, where the work itself names no edition.

    Raises:
        DecidedByOthers: No task has decided so, or its decision is kept already.
    """
    cycle = context.session.get_one(Cycle, document.cycle_id)
    return ensure_decided(context, About(cycle=cycle, body=body, document=document))


def ensure_once(context: HandlerContext, document: Document, is_kept: IsKept) -> None:
    """Refuse a letter or an announcement of a unit that no task has said, or that was carried out already.

    Raises:
        DecidedByOthers: It is so.
    """
    cycle = context.session.get_one(Cycle, document.cycle_id)
    about = About(cycle=cycle, body=signer_of(document), subject=Subject.REVIEW, document=document)
    ensure_decided(context, about, is_kept)


def has_invited(session: Session, signed: Step) -> bool:
    """Tell whether a signed invitation has gone out: the meeting has been somebody's task since."""
    later = select(Step.id).where(Step.document_id == signed.document_id, Step.id > signed.id)
    return session.scalar(later.where(Step.element_id == _MEETING).limit(1)) is not None


def as_decided(context: HandlerContext) -> Mapping[str, object]:
    """Return what a body has decided, with the task in which it did, and the words that it chose there."""
    task = context.after
    source = {"task_id": task.id if task else None, "words": task.words if task else None}
    return {**mapping(context.variables.get("decision")), **source}


def _who_of(context: HandlerContext, unkept: Sequence[Step], document: Document) -> Actor:
    """Return who has done the one of some national tasks that was about a plan; nobody is named who may not have."""
    home = select(CycleUnit.region).where(CycleUnit.cycle_id == document.cycle_id, CycleUnit.unit == document.unit)
    seats, outcome = {NATION, context.session.scalar(home)}, text(mapping(context.variables.get("decision")), "outcome")
    fitting = [
        step
        for step in unkept
        if step.actor
        and step.groups.rpartition("@")[2] in seats
        and (not outcome or step.outcome in (None, outcome))
        and (step.done_at is None or document.submitted_at is None or step.done_at >= document.submitted_at)
    ]
    named = [step for step in fitting if document.title in step.name]  # a task for one plan is called after it
    people = {Actor(step.actor or "", step.capacity or "") for step in named or fitting}
    return people.pop() if len(people) == 1 else context.actor


def _has_said(session: Session, step: Step, about: About, outcome: str) -> bool:
    """Tell whether a task has ended with this outcome, on this edition."""
    is_only_letter = about.edition is None and outcome == Outcome.SIGN  # its step says so also when it is left out
    if step.outcome and outcome and step.outcome not in (outcome, Outcome.SKIPPED if is_only_letter else outcome):
        return False
    if about.document is None or about.edition is None or step.done_at is None:
        return True
    return sent_until(session, about.document, step.done_at) in (None, about.edition.number)


def _has_a_basis(session: Session, step: Step, about: About) -> bool:
    """Tell whether a task was left out by a law or rule, and not only moved away from."""
    keys = [about.cycle.code, *([about.document.plan_key] if about.document is not None else [])]
    lawful = select(LeftOutStep.task_id).where(LeftOutStep.business_key.in_(keys), LeftOutStep.legal_basis != "")
    return any(step.task_id in tasks.split() for tasks in session.scalars(lawful.limit(_MOST_STEPS)))


def _is_unkept(session: Session, step: Step, about: About) -> bool:
    """Tell whether a task was done or left out, and nothing of it is on record; not every decision names its task."""
    is_left_out = step.outcome == Outcome.SKIPPED and _has_a_basis(session, step, about)
    if step.state == StepState.OPEN:
        return is_left_out  # just now
    if step.state != StepState.DONE and not is_left_out:
        return False
    since = (
        Decision.task_id.is_(None)
        & (Decision.document_id == (about.document.id if about.document is not None else None))
        & (Decision.body == about.body)
        & (Decision.subject == about.subject)
        & (Decision.at >= (step.done_at or step.opened_at))
    )
    kept = select(Decision.id).where(Decision.cycle_id == about.cycle.id, (Decision.task_id == step.task_id) | since)
    return session.scalar(kept.limit(1)) is None
