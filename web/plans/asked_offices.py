"""Beside the task by which a province assigns the work: whom the next step asks for data, if anybody."""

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

_ASSIGNING: Final = ("provincial-plan", "work_plan")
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
