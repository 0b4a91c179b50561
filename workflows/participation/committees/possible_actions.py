"""Says whether each action on a committee meeting is possible now, and why not.

Every function returns the error that its command raises, or None. A page calls it to decide what to offer, and the
command calls it again once the meeting is locked. The caller has already checked that the user may edit the meeting.
"""

from __future__ import annotations

import datetime as dt
from typing import Final

from saanphaen.workflows.core.errors import DomainError
from saanphaen.workflows.participation.committees import errors
from saanphaen.workflows.participation.committees.models import OPEN_STAGES, AgendaItem, Meeting, MeetingStage
from saanphaen.workflows.participation.committees.pending_items import FREE_ITEM_PREFIX

MAX_ITEMS: Final = 100


def why_not_edit(meeting: Meeting) -> DomainError | None:
    """Refuse every change once the minutes are submitted or the meeting is cancelled. It does not check permission."""
    return None if meeting.stage in OPEN_STAGES else errors.WrongStage()


def why_not_rearrange(meeting: Meeting) -> DomainError | None:
    """Refuse to postpone or cancel a meeting, or to make its pack again, after its first resolution.

    It does not check permission.
    """
    return why_not_edit(meeting) or (errors.AlreadyResolved() if meeting.has_resolved else None)


def why_not_add_item(meeting: Meeting) -> DomainError | None:
    """Refuse an item for a full agenda. It does not check permission."""
    return why_not_edit(meeting) or (errors.InvalidAgenda() if len(meeting.items) >= MAX_ITEMS else None)


def why_not_remove_item(meeting: Meeting, item: AgendaItem) -> DomainError | None:
    """Refuse to remove an item whose resolution has completed a task, or the only item of an issued notice.

    It does not check permission.
    """
    if item.outcome and not item.source.startswith(FREE_ITEM_PREFIX):
        return errors.WrongStage()
    if meeting.stage == MeetingStage.CALLED and len(meeting.items) == 1:
        return errors.LastItem()
    return why_not_edit(meeting)


def why_not_issue_notice(meeting: Meeting, today: dt.date) -> DomainError | None:
    """Refuse a notice that has no agenda or comes too late. It does not check permission."""
    if not meeting.items:
        return errors.EmptyAgenda()
    return errors.ShortNotice(field="reason") if _lacks_reason_for_short_notice(meeting, today) else None


def why_not_schedule(meeting: Meeting, today: dt.date) -> DomainError | None:
    """Refuse a newly entered schedule that gives short notice without a reason. It does not check permission."""
    lacks_reason = _lacks_reason_for_short_notice(meeting, meeting.called_on or today)
    return errors.ShortNoticeUnexplained(field="reason") if lacks_reason else None


def _lacks_reason_for_short_notice(meeting: Meeting, called_on: dt.date) -> bool:
    return (meeting.day - called_on).days < meeting.rules.notice_days and not meeting.reason


def why_not_record_attendance(meeting: Meeting, today: dt.date, *, is_in_session: bool) -> DomainError | None:
    """Refuse attendance before the meeting's day. It is in session while its process waits for the minutes.

    It does not check permission.
    """
    if meeting.stage not in OPEN_STAGES or not is_in_session:
        return errors.WrongStage()
    return errors.NotHeld() if meeting.day > today else None


def why_not_submit_minutes(meeting: Meeting) -> DomainError | None:
    """Refuse minutes without attendance, which is recorded together with the chair. It does not check permission."""
    return None if meeting.chair else errors.NotHeld()


def why_not_resolve(meeting: Meeting, item: AgendaItem, current_version: str | None) -> DomainError | None:
    """Refuse a resolution without a quorum, or on anything but the documents that the committee was given.

    `current_version` is the version of the item's documents, or None if the item no longer awaits a resolution. It does
    not check permission.
    """
    if item.outcome:
        return errors.WrongStage()
    if current_version is None:
        return errors.NotWaiting()
    if current_version != item.shown:
        return errors.ItemChanged()
    if not meeting.chair:
        return errors.NotHeld()
    return None if meeting.quorum(item).is_met else errors.NoQuorum()
