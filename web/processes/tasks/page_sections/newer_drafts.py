"""Warns a user once, before they decide on an edition, that a newer draft exists.

An edition is a numbered version of a plan, and a draft is an edition that has not been submitted. Each task page
submits an edition mark: space-separated tokens that record which editions and warnings it showed.
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass
from http import HTTPStatus

from flask_babel import gettext as _
from flask_login import current_user

from engine import Task
from web.core.composition import Reading
from web.core.text import labels
from workflows.core.errors import DomainError
from workflows.plans.access.edition_access import READERS_BY_STAGE, EditionAccessStage, classify_reader
from workflows.plans.editions.lifecycle import find_document, find_edition
from workflows.plans.editions.required_files import missing_files_at_step, signing_step_for
from workflows.plans.handover.seal_on_send import newer_draft_number
from workflows.plans.handover.shown_content import (
    ShownEdition,
    parse_shown_editions,
    selectable_editions,
    serialise_shown_editions,
)
from workflows.plans.models import Document, Edition


@dataclass(frozen=True, slots=True)
class NewerDraft:
    """A draft that stays unsubmitted when an older edition is submitted."""

    # The draft's edition number.
    number: int
    # The number of the older edition.
    edition: int
    is_chosen: bool = False  # The submitter chose the older edition.
    supplied_file_names: str = (
        ""  # The names of the files required for signing that the draft has and the edition lacks.
    )

    @property
    def mark(self) -> str:
        """The token with which a page proves that it warned of this draft. It is part of the edition mark."""
        return f"newer={self.number}"

    @property
    def warning_text(self) -> str:
        """The warning for the user."""
        if self.is_chosen:
            question = _(
                "The newer draft, edition %(newer)s, was created or changed since this page was opened, and you have "
                "chosen edition %(number)s. Nothing was sent: choose the edition to submit, and send again.",
                newer=self.number,
                number=self.edition,
            )
            return str(question)
        warning = _(
            "There is a newer draft, edition %(newer)s. It has not been submitted: this step is about edition "
            "%(number)s.",
            newer=self.number,
            number=self.edition,
        )
        files_note = _(
            "That draft contains what is missing in this edition: %(names)s.", names=self.supplied_file_names
        )
        return f"{warning} {files_note}" if self.supplied_file_names else str(warning)


class NewerDraftNotShown(DomainError):
    """Expected the page to have shown the newest draft, but one was started since; review it and decide again.

    The files or drafts changed after the page was opened. Review them and submit again.
    """

    code = "shown_changed"
    status = HTTPStatus.CONFLICT

    def __init__(self, draft: NewerDraft) -> None:
        super().__init__(newer=draft.number)
        self.draft = draft


def find_newer_draft(read: Reading, document: Document, edition: Edition) -> NewerDraft | None:
    """Return the draft that is newer than an edition, but only to users who may see working copies."""
    sees_working_copy = (
        classify_reader(current_user.actor.capacity, document) in READERS_BY_STAGE[EditionAccessStage.WORKING]
    )
    newer = newer_draft_number(read.session, edition) if sees_working_copy else None
    if newer is None:
        return None
    edition_lacks, draft_lacks = (
        missing_files_at_step(read.session, signing_step_for(document), document, version)
        for version in (edition, find_edition(read.session, document, newer))
    )
    file_names = labels.file_roles((role for role in edition_lacks if role not in draft_lacks), document.level)
    return NewerDraft(newer, edition.number, supplied_file_names=file_names)


def newer_draft_for_task(read: Reading, task: Task, shown: Sequence[ShownEdition]) -> NewerDraft | None:
    """Return the draft that is newer than the edition that a task decides on, for the task's own plan."""
    shown_edition = next((candidate for candidate in shown if candidate.plan_key == task.business_key), None)
    document = find_document(read.session, shown_edition.plan_key) if shown_edition is not None else None
    edition = (
        find_edition(read.session, document, shown_edition.edition)
        if shown_edition is not None and document is not None
        else None
    )
    return find_newer_draft(read, document, edition) if document is not None and edition is not None else None


def ensure_newer_draft_was_shown(read: Reading, task: Task, shown: Sequence[ShownEdition], mark: str) -> None:
    """Reject a decision from a page that did not warn of the newest draft.

    Raises:
        NewerDraftNotShown: The draft was created after the page was shown.
    """
    newer = newer_draft_for_task(read, task, shown)
    if newer is not None and newer.mark not in mark.split():
        raise NewerDraftNotShown(newer)


def ensure_newer_draft_unchanged(read: Reading, task: Task, edition_to_submit: int, mark: str) -> None:
    """Reject an edition's submission, whatever its reason, if the page did not show the newer draft.

    Raises:
        NewerDraftNotShown: The draft was created or changed after the page was shown.
    """
    document = find_document(read.session, task.business_key or "")
    edition = find_edition(read.session, document, edition_to_submit) if document is not None else None
    newer = find_newer_draft(read, document, edition) if document is not None and edition is not None else None
    if document is None or newer is None:
        return
    current_hashes = {
        offered.hash
        for offered in selectable_editions(read.session, document.plan_key)
        if offered.edition == newer.number
    }
    seen_hashes = {shown.hash for shown in parse_shown_editions(mark) if shown.edition == newer.number}
    if current_hashes != seen_hashes or _not_warned_token(newer.number) in mark.split():
        raise NewerDraftNotShown(NewerDraft(newer.number, edition_to_submit, is_chosen=True))


def with_new_editions(mark: str, offered: Sequence[ShownEdition]) -> str:
    """Return the edition mark for a page that is rendered again.

    Editions created since the first rendering can be chosen, but are flagged so that the user is still warned of them.
    """
    known_numbers = {shown.edition for shown in parse_shown_editions(mark)}
    new_editions = [shown for shown in offered if shown.edition not in known_numbers]
    if not new_editions:
        return mark
    return " ".join(
        [mark, serialise_shown_editions(new_editions), *(_not_warned_token(shown.edition) for shown in new_editions)]
    )


def _not_warned_token(number: int) -> str:
    return f"untold={number}"
