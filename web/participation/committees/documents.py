"""Downloads a meeting's notice, its minutes and its pack, which is one PDF of all its documents."""

from __future__ import annotations

import hashlib

from flask import Response, abort, render_template
from flask_babel import lazy_gettext as _l

from saanphaen.web.core.composition import Reading, current_access, reading
from saanphaen.web.core.permissions import expect
from saanphaen.web.core.permissions.access_expectations import describe_route
from saanphaen.web.core.permissions.route_guards import background, signed_in
from saanphaen.web.plans.attachments.files import log_file_access
from saanphaen.web.plans.documents.printed_downloads import download_print
from saanphaen.web.plans.documents.reports import download_report, requested_format
from saanphaen.workflows.core.calendar import day_of
from saanphaen.workflows.participation.committees.agenda import PackJob
from saanphaen.workflows.participation.committees.minutes_format import minutes_format_of
from saanphaen.workflows.participation.committees.models import Meeting
from saanphaen.workflows.participation.committees.permissions import readable_meeting, readable_pack
from saanphaen.workflows.participation.committees.possible_actions import why_not_rearrange
from saanphaen.workflows.participation.documents.meetings import minutes as documents
from saanphaen.workflows.participation.documents.meetings.notice import build_meeting_notice
from saanphaen.workflows.participation.documents.meetings.pack import plans_in_pack
from saanphaen.workflows.participation.stakeholders.permissions import ParticipationAccess
from saanphaen.workflows.plans.access.read_log import FileAccessMethod, UnattachedFile
from saanphaen.workflows.plans.documents.forms import MEDIA_TYPES
from saanphaen.workflows.plans.documents.official_letters.printing import SUFFIXES
from saanphaen.workflows.plans.documents.rendering.letter_kinds import LETTER_DEFINITIONS
from saanphaen.workflows.plans.documents.rendering.turns import printing_turn


@signed_in
@describe_route(_l("Meeting notice"), expect.UNIT_READERS)
def notice(meeting_id: int) -> Response:
    """Print the notice with the agenda."""
    with reading() as read:
        meeting = readable_meeting(read.session, meeting_id, current_access(ParticipationAccess))
        order = build_meeting_notice(read, meeting)
        number = meeting.number.replace("/", "-")
    if (suffix := requested_format()) not in SUFFIXES:
        abort(404)
    with printing_turn():
        body = order.print(suffix)[0][suffix]
    name = f"{LETTER_DEFINITIONS[order.facts.kind].name} ครั้งที่ {number}.{suffix}"
    return download_print(body, name, MEDIA_TYPES[suffix], ascii_name=f"meeting-notice.{suffix}")


@signed_in
@describe_route(_l("Meeting minutes"), expect.UNIT_READERS)
def minutes(meeting_id: int) -> Response:
    """Print the minutes."""
    with reading() as read:
        meeting = readable_meeting(read.session, meeting_id, current_access(ParticipationAccess))
        minutes_format = minutes_format_of(read.session, meeting)
        report = documents.build_minutes(read.session, meeting, day_of(read.now), minutes_format)
    return download_report(report, minutes_format.style)


@signed_in
@describe_route(_l("Meeting pack"), expect.PRIVATE_TO_UNIT, trace=_l("File access is logged."))
def pack(meeting_id: int) -> Response:
    """Download the latest pack, and log the access for each plan whose files it contains."""
    with reading() as read:
        meeting = readable_meeting(read.session, meeting_id, current_access(ParticipationAccess))
        stored_pack = readable_pack(read.session, meeting, current_access(ParticipationAccess)) or abort(404)
        name = f"เอกสารประกอบการประชุม ครั้งที่ {meeting.number.replace('/', '-')}.pdf"
        body = stored_pack.body
        document_ids = plans_in_pack(read.session, meeting, body)
    sha256 = hashlib.sha256(body).hexdigest()
    for document_id in document_ids:
        log_file_access(UnattachedFile(document_id, name, sha256), FileAccessMethod.SAVED, is_continuation=False)
    return download_print(body, name, "application/pdf", ascii_name="meeting-pack.pdf")


@signed_in
@background
@describe_route(_l("Meeting pack"), expect.UNIT_READERS)
def progress(meeting_id: int) -> str:
    """Show the progress of the job that builds the pack."""
    with reading() as read:
        meeting = readable_meeting(read.session, meeting_id, current_access(ParticipationAccess))
        return render_template("committees/_pack.html", meeting=meeting, **pack_state(read, meeting))


def pack_state(read: Reading, meeting: Meeting) -> dict[str, object]:
    """Return the values of the template `_pack.html`."""
    return {
        "pack": readable_pack(read.session, meeting, current_access(ParticipationAccess)),
        "job": PackJob.find(read.session, str(meeting.id)),
        "may_order": why_not_rearrange(meeting) is None and current_access(ParticipationAccess).may_write(meeting.unit),
    }
