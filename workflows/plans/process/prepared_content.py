"""Does the slow part of checking and sealing a plan's content before a task's completion takes any lock."""

from __future__ import annotations

from collections.abc import Callable, Iterator
from contextlib import AbstractContextManager, contextmanager, suppress

from saanphaen.engine import Task, UnitOfWork
from saanphaen.workflows.core.errors import DomainError
from saanphaen.workflows.plans.content.objects.kept_results import keeping_results
from saanphaen.workflows.plans.content.projects.project_index import rows_to_index
from saanphaen.workflows.plans.content.storage.sealing import content_files_by_plan, read_content_bytes
from saanphaen.workflows.plans.editions.generated_files import generated_file_errors
from saanphaen.workflows.plans.editions.required_files import UNIT_DECISION_STEPS, SendingStep
from saanphaen.workflows.plans.editions.task_edition import editions_for_task
from saanphaen.workflows.plans.models import Edition
from saanphaen.workflows.plans.process.completion import Submission
from saanphaen.workflows.plans.states import EditionState


@contextmanager
def content_prepared(
    reading: Callable[[], AbstractContextManager[UnitOfWork]], task: Task, submission: Submission
) -> Iterator[None]:
    """Parse, check and index the content that a task submits or decides on, and keep the results for the block.

    This decides nothing. The completion runs every check again, and is only spared the work on unchanged bytes.
    """
    if submission.chosen_edition is None and task.element_id not in UNIT_DECISION_STEPS:
        yield
        return
    with keeping_results():
        with reading() as read, suppress(DomainError):
            _prepare(read, task, submission.chosen_edition)
        yield


def _prepare(read: UnitOfWork, task: Task, chosen_edition: int | None) -> None:
    session = read.session
    editions = editions_for_task(session, task) if chosen_edition is None else {task.business_key or "": chosen_edition}
    for file in content_files_by_plan(session, editions).values():
        errors = list(generated_file_errors(session, [file], SendingStep(task.process_id, task.element_id)))
        if not errors and session.get_one(Edition, file.edition_id).state == EditionState.DRAFT:
            rows_to_index(read_content_bytes(session, file))
