"""A draft that is newer than the edition on which somebody decides: they are told of it once, before they decide."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass

from flask_babel import gettext as _
from flask_login import current_user

from engine import Task
from web.core.composition import Reading
from workflows.errors import DomainError
from workflows.plans.documents import find_document, find_edition
from workflows.plans.models import Document, Edition
from workflows.plans.reach import READS, Stage, reader_of
from workflows.plans.sendings import left_behind
from workflows.plans.showing import Shown


@dataclass(frozen=True, slots=True)
class NewerDraft:
    """A draft that stays behind when an older edition goes on."""

    number: int
    edition: int

    @property
    def mark(self) -> str:
        """What a page that has told of it carries, beside the editions that it shows."""
        return f"newer={self.number}"

    @property
    def words(self) -> str:
        """What is said of it."""
        told = _(
            "There is a newer draft, edition %(newer)s. It has not been sent on: "
            "this step is about edition %(number)s.",
            newer=self.number,
            number=self.edition,
        )
        return str(told)


class NewerDraftUntold(DomainError):
    """Expected a page that has told of the newest draft, but that was begun since; read of it and decide again."""

    code = "shown_changed"

    def __init__(self, draft: NewerDraft) -> None:
        super().__init__(newer=draft.number)
        self.draft = draft


def newer_than(read: Reading, document: Document, edition: Edition) -> NewerDraft | None:
    """Return the draft that does not go along, to those of its own unit, who alone know of working copies."""
    is_own = reader_of(current_user.actor.capacity, document) in READS[Stage.WORKING]
    newer = left_behind(read.session, edition) if is_own else None
    return NewerDraft(newer, edition.number) if newer is not None else None


def newer_beside(read: Reading, task: Task, shown: Sequence[Shown]) -> NewerDraft | None:
    """Return the draft that is newer than the edition of its own plan on which a task decides."""
    own = next((one for one in shown if one.plan_key == task.business_key), None)
    document = find_document(read.session, own.plan_key) if own is not None else None
    edition = find_edition(read.session, document, own.edition) if own is not None and document is not None else None
    return newer_than(read, document, edition) if document is not None and edition is not None else None


def ensure_told(read: Reading, task: Task, shown: Sequence[Shown], mark: str) -> None:
    """Refuse a decision from a page that has not told of the newest draft.

    Raises:
        NewerDraftUntold: It was begun after the page was shown.
    """
    newer = newer_beside(read, task, shown)
    if newer is not None and newer.mark not in mark.split():
        raise NewerDraftUntold(newer)
