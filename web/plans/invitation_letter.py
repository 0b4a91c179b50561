"""Before whoever signs an invitation: the letter as the meeting is planned, and all who get it."""

from __future__ import annotations

from typing import Final

from flask_babel import gettext as _

from engine import Task
from web.composition import Reading, directory
from web.panels import Panel
from workflows.plans.documents import find_document
from workflows.plans.enclosures import INVITING, MEETING
from workflows.plans.states import Sector
from workflows.plans.values import day, mapping, number, rows, text

_SIGNING: Final = (MEETING.process_id, INVITING)
_LATEST: Final = 50  # finished steps of a round, among which the planning of its meeting is sought


def letter_panel(read: Reading, task: Task) -> Panel | None:
    """The invitation that is to be signed, above the form."""
    meeting = mapping(task.variables.get("meeting"))
    is_asked = (task.process_id, task.element_id) == _SIGNING and meeting
    document = find_document(read.session, task.business_key or "") if is_asked else None
    if document is None:
        return None
    invited: dict[str, str] = {}
    for row in rows(meeting.get("invitations")):
        if name := text(row, "name"):
            invited.setdefault(name, text(row, "sector"))  # who stands there twice is invited once
    context = {
        "plan": document.title,
        "edition": number(task.variables, "edition"),
        "date": day(meeting, "date"),
        "place": text(meeting, "place"),
        "channel": text(meeting, "channel"),
        "signers": list(directory().group_titles(read.session, task.candidate_groups[:1]).values()),
        "count": len(invited),
        "sectors": {sector: [name for name, its in invited.items() if its == sector] for sector in Sector},
        "note": _note(read, task),
    }
    return Panel("letter", str(_("The letter of invitation")), "plans/_panel_letter.html", context, first=True)


def _note(read: Reading, task: Task) -> str:
    """Return what those who planned the meeting have written to whoever signs."""
    finished = read.history.latest(task.instance_id, limit=_LATEST, kinds=("task_completed",))
    planned = next((entry.details for entry in finished if entry.element_id == MEETING.element_id), {})
    return text(mapping(planned.get("variables")), "comment")
