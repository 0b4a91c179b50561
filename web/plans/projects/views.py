"""Views that list a draft plan's projects with their totals, add projects and manage project sets.

The grid is the editable table of projects. A set groups projects, and can be assigned to an office, which then sees
only its own projects (`space.content`) out of the whole plan (`space.whole`). A finding is a problem that the automatic
checks have found.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterable
from dataclasses import replace
from typing import Any

from flask import abort, make_response, redirect, render_template, url_for
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from werkzeug.wrappers import Response

from saanphaen.engine import UnitOfWork
from saanphaen.web.core.composition import Reading, directory, reading
from saanphaen.web.core.forms.confirmations import confirm_edit
from saanphaen.web.core.pagination import int_cursor, offset_page
from saanphaen.web.core.permissions import expect
from saanphaen.web.core.permissions.access_expectations import describe_route
from saanphaen.web.core.permissions.route_guards import signed_in
from saanphaen.web.core.text.years import fiscal_year_label, year_label
from saanphaen.web.plans.checks.display import unresolved_findings
from saanphaen.web.plans.plan_page.shown_version import shows_edition
from saanphaen.web.plans.projects.blueprint import blueprint
from saanphaen.web.plans.projects.cluster_offers.page import offers_in_cluster_plan
from saanphaen.web.plans.projects.grid.cells import NAME_LENGTH, ProjectGrid, Refused
from saanphaen.web.plans.projects.grid.listing import GridQuery, ProjectListing, grid_url
from saanphaen.web.plans.projects.office_notices import describe_change_by_others, similar_projects_of_other_offices
from saanphaen.web.plans.projects.working_copy import load_project_workspace
from saanphaen.web.plans.working_copy import Workspace, ensure_writer, load_workspace
from saanphaen.web.plans.writing.name_forms import NewObjectForm, SetForm
from saanphaen.web.plans.writing.offices import AssignmentForm, offered_share, submit_assignment_form
from saanphaen.workflows.core.names.short_names import short_names
from saanphaen.workflows.plans.content import commands
from saanphaen.workflows.plans.content.checks.findings import PLAN_LEVEL_GAPS, Gap
from saanphaen.workflows.plans.content.history.changes_by_others import find_changes_by_others
from saanphaen.workflows.plans.content.models import ContentObject
from saanphaen.workflows.plans.content.objects.funders import totals_by_funder
from saanphaen.workflows.plans.content.objects.kinds import Project, ProjectSet
from saanphaen.workflows.plans.content.objects.tree import Content
from saanphaen.workflows.plans.content.objects.values import Kind
from saanphaen.workflows.plans.content.ownership.assigned_parts import assigned_parts
from saanphaen.workflows.plans.content.projects.batches import SavedStep
from saanphaen.workflows.plans.content.projects.budget_totals import omitted_amounts_by_project
from saanphaen.workflows.plans.content.projects.summaries import ProjectSummary
from saanphaen.workflows.plans.content.storage.working_copy import get_writable_plan

_ONLY_SETS = ContentObject.kind == Kind.PROJECT_SET


@blueprint.get("/projects")
@signed_in
@describe_route(_l("The projects of a working copy"), expect.PLAN_STAFF)
@shows_edition
def index(cycle: str, unit: str) -> str:
    """Show the projects that match the filters in a grid, with their totals."""
    return grid_page(cycle, unit, Refused())


def grid_page(
    cycle: str, unit: str, refused: Refused, assignment: AssignmentForm | None = None, set_form: SetForm | None = None
) -> str:
    """Render the grid. Edited and ticked projects stay on the page even if a colleague's change has moved them."""
    from saanphaen.web.plans.projects.grid.bulk_form import BulkForm, BulkSelection

    with reading() as read:
        space, office = load_project_workspace(read, cycle, unit)
        sets = {project_set.uid: project_set for project_set in space.content.every(ProjectSet)}
        listing = ProjectListing(space, office)
        selected_set = GridQuery().project_set
        projects = listing.matching_projects
        by_year, by_set = _totals_by_year_and_set(projects, space.content.frame.years)
        unparsed_by_project = omitted_amounts_by_project(space.whole)
        unparsed_count = sum(unparsed_by_project[project.uid] for project in projects) if unparsed_by_project else 0
        project_page = offset_page("page", len(projects))
        set_page = offset_page("sets", len(by_set))
        set_totals = [(sets[uid].body.name if uid in sets else None, satang) for uid, satang in by_set.most_common()]
        changes_by_others = (
            find_changes_by_others(read.session, space.document, space.whole, office.reads)
            if office and space.version.is_working_copy
            else []
        )
        page_projects = project_page.slice(projects)
        grid = ProjectGrid(space.content, list(by_year), refused)
        ticked = set(BulkSelection().ticked)
        # After a save, the URL names the first and last of its changes.
        first = int_cursor("first")
        last = int_cursor("last")
        moved = sorted((grid.edited | ticked) - {project.uid for project in page_projects})
        page_projects += [listing.summaries[uid] for uid in moved if uid in listing.summaries]
        finding_badges = _finding_badges(
            space.content, [project.uid for project in page_projects if project.uid in space.content.items]
        )
        return render_template(
            "projects/index.html",
            space=space,
            may_add=space.may_write and (office is None or office.may_add_projects),
            sets=sets,
            selected_set=selected_set,
            set_form=set_form or SetForm(sets[selected_set].body.name if selected_set in sets else ""),
            pagination=project_page,
            satang=by_year.total(),
            funders=totals_by_funder(space.whole, {project.uid for project in projects}),
            lines=page_projects,
            names=short_names((project.name for project in page_projects), NAME_LENGTH),
            is_narrowed=listing.is_filtered,
            set_pagination=set_page,
            unread=unparsed_count,
            unread_by=unparsed_by_project,
            listing=listing,
            grid=grid,
            grid_url=grid_url,
            ticked=ticked,
            bulk_error=refused.bulk_error,
            bulk=BulkForm(read.session, space.content, is_office=office is not None) if space.may_write else None,
            saved=SavedStep(first, last) if first and last else None,
            finding_badges=finding_badges,
            office=office,
            similar_projects=similar_projects_of_other_offices(space, office),
            in_cluster={} if office else offers_in_cluster_plan(read, space.document),
            changes_by_others=[
                (change, description)
                for change in changes_by_others
                if (description := describe_change_by_others(change, space.whole))
            ],
            set_assignment=None
            if office or selected_set not in sets
            else _assignment_context(read, space, selected_set, assignment),
            by_year=[(year_label(year), by_year[year]) for year in grid.years],
            year_headings={year: fiscal_year_label(year) for year in grid.years},
            by_set=set_page.slice(set_totals) if sets and not selected_set else (),
        )


