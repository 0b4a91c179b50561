"""The check-in desk of a consultation meeting, and the page for copying the signed list afterwards.

The desk's URL and template are called "door". A walk-in is a person who comes without an invitation.
"""

from __future__ import annotations

from typing import TYPE_CHECKING, Final

from flask import flash, redirect, request, url_for
from flask.typing import ResponseReturnValue
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from werkzeug import Response

from saanphaen.web.core.composition import Reading, composition, reading, transact
from saanphaen.web.core.forms.confirmations import confirm_outcome
from saanphaen.web.core.http.security_headers import HEADERS
from saanphaen.web.core.inputs import Action, Code, Parameter, RecordId
from saanphaen.web.core.pagination import offset_page
from saanphaen.web.core.permissions import expect
from saanphaen.web.core.permissions.access_expectations import describe_route
from saanphaen.web.core.permissions.route_guards import signed_in
from saanphaen.web.participation.invitations.forms import SignedListForm, WalkInForm
from saanphaen.web.participation.invitations.labels import PRESENCES
from saanphaen.web.participation.invitations.page import MEETING_PATH, MeetingPage, blueprint, load_meeting_page
from saanphaen.workflows.core.calendar import day_of
from saanphaen.workflows.participation.invitations import check_in, queries
from saanphaen.workflows.participation.invitations.errors import MeetingClosed
from saanphaen.workflows.participation.invitations.links import scanned_code
from saanphaen.workflows.plans.states import Presence

if TYPE_CHECKING:
    from saanphaen.engine import UnitOfWork

_CAMERA_HEADERS: Final = {"Permissions-Policy": HEADERS["Permissions-Policy"].replace("camera=()", "camera=(self)")}
_LIST_PAGE: Final = 500
_MAX_SEARCH: Final = 300


class DeskAction(Action):
    """A scanned code or a name to search for, or the button beside an invitee."""

    scan_token = Parameter(lambda text: text[-_MAX_SEARCH:].strip(), default="")
    invitation = RecordId()
    presence = Code()


@blueprint.get(f"{MEETING_PATH}/door")
@signed_in
@describe_route(_l("Check-in desk"), expect.UNIT_PLANNERS_AND_SECRETARY)
def door(unit: str, round_id: int) -> Response:
    """Show the check-in desk."""
    with reading() as read:
        return _render_desk(read, _load_open_meeting(read, unit, round_id))


@blueprint.post(f"{MEETING_PATH}/door")
@signed_in
@describe_route(_l("Check in or search"), expect.UNIT_PLANNERS_AND_SECRETARY)
def arrive(unit: str, round_id: int) -> Response:
    """Check in by code or button, or search by name. Searches are posted too, so that no code ends up in a URL."""
    return _check_in_or_search(unit, round_id, DeskAction().scan_token)


def _check_in_or_search(unit: str, round_id: int, text: str) -> Response:
    code = scanned_code(text)
    action = DeskAction()
    invitation_id = action.invitation
    if not (code or invitation_id):
        with reading() as read:
            meeting = _load_open_meeting(read, unit, round_id)
            return _render_desk(read, meeting, matches=queries.list_invitees(read.session, round_id, text))

    def record_arrival(uow: UnitOfWork) -> Response:
        meeting = load_meeting_page(uow, unit, round_id)
        if code:
            result = check_in.scan(uow, meeting.round, code, composition().settings.secret_key)
        else:
            result = check_in.set_presence(uow, meeting.round, invitation_id or 0, action.presence)
        uow.session.flush()
        return _render_desk(uow, meeting, done=result)

    return transact(record_arrival)


@blueprint.post(f"{MEETING_PATH}/walk-ins")
@signed_in
@describe_route(_l("Add the walk-in"), expect.UNIT_PLANNERS_AND_SECRETARY.checked)
def walk_in(unit: str, round_id: int) -> ResponseReturnValue:
    """Add or remove somebody who has no invitation."""
    form = WalkInForm()
    if code := scanned_code(form.scanned):
        return _check_in_or_search(unit, round_id, code)
    with reading() as read:
        meeting = load_meeting_page(read, unit, round_id)
    if walk_in_id := form.remove:
        is_removed = transact(lambda uow: check_in.remove_walk_in(uow, meeting.round_in(uow), walk_in_id))
        confirm_outcome(is_removed, _("Check-in undone"))
    elif saved := form.submit(lambda uow: check_in.add_walk_in(uow, meeting.round_in(uow), form.name, form.sector)):
        repeated = _(
            "“%(name)s” is already checked in. If this is somebody else, add the office to the name.", name=form.name
        )
        confirm_outcome(saved.result, _("Checked in"), otherwise=repeated)
    else:
        with reading() as read:
            return _render_desk(read, meeting, form=form), form.status
    return redirect(url_for("invitations.door", unit=unit, round_id=round_id), 303)


@blueprint.get(f"{MEETING_PATH}/list")
@signed_in
@describe_route(_l("Tick the signed list"), expect.UNIT_PLANNERS_AND_SECRETARY)
def tick_list(unit: str, round_id: int) -> str:
    """Show the invitees with the numbers that they have on the printed list."""
    with reading() as read:
        return _render_list(read, _load_open_meeting(read, unit, round_id), SignedListForm())


def _render_list(read: Reading, meeting: MeetingPage, form: SignedListForm) -> str:
    invitees = queries.list_invitees(read.session, meeting.round.id)
    page = offset_page("page", len(invitees), size=_LIST_PAGE)
    return meeting.render("list", form=form, invitees=page.slice(invitees), page=page, today=day_of(read.now))


@blueprint.post(f"{MEETING_PATH}/list")
@signed_in
@describe_route(_l("Save the attendance"), expect.UNIT_PLANNERS_AND_SECRETARY)
def save_list(unit: str, round_id: int) -> ResponseReturnValue:
    """Save the changed rows. The others are skipped, so that they cannot undo another desk's check-in."""
    with reading() as read:
        meeting = load_meeting_page(read, unit, round_id)
    form = SignedListForm()
    changes = form.changes()
    saved = form.submit(
        lambda uow: check_in.set_presences(uow, meeting.round_in(uow), changes, form.numbers, form.shown_presences())
    )
    if not saved:
        with reading() as read:
            return _render_list(read, meeting, form), form.status
    for invitee in saved.result:
        message = _(
            "%(name)s: somebody else has recorded “%(theirs)s” in the meantime, so “%(mine)s” was not saved.",
            name=invitee.invitation.name,
            theirs=PRESENCES[invitee.participation.presence or Presence.ABSENT],
            mine=PRESENCES.get(changes[invitee.invitation.id], "–"),
        )
        # "due" is the warning style.
        flash(message, "due")
    flash(_("The attendance is saved, and appears in the form for the minutes."), "done")
    return redirect(url_for("invitations.show", unit=unit, round_id=round_id), 303)


def _load_open_meeting(read: Reading, unit: str, round_id: int) -> MeetingPage:
    meeting = load_meeting_page(read, unit, round_id)
    if not queries.is_meeting_open(read.session, meeting.round):
        raise MeetingClosed
    return meeting


def _render_desk(read: Reading, meeting: MeetingPage, **context: object) -> Response:
    context["count"] = queries.headcount(read.session, meeting.round.id)
    context["today"] = day_of(read.now)
    if request.headers.get("X-Fragment"):
        return Response(meeting.render("_result", **context), mimetype="text/html")
    context.setdefault("form", WalkInForm())
    page = meeting.render("door", walk_ins=queries.list_walk_ins(read.session, meeting.round.id), **context)
    return Response(page, headers=_CAMERA_HEADERS, mimetype="text/html")
