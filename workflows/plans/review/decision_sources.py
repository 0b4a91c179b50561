"""Verifies that a decision comes from a completed or lawfully skipped task.

In a diagram, a user task makes a decision and a later service task records it. These checks prevent a retry, a manual
repair or an edited diagram from recording a decision that nobody made. The task must concern the same edition (version)
of the plan, and its decision is recorded only once. `context.after` is the user task that directly led to the service
task, if any.
"""

from __future__ import annotations

from collections.abc import Callable, Mapping, Sequence
from typing import Final, NamedTuple

from sqlalchemy import select
from sqlalchemy.orm import Session

from saanphaen.engine import Actor, DecidedByOthers, HandlerContext
from saanphaen.workflows.core.form_values import mapping, text
from saanphaen.workflows.organization.bodies import DecisionBody, DecisionOutcome
from saanphaen.workflows.plans.access.visibility import NATION
from saanphaen.workflows.plans.editions.lifecycle import signer_of
from saanphaen.workflows.plans.editions.task_edition import last_submitted_edition_at
from saanphaen.workflows.plans.models import Cycle, CycleUnit, Decision, Document, PlanStep, SkippedPlanStep
from saanphaen.workflows.plans.review.decisions import DecisionTarget
from saanphaen.workflows.plans.signing.decision_authority import deciding_position, has_authority
from saanphaen.workflows.plans.states import ADVANCING_OUTCOMES, DecisionSubject, StepState
from saanphaen.workflows.processes.decision_tasks import DECISION_INPUTS, tasks_deciding

_MAX_STEPS: Final = 1_000  # per kind of step in a cycle
_MEETING: Final = "hold_meeting"  # follows every invitation
# The decision variables of letters, for which a refusal means "not signed".
_LETTER_VARIABLES: Final = frozenset({"signature", "invitation"})
_REFUSALS: Final = frozenset(
    {DecisionOutcome.RETURN, DecisionOutcome.REJECT, DecisionOutcome.DEFER, DecisionOutcome.DISAGREE}
)

IsRecorded = Callable[[PlanStep], bool]
"""A function that returns whether a task's decision has already been carried out."""


def ensure_decided(context: HandlerContext, target: DecisionTarget, is_recorded: IsRecorded | None = None) -> Actor:
    """Return who made the decision that a service task is about to record, including on a retry.

    Callers pass `is_recorded` for a decision that creates no `Decision` row.

    Raises:
        DecidedByOthers: Nobody with the authority made this decision on this edition, or it is already recorded.
    """
    process = context.process
    session = context.session
    work = process.elements[context.element_id].work if process is not None else None
    if process is None or work is None or (variable := DECISION_INPUTS.get(work.type.text)) is None:
        raise _no_decision_error(context, target)
    deciding_elements = tasks_deciding(process, context.element_id)
    position = None if variable == "announcement" else deciding_position(session, target.body, target.document)
    outcome = text(mapping(context.variables.get(variable)), "outcome")
    document_id = target.document.id if target.document is not None else None
    query = select(PlanStep).where(PlanStep.cycle_id == target.cycle.id, PlanStep.process_id == context.process_id)
    query = query.where(PlanStep.element_id.in_(deciding_elements)).order_by(PlanStep.id.desc())
    query = query.where(PlanStep.document_id.is_(None) | (PlanStep.document_id == document_id))
    preceding = context.after
    if preceding is not None and (step := session.scalar(query.where(PlanStep.task_id == preceding.id))):
        # The deciding task led directly to this step.
        is_reversed = _reverses_refusal(variable, chosen=preceding.outcome, recorded=outcome)
        if not is_reversed and has_authority(session, step, position, context.actor, context.now):
            return context.actor
    elif target.document is not None and target.document.plan_key != context.business_key:
        # National review has many plans, so any unrecorded task of the cycle may be the source.
        unrecorded = [
            candidate
            for candidate in session.scalars(query.limit(_MAX_STEPS)).all()
            if _is_unrecorded(session, candidate, target) and _was_authorised(context, candidate, position)
        ]
        if unrecorded:
            return _identify_decider(context, unrecorded, target.document)
    elif step := session.scalar(query.where(PlanStep.document_id == document_id).limit(1)):
        # Otherwise, as on a retry, only the latest deciding task can be the source.
        is_unsigned_letter = variable in _LETTER_VARIABLES and step.outcome in _REFUSALS
        is_void = is_unsigned_letter or (is_recorded is not None and is_recorded(step))
        is_source = (
            not is_void
            and _ended_with_outcome(session, step, target, outcome)
            and _is_unrecorded(session, step, target)
        )
        if is_source and _was_authorised(context, step, position):
            return Actor.recorded(step.actor, step.capacity or "") if step.actor else context.actor
    raise _no_decision_error(context, target)


def _reverses_refusal(variable: str, *, chosen: str | None, recorded: str) -> bool:
    """Return whether a refusal that was chosen in a task would be recorded as a signature or an approval."""
    if chosen not in _REFUSALS:
        return False
    return variable in _LETTER_VARIABLES or (recorded != chosen and recorded in ADVANCING_OUTCOMES)


def _was_authorised(context: HandlerContext, step: PlanStep, position: str | None) -> bool:
    """Return whether an earlier task was completed with authority. A lawfully skipped task needs none."""
    if step.state != StepState.DONE or step.actor is None:
        return step.outcome == DecisionOutcome.SKIPPED
    actor = Actor.recorded(step.actor, step.capacity or "")
    return has_authority(context.session, step, position, actor, step.done_at or context.now)


