"""Views that show and remove a project, with its texts, activities, money, places, offices and links.

`space` is the plan's editable draft as the user may see it. `office` is set for an office that edits only its assigned
projects. The form sends its original values back as `base`, so that concurrent edits can be merged. A clash is a field
that two users changed.
"""

from __future__ import annotations

import json
from collections.abc import Mapping
from dataclasses import replace
from typing import Any, Final, cast

from flask import flash, redirect, render_template, url_for
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from werkzeug.wrappers import Response

from saanphaen.engine import UnitOfWork
from saanphaen.web.core.composition import Reading, reading, transact
from saanphaen.web.core.permissions import expect
from saanphaen.web.core.permissions.access_expectations import describe_route
from saanphaen.web.core.permissions.route_guards import signed_in
from saanphaen.web.core.text.funders import FUNDER_LABELS
from saanphaen.web.plans.editions.object_descriptions import describe_object
from saanphaen.web.plans.plan_page.shown_version import shows_edition
from saanphaen.web.plans.projects.amount_questions import AmountQuestion
from saanphaen.web.plans.projects.blueprint import blueprint
from saanphaen.web.plans.projects.cluster_offers.page import project_offers_context
from saanphaen.web.plans.projects.fields import (
    CODES,
    EXPENSES,
    LINK_KINDS,
    LONG_TEXT_FIELDS,
    SERVED_PROVINCE_PREFIX,
    project_form_fields,
)
from saanphaen.web.plans.projects.list_fields import fields_to_inputs, slots_for, slots_in
from saanphaen.web.plans.projects.office_notices import similar_projects_of_other_offices
from saanphaen.web.plans.projects.page import (
    ConflictLabels,
    budget_years,
    build_project_map,
    describe_form_entry,
    input_error,
    label_of,
    link_choices,
    project_totals,
)
from saanphaen.web.plans.projects.working_copy import (
    AssignedOffice,
    load_single_project_workspace,
    require_writable_plan_share,
)
from saanphaen.web.plans.working_copy import Workspace
from saanphaen.web.plans.writing.offices import office_names
from saanphaen.web.plans.writing.removing import flash_removal_conflict, remove_if_unchanged
from saanphaen.web.plans.writing.views import last_other_editor
from saanphaen.workflows.core.places.area_names import names_within
from saanphaen.workflows.core.places.geography import provinces_overlapping
from saanphaen.workflows.plans.content import commands
from saanphaen.workflows.plans.content.checks.findings import REQUIRED_BRIEF_FIELDS
from saanphaen.workflows.plans.content.editing.chapter_text import diff_segments
from saanphaen.workflows.plans.content.editing.merging_save import SaveOutcome
from saanphaen.workflows.plans.content.history.changes_by_others import find_changes_by_others
from saanphaen.workflows.plans.content.objects.funders import funded_amounts
from saanphaen.workflows.plans.content.objects.kinds import Activity, Indicator, Project
from saanphaen.workflows.plans.content.objects.tree import Content, Item
from saanphaen.workflows.plans.content.objects.values import Kind
from saanphaen.workflows.plans.content.offers.queries import offers_in_projects
from saanphaen.workflows.plans.content.projects.served_provinces import provinces_served, source_province_by_activity
from saanphaen.workflows.plans.content.storage.working_copy import new_uid
from saanphaen.workflows.plans.errors import PlanNotFound
from saanphaen.workflows.plans.states import PlanLevel

_BLANK_ACTIVITIES: Final = 4
"""The number of empty activities in the form. The page shows one at a time."""


@blueprint.get("/projects/<uid>/overview")
@signed_in
@describe_route(_l("Read a project"), expect.PLAN_STAFF.not_found)
@shows_edition
def overview(cycle: str, unit: str, uid: str) -> str | Response:
    """Show a project's facts, budget, indicators, findings and remarks as text."""
    with reading() as read:
        space, office = load_single_project_workspace(read, cycle, unit, uid)
        if response := _redirect_if_elsewhere(read, space, office, uid):
            return response
        content = space.content
        project = project_of(space, uid)
        description = describe_object(content, project)
        return render_template(
            "projects/overview.html",
            **_project_context(read, space, office, project),
            description=description,
            years=sorted({*content.frame.years, *content.money(project.uid)}),
            activities=[part for part in description.parts if isinstance(content.items[part.uid].body, Activity)],
            indicators=[part for part in description.parts if isinstance(content.items[part.uid].body, Indicator)],
        )


