"""Prevents the approval of an edition whose content has changed since it was sealed.

An edition is a version of a plan. Sealing makes it read-only and records the hash of its content, called its seal.
"""

from __future__ import annotations

from collections.abc import Callable
from functools import wraps
from typing import Concatenate, Final, ParamSpec

from sqlalchemy.orm import Session

from saanphaen.engine import Task
from saanphaen.workflows.plans.editions.generated_files import generated_file_errors
from saanphaen.workflows.plans.editions.lifecycle import files_of, find_edition, get_document, has_content
from saanphaen.workflows.plans.editions.required_files import SendingStep
from saanphaen.workflows.plans.editions.task_edition import editions_for_task
from saanphaen.workflows.plans.models import Document
from saanphaen.workflows.plans.states import CONSENTING_OUTCOMES

P = ParamSpec("P")

_NO_STEP: Final = SendingStep("", "")
"""A step to which no rule applies, so that validation checks only the seal."""


def once_per_transaction(check: Callable[Concatenate[Session, P], None]) -> Callable[Concatenate[Session, P], None]:
    """Skip a check of a seal that has already passed with the same arguments in this transaction."""

    @wraps(check)
    def remembered(session: Session, /, *args: P.args, **kwargs: P.kwargs) -> None:
        passed: set[object] = session.info.setdefault(check, set())
        arguments = (*args, *kwargs.items())
        if arguments not in passed:
            check(session, *args, **kwargs)
            passed.add(arguments)

    return remembered


@once_per_transaction
def ensure_intact(session: Session, document: Document, number: int | None) -> None:
    """Raise the content package's error if an edition's content no longer matches its seal."""
    edition = find_edition(session, document, number) if number and has_content(session, document.plan_key) else None
    for error in generated_file_errors(session, files_of(session, edition) if edition else (), _NO_STEP):
        raise error


def ensure_screened_edition_intact(session: Session, task: Task, outcome: str | None) -> None:
    """Check the seal of an edition that a screening task is about to approve.

    This needs the open task, because its completion event does not name the plan.
    """
    # The variable "arrival" marks a task that screens one plan submitted for national review.
    if outcome in CONSENTING_OUTCOMES and "arrival" in task.variables:
        for key, number in editions_for_task(session, task).items():
            ensure_intact(session, get_document(session, key), number)
