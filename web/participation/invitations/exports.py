"""The personal letters, the sign-in list and the report by sector as files."""

from __future__ import annotations

from collections.abc import Sequence

from flask import flash, redirect
from flask_babel import force_locale
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from werkzeug import Response

from saanphaen.web.core.composition import Reading, composition, reading
from saanphaen.web.core.pagination import int_cursor, offset_page
from saanphaen.web.core.permissions import expect
from saanphaen.web.core.permissions.access_expectations import describe_route
from saanphaen.web.core.permissions.route_guards import signed_in
from saanphaen.web.participation.invitations import labels
from saanphaen.web.participation.invitations.page import (
    LETTERS_PER_FILE,
    MEETING_PATH,
    MeetingPage,
    blueprint,
    load_meeting_page,
    participation_chart,
    personal_url,
)
from saanphaen.web.plans.documents.printed_downloads import download_print
from saanphaen.web.plans.documents.reports import download_report
from saanphaen.workflows.core.calendar import day_of
from saanphaen.workflows.participation.invitations.queries import get_invitee, is_link_valid, list_invitees
from saanphaen.workflows.participation.invitations.report import count_by_sector, sum_sector_counts
from saanphaen.workflows.plans.documents.official_letters.context import format_date_or_blank
from saanphaen.workflows.plans.documents.rendering.turns import printing_turn
from saanphaen.workflows.plans.documents.reports.model import (
    Block,
    Heading,
    PrintableReport,
    ReportColumn,
    ReportTable,
    Value,
)

_HANDWRITING_SPACE = "\u00a0\n" + "." * 44  # two lines high, for handwriting


@blueprint.get(f"{MEETING_PATH}/letters.pdf")
@signed_in
@describe_route(_l("Letters with QR codes"), expect.UNIT_PLANNERS_AND_SECRETARY)
def letters(unit: str, round_id: int) -> Response:
    """Print the letters of all invitees whose link works, or the letter of one `invitation`."""
    from saanphaen.workflows.participation.documents.invitation_letters import Recipient, build_master_letter

    settings = composition().settings
    invitation_id = int_cursor("invitation")
    with reading() as read:
        meeting = load_meeting_page(read, unit, round_id)
        selected = (
            [get_invitee(read.session, round_id, invitation_id)]
            if invitation_id
            else list_invitees(read.session, round_id)
        )
        selected = offset_page("page", len(selected), size=LETTERS_PER_FILE).slice(selected)
        recipients = [
            Recipient(invitee.invitation.name, personal_url(invitee))
            for invitee in selected
            if is_link_valid(read.session, meeting.round, invitee.link, read.now)
        ]
        if not recipients:
            # "late" is the error style.
            flash(_("The link and its QR code no longer work."), "late")
            return redirect(meeting.url("show"), 303)
        original = build_master_letter(read, meeting.round, settings.printed_site_url)
    with printing_turn():
        body = original.print_for(recipients, online=settings.public_site)
    return download_print(
        body, f"{original.letter.forms.imprint.title}.pdf", "application/pdf", ascii_name="invitations.pdf"
    )


@blueprint.get(f"{MEETING_PATH}/sign-in-list")
@signed_in
@describe_route(_l("Print the sign-in list"), expect.UNIT_PLANNERS_AND_SECRETARY)
def sign_in_list(unit: str, round_id: int) -> Response:
    """Print the list that people sign on arrival. Everyone can see it, so it has no codes."""
    with reading() as read:
        meeting = load_meeting_page(read, unit, round_id)
        rows: list[list[Value]] = [
            [
                number,
                invitee.invitation.name,
                invitee.attending_representative or _HANDWRITING_SPACE,
                _HANDWRITING_SPACE,
            ]
            for number, invitee in enumerate(list_invitees(read.session, round_id), 1)
        ]
        columns = [
            ReportColumn("ที่", 4),
            ReportColumn("หน่วยงาน", 26),
            ReportColumn("ชื่อผู้แทน (ถ้ามี)", 17),
            ReportColumn("ลายมือชื่อ", 14),
        ]
        spare = ReportTable(columns, [[number, *[_HANDWRITING_SPACE] * 3] for number in range(1, 21)])
        blocks: list[Block] = [ReportTable(columns, rows), Heading("ผู้มาประชุมที่ไม่ได้รับเชิญ"), spare]
        document = _build_report(read, meeting, "ใบลงทะเบียนการประชุมปรึกษาหารือ", blocks)
    return download_report(document)


@blueprint.get(f"{MEETING_PATH}/report")
@signed_in
@describe_route(_l("Participation by sector"), expect.UNIT_READERS)
def report(unit: str, round_id: int) -> Response:
    """Print the figures by sector."""
    with reading() as read, force_locale("th"):
        meeting = load_meeting_page(read, unit, round_id, to_write=False)
        sectors = count_by_sector(read.session, meeting.round)
        grid = ReportTable(
            [ReportColumn(_("Sector"), 24), *(ReportColumn(str(label)) for label in labels.FIGURES)],
            [[str(labels.SECTORS[sector]), *figures] for sector, figures in sectors.items()],
            [_("Total"), *sum_sector_counts(sectors.values())],
        )
        shares = participation_chart(sectors)
        document = _build_report(read, meeting, _("Participation by sector"), [grid, Heading(shares.title), shares])
    return download_report(document)


def _build_report(read: Reading, meeting: MeetingPage, title: str, blocks: Sequence[Block]) -> PrintableReport:
    consultation = meeting.round.consultation
    subtitle = (
        f"{meeting.round.document.title}\n{format_date_or_blank(consultation.held_on or consultation.meeting_date)}"
    )
    return PrintableReport(title=title, subtitle=subtitle, day=day_of(read.now), blocks=blocks)