@blueprint.get("/projects/<uid>")
@signed_in
@describe_route(_l("The page of a project"), expect.PLAN_STAFF.not_found)
@shows_edition
def show(cycle: str, unit: str, uid: str) -> str | Response:
    """Show a project's form. The URL of an activity shows its project with that activity expanded."""
    with reading() as read:
        space, office = load_single_project_workspace(read, cycle, unit, uid)
        if response := _redirect_if_elsewhere(read, space, office, uid):
            return response
        return render_project_page(read, space, office, project_of(space, uid), focus=uid)


@blueprint.get("/projects/<uid>/remove")
@signed_in
@describe_route(_l("Remove this project"), expect.DRAFT_EDITORS.not_found)
def remove_form(cycle: str, unit: str, uid: str) -> str:
    """Ask the user to confirm removing a project or an activity with all its money."""
    with reading() as read:
        space = _workspace_for_removal(read, cycle, unit, uid)
        satang = sum(space.content.money(uid).values())
        item = space.content.items[uid]
        contained_offers = offers_in_projects(read.session, space.document, [item]) if space.may_write else ()
        return render_template("projects/remove.html", space=space, item=item, satang=satang, held=contained_offers)


@blueprint.post("/projects/<uid>/remove")
@signed_in
@describe_route(_l("Remove this project"), expect.DRAFT_EDITORS.not_found)
def remove(cycle: str, unit: str, uid: str) -> Response:
    """Remove a project or an activity. The change log keeps its content."""

    def remove_object(uow: UnitOfWork) -> str:
        space = _workspace_for_removal(uow, cycle, unit, uid)
        remove_if_unchanged(uow, space.key, uid)
        return project_of(space, uid).uid

    try:
        project_uid = transact(remove_object)
    except commands.StaleRevision:
        flash_removal_conflict()
        return redirect(url_for("projects.show", cycle=cycle, unit=unit, uid=uid), code=303)
    flash(_("It is removed from the plan. You can restore it under “Changes”."), "done")
    if project_uid == uid:
        return redirect(url_for("projects.index", cycle=cycle, unit=unit), code=303)
    return redirect(url_for("projects.show", cycle=cycle, unit=unit, uid=project_uid), code=303)


def project_of(space: Workspace, uid: str) -> Item[Project]:
    """Return a project, or an activity's project. Raises `PlanNotFound` for any other UID."""
    item = space.content.items.get(uid)
    item = space.content.parent_of(item) if item is not None and isinstance(item.body, Activity) else item
    if item is None or not isinstance(item.body, Project):
        raise PlanNotFound(f"Expected a project {uid!r} in {space.key}, but there is none.", uid=uid)
    return cast("Item[Project]", item)


