"""Whoever signs a plan for the centre is told what the button signs, and where the letter comes from."""

from __future__ import annotations

from flask_babel import gettext as _

from engine import Task
from web.core.composition import Reading
from web.core.panels import Panel
from workflows.plans.concerning import editions_before
from workflows.plans.documents import find_document
from workflows.plans.enclosures import SIGNING, SIGNINGS


def covering_letter_panel(read: Reading, task: Task) -> Panel | None:
    """What is signed here and what on paper, just above the form."""
    is_asked = task.element_id in SIGNINGS and task.ended_at is None
    document = find_document(read.session, task.business_key or "") if is_asked else None
    if document is None:
        return None
    edition = editions_before(read.session, task).get(document.plan_key) if task.element_id == SIGNING else None
    return Panel("covering", str(_("Covering letter")), "plans/_panel_covering.html", {"edition": edition}, first=True)
