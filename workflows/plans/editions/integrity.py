"""Nobody consents to an edition whose content is no longer what was sealed."""

from __future__ import annotations

from typing import Final

from sqlalchemy.orm import Session

from engine import Task
from workflows.plans.editions.generated_files import objections_to
from workflows.plans.editions.lifecycle import files_of, find_edition, get_document, has_content
from workflows.plans.editions.required_files import SendingStep
from workflows.plans.editions.task_edition import editions_before
from workflows.plans.models import Document
from workflows.plans.states import CONSENTING

_NO_STEP: Final = SendingStep("", "")
"""Of which no table asks anything, so that only the seal is looked at."""


def ensure_intact(session: Session, document: Document, number: int | None) -> None:
    """Raise what the room of content says of an edition with a broken seal."""
    edition = find_edition(session, document, number) if number and has_content(session, document.plan_key) else None
    for refused in objections_to(session, files_of(session, edition) if edition else (), _NO_STEP):
        raise refused


def ensure_arrival_intact(session: Session, task: Task, outcome: str | None) -> None:
    """Do so for a plan that has come to be screened: only the open task names it, not the event of its end."""
    if outcome in CONSENTING and "arrival" in task.variables:
        for key, number in editions_before(session, task).items():
            ensure_intact(session, get_document(session, key), number)
