"""Shows the signer of an invitation how many days of notice remain, and which sectors are not invited."""

from __future__ import annotations

from saanphaen.engine import Task
from saanphaen.web.core.composition import Reading
from saanphaen.web.core.task_panels.slots import Contribution
from saanphaen.workflows.core.form_values import day, mapping, rows
from saanphaen.workflows.plans.editions.lifecycle import find_document
from saanphaen.workflows.plans.editions.required_files import SIGN_INVITATION_STEP
from saanphaen.workflows.plans.queries.notice_period import notice_if_signed
from saanphaen.workflows.plans.states import uninvited


def notice_slots(read: Reading, task: Task) -> Contribution | None:
    """Return the panel with the meeting date and the notice that signing today would give."""
    if task.element_id != SIGN_INVITATION_STEP or task.ended_at is not None:
        return None
    document = find_document(read.session, task.business_key or "")
    meeting = mapping(task.variables.get("meeting"))
    meeting_date = day(meeting, "date")
    if document is None or meeting_date is None:
        return None
    notice = notice_if_signed(read.session, document, meeting_date, read.now)
    invited = [invitation.get("sector") for invitation in rows(meeting.get("invitations"))]
    return Contribution(
        "plans/slots/notice.html", {"notice": notice, "uninvited": uninvited(invited) if invited else []}
    )
