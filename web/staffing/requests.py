"""What the head of an office has asked for and an administrator has not answered yet: shown, and taken back."""

from __future__ import annotations

from flask import abort, flash, redirect, url_for
from flask_babel import gettext as _
from flask_login import current_user
from werkzeug.wrappers import Response

from engine import UnitOfWork
from web.core.composition import reading_at_hand, transact
from web.core.preferences import own_page
from web.core.route_guards import opens, signed_in
from web.core.sent_forms import sent_from
from web.staffing.views import blueprint
from workflows.repairs import ActAsked, RequestAnswered, RequestNotFound, RequestState, act_asked, acts_asked, close_act


@blueprint.app_template_global()
def own_requests() -> list[ActAsked]:
    """Return what the signed-in person waits for; nothing for those who read that among the approvals."""
    if opens("operations.asked_acts"):
        return []
    with reading_at_hand() as read:
        return acts_asked(read.session, waiting=True, of=current_user.person_id)


@blueprint.post("/offices/requests/<int:number>/withdrawn")
@signed_in
def withdraw(number: int) -> Response:
    """Take a request of one's own back; those of others are as good as none."""

    def act(uow: UnitOfWork) -> None:
        if act_asked(uow.session, number).asked_by != current_user.person_id:
            abort(404)
        close_act(uow, number, RequestState.WITHDRAWN, note="")

    try:
        transact(act)
    except RequestNotFound:
        abort(404)
    except RequestAnswered:
        flash(_("Somebody was faster: look at how it stands now."), "due")
    else:
        flash(_("Taken back."), "done")
    return redirect(own_page(sent_from(), url_for("staffing.offices")), code=303)