def render_project_page(
    read: Reading,
    space: Workspace,
    office: AssignedOffice | None,
    project: Item[Project],
    *,
    focus: str,
    save_outcome: SaveOutcome | None = None,
    clashing: Mapping[str, Any] | None = None,
    template: str = "projects/project.html",
    **context: Any,
) -> str:
    """Render a project's form. After a conflicting save, the form has the values from `save_outcome`."""
    content = space.content
    plan_provinces = provinces_overlapping(space.document.unit)
    options = {kind: link_choices(content, kind) for kind in (*LINK_KINDS, Kind.PROJECT_SET)}
    if office is not None:
        options[Kind.PROJECT_SET] = {
            uid: name for uid, name in options[Kind.PROJECT_SET].items() if office.may_add_to_set(uid)
        }
    if save_outcome is None:
        blank_uids = [new_uid() for _index in range(_BLANK_ACTIVITIES)]
        fields = project_form_fields(content, project, blank=blank_uids[0])
        activities = [*(activity.uid for activity in content.parts(project.uid, Activity)), *blank_uids]
        members = (
            sorted({*plan_provinces, *project.body.provinces}) if space.document.level == PlanLevel.CLUSTER else ()
        )
        slots = slots_for(fields, activities, budget_years(content, fields), members)
        values = base = fields_to_inputs(slots, fields)
    else:
        slots = slots_in(save_outcome.base)
        values = save_outcome.values
        base = save_outcome.base
    return render_template(
        template,
        **context,
        **_project_context(read, space, office, project),
        focus=focus,
        clashing=clashing,
        # the input names of each field
        slots=slots,
        values=values,
        base=json.dumps(base),
        years=budget_years(content, slots),
        texts=LONG_TEXT_FIELDS,
        linked=LINK_KINDS,
        activities=list(dict.fromkeys(name.partition(":")[0] for name in slots if ":" in name)),
        # the choices for links and sets
        offered=options,
        needed=REQUIRED_BRIEF_FIELDS,
        codes=CODES,
        expenses=EXPENSES,
        # the project's indicators
        measures=[part.body.display_name for part in content.subtree(project.uid) if isinstance(part.body, Indicator)],
        areas=names_within(plan_provinces),
        # the office names to suggest
        register=office_names(read, space.document.unit),
        label_of=label_of,
        input_error=input_error,
        members=[
            (name, name.removeprefix(SERVED_PROVINCE_PREFIX))
            for name in slots
            if name.startswith(SERVED_PROVINCE_PREFIX)
        ],
        # the source province of each activity, if the project merges several offers
        whose=source_province_by_activity(content, project.uid),
        payers=_payers(content, project),
        entry_words=describe_form_entry,
    )


def _payers(content: Content, project: Item[Project]) -> dict[str, str]:
    """Name the funders of each activity that has money, as its funding source is understood."""
    funders: dict[str, dict[str, None]] = {}
    for amount in funded_amounts(content, project):
        funders.setdefault(amount.uid, {})[str(FUNDER_LABELS[amount.funder])] = None
    return {uid: " · ".join(labels) for uid, labels in funders.items()}


def conflicts_context(read: Reading, space: Workspace, outcome: SaveOutcome) -> dict[str, Any]:
    """Return the conflicts and the questions about amounts, for `projects/_questions.html`."""
    first_conflict_uid = outcome.clashes[0].key.rpartition(":")[0] or outcome.uid
    formatters = {"words": ConflictLabels(space.content, outcome.clashes), "differences": diff_segments}
    amounts = [clash for clash in outcome.clashes if isinstance(clash, AmountQuestion)]
    clashes = [clash for clash in outcome.clashes if clash not in amounts]
    return {
        "clashes": clashes,
        "amounts": amounts,
        "kind": outcome.kind,
        "rival": last_other_editor(read, space.key, first_conflict_uid),
        **formatters,
    }


def _workspace_for_removal(read: Reading, cycle: str, unit: str, uid: str) -> Workspace:
    """Return the workspace, after checking that the user may edit the plan and that the object exists."""
    require_writable_plan_share(read, cycle, unit)
    space, _office = load_single_project_workspace(read, cycle, unit, uid)
    project_of(space, uid)
    return space


def _redirect_if_elsewhere(read: Reading, space: Workspace, office: AssignedOffice | None, uid: str) -> Response | None:
    """Return a redirect if the project has left the user's office or is a budget proposal."""
    if office is not None and uid not in space.content.items:
        changes = find_changes_by_others(read.session, space.document, space.whole, office.reads)
        if any(change.uid == uid for change in changes):
            # "due" is the warning style.
            flash(_("This project is no longer among those of your office. The list says why."), "due")
            return redirect(url_for("projects.index", **space.place), code=303)
    if space.document.is_action_plan:
        return redirect(url_for("proposals.show", document_id=space.document.id, uid=uid), code=303)
    return None


def _project_context(
    read: Reading, space: Workspace, office: AssignedOffice | None, project: Item[Project]
) -> dict[str, Any]:
    """Return what both the overview and the form show."""
    if office is not None:
        space = replace(space, may_write=office.writes is not None and project.uid in office.writes.projects)
    return {
        "space": space,
        "office": office,
        "project": project,
        "sums": project_totals(space.content, project),
        "where": build_project_map(space.content, project),
        "served": provinces_served(space.content, project.uid),
        "offers": None if office or space.document.is_intake else project_offers_context(read, space, project.uid),
        "alike": similar_projects_of_other_offices(space, office).get(project.uid, ()),
    }
