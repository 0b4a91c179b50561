"""Shows a completed task on the page that takes entries back, and returns its answers to its form."""

from __future__ import annotations

from functools import partial
from typing import Final

from flask import url_for
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from flask_login import current_user
from werkzeug.wrappers import Response

from engine import Task, UnitOfWork
from web.core.composition import Reading, reading
from web.core.permissions import expect
from web.core.permissions.access_expectations import describe_route
from web.core.permissions.route_guards import signed_in
from web.core.permissions.visibility import visible_task
from web.core.text.translated_names import translated
from web.core.withdrawals import views as withdrawals
from web.core.withdrawals.kinds import Entry, Withdrawable
from web.processes.tasks.completion.reopen_refusals import explain_refusal, later_open_tasks
from web.processes.tasks.form_drafts import store
from web.processes.tasks.form_drafts.unsent_answers import submitted_variables
from web.processes.tasks.form_loading import read_form
from web.processes.tasks.views import blueprint
from workflows.participation.opinions.process.handlers import discard_written_opinions
from workflows.plans.data_requests.reply_corrections import ask_again, find_first_reply
from workflows.plans.editions.required_files import GIVE_OPINION_STEP, HOLD_MEETING_STEP
from workflows.plans.process.take_back import take_back_task
from workflows.processes.final_steps import Dependent, built_on


@blueprint.get("/tasks/<task_id>/take-back")
@signed_in
@describe_route(_l("Check whether a completed task can be withdrawn"), expect.TASK_VIEWERS)
def ask_take_back(task_id: str) -> tuple[str, int]:
    """Show what reopening a task will change, or why it is too late."""
    return withdrawals.take_back_page(COMPLETED_TASK.name, _visible_id(task_id))


@blueprint.post("/tasks/<task_id>/take-back")
@signed_in
@describe_route(_l("Withdraw a task you completed"), expect.TASK_VIEWERS.conflict)
def take_back(task_id: str) -> tuple[str, int] | Response:
    """Reopen a task. This route needs no reason."""
    return withdrawals.take_back(COMPLETED_TASK.name, _visible_id(task_id), needs_reason=False)


def _visible_id(task_id: str) -> int:
    with reading() as read:
        return int(visible_task(read, current_user, task_id).id)


def _load(read: Reading, task_id: int) -> Entry:
    task = visible_task(read, current_user, str(task_id))
    consequences = [_("The form returns with its answers and its due date.")]
    if find_first_reply(read, task) and read.reopenings.refusal(task.id, current_user.actor):
        if (task.process_id, task.element_id) == GIVE_OPINION_STEP:
            consequences.append(_("Your opinions count again only if you send them before the meeting is recorded."))
        else:
            consequences.append(_("The data that you sent counts until you send other values."))
        return Entry(
            action=_("Withdraw the completed task"),
            name=translated(task.name),
            url=url_for("tasks.show", task_id=task.id),
            done=_(
                "The completed task is withdrawn. “%(name)s” is open again with your input.", name=translated(task.name)
            ),
            done_url=url_for("tasks.inbox"),
            withdraw=partial(_correct_reply, task),
            consequences=consequences,
            explain=partial(explain_refusal, task.id),
        )
    if current_user.person_id in store.draft_authors(
        read.session, [later.id for later in later_open_tasks(read, task)]
    ):
        consequences.append(_("You have unsent answers in the next task, which ends."))
    if (task.process_id, task.element_id) == HOLD_MEETING_STEP:
        consequences.append(
            _(
                "Once the minutes are recorded again, whoever has typed answers to opinions gets them back in the rows "
                "that are unchanged. A row that you correct must be answered again."
            )
        )
    return Entry(
        action=_("Withdraw the completed task"),
        name=translated(task.name),
        url=url_for("tasks.show", task_id=task.id),
        done=_(
            "The completed task is withdrawn. “%(name)s” is open again with your input.", name=translated(task.name)
        ),
        withdraw=partial(reopen_with_answers, task.id),
        consequences=consequences,
        explain=partial(explain_refusal, task.id),
    )


def _correct_reply(task: Task, uow: UnitOfWork, reason: str) -> None:
    """Ask an office for its data or opinion again, with its reply as the draft."""
    repeated = uow.tasks.get(ask_again(uow, task, reason).id)
    answers = submitted_variables(uow, task)
    if (task.process_id, task.element_id) == GIVE_OPINION_STEP:
        if answers is None:  # Without the answers, the stored opinions cannot be identified.
            raise built_on(Dependent.RECORD)
        discard_written_opinions(uow.session, repeated.variables, answers)
    if form := read_form(uow, repeated):
        inputs = form.inputs_of({**repeated.variables, **(answers or {})})
        store.save_draft(uow.session, repeated.id, inputs, person_id=uow.actor.id, version=0, force=True, now=uow.now)


def reopen_with_answers(task_id: str, uow: UnitOfWork, reason: str) -> None:
    """Take a task back for the actor, and put the submitted answers into its form."""
    following = map(uow.tasks.get, uow.reopenings.hold(task_id).following_task_ids)
    assigned_ids = [later.id for later in following if later.assignee]
    kept = take_back_task(uow, task_id, reason)
    # A task that its diagram assigns to a person is never claimed, so only its draft shows that work has begun.
    if store.draft_authors(uow.session, assigned_ids) - {uow.actor.id}:
        raise built_on(Dependent.NEXT_TASK)
    if kept.memo:
        store.save_draft(uow.session, task_id, kept.memo, person_id=uow.actor.id, version=0, force=True, now=uow.now)


COMPLETED_TASK: Final = Withdrawable("task", _load)
