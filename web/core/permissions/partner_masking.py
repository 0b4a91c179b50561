"""Hides the names in a plan's texts, and the authors of opinions, from the plan's partners.

A partner is an organisation that contributes to a plan or is consulted on it. A plan's business key has the form
`cycle/unit`, and a user's `capacity` is the position in which they currently act.
"""

from __future__ import annotations

from typing import NamedTuple, TypeVar

from flask_babel import gettext as _
from flask_login import current_user

from saanphaen.engine import Task
from saanphaen.web.core.composition import Reading
from saanphaen.workflows.plans.access.edition_access import SPEAKER_NAME_READERS, HasUnit, classify_reader
from saanphaen.workflows.plans.access.partner_masking import PartnerMask, load_partner_mask
from saanphaen.workflows.plans.editions.lifecycle import find_document
from saanphaen.workflows.plans.editions.required_files import GIVE_OPINION_STEP
from saanphaen.workflows.plans.models import Document

_Content = TypeVar("_Content")


class _UnitReference(NamedTuple):
    unit: str


def is_partner(document: HasUnit) -> bool:
    """Return whether the user reads a plan as a partner, who may not see who gave opinions."""
    return classify_reader(current_user.actor.capacity, document) not in SPEAKER_NAME_READERS


def is_partner_by_key(key: str, position: str = "") -> bool:
    """Return whether `position`, by default the user's, reads the plan with this business key as a partner."""
    unit = key.partition("/")[2]
    return (
        bool(unit)
        and classify_reader(position or current_user.actor.capacity, _UnitReference(unit)) not in SPEAKER_NAME_READERS
    )


def partner_mask_for(read: Reading, key: str | None, position: str = "") -> PartnerMask | None:
    """Return the mask for the plan with this business key, or None if the reader is not a partner.

    The reader is `position`, or by default the user's current position.
    """
    if not key or not is_partner_by_key(key, position):
        return None
    document = find_document(read.session, key)
    return load_partner_mask(read.session, document.id) if document is not None else None


def mask_for_partner(read: Reading, document: Document, content: _Content) -> _Content:
    """Return content from a plan, masked if the user is a partner of that plan."""
    return load_partner_mask(read.session, document.id).mask_view(content) if is_partner(document) else content


def mask_for_partner_by_key(read: Reading, key: str | None, content: _Content) -> _Content:
    """Mask content like `mask_for_partner`, given a business key. Content that belongs to no plan is unchanged."""
    return mask.mask_view(content) if (mask := partner_mask_for(read, key)) else content


def hidden_office_label() -> str:
    """Return the placeholder for an office whose name is hidden from other partners."""
    return str(_("an invited office"))


def is_anothers_opinion(task: Task) -> bool:
    """Return whether a task asks an office other than the user's for its opinion."""
    # `GIVE_OPINION_STEP` is the process ID and element ID of the task that asks an office for its opinion.
    is_opinion = (task.process_id, task.element_id) == GIVE_OPINION_STEP
    return is_opinion and not task.is_offered_to(current_user.person_id, current_user.all_groups)


def hides_opinion_author(task: Task) -> bool:
    """Return whether to hide a task's person and office, because a partner is viewing another's opinion."""
    return is_anothers_opinion(task) and is_partner_by_key(task.business_key or "")


def hides_entry_author(read: Reading, element_id: str | None, task_id: object) -> bool:
    """Apply `hides_opinion_author` to an audit entry's task. The task is loaded only if it asks for an opinion."""
    if element_id != GIVE_OPINION_STEP[1] or task_id is None:
        return False
    tasks = read.tasks.named([str(task_id)])  # does not load the instance's state
    return all(hides_opinion_author(task) for task in tasks.values())
