"""A draft that is newer than the edition on which somebody decides: they are told of it once, before they decide."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass

from flask_babel import gettext as _
from flask_login import current_user

from engine import Task
from web.core.composition import Reading
from web.core.text import labels
from workflows.core.errors import DomainError
from workflows.plans.access.edition_access import READS, Stage, reader_of
from workflows.plans.editions.lifecycle import find_document, find_edition
from workflows.plans.editions.required_files import missing_at, signing_of
from workflows.plans.handover.seal_on_send import left_behind
from workflows.plans.handover.shown_content import Shown, offered_of, read_shown, write_shown
from workflows.plans.models import Document, Edition


@dataclass(frozen=True, slots=True)
class NewerDraft:
    """A draft that stays behind when an older edition goes on."""

    number: int
    edition: int
    is_chosen: bool = False  # the older one, by who sends it on
    holds: str = ""  # the names of what the signature asks for, and the older one lacks

    @property
    def mark(self) -> str:
        """What a page that has told of it carries, beside the editions that it shows."""
        return f"newer={self.number}"

    @property
    def words(self) -> str:
        """What is said of it."""
        if self.is_chosen:
            asked = _(
                "The newer draft, edition %(newer)s, was created or changed since this page was opened, and you have "
                "chosen edition %(number)s. Nothing was sent: choose the edition to submit, and send again.",
                newer=self.number,
                number=self.edition,
            )
            return str(asked)
        told = _(
            "There is a newer draft, edition %(newer)s. It has not been submitted: this step is about edition "
            "%(number)s.",
            newer=self.number,
            number=self.edition,
        )
        holds = _("That draft contains what is missing in this edition: %(names)s.", names=self.holds)
        return f"{told} {holds}" if self.holds else str(told)


class NewerDraftUntold(DomainError):
    """Expected a page that has told of the newest draft, but that was begun since; read of it and decide again.

    The files or drafts changed after the page was opened. Review them and submit again.
    """

    code = "shown_changed"

    def __init__(self, draft: NewerDraft) -> None:
        super().__init__(newer=draft.number)
        self.draft = draft


def newer_than(read: Reading, document: Document, edition: Edition) -> NewerDraft | None:
    """Return the draft that does not go along, to those of its own unit, who alone know of working copies."""
    is_own = reader_of(current_user.actor.capacity, document) in READS[Stage.WORKING]
    newer = left_behind(read.session, edition) if is_own else None
    if newer is None:
        return None
    lacks, draft_lacks = (
        missing_at(read.session, signing_of(document), document, one)
        for one in (edition, find_edition(read.session, document, newer))
    )
    holds = labels.file_roles((role for role in lacks if role not in draft_lacks), document.level)
    return NewerDraft(newer, edition.number, holds=holds)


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


def ensure_seen(read: Reading, task: Task, sends: int, mark: str) -> None:
    """Refuse to send an edition on from a page that did not know the newer draft, whatever was typed on it.

    Raises:
        NewerDraftUntold: It was begun or changed after the page was shown.
    """
    document = find_document(read.session, task.business_key or "")
    edition = find_edition(read.session, document, sends) if document is not None else None
    newer = newer_than(read, document, edition) if document is not None and edition is not None else None
    if document is None or newer is None:
        return
    stands = {one.hash for one in offered_of(read.session, document.plan_key) if one.edition == newer.number}
    seen = {one.hash for one in read_shown(mark) if one.edition == newer.number}
    if stands != seen or _untold(newer.number) in mark.split():
        raise NewerDraftUntold(NewerDraft(newer.number, sends, is_chosen=True))


def with_new_editions(mark: str, offered: Sequence[Shown]) -> str:
    """Return the mark of a page that is drawn again: editions that have come can be chosen, but are yet to be told."""
    known = {one.edition for one in read_shown(mark)}
    new = [one for one in offered if one.edition not in known]
    return " ".join([mark, write_shown(new), *(_untold(one.edition) for one in new)]) if new else mark


def _untold(number: int) -> str:
    return f"untold={number}"
