"""The personal letters, the sign-in list and the report by sector as files."""

from __future__ import annotations

from collections.abc import Sequence

from flask import flash, redirect
from flask_babel import force_locale
from flask_babel import gettext as _
from werkzeug import Response

from web.core.composition import Reading, composition, reading
from web.core.http.downloads import download
from web.core.pagination import int_cursor, offset_page
from web.core.permissions.route_guards import signed_in
from web.participation.invitations import labels
from web.participation.invitations.page import (
    LETTERS_PER_FILE,
    MEETING,
    Meeting,
    address_of,
    blueprint,
    chart_of,
    open_meeting,
)
from web.plans.documents.reports import ONE_AT_A_TIME, download_report
from workflows.core.calendar import day_of
from workflows.participation.documents.invitation_letters import Recipient, original_of
from workflows.participation.invitations.queries import get_invitee, invitees
from workflows.participation.invitations.report import by_sector, total_of
from workflows.plans.documents.official_letters.context import day_words
from workflows.plans.documents.reports.model import Block, Column, Grid, Heading, Report, Value

_TO_WRITE_IN = "\u00a0\n" + "." * 44  # two lines high, for handwriting


@blueprint.get(f"{MEETING}/letters.pdf")
@signed_in
def letters(unit: str, round_id: int) -> Response:
    """Print the letters of all invitees whose link works, or the letter of one `invitation`."""
    settings = composition().settings
    invitation_id = int_cursor("invitation")
    with reading() as read:
        meeting = open_meeting(read, unit, round_id)
        selected = (
            [get_invitee(read.session, round_id, invitation_id)] if invitation_id else invitees(read.session, round_id)
        )
        selected = offset_page("page", len(selected), size=LETTERS_PER_FILE).slice(selected)
        recipients = [
            Recipient(invitee.invitation.name, address_of(invitee))
            for invitee in selected
            if invitee.link.is_valid(read.now)
        ]
        if not recipients:
            flash(_("The link and its QR code no longer work."), "late")
            return redirect(meeting.url("show"), 303)
        original = original_of(read, meeting.round, settings.site_on_paper)
    with ONE_AT_A_TIME:
        body = original.print_for(recipients, online=settings.public_site)
    return download(body, f"{original.letter.forms.imprint.title}.pdf", "application/pdf", ascii_name="invitations.pdf")


@blueprint.get(f"{MEETING}/sign-in-list")
@signed_in
def sign_in_list(unit: str, round_id: int) -> Response:
    """Print the list that people sign on arrival. Everyone can see it, so it has no codes."""
    with reading() as read:
        meeting = open_meeting(read, unit, round_id)
        rows: list[list[Value]] = [
            [number, invitee.invitation.name, invitee.representative or _TO_WRITE_IN, _TO_WRITE_IN]
            for number, invitee in enumerate(invitees(read.session, round_id), 1)
        ]
        columns = [Column("ที่", 4), Column("หน่วยงาน", 26), Column("ชื่อผู้แทน (ถ้ามี)", 17), Column("ลายมือชื่อ", 14)]
        spare = Grid(columns, [[number, *[_TO_WRITE_IN] * 3] for number in range(1, 21)])
        blocks: list[Block] = [Grid(columns, rows), Heading("ผู้มาประชุมที่ไม่ได้รับเชิญ"), spare]
        document = _report(read, meeting, "ใบลงทะเบียนการประชุมปรึกษาหารือ", blocks)
    return download_report(document)


@blueprint.get(f"{MEETING}/report")
@signed_in
def report(unit: str, round_id: int) -> Response:
    """Print the figures by sector."""
    with reading() as read, force_locale("th"):
        meeting = open_meeting(read, unit, round_id, to_write=False)
        sectors = by_sector(read.session, meeting.round)
        grid = Grid(
            [Column(_("Sector"), 24), *(Column(str(label)) for label in labels.FIGURES)],
            [[str(labels.SECTORS[sector]), *figures] for sector, figures in sectors.items()],
            [_("Total"), *total_of(sectors.values())],
        )
        shares = chart_of(sectors)
        document = _report(read, meeting, _("Participation by sector"), [grid, Heading(shares.title), shares])
    return download_report(document)


def _report(read: Reading, meeting: Meeting, title: str, blocks: Sequence[Block]) -> Report:
    consultation = meeting.round.consultation
    subtitle = f"{meeting.round.document.title}\n{day_words(consultation.held_on or consultation.meeting_date)}"
    return Report(title=title, subtitle=subtitle, day=day_of(read.now), blocks=blocks)
