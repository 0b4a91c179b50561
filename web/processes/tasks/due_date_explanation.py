"""The view that explains a task's due date."""

from __future__ import annotations

from flask_babel import lazy_gettext as _l
from flask_login import current_user

from saanphaen.web.core.composition import reading
from saanphaen.web.core.display.due_date_explanations import find_task_deadline, render_due_date_explanation
from saanphaen.web.core.permissions import expect
from saanphaen.web.core.permissions.access_expectations import describe_route
from saanphaen.web.core.permissions.route_guards import signed_in
from saanphaen.web.core.permissions.visibility import readable_task
from saanphaen.web.processes.tasks.views import blueprint


@blueprint.get("/tasks/<task_id>/due")
@signed_in
@describe_route(_l("How a task's due date is calculated"), expect.TASK_VIEWERS)
def due_sum(task_id: str) -> str:
    """Explain how the due date of a task was calculated."""
    with reading() as read:
        return render_due_date_explanation(
            read, find_task_deadline(read, readable_task(read, current_user, task_id).id)
        )
