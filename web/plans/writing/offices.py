"""Assigns parts of a plan to offices to write, and shows the assignments on task pages.

Each assignment has a process instance (`run`), and a `task` until the office has submitted its part. A finding is a
problem that the automatic checks have found.
"""

from __future__ import annotations

from collections.abc import Mapping
from typing import Final

from flask import url_for
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from flask_login import current_user
from typing_extensions import override

from saanphaen.engine import Task, UnitOfWork
from saanphaen.web.core.composition import Reading, directory, reading
from saanphaen.web.core.forms.confirmations import confirm_outcome
from saanphaen.web.core.forms.date_ranges import limit_years_from_today
from saanphaen.web.core.inputs import Parameter
from saanphaen.web.core.record_forms import Choice, EditForm, LongText, PlannedDay
from saanphaen.web.core.task_forms.date_limits import TODAY
from saanphaen.web.core.task_panels.slots import Contribution
from saanphaen.web.plans.checks.display import build_finding_views, is_own_plan
from saanphaen.web.plans.working_copy import Workspace, plan_to_write, plan_url_arguments, reads_working_copy
from saanphaen.workflows.core.form_values import day, text
from saanphaen.workflows.core.places.geography import provinces_overlapping
from saanphaen.workflows.organization.assignees import ACTION_PLAN, PART_OF_A_PLAN
from saanphaen.workflows.organization.structure.offices import offices_by_name
from saanphaen.workflows.plans.content.assignments.assign_parts import assign, assignable_offices
from saanphaen.workflows.plans.content.assignments.open_returns import CLOSING_STEP_IDS, open_returns
from saanphaen.workflows.plans.content.assignments.submit_parts import find_part_submission
from saanphaen.workflows.plans.content.ownership.assigned_parts import AssignedPart, assigned_parts, assigned_uids
from saanphaen.workflows.plans.content.ownership.offered_share import OfferedShare, describe_offered_share
from saanphaen.workflows.plans.content.projects.budget_totals import unread_amounts
from saanphaen.workflows.plans.content.storage.cache import get_working_content
from saanphaen.workflows.plans.content.storage.working_copy import get_writable_plan
from saanphaen.workflows.plans.editions.lifecycle import find_document, has_content
from saanphaen.workflows.plans.editions.required_files import SENDING_STEPS, SendingStep
from saanphaen.workflows.plans.models import Document

_DUE_DATE_RANGE: Final = {"earliest": TODAY, "latest": limit_years_from_today(2)}


class AssignmentForm(EditForm[Mapping[str, object]]):
    """Asks which office writes a part, and by when. It opens empty and replaces any existing assignment."""

    # the same prefix for input names as in task forms
    name_prefix = "v:"
    merges = False  # Saving starts a new task.

    position = Choice[str](_l("Office that writes it"))
    due = PlannedDay(_l("To be written by"), within=_DUE_DATE_RANGE)
    note = LongText(_l("Instructions for the office"), limit=2000, required=False)
    # the assigned position that the user agrees to replace
    instead_of = Parameter(str)

    def __init__(self, read: Reading, document: Document, uid: str, assignment: AssignedPart | None) -> None:
        super().__init__(_assignment_terms(read, assignment))
        self.initial = {}
        self.plan_key = document.plan_key
        self.uid = uid
        self.given = assignment
        self.change("position", choices=assignable_offices(read.session, document.unit, read.now))

    @override
    def values_of(self, terms: Mapping[str, object], /) -> Mapping[str, object]:
        return terms

    @override
    def lock(self, uow: UnitOfWork) -> Mapping[str, object]:
        document = get_writable_plan(uow, self.plan_key, lock=True)
        return _assignment_terms(uow, assigned_parts(uow, document).get(self.uid))

    @override
    def check(self, read: Reading, /) -> None:
        if self.given and self.given.position not in {self.position, self.instead_of}:
            office = directory().group_titles(read.session, {self.given.position})[self.given.position]
            message = _(
                "This part is with %(office)s. To give it to another instead, tick the box below.", office=office
            )
            self.add_error("position", message)


def _assignment_terms(read: Reading, assignment: AssignedPart | None) -> Mapping[str, object]:
    if assignment is None:
        return {"position": None, "due": None, "note": ""}
    variables = read.instances.get(assignment.instance_id).variables
    return {"position": assignment.position, "due": day(variables, "due"), "note": text(variables, "request")}


def offered_share(read: Reading, space: Workspace, uid: str) -> OfferedShare:
    """Return what an office could change if it were given a part."""
    offices = assignable_offices(read.session, space.document.unit, read.now)
    return describe_offered_share(space.whole, uid, assigned_uids(read.session, space.key), offices)