def _totals_by_year_and_set(
    projects: Iterable[ProjectSummary], years: range
) -> tuple[Counter[int], Counter[str | None]]:
    """Return the satang by year and by set. Adding in plain dictionaries is three times as fast."""
    by_year = dict.fromkeys(years, 0)
    by_set: dict[str | None, int] = {}
    for project in projects:
        if project.money:
            set_total = by_set.get(project.parent, 0)
            for year, satang in project.money.items():
                by_year[year] = by_year.get(year, 0) + satang
                set_total += satang
            by_set[project.parent] = set_total
    return Counter(by_year), Counter(by_set)


def _finding_badges(content: Content, project_uids: list[str]) -> dict[str, Any]:
    """Return each project's number of open findings, and the projects that block or seem to be duplicates.

    The findings on a project's parts count towards the project.
    """
    counts: Counter[str] = Counter()
    duplicate_uids: set[str | None] = set()
    blocked: set[str] = set()
    for open_finding in unresolved_findings(content, project_uids=project_uids):
        if open_finding.finding.code in PLAN_LEVEL_GAPS:
            continue
        finding = open_finding.finding
        owner = content.items[open_finding.finding.uid]
        while not isinstance(owner.body, Project) and (parent := content.parent_of(owner)) is not None:
            owner = parent
        counts[owner.uid] += 1
        if open_finding.blocks:
            blocked.add(owner.uid)
        if finding.code is Gap.DUPLICATE:
            duplicate_uids |= {finding.uid, finding.other}
    return {"findings": counts, "doubles": duplicate_uids, "blocked": blocked}


