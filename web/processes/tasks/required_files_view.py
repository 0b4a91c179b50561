"""Refreshes the list of required files that the chosen edition of a plan lacks."""

from __future__ import annotations

from flask import render_template
from flask_babel import lazy_gettext as _l
from flask_login import current_user

from saanphaen.web.core.composition import reading
from saanphaen.web.core.permissions import expect
from saanphaen.web.core.permissions.access_expectations import describe_route
from saanphaen.web.core.permissions.route_guards import signed_in
from saanphaen.web.core.permissions.visibility import visible_task
from saanphaen.web.processes.tasks.form_loading import read_form
from saanphaen.web.processes.tasks.page import build_page
from saanphaen.web.processes.tasks.submission import TaskPreviewQuery
from saanphaen.web.processes.tasks.views import blueprint


@blueprint.get("/tasks/<task_id>/required-files")
@signed_in
@describe_route(_l("Which files an edition lacks before it is submitted"), expect.TASK_VIEWERS)
def required_files(task_id: str) -> str:
    """Show what the edition chosen in a task's form lacks."""
    with reading() as read:
        task = visible_task(read, current_user, task_id)
        form = read_form(read, task)
        bound = form.open(task.variables, TaskPreviewQuery().answers) if form else None
        page = build_page(read, current_user, task, back={}, bound=bound)
        return render_template("tasks/_required_files.html", page=page, task=task)
