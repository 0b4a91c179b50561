"""Saves the cells of the grid (the editable table of projects), and previews and applies bulk changes.

The preview shows the totals by year, each project before and after the change, and warnings. A share is the part of the
plan that an assigned office may edit, and is None for the planners.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Sequence
from http import HTTPStatus
from typing import TYPE_CHECKING, Any, cast

from flask import flash, redirect, render_template
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from werkzeug.wrappers import Response

from saanphaen.engine import UnitOfWork
from saanphaen.web.core.composition import reading, transact
from saanphaen.web.core.forms.confirm_questions import amount_question, require_confirmation
from saanphaen.web.core.http.request_limits import takes_long_form
from saanphaen.web.core.pagination import offset_page
from saanphaen.web.core.permissions import expect
from saanphaen.web.core.permissions.access_expectations import describe_route
from saanphaen.web.core.permissions.route_guards import signed_in
from saanphaen.web.core.record_forms import Form
from saanphaen.web.core.task_forms.bound_form import FormError
from saanphaen.web.core.text.years import year_label
from saanphaen.web.plans.projects.blueprint import blueprint
from saanphaen.web.plans.projects.grid.cells import Refused, SubmittedGrid, submitted_edits
from saanphaen.web.plans.projects.grid.listing import ProjectListing, facets_of, grid_url, issue_name
from saanphaen.web.plans.projects.views import grid_page
from saanphaen.web.plans.projects.working_copy import load_project_workspace, require_writable_plan_share
from saanphaen.web.plans.writing.views import visible_plan_key
from saanphaen.workflows.core.money import format_baht
from saanphaen.workflows.plans.content.objects.kinds import Activity, Project
from saanphaen.workflows.plans.content.objects.tree import Content, Item
from saanphaen.workflows.plans.content.projects.amounts import requested_total
from saanphaen.workflows.plans.content.projects.batches import SavedStep
from saanphaen.workflows.plans.content.projects.budget_totals import omitted_amounts_by_project
from saanphaen.workflows.plans.content.projects.cell_edits import CellEdit, CellProblem, implausible_amount, save_cells

if TYPE_CHECKING:
    from saanphaen.workflows.plans.content.projects.bulk_changes import BulkChangePreview, Change


@blueprint.post("/project-cells")
@signed_in
@takes_long_form
@describe_route(_l("Save the table"), expect.DRAFT_EDITORS)
def save_grid(cycle: str, unit: str) -> Response | tuple[str, int]:
    """Save the edited cells, or return all of them to the grid with their errors."""
    key = visible_plan_key(cycle, unit)
    edits = submitted_edits()
    if SubmittedGrid().goes_back:
        return grid_page(cycle, unit, Refused(edits)), HTTPStatus.UNPROCESSABLE_ENTITY
    questions = _amount_questions(cycle, unit, edits)
    empty_form = Form().bound if questions else None

    def save(uow: UnitOfWork) -> SavedStep | dict[CellEdit, CellProblem] | None:
        saved = save_cells(uow, key, edits)
        if empty_form is not None and not isinstance(saved, dict):
            require_confirmation(empty_form, questions)  # An open question rolls the transaction back.
        return saved

    result = transact(save)
    if isinstance(result, dict):
        status = HTTPStatus.CONFLICT if CellProblem.CONFLICT in result.values() else HTTPStatus.UNPROCESSABLE_ENTITY
        return grid_page(cycle, unit, Refused(edits, result)), status
    if result is None:
        flash(_("The plan already has these values."), "done")
    return _redirect_to_grid(result)


@blueprint.post("/project-changes")
@signed_in
@describe_route(_l("Change several projects"), expect.DRAFT_EDITORS.checked)
def change_many(cycle: str, unit: str) -> Response | str | tuple[str, int]:
    """Preview a change to the ticked projects, or to all listed ones. With a preview's token, apply it.

    Turning a page of the preview sends the token too, so it is refused as well once a project has changed.
    """
    from saanphaen.web.plans.projects.grid.bulk_form import BulkForm, BulkSelection
    from saanphaen.workflows.plans.content.projects import bulk_changes

    selection = BulkSelection()
    token = selection.token
    shows_preview = not token or bool(selection.page)
    uids = selection.ticked if shows_preview else selection.previewed.split()
    with reading() as read:
        share = require_writable_plan_share(read, cycle, unit)[1]
        space, office = load_project_workspace(read, cycle, unit)
        form = BulkForm(read.session, space.content, is_office=share is not None)
        change = form.change()
        if shows_preview and not isinstance(change, FormError):
            uids = uids or [project.uid for project in ProjectListing(space, office).matching_projects]
            preview = bulk_changes.preview(space.content, share, uids, change)
            if not token or token == preview.token:
                return render_template(
                    "projects/grid/preview.html",
                    space=space,
                    form=form,
                    preview=preview,
                    ticked=selection.ticked,
                    grid_url=grid_url,
                    unavailable=len(set(uids)) - len(preview.selected),
                    **bulk_preview_context(preview, change, selection.page),
                )
    if isinstance(change, FormError):
        return grid_page(cycle, unit, Refused(bulk_error=change)), HTTPStatus.UNPROCESSABLE_ENTITY
    if selection.goes_back:
        return grid_page(cycle, unit, Refused())
    result = None if shows_preview else transact(lambda uow: bulk_changes.apply(uow, space.key, uids, change, token))
    if isinstance(result, SavedStep):
        return _redirect_to_grid(result)
    if result is bulk_changes.NotApplied.ALREADY_DONE:
        flash(_("This change has already been made. It was not applied again."), "done")
        return _redirect_to_grid(None)
    message = _(
        "These projects have changed since the preview, so nothing was applied this time. "
        "Check whether the change is still needed before you preview it again."
    )
    return grid_page(cycle, unit, Refused(bulk_error=FormError("project-grid", message))), HTTPStatus.CONFLICT


def _amount_questions(cycle: str, unit: str, edits: Sequence[CellEdit]) -> list[str]:
    """Return a question for each implausible amount."""
    implausible = {edit: amounts for edit in edits if (amounts := implausible_amount(edit))}
    if not implausible:
        return []
    with reading() as read:
        require_writable_plan_share(read, cycle, unit)
        items = load_project_workspace(read, cycle, unit)[0].content.items
    return [
        amount_question(f"{items[edit.uid].body.name} ({year_label(int(edit.column))})", *amounts)
        for edit, amounts in implausible.items()
        if edit.uid in items
    ]


def _redirect_to_grid(saved: SavedStep | None) -> Response:
    return redirect(grid_url("projects.index", **(saved._asdict() if saved else {})), code=HTTPStatus.SEE_OTHER)


def bulk_preview_context(preview: BulkChangePreview, change: Change, page_number: str) -> dict[str, Any]:
    """Return the variables of the preview's template."""
    from saanphaen.workflows.plans.content.projects.bulk_changes import ScaleAmounts, Shift

    sides = (preview.before, preview.after)
    years = preview.before.frame.years
    before = Counter[int]()
    after = Counter[int]()
    outside_plan_years = Counter[str]()
    if isinstance(change, ScaleAmounts | Shift):
        for uid in preview.selected:
            before.update(preview.before.money(uid))
            money = preview.after.money(uid)
            after.update(money)
            outside_plan_years[uid] = sum(satang for year, satang in money.items() if year not in years)
    unparsed_counts = omitted_amounts_by_project(preview.before) if isinstance(change, ScaleAmounts) else Counter()
    unchanged = set(preview.selected) - set(preview.changed)
    scaled_year = change.year if isinstance(change, ScaleAmounts) else None
    unfunded = sum(
        not requested_total(preview.before.parts(uid, Activity), scaled_year)
        for uid in unchanged
        if isinstance(change, ScaleAmounts | Shift)
    )
    page = offset_page("rows", len(preview.changed), values={"rows": page_number})
    return {
        "page": page,
        "unfunded": unfunded,
        "unchanged": len(unchanged) - unfunded,
        "years": [(year_label(year), year not in years, before[year], after[year]) for year in sorted(before | after)],
        "totals": (before.total(), after.total()),
        "largest": max((before | after).values(), default=0),
        "outside": outside_plan_years,
        "unread": sum(unparsed_counts[uid] for uid in preview.selected),
        "percent": abs(change.percent) if isinstance(change, ScaleAmounts) else None,
        "rows": [
            (preview.before.items[uid], *(_format_affected_value(side, uid, change) for side in sides))
            for uid in page.slice(preview.changed)
        ],
    }


def _format_affected_value(content: Content, uid: str, change: Change) -> str:
    """Return the value of a project that a bulk change affects, as the preview shows it."""
    from saanphaen.workflows.plans.content.projects.bulk_changes import (
        MoveToIssue,
        MoveToSet,
        Reassign,
        ScaleAmounts,
        Shift,
    )

    project = cast("Item[Project]", content.items[uid])
    match change:
        case ScaleAmounts():
            return format_baht(sum(content.money(uid).values()))
        case Shift():
            years = [*content.money(uid)] or [project.body.first_year or 0, project.body.last_year or 0]
            return " – ".join(year_label(year) for year in dict.fromkeys((years[0], years[-1])) if year)
        case MoveToIssue():
            return " · ".join(issue_name(content, key) for key in facets_of(content, project).issues)
        case Reassign():
            return " · ".join(facets_of(content, project).offices.values())
        case MoveToSet():
            return content.items[project.parent].body.name if project.parent else ""
