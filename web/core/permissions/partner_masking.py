"""What a partner of a plan does not learn: the names in its texts, and who gives opinions."""

from __future__ import annotations

from typing import NamedTuple, TypeVar

from flask_babel import gettext as _
from flask_login import current_user

from engine import Task
from web.core.composition import Reading
from workflows.plans.access.edition_access import KNOWS_SPEAKERS, OfAUnit, reader_of
from workflows.plans.access.partner_masking import Veil, veil_of
from workflows.plans.editions.lifecycle import find_document
from workflows.plans.editions.required_files import OPINING
from workflows.plans.models import Document

_Shown = TypeVar("_Shown")


class _Keyed(NamedTuple):
    unit: str


def is_partner(document: OfAUnit) -> bool:
    """Tell whether the signed-in person reads a plan without its speakers."""
    return reader_of(current_user.actor.capacity, document) not in KNOWS_SPEAKERS


def is_partner_under(key: str, position: str = "") -> bool:
    """Tell the same by a business key alone, in a position or the present one."""
    unit = key.partition("/")[2]
    return bool(unit) and reader_of(position or current_user.actor.capacity, _Keyed(unit)) not in KNOWS_SPEAKERS


def veil_for(read: Reading, key: str | None, position: str = "") -> Veil | None:
    """Return what lies over the texts under a business key for a partner, in a position or the present one."""
    if not key or not is_partner_under(key, position):
        return None
    document = find_document(read.session, key)
    return veil_of(read.session, document.id) if document is not None else None


def as_read(read: Reading, document: Document, shown: _Shown) -> _Shown:
    """Return what is shown of a plan as the signed-in person reads it."""
    return veil_of(read.session, document.id).through(shown) if is_partner(document) else shown


def under_key(read: Reading, key: str | None, shown: _Shown) -> _Shown:
    """Return the same of what is known by a business key, which may be that of no plan."""
    return veil.through(shown) if (veil := veil_for(read, key)) else shown


def an_invited_office() -> str:
    """Return what stands for a partner that other partners are not told of."""
    return str(_("an invited office"))


def is_anothers_opinion(task: Task) -> bool:
    """Tell whether a task is that by which another office gives its opinion."""
    is_opinion = (task.process_id, task.element_id) == OPINING
    return is_opinion and not task.is_offered_to(current_user.person_id, current_user.all_groups)


def hides_giver(task: Task) -> bool:
    """Tell whether neither the person nor the office of a task is named: one partner looks at another's opinion."""
    return is_anothers_opinion(task) and is_partner_under(task.business_key or "")


def is_hidden(read: Reading, element_id: str | None, task_id: object) -> bool:
    """Tell the same of a line that names a task; only that of an opinion is looked up."""
    if element_id != OPINING[1] or task_id is None:
        return False
    found = read.tasks.named([str(task_id)])  # without the state of its run
    return all(hides_giver(task) for task in found.values())
