"""Predicts the errors, beyond form validation, that completing a task would raise.

The user can then see all problems after a single submission. The errors concern editions (numbered versions of a plan):
one that has changed unseen, a newer draft edition, or one that is not ready to be submitted.
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence

from flask_login import current_user

from engine import Task
from web.core.composition import Reading
from web.core.task_forms import BoundForm
from web.processes.tasks.page_sections.newer_drafts import (
    NewerDraftNotShown,
    ensure_newer_draft_unchanged,
    ensure_newer_draft_was_shown,
)
from web.processes.tasks.page_sections.required_files import chosen_edition, read_entered_reason
from workflows.core.errors import DomainError
from workflows.organization.bodies import DecisionOutcome
from workflows.plans.editions.lifecycle import find_document, find_edition
from workflows.plans.editions.required_files import SIGN_SUBMISSION_STEP, SendingStep
from workflows.plans.handover.seal_on_send import stays_in_consultation, submission_errors
from workflows.plans.handover.shown_content import (
    ShownEdition,
    editions_shown_by_task,
    find_changes_since_shown,
    parse_shown_editions,
)
from workflows.processes.claiming import can_work_on


def predict_completion_errors(read: Reading, task: Task, form: BoundForm | None, shown_token: str) -> list[DomainError]:
    """Return the errors that submitting a form would raise. `shown_token` identifies the editions its page showed."""
    if form is None or not can_work_on(read, task, current_user.actor):
        return []
    if any(error.searched or error.filled for error in form.errors):
        return []  # The user searched or pasted rows, and did not mean to submit.
    shown_editions = editions_shown_by_task(read.session, task)
    edition_to_submit = chosen_edition(form)
    if not shown_editions and edition_to_submit is None:
        return []
    unseen_changes = (
        list(_unseen_change_errors(read, task, shown_editions, edition_to_submit, shown_token)) if shown_token else []
    )
    if any(isinstance(error, NewerDraftNotShown) and error.draft.is_chosen for error in unseen_changes):
        # The user must choose the edition again, so errors about the old one are irrelevant.
        return unseen_changes
    return [*unseen_changes, *_edition_errors(read, task, form, shown_editions, edition_to_submit)]


def _unseen_change_errors(
    read: Reading, task: Task, shown_editions: Sequence[ShownEdition], edition_to_submit: int | None, shown_token: str
) -> Iterator[DomainError]:
    """Yield errors for changes and newer drafts that the user's page did not show."""
    changed = find_changes_since_shown(
        read.session,
        task,
        parse_shown_editions(shown_token),
        chosen_edition=edition_to_submit,
        capacity=current_user.actor.capacity,
    )
    if changed is not None:
        yield changed
    try:
        ensure_newer_draft_was_shown(read, task, shown_editions, shown_token)
        if edition_to_submit is not None and not shown_editions:
            ensure_newer_draft_unchanged(read, task, edition_to_submit, shown_token)
    except NewerDraftNotShown as error:
        yield error


def _edition_errors(
    read: Reading, task: Task, form: BoundForm, shown_editions: Sequence[ShownEdition], edition_to_submit: int | None
) -> Iterator[DomainError]:
    """Yield the errors that prevent an edition from being signed or submitted."""
    is_signing = (
        task.element_id == SIGN_SUBMISSION_STEP
        and form.outcome is not None
        and form.outcome.value != DecisionOutcome.RETURN
    )
    number = shown_editions[0].edition if is_signing and shown_editions else edition_to_submit
    document = find_document(read.session, task.business_key or "")
    edition = find_edition(read.session, document, number) if document is not None and number is not None else None
    step = SendingStep(task.process_id, task.element_id)
    if (
        document is not None
        and edition is not None
        and not stays_in_consultation(read.session, step, document, edition)
    ):
        yield from submission_errors(read.session, step, document, edition, reason=read_entered_reason(form))
