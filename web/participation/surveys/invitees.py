"""The invitees of a survey and their personal links.

The list hides who has replied, but a used link shows it, so the form and the slips tell invitees that staff can find
out. Hiding the link's state would not make them anonymous: staff could hand out one link at a time and watch the
results.
"""

from __future__ import annotations

from collections import Counter
from typing import Final

from flask import render_template, url_for
from flask_babel import force_locale
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from sqlalchemy import select
from werkzeug.wrappers import Response

from saanphaen.web.core.composition import composition, reading, transact
from saanphaen.web.core.forms.confirmations import confirm_outcome
from saanphaen.web.core.http.downloads import download_sheet
from saanphaen.web.core.inputs import Action, Many, RecordId
from saanphaen.web.core.pagination import offset_page, page_number
from saanphaen.web.core.permissions import expect
from saanphaen.web.core.permissions.access_expectations import describe_route
from saanphaen.web.core.permissions.route_guards import signed_in
from saanphaen.web.core.runtime.cpu_slots import heavy_computation
from saanphaen.web.participation.surveys.blueprint import (
    SURVEY_PATH,
    blueprint,
    load_survey,
    printed_url,
    redirect_to_survey,
)
from saanphaen.web.participation.surveys.exports import describe_last_day
from saanphaen.web.plans.documents.printed_downloads import download_print
from saanphaen.workflows.core.calendar import day_of
from saanphaen.workflows.core.spreadsheets import ExportSheet
from saanphaen.workflows.participation.documents.surveys import printed_slips
from saanphaen.workflows.participation.invitations.links import link_code
from saanphaen.workflows.participation.stakeholders.queries import list_stakeholders, stakeholders_by_code
from saanphaen.workflows.participation.surveys.invitees import change_link, invite, invitees_of
from saanphaen.workflows.participation.surveys.models import SurveyInvitee

_PAGE_SIZE: Final = 100


class InviteeAction(Action):
    """The sectors to invite, or the invitee whose link is revoked or replaced."""

    sectors = Many(str, name="sector")
    revoke = RecordId()
    reissue = RecordId()


@blueprint.get(f"{SURVEY_PATH}/invitees")
@signed_in
@describe_route(_l("Invite stakeholders"), expect.UNIT_PLANNERS_AND_SECRETARY)
def invitees(survey_id: int) -> str:
    """List the invitees, and offer the sectors that have further stakeholders."""
    with reading() as read:
        survey, frame = load_survey(read, survey_id, write=True)
        states = read.session.execute(
            select(SurveyInvitee.unit, SurveyInvitee.has_replied).filter_by(survey_id=survey.id)
        )
        replied = {row.unit: row.has_replied for row in states}
        register = list_stakeholders(read.session, survey.unit, read.now)
        page = offset_page("page", len(replied), size=_PAGE_SIZE)
        return render_template(
            "surveys/invitees.html",
            frame=frame,
            survey=survey,
            page=page,
            reply_count=sum(replied.values()),
            personal_url=_personal_url,
            rows=read.session.scalars(invitees_of(survey).offset(page.offset).limit(page.size)).all(),
            now=read.now,
            uninvited_by_sector=Counter(entry.sector for entry in register if entry.code not in replied),
        )


@blueprint.post(f"{SURVEY_PATH}/invitees")
@signed_in
@describe_route(_l("Create personal links"), expect.UNIT_PLANNERS_AND_SECRETARY)
def change_invitees(survey_id: int) -> Response:
    """Invite sectors, or revoke or replace one link."""
    action = InviteeAction()
    if invitee_id := action.revoke or action.reissue:
        is_changed = transact(lambda uow: change_link(uow, survey_id, invitee_id, revoke=bool(action.revoke)))
        confirm_outcome(is_changed, _("The previous link no longer works."))
    else:
        count = transact(lambda uow: invite(uow, survey_id, action.sectors))
        nobody = _("No link was created. Tick a sector in which an organisation of the register has no link yet.")
        confirm_outcome(count, _("Personal links created: %(count)s.", count=count), otherwise=nobody)
    return redirect_to_survey("invitees", survey_id)


@blueprint.get(f"{SURVEY_PATH}/links.xlsx")
@signed_in
@describe_route(_l("All links (Excel)"), expect.UNIT_PLANNERS_AND_SECRETARY)
def links(survey_id: int) -> Response:
    """Send all working links as a table for a mail merge."""
    with reading() as read:
        survey = load_survey(read, survey_id, write=True)[0]
        survey_invitees = [
            invitee for invitee in read.session.scalars(invitees_of(survey)) if not invitee.link.revoked_at
        ]
        register = stakeholders_by_code(read.session, [invitee.unit for invitee in survey_invitees])
        rows = [
            (invitee.office.name_th, register[invitee.unit].email, _personal_url(invitee))
            for invitee in survey_invitees
        ]
    return download_sheet(
        ExportSheet(f"survey-{survey_id}-links", [_("Name"), _("Email"), _("Personal link")], rows), "xlsx"
    )


@blueprint.get(f"{SURVEY_PATH}/slips.pdf")
@signed_in
@describe_route(_l("QR slips for this page (PDF)"), expect.UNIT_PLANNERS_AND_SECRETARY)
def slips(survey_id: int) -> Response:
    """Send the working links of one page as slips with QR codes."""
    with reading() as read, force_locale("th"), heavy_computation():
        survey = load_survey(read, survey_id, write=True)[0]
        survey_invitees = read.session.scalars(
            invitees_of(survey).offset((page_number() - 1) * _PAGE_SIZE).limit(_PAGE_SIZE)
        )
        named_links = [
            (invitee.office.name_th, _personal_url(invitee))
            for invitee in survey_invitees
            if not invitee.link.revoked_at
        ]
        link_terms = _(
            "The staff who run the survey can see whether you have replied, and may be able to work out your answers. "
            "This link accepts one reply from your organisation."
        )
        pdf = printed_slips(survey, named_links, f"{link_terms} {describe_last_day(survey)}", day_of(read.now))
    return download_print(pdf, f"survey-{survey_id}-slips.pdf", "application/pdf")


def _personal_url(invitee: SurveyInvitee) -> str:
    return printed_url(
        url_for("public.invited_survey", code=link_code(invitee.link, composition().settings.secret_key))
    )
