"""Lists and withdraws an office head's change requests that are waiting for approval."""

from __future__ import annotations

from flask import abort, flash, redirect, url_for
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from flask_login import current_user
from werkzeug.wrappers import Response

from saanphaen.engine import UnitOfWork
from saanphaen.web.core.composition import current_or_new_reading, transact
from saanphaen.web.core.forms.change_commands import who_is_asked
from saanphaen.web.core.http.preferences import safe_page_url
from saanphaen.web.core.http.submitted_forms import form_source_url
from saanphaen.web.core.permissions import expect
from saanphaen.web.core.permissions.access_expectations import describe_route
from saanphaen.web.core.permissions.route_guards import opens, signed_in
from saanphaen.web.organization.staffing.views import blueprint
from saanphaen.workflows.organization.approvals.change_queries import find_changes, get_change
from saanphaen.workflows.organization.approvals.changes import close
from saanphaen.workflows.organization.approvals.commands import command_of
from saanphaen.workflows.organization.approvals.lifecycle import RequestAnswered, RequestNotFound
from saanphaen.workflows.organization.approvals.models import ChangeRequest, RequestState


@blueprint.app_template_global()
def own_requests(about: str = "") -> list[tuple[ChangeRequest, str]]:
    """Return the user's pending requests and who can approve each, optionally only about one person or position.

    The list is empty for users who can see their requests on the approvals page.
    """
    if opens("operations.approval_requests"):
        return []
    with current_or_new_reading() as read:
        waiting = find_changes(read.session, waiting=True, requester=current_user.person_id)
        return [
            (change, who_is_asked(read, change))
            for change in waiting
            if not about or about in command_of(change).subjects(read.session)
        ]


@blueprint.post("/offices/requests/<int:number>/withdrawn")
@signed_in
@describe_route(_l("Withdraw the request"), expect.NO_FOREIGN_RECORD, heading="account")
def withdraw(number: int) -> Response:
    """Withdraw one of the user's own requests. Other people's requests give 404."""

    def withdraw_request(uow: UnitOfWork) -> None:
        if get_change(uow.session, number).asked_by != current_user.person_id:
            abort(404)
        close(uow, number, RequestState.WITHDRAWN, note="")

    try:
        transact(withdraw_request)
    except RequestNotFound:
        abort(404)
    except RequestAnswered:
        flash(_("Someone else has already acted on this. Check the current status."), "due")
    else:
        flash(_("Request withdrawn."), "done")
    return redirect(safe_page_url(form_source_url(), url_for("staffing.offices")), code=303)
