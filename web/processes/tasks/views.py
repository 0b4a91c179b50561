"""The views of the inbox and the task page, including claiming and releasing a task.

Besides tasks, the inbox lists requests that await the user's approval, optional work, and plans or inputs that are with
other offices.
"""

from __future__ import annotations

from contextlib import suppress
from urllib.parse import urlencode

from flask import Blueprint, Response, flash, make_response, redirect, render_template, request, url_for
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from flask_login import current_user
from werkzeug.wrappers import Response as AnyResponse

from saanphaen.engine import (
    PART_LIMIT,
    Task,
    TaskList,
    TaskNotFound,
)
from saanphaen.web.core.composition import Reading, composition, directory, present_user, reading, unit_of_work
from saanphaen.web.core.inputs import Code, Parameter
from saanphaen.web.core.permissions import expect
from saanphaen.web.core.permissions.access_expectations import describe_route, set_access_heading
from saanphaen.web.core.permissions.approvals import waiting_change_requests, waiting_proposals, waiting_repairs
from saanphaen.web.core.permissions.route_guards import opens, signed_in
from saanphaen.web.core.permissions.visibility import readable_task, visible_task
from saanphaen.web.core.task_panels.slots import DETAILS
from saanphaen.web.core.text.escalation import diagram_for_reader
from saanphaen.web.core.text.formatting import Urgency
from saanphaen.web.organization.staffing.absence_notices import absence_notice_for
from saanphaen.web.processes.tasks.assignees import assignee_labels
from saanphaen.web.processes.tasks.form_loading import answers_left_behind
from saanphaen.web.processes.tasks.inbox_page.asked_notes import asked_rows
from saanphaen.web.processes.tasks.inbox_page.awaited_inputs import add_to_tab_counts, owed_inputs
from saanphaen.web.processes.tasks.inbox_page.lists import TABS, InboxCriteria, read_inbox
from saanphaen.web.processes.tasks.inbox_page.open_consultations import open_consultations
from saanphaen.web.processes.tasks.inbox_page.optional_work import OptionalPage, optional_work
from saanphaen.web.processes.tasks.inbox_page.other_positions import (
    administrator_position,
    confirmations_for,
    offered_position,
)
from saanphaen.web.processes.tasks.inbox_page.rows import make_row_renderer
from saanphaen.web.processes.tasks.inbox_page.submitted_plans import find_submitted_plans, plans_to_send
from saanphaen.web.processes.tasks.page import (
    TaskPageView,
    build_detail,
    build_page,
)
from saanphaen.web.processes.tasks.plan_turns import plan_turn
from saanphaen.web.processes.tasks.return_url import ListQuery, redirect_to_task
from saanphaen.web.processes.tasks.withdrawal_offer import WithdrawalOffer, find_withdrawal_offer
from saanphaen.workflows.organization.authority import administers
from saanphaen.workflows.organization.requests.readers import is_hidden_from
from saanphaen.workflows.organization.roles import READ_ONLY_ROLES
from saanphaen.workflows.plans.queries import any_cycle
from saanphaen.workflows.processes.requests.listing import own_stuck_requests
from saanphaen.workflows.processes.tasks.assignment import release_task

blueprint = Blueprint("tasks", __name__)
set_access_heading(blueprint, "tasks")
URGENCY_NAMES = {
    Urgency.OVERDUE: _l("Overdue"),
    Urgency.CAME_LATE: _l("overdue on arrival"),
    Urgency.SOON: _l("Within five working days"),
    Urgency.LATER: _l("Later on"),
}


class InboxQuery(ListQuery):
    """The page of the list, and the task that is open beside it."""

    after = Code()
    runs_after = Code()
    task = Code()


class TaskQuery(ListQuery):
    """The open detail of a task, and the edition that the user has just created beside its form."""

    detail = Code()
    edition = Code(limit=20)
    change = Parameter(int)  # The index of the one field of a returned form that the user changes.
    form = Code()  # "whole" shows a returned form instead of its summary.