def _no_decision_error(context: HandlerContext, target: DecisionTarget) -> DecidedByOthers:
    return DecidedByOthers(
        f"Expected a decision of {target.body} that is not on record yet, but there is none; let it decide again. "
        "If the diagram gives its task to another role, first restore the role and migrate the instance.",
        element_id=context.element_id,
    )


def ensure_decided_by(context: HandlerContext, body: DecisionBody, document: Document) -> Actor:
    """Return who made a body's decision on a plan, for service tasks that name no edition.

    Raises:
        DecidedByOthers: No task made this decision, or it is already recorded.
    """
    cycle = context.session.get_one(Cycle, document.cycle_id)
    return ensure_decided(context, DecisionTarget(cycle=cycle, body=body, document=document))


def ensure_authorised_once(context: HandlerContext, document: Document, is_recorded: IsRecorded) -> None:
    """Check that a task authorised a unit's letter or announcement, and that it is not repeated.

    Raises:
        DecidedByOthers: No task authorised it, or it has already been carried out.
    """
    cycle = context.session.get_one(Cycle, document.cycle_id)
    target = DecisionTarget(cycle=cycle, body=signer_of(document), subject=DecisionSubject.REVIEW, document=document)
    ensure_decided(context, target, is_recorded)


def has_invited(session: Session, signed: PlanStep) -> bool:
    """Return whether a signed invitation was sent, which a later meeting task proves."""
    later = select(PlanStep.id).where(PlanStep.document_id == signed.document_id, PlanStep.id > signed.id)
    return session.scalar(later.where(PlanStep.element_id == _MEETING).limit(1)) is not None


class DecidingTask(NamedTuple):
    """The id and the outcome labels of the task that made a decision. Both are empty if no task precedes the step."""

    task_id: str | None
    words: Mapping[str, str]

    @classmethod
    def of(cls, context: HandlerContext) -> DecidingTask:
        """Return the task that precedes a service task."""
        task = context.after
        return cls(task.id, dict(task.words)) if task else cls(None, {})


def decision_with_source(context: HandlerContext, source: DecidingTask | None = None) -> Mapping[str, object]:
    """Return the `decision` variable with the fields of its `source`, which is by default the preceding task."""
    return {**mapping(context.variables.get("decision")), **(source or DecidingTask.of(context))._asdict()}


def _identify_decider(context: HandlerContext, unrecorded: Sequence[PlanStep], document: Document) -> Actor:
    """Return who completed the national task that concerned this plan.

    If the steps do not identify exactly one person, return the context's actor instead of guessing.
    """
    region_query = select(CycleUnit.region).where(
        CycleUnit.cycle_id == document.cycle_id, CycleUnit.unit == document.unit
    )
    units = {NATION, context.session.scalar(region_query)}
    outcome = text(mapping(context.variables.get("decision")), "outcome")
    fitting = [
        step
        for step in unrecorded
        if step.actor
        and step.groups.rpartition("@")[2] in units
        and (not outcome or step.outcome in (None, outcome))
        and (step.done_at is None or document.submitted_at is None or step.done_at >= document.submitted_at)
    ]
    named = [step for step in fitting if document.title in step.name]  # A task for one plan is named after it.
    people = {Actor.recorded(step.actor or "", step.capacity or "") for step in named or fitting}
    return people.pop() if len(people) == 1 else context.actor


def _ended_with_outcome(session: Session, step: PlanStep, target: DecisionTarget, outcome: str) -> bool:
    """Return whether a task ended with this outcome, on this edition."""
    # A letter's step also reports SIGN when it is skipped.
    is_only_letter = target.edition is None and outcome == DecisionOutcome.SIGN
    if (
        step.outcome
        and outcome
        and step.outcome not in (outcome, DecisionOutcome.SKIPPED if is_only_letter else outcome)
    ):
        return False
    if target.document is None or target.edition is None or step.done_at is None:
        return True
    return last_submitted_edition_at(session, target.document, step.done_at) in (None, target.edition.number)


def _has_legal_basis(session: Session, step: PlanStep, target: DecisionTarget) -> bool:
    """Return whether a task was skipped on a legal basis, as opposed to bypassed by a move."""
    keys = [target.cycle.code, *([target.document.plan_key] if target.document is not None else [])]
    lawful = select(SkippedPlanStep.task_id).where(
        SkippedPlanStep.business_key.in_(keys), SkippedPlanStep.legal_basis != ""
    )
    return any(step.task_id in tasks.split() for tasks in session.scalars(lawful.limit(_MAX_STEPS)))


def _is_unrecorded(session: Session, step: PlanStep, target: DecisionTarget) -> bool:
    """Return whether a task was completed or skipped, and its decision is not recorded yet.

    Decisions that do not name their task are matched by plan, body, subject and time.
    """
    is_skipped = step.outcome == DecisionOutcome.SKIPPED and _has_legal_basis(session, step, target)
    if step.state == StepState.OPEN:
        return is_skipped  # The task is being skipped right now.
    if step.state != StepState.DONE and not is_skipped:
        return False
    matches_without_task = (
        Decision.task_id.is_(None)
        & (Decision.document_id == (target.document.id if target.document is not None else None))
        & (Decision.body == target.body)
        & (Decision.subject == target.subject)
        & (Decision.at >= (step.done_at or step.opened_at))
    )
    recorded = select(Decision.id).where(
        Decision.cycle_id == target.cycle.id, (Decision.task_id == step.task_id) | matches_without_task
    )
    return session.scalar(recorded.limit(1)) is None
