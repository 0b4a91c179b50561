"""Names the meeting whose minutes are missing from the files of an edition (a numbered version of a plan)."""

from __future__ import annotations

from collections.abc import Collection

from flask_babel import gettext as _

from saanphaen.web.core.composition import current_or_new_reading
from saanphaen.web.core.text.formatting import long_date
from saanphaen.workflows.plans.editions.generated_minutes import CommitteeMeeting, generated_minutes
from saanphaen.workflows.plans.editions.lifecycle import find_document
from saanphaen.workflows.plans.states import FileRole


def minutes_advice(missing: Collection[FileRole], plan_key: str, edition: int | None = None) -> str:
    """Return a sentence about the meeting, if its minutes are among what is missing."""
    if FileRole.MINUTES not in missing:
        return ""
    with current_or_new_reading() as read:
        plan = find_document(read.session, plan_key)
        meeting = generated_minutes(read.session, plan.id).meeting_for(plan.id, edition) if plan else None
        if meeting is None:
            return str(_("No consultation or committee meeting on this edition has minutes in the system."))
        if isinstance(meeting, CommitteeMeeting):
            facts = {"number": meeting.number, "date": long_date(meeting.day)}
            return str(_("The minutes of committee meeting %(number)s on %(date)s are not signed yet.", **facts))
        return str(_("The minutes of consultation no. %(number)s are not recorded.", number=meeting.round))
