"""Records the number that an office's registry gives to a letter after it was signed online."""

from __future__ import annotations

from sqlalchemy import select, update

from saanphaen.engine import UnitOfWork, find_task_by
from saanphaen.workflows.core.search.indexing import queue_record
from saanphaen.workflows.organization.bodies import DecisionOutcome
from saanphaen.workflows.plans.content.storage.working_copy import POLICY
from saanphaen.workflows.plans.documents.errors import LetterNumberChanged, LetterNumberRefused
from saanphaen.workflows.plans.documents.official_letters.context import LetterContext
from saanphaen.workflows.plans.documents.official_letters.printing import list_plan_letters
from saanphaen.workflows.plans.documents.rendering.letter_kinds import LetterKind
from saanphaen.workflows.plans.editions.lifecycle import planner_group_of
from saanphaen.workflows.plans.models import Consultation, Document, PlanStep
from saanphaen.workflows.plans.rules.registry_numbers import LETTER_NUMBERED
from saanphaen.workflows.plans.states import StepState


def number_letter(uow: UnitOfWork, letter: LetterContext, number: str, *, previous: str) -> bool:
    """Give a letter its number, or correct the `previous` one. The signature's own audit entry stays as it is.

    Return False if the letter already has this number.

    Raises:
        NotAuthorized: The actor does not write the plan.
        LetterNumberRefused: The text is not a letter number.
        LetterNumberChanged: Somebody has changed the number or withdrawn the signature.
    """
    session = uow.session
    task = letter.task
    POLICY.check_position(session, "number_letter", uow.actor, uow.now, position=planner_group_of(letter.document))
    if not any(character.isdigit() for character in number) or not number.isprintable():
        raise LetterNumberRefused(field="number")
    uow.instances.hold(task.instance_id)
    document = session.get_one(Document, letter.document.id, with_for_update=True)
    current = next((other for other in list_plan_letters(uow, document, letter.kind) if other.task.id == task.id), None)
    if current is None or not current.takes_number or current.number not in {previous, number}:
        raise LetterNumberChanged(field="number")
    if current.number == number:
        return False
    details = {"plan": document.plan_key, "of_task": task.id, "number": number}
    uow.history.attest(task.instance_id, LETTER_NUMBERED, details, element_id=None)
    # Make the task and the letter searchable by the new number.
    find_task_by(session, task.id, number)
    queue_record(session, "letter", document.id)
    if letter.kind is LetterKind.INVITATION:
        of_round = Consultation.process_instance_id == int(task.instance_id)
        session.execute(update(Consultation).where(of_round).values(letter_number=number))
    elif _last_signature(uow, document, task.element_id) == task.id:
        document.submission_number = number
    return True


def _last_signature(uow: UnitOfWork, document: Document, element_id: str) -> str | None:
    """Return the task by which the plan was last sent, which may have been signed on paper or skipped."""
    steps = (
        select(PlanStep)
        .where(PlanStep.document_id == document.id, PlanStep.element_id == element_id)
        .order_by(PlanStep.id.desc())
    )
    sent = (
        step.task_id
        for step in uow.session.scalars(steps).all()
        if step.outcome == DecisionOutcome.SKIPPED
        or (step.state == StepState.DONE and step.outcome != DecisionOutcome.RETURN)
    )
    return next(sent, None)
