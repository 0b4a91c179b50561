"""The route that withholds a submitted file from partners, or lets them read it again.

Partners are outside organisations with limited access to a plan. A submitted file cannot be removed.
"""

from __future__ import annotations

from flask import Blueprint, make_response, redirect, url_for
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from flask_login import current_user
from werkzeug.wrappers import Response as AnyResponse

from saanphaen.engine import NotAuthorized, UnitOfWork
from saanphaen.web.core.composition import reading
from saanphaen.web.core.forms.confirmations import confirm_outcome
from saanphaen.web.core.inputs import Code
from saanphaen.web.core.permissions import expect
from saanphaen.web.core.permissions.access_expectations import describe_route
from saanphaen.web.core.permissions.route_guards import signed_in
from saanphaen.web.core.record_forms import Form, Text
from saanphaen.web.plans.plan_page.page import PlanView, may_draft, render_page, visible_document
from saanphaen.workflows.core.form_values import MAX_REASON_LENGTH
from saanphaen.workflows.plans.access.withheld_files import get_withholdable_file, set_withheld
from saanphaen.workflows.plans.content.publication.tasks import end_settled_task
from saanphaen.workflows.plans.editions.lifecycle import get_document
from saanphaen.workflows.plans.schedule.cycles import plan_key

withholding = Blueprint("withholding", __name__)


@withholding.app_template_global()
class WithholdingForm(Form):
    """The reason for withholding a file, or for sharing it again."""

    reason = Text(
        _l("Reason"),
        limit=MAX_REASON_LENGTH,
        hint=_l(
            "This applies to the file and its name in every edition. The edition does not change; decision makers, "
            "reviewers and auditors read the file and your reason."
        ),
    )
    act = Code()


@withholding.post("/<cycle>/<unit>/files/<int:file_id>/partners")
@signed_in
@describe_route(_l("Withhold a file from partners, or share it again"), expect.PLAN_FILE_EDITORS)
def change(cycle: str, unit: str, file_id: int) -> AnyResponse:
    """Withhold a file from partners, or let them read it again."""
    key = plan_key(cycle, unit)
    form = WithholdingForm(instance=f"file-{file_id}")
    withholds = form.act != "open"
    with reading() as read:
        document = visible_document(read, current_user, key)
        if not may_draft(current_user, document):
            raise NotAuthorized
        name = get_withholdable_file(read.session, document, file_id).name

    def save(uow: UnitOfWork) -> bool:
        plan = get_document(uow.session, key)
        is_changed = set_withheld(uow, plan, file_id, withholds=withholds, reason=form.reason)
        end_settled_task(uow, plan)
        return is_changed

    if not (saved := form.submit(save)):
        with reading() as read:
            document = get_document(read.session, key)
            page = render_page(
                read, document, PlanView(read, current_user, document), tab="documents", refused_form=form
            )
        return make_response(page, form.status)
    withheld_message = _(
        "“%(name)s” is withheld from partners. “File access log” shows who has already accessed it.", name=name
    )
    released_message = _("“%(name)s” is no longer withheld from partners.", name=name)
    confirm_outcome(saved.result, withheld_message if withholds else released_message)
    return redirect(url_for("plans.plan", cycle=cycle, unit=unit, tab="documents", _anchor="parts"), code=303)