@blueprint.get("/")
@signed_in
@describe_route(_l("Home page"), expect.ANY_USER)
def home() -> AnyResponse:
    """Redirect to the inbox, to the main page of a role without tasks, or to an administrator's first steps."""
    if opens("audit.index"):  # an auditor has no tasks
        return redirect(url_for("audit.index"), code=303)
    if current_user.capacity and current_user.capacity.role in READ_ONLY_ROLES:
        return redirect(url_for("plans.index"), code=303)
    if administers(current_user.actor.groups):
        with reading() as read:
            if not any_cycle(read.session):
                return redirect(url_for("first_steps.index"), code=303)
    return redirect(url_for("tasks.inbox"), code=303)


@blueprint.get("/tasks")
@signed_in
@describe_route(_l("Your task lists"), expect.ANY_USER)
def inbox() -> str:
    """Show one list, and beside it the opened task."""
    query = InboxQuery()
    criteria = InboxCriteria.from_query({**query.list_parameters(), "after": query.after})
    pane_task = _find_pane_task(query.task) if query.task else None
    withdrawal = find_withdrawal_offer(pane_task) if pane_task else None
    with reading() as read:
        count_days = directory().day_counter(read.session, read.now)
        listing = read_inbox(
            read,
            present_user(),
            criteria,
            panels=composition().panels,
            count_days=count_days,
            describe_assignees=lambda tasks: assignee_labels(read, tasks, reader=present_user()),
        )
        awaited_inputs = [] if listing.searched else owed_inputs(read, current_user)
        submitted_plans = [] if listing.searched else find_submitted_plans(read, current_user)
        stuck_requests = (
            [] if listing.searched else own_stuck_requests(read, current_user.person_id, current_user.all_groups)
        )
        to_send = plans_to_send(read, current_user, submitted_plans)
        consultation_rounds = [] if listing.searched else open_consultations(read, current_user)
        shows_to_do = listing.criteria.active_tab is TaskList.TO_DO
        shows_waiting = listing.criteria.tab is TaskList.WAITING and not (listing.filtered or listing.criteria.after)
        optional = OptionalPage()
        if shows_to_do and not (listing.filtered or listing.criteria.after):
            optional = optional_work(read, current_user, after=query.runs_after)
        proposals = waiting_proposals(read)
        repairs = waiting_repairs(read)
        change_requests = waiting_change_requests(read)
        confirmations = confirmations_for(read, present_user())
        asked = [] if listing.searched else asked_rows(read, present_user())
        approval_count = (
            0 if listing.searched else len(proposals) + len(repairs) + len(change_requests) + len(confirmations)
        )
        open_id = query.task
        page = _build_task_pane(read, pane_task, listing.criteria, withdrawal) if pane_task else None
        return render_template(
            "tasks/inbox.html",
            inbox=add_to_tab_counts(
                listing,
                {
                    TaskList.TO_DO: approval_count + len(asked) + len(consultation_rounds) + len(to_send),
                    TaskList.WAITING: len(awaited_inputs) + len(submitted_plans) + len(stuck_requests),
                },
            ),
            asked=asked if shows_to_do else (),
            to_send=to_send if shows_to_do else {},
            consultation_rounds=consultation_rounds if shows_to_do else (),
            awaited_inputs=awaited_inputs if shows_waiting else (),
            submitted_plans=submitted_plans if shows_waiting else (),
            stuck_requests=stuck_requests if shows_waiting else (),
            optional=optional,
            tabs=TABS,
            urgency_names=URGENCY_NAMES,
            open_id=open_id if page else "",
            page=page,
            task=page.task if page else None,
            now=read.now,
            part_limit=PART_LIMIT,
            written=make_row_renderer(present_user(), listing.criteria.tab, open_id if page else "", read.now),
            pane_query=urlencode({"pane": 1, **listing.criteria.query()}),
            proposals=proposals if shows_to_do else (),
            repairs=repairs if shows_to_do else (),
            change_requests=change_requests if shows_to_do else (),
            confirmations=confirmations if shows_to_do else (),
            absence_notice=absence_notice_for(read, current_user.person_id),
            administrator=administrator_position(present_user()),
        )


