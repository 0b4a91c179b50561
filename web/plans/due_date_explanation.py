"""The route that explains a step's due date to anyone who can see the plan."""

from __future__ import annotations

from flask_babel import lazy_gettext as _l
from flask_login import current_user

from saanphaen.web.core.composition import reading
from saanphaen.web.core.display.due_date_explanations import find_task_deadline, render_due_date_explanation
from saanphaen.web.core.permissions import expect
from saanphaen.web.core.permissions.access_expectations import describe_route
from saanphaen.web.core.permissions.route_guards import signed_in
from saanphaen.web.plans.plan_page.page import visible_document
from saanphaen.web.plans.views import blueprint
from saanphaen.workflows.plans.schedule.cycles import plan_key


@blueprint.get("/<cycle>/<unit>/due/<task_id>")
@signed_in
@describe_route(_l("How a plan step's due date is calculated"), expect.RUNNING_PLAN_VIEWERS)
def due_sum(cycle: str, unit: str, task_id: str) -> str:
    """Show how a step's due date was calculated."""
    with reading() as read:
        key = visible_document(read, current_user, plan_key(cycle, unit)).plan_key
        deadline = find_task_deadline(read, task_id)
        # Another plan's deadline is treated as missing, so that its existence is not revealed.
        return render_due_date_explanation(
            read, deadline if deadline is not None and deadline.business_key == key else None
        )
