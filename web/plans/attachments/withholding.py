"""The route that withholds a submitted file from partners, or lets them read it again.

Partners are outside organisations with limited access to a plan. A submitted file cannot be removed.
"""

from __future__ import annotations

from typing import Final

from flask import Blueprint, flash, make_response, redirect, request, url_for
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from flask_login import current_user
from werkzeug.wrappers import Response as AnyResponse

from engine import NotAuthorized, UnitOfWork
from web.core.composition import reading, transact
from web.core.http.uploads import UploadProblem
from web.core.permissions import expect
from web.core.permissions.access_expectations import describe_route
from web.core.permissions.route_guards import signed_in
from web.core.text.typed_text import clean_text, validate_text_length
from web.plans.plan_page.page import PlanView, may_draft, render_page, visible_document
from workflows.plans.access.withheld_files import get_withholdable_file, set_withheld
from workflows.plans.editions.lifecycle import get_document
from workflows.plans.schedule.cycles import plan_key

withholding = Blueprint("withholding", __name__)
MAX_REASON_LENGTH: Final = 1000


@withholding.post("/<cycle>/<unit>/files/<int:file_id>/partners")
@signed_in
@describe_route(_l("Withhold a file from partners, or share it again"), expect.PLAN_FILE_EDITORS)
def change(cycle: str, unit: str, file_id: int) -> AnyResponse:
    """Withhold a file from partners, or let them read it again."""
    key = plan_key(cycle, unit)
    withholds = request.form.get("act") != "open"
    with reading() as read:
        document = visible_document(read, current_user, key)
        if not may_draft(current_user, document):
            raise NotAuthorized
        name = get_withholdable_file(read.session, document, file_id).name
        reason = validate_text_length(clean_text(request.form.get("reason", "")), MAX_REASON_LENGTH)
        if not reason:
            problems = [UploadProblem(f"withhold-{file_id}", _("Enter a short reason."))]
            view = PlanView(read, current_user, document)
            return make_response(render_page(read, document, view, tab="documents", problems=problems), 422)

    def save(uow: UnitOfWork) -> None:
        set_withheld(uow, get_document(uow.session, key), file_id, withholds=withholds, reason=reason)

    transact(save)
    withheld_message = _(
        "“%(name)s” is withheld from partners. “File access log” shows who has already accessed it.", name=name
    )
    flash(withheld_message if withholds else _("“%(name)s” is no longer withheld from partners.", name=name), "done")
    return redirect(url_for("plans.plan", cycle=cycle, unit=unit, tab="documents", _anchor="parts"), code=303)
