"""Why a step of a plan is due that day, for everybody who sees the plan."""

from __future__ import annotations

from flask_login import current_user

from web.core.composition import reading
from web.core.display.due_date_explanations import find_sum, render_sum
from web.core.permissions.route_guards import signed_in
from web.plans.plan_page.page import visible_document
from web.plans.views import blueprint
from workflows.plans.schedule.cycles import plan_key


@blueprint.get("/<cycle>/<unit>/due/<task_id>")
@signed_in
def due_sum(cycle: str, unit: str, task_id: str) -> str:
    """Tell how the due date of a step came about."""
    with reading() as read:
        key = visible_document(read, current_user, plan_key(cycle, unit)).plan_key
        clock = find_sum(read, task_id)
        # Of what is none of this plan's nothing is told, not even that it exists.
        return render_sum(read, clock if clock is not None and clock.business_key == key else None)
