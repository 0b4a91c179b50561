"""The page on which users see their signed-in devices and sign them out."""

from __future__ import annotations

from flask import Blueprint, flash, redirect, render_template, url_for
from flask_babel import LazyString, ngettext
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from flask_login import current_user
from werkzeug.wrappers import Response

from saanphaen.engine import UnitOfWork
from saanphaen.web.core.composition import composition, reading, transact
from saanphaen.web.core.inputs import Action, Code
from saanphaen.web.core.permissions import expect
from saanphaen.web.core.permissions.access_expectations import describe_route, set_access_heading
from saanphaen.web.core.permissions.route_guards import signed_in
from saanphaen.web.organization.accounts.credentials import sessions
from saanphaen.web.organization.accounts.credentials.sessions import EndReason
from saanphaen.web.organization.accounts.reauthentication import requires_reauthentication
from saanphaen.web.organization.accounts.security_log import log_security_event
from saanphaen.workflows.core.database.ids import is_valid_id

blueprint = Blueprint("own_sessions", __name__)
set_access_heading(blueprint, "account")
MAX_LISTED_ENDED_SESSIONS = 10
END_REASON_LABELS: dict[EndReason, LazyString] = {
    EndReason.SIGNED_OUT: _l("signed out"),
    EndReason.REPLACED: _l("signed in again in the same browser"),
    EndReason.BY_OWNER: _l("ended from another device"),
    EndReason.BY_ADMINISTRATOR: _l("ended by an administrator"),
    EndReason.PASSWORD_CHANGED: _l("password changed"),
    EndReason.ADDRESS_CHANGED: _l("email address changed"),
    EndReason.FACTOR_CHANGED: _l("two-factor authentication changed"),
    EndReason.IDENTITY_REMOVED: _l("work account unlinked"),
    EndReason.AUTHORITY_CHANGED: _l("positions changed"),
    EndReason.DISABLED: _l("account disabled"),
    EndReason.RESTORED: _l("backup restored"),
    EndReason.IDLE: _l("inactivity timeout"),
    EndReason.ABSOLUTE: _l("session time limit reached"),
}


class SessionChoice(Action):
    """The session to end, or "others" for all but the current one."""

    session = Code()
    which = Code()

    @property
    def session_id(self) -> int:
        """The session's ID, or 0 if the request names none."""
        return int(self.session) if self.session.isdecimal() else 0


@blueprint.get("/sessions")
@signed_in
@describe_route(_l("Your active sessions"), expect.ANY_USER)
def show() -> str:
    """List the open sessions of this account, and the last ones that ended."""
    settings = composition().settings
    account_id = current_user.account_id
    with reading() as read:
        ended = sessions.ended_sessions_of(
            read.session, account_id, now=read.now, settings=settings, limit=MAX_LISTED_ENDED_SESSIONS
        )
        return render_template(
            "accounts/sessions.html",
            sessions=sessions.sessions_of(read.session, account_id, now=read.now, settings=settings),
            ended=[
                (row, END_REASON_LABELS.get(sessions.end_reason_of(row, read.now, settings) or EndReason.IDLE))
                for row in ended
            ],
            idle_minutes=int(settings.session_idle.total_seconds() // 60),
        )


@blueprint.post("/sessions/end")
@signed_in
@requires_reauthentication
@describe_route(_l("End one of your sessions"), expect.FOREIGN_RECORD_IGNORED)
def end() -> Response:
    """End one session of this account, or all others."""
    sent = SessionChoice()
    account_id = current_user.account_id
    current_id = current_user.session_id

    def end_selected(uow: UnitOfWork) -> int:
        if sent.which == "others":
            return sessions.end_all_sessions(
                uow.session, account_id, EndReason.BY_OWNER, now=uow.now, keeping=current_id
            )
        if not is_valid_id(sent.session_id):
            return 0
        return int(sessions.end_session(uow.session, sent.session_id, account_id, EndReason.BY_OWNER, now=uow.now))

    count = transact(end_selected)
    log_security_event("sessions_ended_by_owner", account=account_id, count=count)
    if count:
        flash(ngettext("%(num)d device is signed out.", "%(num)d devices are signed out.", count), "done")
    else:
        flash(_("There were no sessions to end."), "due")
    return redirect(url_for("own_sessions.show"), code=303)