@blueprint.get("/tasks/<task_id>")
@signed_in
@describe_route(_l("View a task"), expect.TASK_VIEWERS)
def show(task_id: str) -> str:
    """Show one task, as a page or as the right side of the inbox. `detail` opens one of its details, or all."""
    with reading(hand_on=True) as read:
        try:
            task = readable_task(read, present_user(), task_id)
        except TaskNotFound:
            task = read.tasks.get(task_id)
            position = offered_position(present_user(), task)
            if request.headers.get("HX-Request"):
                raise
            if position is not None and not is_hidden_from(read.session, task, current_user.person_id, read.now):
                return render_template("tasks/other_position.html", task=task, position=position)
            if not (answers := answers_left_behind(read, task, current_user.person_id)):
                raise
            return render_template("tasks/left_behind.html", task=task, answers=answers)
    query = TaskQuery()
    detail = query.detail
    if detail in DETAILS and request.headers.get("HX-Target") == f"detail-{detail}":
        with reading() as read:
            page = build_detail(read, present_user(), task, detail, back=query.list_parameters())
            return render_template("tasks/_detail.html", page=page, task=task, name=detail)
    withdrawal = find_withdrawal_offer(task)
    chosen = {"edition": query.edition} if query.edition else {}
    opened = [name for name in DETAILS if detail in {name, "all"}]
    with plan_turn(task), reading() as read:
        page = build_page(read, present_user(), task, back=query.list_parameters(), chosen=chosen, opened=opened)
        page.withdrawal = withdrawal
        page.wants_whole_form = query.form == "whole" or detail == "all"
        return _render_change(page, query.change) or _render_task(read, page)


@blueprint.post("/tasks/<task_id>/claim")
@signed_in
@describe_route(_l("Claim a task"), expect.TASK_WORKERS)
def claim(task_id: str) -> AnyResponse:
    """Claim a task that is offered to the user's group."""
    with unit_of_work() as uow:
        visible_task(uow, current_user, task_id)
        uow.tasks.claim(task_id)
    flash(_("You have claimed the task."), "done")
    return redirect_to_task(task_id, tab=TaskList.TO_DO)


@blueprint.post("/tasks/<task_id>/release")
@signed_in
@describe_route(_l("Release a task to the group"), expect.TASK_RELEASE)
def release(task_id: str) -> AnyResponse:
    """Release a task to its group. The draft stays with the task."""
    with reading() as read:
        visible_task(read, current_user, task_id)
    with unit_of_work() as uow:
        release_task(uow, task_id)
    flash(_("The task has been released for others to claim. Your draft stays with it."), "done")
    return redirect(url_for("tasks.inbox"), code=303)


@blueprint.get("/tasks/<task_id>/diagram.bpmn")
@signed_in
@describe_route(_l("The diagram of a task's process"), expect.TASK_VIEWERS)
def diagram(task_id: str) -> Response:
    """Send the diagram of the task's process version."""
    with reading() as read:
        task = readable_task(read, current_user, task_id)
        response = make_response(diagram_for_reader(read.deployments.drawing(task.definition_id)))
    response.mimetype = "application/xml"
    return response


def _find_pane_task(task_id: str) -> Task | None:
    with reading(hand_on=True) as read, suppress(TaskNotFound):
        return readable_task(read, current_user, task_id)
    return None


def _build_task_pane(
    read: Reading, task: Task, criteria: InboxCriteria, withdrawal: WithdrawalOffer | None
) -> TaskPageView:
    page = build_page(read, current_user, task, back={"pane": "1", **criteria.query()})
    page.withdrawal = withdrawal
    return page


def _render_change(page: TaskPageView, field_index: int | None) -> str | None:
    """Render the page that changes one answer, or return None if the form has no such answer."""
    lines = page.returned_answers if field_index is not None else ()
    line = next((line for line in lines if line.control.field.index == field_index and line.can_change), None)
    if line is None:
        return None
    line.control.error = line.error if line.texts else ""  # An empty field is asked for, and is no mistake yet.
    return render_template("tasks/change.html", page=page, task=page.task, control=line.control, is_refused=False)


def _render_task(read: Reading, page: TaskPageView) -> str:
    draft = page.draft
    author = ""
    if draft and draft.person_id != current_user.person_id:
        author = directory().names_of(read.session, [draft.person_id]).get(draft.person_id, "")
    template = "tasks/_task.html" if request.headers.get("HX-Request") else "tasks/task.html"
    return render_template(template, page=page, task=page.task, draft=draft, draft_by=author, now=read.now, level=2)
