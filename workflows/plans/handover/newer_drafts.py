"""Makes sure that a person who decides on an edition, or submits one, has been warned of a newer draft.

Here, a draft is an edition of a plan that has not been submitted. A task page sends back a token, whose words record
which editions and warnings it showed. `capacity` is the position in which the user acts.
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass
from http import HTTPStatus

from sqlalchemy.orm import Session

from saanphaen.engine import Task
from saanphaen.workflows.core.errors import DomainError
from saanphaen.workflows.plans.access.edition_access import READERS_BY_STAGE, EditionAccessStage, classify_reader
from saanphaen.workflows.plans.editions.lifecycle import find_document, find_edition
from saanphaen.workflows.plans.editions.required_files import missing_files_at_step, signing_step_for
from saanphaen.workflows.plans.handover.seal_on_send import newer_draft_number
from saanphaen.workflows.plans.handover.shown_content import (
    ShownEdition,
    parse_shown_editions,
    selectable_editions,
    serialise_shown_editions,
)


@dataclass(frozen=True, slots=True)
class NewerDraft:
    """A draft that stays unsubmitted when an older edition is submitted."""

    number: int
    edition: int  # The number of the older edition.
    level: str
    supplied_roles: tuple[str, ...]  # The files required for signing that the draft has and the edition lacks.

    @property
    def mark(self) -> str:
        """The word in the token with which a page proves that it warned of this draft."""
        return f"newer={self.number}"


class NewerDraftNotShown(DomainError):
    """Expected the page to have shown the newest draft, but one was started since; review it and decide again."""

    code = "shown_changed"
    status = HTTPStatus.CONFLICT

    def __init__(self, draft: NewerDraft, *, is_choice: bool) -> None:
        super().__init__(newer=draft.number)
        self.draft = draft
        self.is_choice = is_choice  # The user chose the older edition, and can choose the draft instead.


def find_newer_draft(session: Session, plan_key: str, number: int, capacity: str) -> NewerDraft | None:
    """Return the draft that is newer than an edition, but only to users who may see working copies."""
    document = find_document(session, plan_key)
    if document is None or classify_reader(capacity, document) not in READERS_BY_STAGE[EditionAccessStage.WORKING]:
        return None
    edition = find_edition(session, document, number)
    newer = newer_draft_number(session, edition) if edition is not None else None
    if newer is None:
        return None
    edition_lacks, draft_lacks = (
        missing_files_at_step(session, signing_step_for(document), document, version)
        for version in (edition, find_edition(session, document, newer))
    )
    return NewerDraft(newer, number, document.level, tuple(role for role in edition_lacks if role not in draft_lacks))


def newer_draft_for_task(
    session: Session, task: Task, decided: Sequence[ShownEdition], capacity: str
) -> NewerDraft | None:
    """Return the draft that is newer than the edition of its own plan on which a task decides."""
    own = next((shown for shown in decided if shown.plan_key == task.business_key), None)
    return find_newer_draft(session, own.plan_key, own.edition, capacity) if own else None


def why_not_decide_on(
    session: Session, task: Task, decided: Sequence[ShownEdition], token: str, capacity: str
) -> NewerDraftNotShown | None:
    """Refuse a decision from a page that did not warn of the newest draft. It does not check permission."""
    newer = newer_draft_for_task(session, task, decided, capacity)
    return NewerDraftNotShown(newer, is_choice=False) if newer and newer.mark not in token.split() else None


def why_not_choose(
    session: Session, plan_key: str, number: int, token: str, capacity: str
) -> NewerDraftNotShown | None:
    """Refuse the choice of an older edition, whatever its reason, unless the page showed the newer draft as it is.

    It does not check permission.
    """
    newer = find_newer_draft(session, plan_key, number, capacity)
    if newer is None:
        return None
    current_hashes, seen_hashes = (
        {shown.hash for shown in editions if shown.edition == newer.number}
        for editions in (selectable_editions(session, plan_key), parse_shown_editions(token))
    )
    was_shown = current_hashes == seen_hashes and _not_warned_mark(newer.number) not in token.split()
    return None if was_shown else NewerDraftNotShown(newer, is_choice=True)


def with_new_editions(token: str, offered: Sequence[ShownEdition]) -> str:
    """Return the token for a page that is rendered again.

    Editions created since the first rendering can be chosen, but are flagged so that the user is still warned of them.
    """
    known_numbers = {shown.edition for shown in parse_shown_editions(token)}
    new_editions = [shown for shown in offered if shown.edition not in known_numbers]
    if not new_editions:
        return token
    return " ".join(
        [token, serialise_shown_editions(new_editions), *(_not_warned_mark(shown.edition) for shown in new_editions)]
    )


def _not_warned_mark(number: int) -> str:
    return f"untold={number}"
