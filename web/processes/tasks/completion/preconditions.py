"""All that would refuse a task besides its form, found without finishing it: one press is told everything."""

from __future__ import annotations

from collections.abc import Iterator, Sequence

from flask_login import current_user

from engine import Task
from web.core.composition import Reading
from web.core.task_forms import BoundForm
from web.processes.tasks.page_sections.newer_drafts import NewerDraftUntold, ensure_seen, ensure_told
from web.processes.tasks.page_sections.required_files import chosen_edition, reason_given
from workflows.core.errors import DomainError
from workflows.organization.bodies import Outcome
from workflows.plans.editions.lifecycle import find_document, find_edition
from workflows.plans.editions.required_files import SIGNING, SendingStep
from workflows.plans.handover.seal_on_send import hindrances, stays_in_consultation
from workflows.plans.handover.shown_content import Shown, changed_since, read_shown, shown_by
from workflows.processes.claiming import can_work_on


def foreseen(read: Reading, task: Task, form: BoundForm | None, mark: str) -> list[DomainError]:
    """Return the refusals that a form would meet; `mark` is what its page carried of the editions."""
    if form is None or not can_work_on(read, task, current_user.actor):
        return []
    if any(error.searched or error.filled for error in form.errors):
        return []  # a search, or lines that were pasted: nothing was to be sent
    decides, sends = shown_by(read.session, task), chosen_edition(form)
    if not decides and sends is None:
        return []
    unseen = list(_unseen(read, task, decides, sends, mark)) if mark else []
    if any(isinstance(one, NewerDraftUntold) and one.draft.is_chosen for one in unseen):
        return unseen  # the edition is to be chosen again: what stands against the old one is no second mistake
    return [*unseen, *_of_the_edition(read, task, form, decides, sends)]


def _unseen(read: Reading, task: Task, decides: Sequence[Shown], sends: int | None, mark: str) -> Iterator[DomainError]:
    changed = changed_since(read.session, task, read_shown(mark), sends=sends, capacity=current_user.actor.capacity)
    if changed is not None:
        yield changed
    try:
        ensure_told(read, task, decides, mark)
        if sends is not None and not decides:
            ensure_seen(read, task, sends, mark)
    except NewerDraftUntold as untold:
        yield untold


def _of_the_edition(
    read: Reading, task: Task, form: BoundForm, decides: Sequence[Shown], sends: int | None
) -> Iterator[DomainError]:
    signs = task.element_id == SIGNING and form.outcome is not None and form.outcome.value != Outcome.RETURN
    number = decides[0].edition if signs and decides else sends
    document = find_document(read.session, task.business_key or "")
    edition = find_edition(read.session, document, number) if document is not None and number is not None else None
    step = SendingStep(task.process_id, task.element_id)
    if (
        document is not None
        and edition is not None
        and not stays_in_consultation(read.session, step, document, edition)
    ):
        yield from hindrances(read.session, step, document, edition, reason=reason_given(form))
