"""Saves the grid's cells, and previews and applies bulk changes."""

from __future__ import annotations

from http import HTTPStatus

from flask import flash, redirect, render_template, request
from flask_babel import gettext as _
from werkzeug.wrappers import Response

from web.core.composition import reading, transact
from web.core.http.request_limits import takes_long_form
from web.core.route_guards import signed_in
from web.projects.blueprint import blueprint
from web.projects.grid.bulk_form import BulkForm
from web.projects.grid.bulk_preview import describe
from web.projects.grid.cells import FieldError, Refused, submitted_edits
from web.projects.grid.listing import Listing, grid_url
from web.projects.space import plan_for_lists, project_space
from web.projects.views import grid_page
from web.writing.views import plan_of
from workflows.content.projects import bulk_changes
from workflows.content.projects.batches import Saved
from workflows.content.projects.cell_edits import Problem, save_cells


@blueprint.post("/project-cells")
@signed_in
@takes_long_form
def save_grid(cycle: str, unit: str) -> Response | tuple[str, int]:
    """Save the edited cells, or return all of them to the grid with their errors."""
    key, edits = plan_of(cycle, unit), submitted_edits()
    result = transact(lambda uow: save_cells(uow, key, edits))
    if isinstance(result, dict):
        status = HTTPStatus.CONFLICT if Problem.CONFLICT in result.values() else HTTPStatus.UNPROCESSABLE_ENTITY
        return grid_page(cycle, unit, Refused(edits, result)), status
    if result is None:
        flash(_("The plan already has these values."), "done")
    return _to_grid(result)


@blueprint.post("/project-changes")
@signed_in
def change_many(cycle: str, unit: str) -> Response | str | tuple[str, int]:
    """Preview a change to the ticked projects, or to all listed ones. With a preview's token, apply it."""
    token = request.form.get("token")
    uids = request.form.get("selected", "").split() if token else request.form.getlist("uid")
    with reading() as read:
        share = plan_for_lists(read, cycle, unit)[1]
        space, office = project_space(read, cycle, unit)
        form = BulkForm(read.session, space.content, is_office=share is not None)
        change = form.change()
        if not token and not isinstance(change, FieldError):
            uids = uids or [one.uid for one in Listing(space, office).found]
            preview = bulk_changes.preview(space.content, share, uids, change)
            return render_template(
                "projects/grid/preview.html", space=space, form=form, preview=preview, grid_url=grid_url,
                unavailable=len(set(uids)) - len(preview.selected), **describe(preview, change),
            )  # fmt: skip
    if isinstance(change, FieldError):
        return grid_page(cycle, unit, Refused(bulk_error=change)), HTTPStatus.UNPROCESSABLE_ENTITY
    if "back" in request.form:
        return grid_page(cycle, unit, Refused())
    result = transact(lambda uow: bulk_changes.apply(uow, space.key, uids, change, token or ""))
    if isinstance(result, Saved):
        return _to_grid(result)
    if result is bulk_changes.NotApplied.ALREADY_DONE:
        flash(_("This change has already been made. It was not applied again."), "done")
        return _to_grid(None)
    message = _(
        "These projects have changed since the preview, so nothing was applied this time. "
        "Check whether the change is still needed before you preview it again."
    )
    return grid_page(cycle, unit, Refused(bulk_error=FieldError("project-grid", message))), HTTPStatus.CONFLICT


def _to_grid(saved: Saved | None) -> Response:
    return redirect(grid_url("projects.index", **(saved._asdict() if saved else {})), code=HTTPStatus.SEE_OTHER)
