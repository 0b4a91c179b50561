"""Downloads a meeting's notice, minutes and pack."""

from __future__ import annotations

from flask import Response, abort, render_template

from web.core.composition import Reading, reading
from web.core.http.downloads import download
from web.core.route_guards import background, signed_in
from web.papers.reports import download_report
from web.stakeholders.layout import current_access
from workflows.calendar import day_of
from workflows.committees.agenda import PackJob
from workflows.committees.models import OPEN, Meeting
from workflows.committees.permissions import readable_meeting, readable_pack
from workflows.papers.meetings import documents


@signed_in
def notice(meeting_id: int) -> Response:
    """Print the notice with the agenda."""
    with reading() as read:
        meeting = readable_meeting(read.session, meeting_id, current_access())
        report = documents.notice(read.session, meeting, day_of(read.now))
    return download_report(report)


@signed_in
def minutes(meeting_id: int) -> Response:
    """Print the minutes."""
    with reading() as read:
        meeting = readable_meeting(read.session, meeting_id, current_access())
        report = documents.minutes(read.session, meeting, day_of(read.now))
    return download_report(report)


@signed_in
def pack(meeting_id: int) -> Response:
    """Download the latest pack."""
    with reading() as read:
        meeting = readable_meeting(read.session, meeting_id, current_access())
        found = readable_pack(read.session, meeting, current_access()) or abort(404)
        name = f"เอกสารประกอบการประชุม ครั้งที่ {meeting.number.replace('/', '-')}.pdf"
        return download(found.body, name, "application/pdf", ascii_name="meeting-pack.pdf")


@signed_in
@background
def progress(meeting_id: int) -> str:
    """Show how far the pack is."""
    with reading() as read:
        meeting = readable_meeting(read.session, meeting_id, current_access())
        return render_template("committees/_pack.html", meeting=meeting, **pack_state(read, meeting))


def pack_state(read: Reading, meeting: Meeting) -> dict[str, object]:
    """Return the values of the template `_pack.html`."""
    return {
        "pack": readable_pack(read.session, meeting, current_access()),
        "job": PackJob.find(read.session, str(meeting.id)),
        "may_order": meeting.stage in OPEN and current_access().may_write(meeting.unit),
    }