def _assignment_context(
    read: Reading, space: Workspace, uid: str, rejected_form: AssignmentForm | None
) -> dict[str, Any]:
    """Return the office to which a set is assigned, and the form that assigns it."""
    assignment = assigned_parts(read, space.document).get(uid)
    title = directory().group_titles(read.session, {assignment.position})[assignment.position] if assignment else ""
    return {
        "given": assignment,
        "to": title,
        "offered": offered_share(read, space, uid),
        "form": rejected_form or AssignmentForm(read, space.document, uid, assignment),
    }


@blueprint.post("/projects")
@signed_in
@describe_route(_l("Add a project or a set"), expect.DRAFT_EDITORS)
def add(cycle: str, unit: str) -> Response:
    """Add a project and redirect to its form, or add a set."""
    with reading() as read:
        space, _office = load_project_workspace(read, cycle, unit, _ONLY_SETS)
        ensure_writer(read, space.key)
    form = NewObjectForm()
    is_set = form.kind == Kind.PROJECT_SET

    def add_object(uow: UnitOfWork) -> str:
        if is_set:
            return commands.add(uow, space.key, ProjectSet(name=form.name)).item.uid
        parent = form.project_set if form.project_set in space.content.items else None
        return commands.add(uow, space.key, Project(name=form.name), parent=parent).item.uid

    saved = form.submit(add_object)
    if saved is None:
        return make_response(form.render("writing/add.html", back=url_for("projects.index", cycle=cycle, unit=unit)))
    uid = saved.result
    if is_set:
        return redirect(url_for("projects.index", cycle=cycle, unit=unit, set=uid), code=303)
    return redirect(url_for("projects.show", cycle=cycle, unit=unit, uid=uid), code=303)


@blueprint.post("/project-sets")
@signed_in
@describe_route(_l("Rename or remove a set of projects"), expect.DRAFT_EDITORS.not_found)
def change_set(cycle: str, unit: str) -> Response:
    """Rename a set, or remove one that has no projects."""
    with reading() as read:
        space = load_workspace(read, cycle, unit, _ONLY_SETS)
        ensure_writer(read, space.key)
    form = SetForm()
    uid = form.uid
    revision = form.revision
    removes = form.act == "remove"

    def rename_or_remove(uow: UnitOfWork) -> bool:
        get_writable_plan(uow, space.key)
        project_set = space.content.items.get(uid) or abort(404)
        if removes:
            commands.remove(uow, space.key, uid, revision=revision)
            return True
        body = replace(project_set.body, name=form.name)
        return commands.change(uow, space.key, uid, body, revision=revision).item.revision != project_set.revision

    if not (saved := form.submit(rename_or_remove)):
        return make_response(grid_page(cycle, unit, Refused(), set_form=form), form.status)
    confirm_edit(saved.result, _("The set is removed.") if removes else _("The set has been renamed."))
    return redirect(url_for("projects.index", cycle=cycle, unit=unit, set=None if removes else uid), code=303)


@blueprint.post("/project-sets/assign")
@signed_in
@describe_route(_l("Give a part of a plan to an office"), expect.DRAFT_EDITORS.checked)
def assign_set(cycle: str, unit: str) -> tuple[str, int] | Response:
    """Assign a set to an office, which then writes its projects."""
    uid = GridQuery().project_set
    if (rejected_form := submit_assignment_form(cycle, unit, uid)) is not None:
        return grid_page(cycle, unit, Refused(), rejected_form), rejected_form.status
    return redirect(url_for("projects.index", cycle=cycle, unit=unit, set=uid), code=303)
