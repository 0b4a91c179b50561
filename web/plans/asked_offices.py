"""Beside the tasks that begin and close a province's collection of data: who is asked, and who has not sent."""

from __future__ import annotations

from typing import Final

from flask_babel import gettext as _
from flask_babel import ngettext
from flask_login import current_user

from engine import Task
from web.core.composition import Reading
from web.core.panels import Panel
from workflows.organization.authority import Authority
from workflows.organization.capacities import Directory
from workflows.organization.name_order import name_order
from workflows.plans.documents import find_document
from workflows.plans.known_parties import KnownParties
from workflows.plans.queries.registers import owed_to
from workflows.plans.reach import Reader, reader_of

_ASSIGNING: Final = ("provincial-plan", "work_plan")
_CLOSING: Final = ("provincial-plan", "close_collection")
_POLICY: Final = Authority(Directory())


def asked_panel(read: Reading, task: Task) -> Panel | None:
    """Name whom the next step asks; above the form where it would ask nobody."""
    if (task.process_id, task.element_id) != _ASSIGNING or not task.business_key:
        return None
    document = find_document(read.session, task.business_key)
    if document is None:
        return None
    asked = KnownParties().owing_data(read.session, document.unit, read.now)
    names = sorted((party.name for party in asked), key=name_order)
    context = {
        "names": names,
        "unit": document.unit,
        "may_add": _POLICY.may_staff(read.session, f"governor@{document.unit}", current_user.actor, read.now),
    }
    if not names:
        title = str(_("Nobody will be asked for data"))
        return Panel("asked", title, "plans/_panel_asked.html", context, first=True)
    title = ngettext("%(num)d office will be asked for data", "%(num)d offices will be asked for data", len(names))
    return Panel("asked", title, "plans/_panel_asked.html", context)


def owing_panel(read: Reading, task: Task) -> Panel | None:
    """Name who has not sent yet, above the form that closes the collection."""
    if (task.process_id, task.element_id) != _CLOSING or task.ended_at is not None:
        return None
    document = find_document(read.session, task.business_key or "")
    if document is None or reader_of(current_user.actor.capacity, document) is not Reader.OWN:
        return None
    names = sorted((row.name for row in owed_to(read.session, document) if not row.returned_at), key=name_order)
    if not names:
        return None
    title = ngettext("%(num)d office still owes its data.", "%(num)d offices still owe their data.", len(names))
    return Panel("owing", title, "plans/_panel_owing.html", {"names": names}, first=True)