def submit_assignment_form(cycle: str, unit: str, uid: str) -> AssignmentForm | None:
    """Assign a part to the office that the submitted form names. Return the form if it is rejected."""
    with reading() as read:
        document = plan_to_write(read, cycle, unit)
        form = AssignmentForm(read, document, uid, assigned_parts(read, document).get(uid))
    saved = form.submit(
        lambda uow: assign(uow, form.plan_key, uid, position=form.position, due=form.due, note=form.note)
    )
    if saved is None:
        return form
    confirm_outcome(saved.result, _("The office has this part among its tasks now."))
    return None


def submission_comment(read: Reading, assignment: AssignedPart | None) -> str:
    """Return the comment with which an office submitted its part."""
    return (
        (text(read.instances.get(assignment.instance_id).variables, "comment") or "")
        if assignment and not assignment.task
        else ""
    )


def part_slots(read: Reading, task: Task) -> Contribution | None:
    """Show an office what its task asks it to write, with links to that part."""
    plan = text(task.variables, "plan")
    uid = text(task.variables, "part")
    if task.process_id != PART_OF_A_PLAN or not plan or not uid or find_document(read.session, plan) is None:
        return None
    context: dict[str, object] = {"address": url_for("writing.part", **plan_url_arguments(plan), uid=uid)}
    context["projects"] = url_for("projects.index", **plan_url_arguments(plan))
    context["workbook"] = url_for("projects.list_form", **plan_url_arguments(plan))
    context["request"] = text(task.variables, "request") or ""
    # Only the office that is writing the part sees its state.
    context |= {"is_returned": False, "count": 0, "lines": (), "others": (), "comments": 0}
    is_offered = task.ended_at is None and task.is_offered_to(current_user.person_id, current_user.actor.groups)
    if is_offered and (part := find_part_submission(read.session, task.instance_id)) is not None:
        satang = sum(sum(part.plan_content.money(project_uid).values()) for project_uid in part.share.projects)
        context |= {
            "count": len(part.share.projects),
            "satang": satang,
            "others": build_finding_views(read, part.plan_content, part.other_findings),
        }
        context["is_returned"] = part.share.is_only_revising
        # The number of amounts that could not be parsed.
        context["unread"] = sum(unread_amounts(part.plan_content, project_uid) for project_uid in part.share.projects)
        context |= {"comments": part.open_comment_count, "comments_block": part.comments_block}
        context["comments_address"] = url_for("writing.comments", **plan_url_arguments(plan))
        context["lines"] = build_finding_views(read, part.plan_content, part.blocking_findings)
    return Contribution("writing/slots/part.html", context)


def open_parts_slots(read: Reading, task: Task) -> Contribution | None:
    """Show the person who is about to submit the plan which offices are still writing."""
    key = task.business_key or ""
    if task.ended_at or SendingStep(task.process_id, task.element_id) not in SENDING_STEPS:
        return None
    document = find_document(read.session, key) if has_content(read.session, key) else None
    if document is None or document.is_action_plan or not is_own_plan(document):
        return None
    waiting = {assignment.position for assignment in assigned_parts(read, document).values() if assignment.task}
    if not waiting:
        return None
    offices = sorted(directory().group_titles(read.session, waiting).values())
    context = {"offices": offices, "address": url_for("writing.index", **plan_url_arguments(key))}
    template = "writing/slots/open_parts.html"
    return Contribution(template, context)


def open_returns_slots(read: Reading, task: Task) -> Contribution | None:
    """Name the returned proposals whose revision ends when this step of an action plan is completed."""
    if task.ended_at or task.process_id != ACTION_PLAN or task.element_id not in CLOSING_STEP_IDS:
        return None
    document = find_document(read.session, task.business_key or "")
    if document is None or not reads_working_copy(read, document) or not (returns := open_returns(read, document)):
        return None
    offices = directory().group_titles(read.session, {part.position for part in returns})
    items = get_working_content(read.session, document).items
    lines = [f"{items[part.uid].body.name} ({offices[part.position]})" for part in returns if part.uid in items]
    return Contribution("writing/slots/open_returns.html", {"returns": lines})


def office_names(read: Reading, unit: str) -> list[str]:
    """Return the suggestions for an office field: the register's open offices, against which it is matched."""
    offices = (
        office for code in provinces_overlapping(unit) for office in offices_by_name(read.session, code).values()
    )
    return [
        office.name_th for office in sorted(offices, key=lambda office: office.name_order) if office.closed_at is None
    ]
