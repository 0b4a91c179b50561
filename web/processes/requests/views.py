"""The URL of a request, which stays the same while its tasks come and go."""

from __future__ import annotations

from flask import Blueprint, abort, render_template
from flask_babel import lazy_gettext as _l
from flask_login import current_user

from saanphaen.web.core.composition import present_user, reading
from saanphaen.web.core.permissions import expect
from saanphaen.web.core.permissions.access_expectations import describe_route, set_access_heading
from saanphaen.web.core.permissions.route_guards import signed_in
from saanphaen.web.core.permissions.visibility import may_open_task
from saanphaen.web.processes.requests.page import RequestView
from saanphaen.web.processes.tasks import views as task_views
from saanphaen.workflows.organization.requests.readers import find_request, may_read_request

blueprint = Blueprint("requests", __name__)
set_access_heading(blueprint, "tasks")


@blueprint.get("/requests/<int:request_id>")
@signed_in
@describe_route(_l("View a request"), expect.NO_SAMPLE_RECORD)
def show(request_id: int) -> str:
    """Show a request to one of its readers, with the task that most concerns them if they can open one."""
    with reading() as read:
        request = find_request(read.session, str(request_id))
        if request is None or not may_read_request(read.session, request, current_user.person_id, read.now):
            abort(404)
        view = RequestView(read, request)
        task = next((task for task in view.likely_tasks() if may_open_task(read, present_user(), task.id)), None)
        if task is None:
            return render_template("requests/request.html", request_view=view)
    return task_views.show(task.id)
