"""Shows a completed task on the page that takes entries back, and returns its answers to its form."""

from __future__ import annotations

from collections.abc import Iterator
from functools import partial
from typing import Final

from flask import url_for
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from flask_login import current_user

from saanphaen.engine import Task, UnitOfWork
from saanphaen.web.core.composition import Reading, reading
from saanphaen.web.core.permissions import expect
from saanphaen.web.core.permissions.access_expectations import describe_route
from saanphaen.web.core.permissions.route_guards import signed_in
from saanphaen.web.core.permissions.visibility import visible_task
from saanphaen.web.core.text.translated_names import translated
from saanphaen.web.core.withdrawals import views as withdrawals
from saanphaen.web.core.withdrawals.kinds import Entry, Withdrawable
from saanphaen.web.processes.tasks.form_drafts.others_drafts import save_form_draft
from saanphaen.web.processes.tasks.form_loading import read_form
from saanphaen.web.processes.tasks.views import blueprint
from saanphaen.web.processes.tasks.withdrawal_offer import explain_refusal
from saanphaen.workflows.plans.editions.required_files import GIVE_OPINION_STEP, HOLD_MEETING_STEP
from saanphaen.workflows.plans.process.withdrawing_answers import is_asked_again, withdraw_answer
from saanphaen.workflows.processes.tasks.answers import submitted_variables
from saanphaen.workflows.processes.tasks.drafts import draft_authors


@blueprint.get("/tasks/<task_id>/withdraw")
@signed_in
@describe_route(_l("Check whether a completed task can be withdrawn"), expect.TASK_VIEWERS)
def ask_withdrawal(task_id: str) -> tuple[str, int]:
    """Show what reopening a task will change, or why it is too late."""
    return withdrawals.withdrawal_page(COMPLETED_TASK.name, _visible_id(task_id))


def _visible_id(task_id: str) -> int:
    with reading() as read:
        return int(visible_task(read, current_user, task_id).id)


def _load(read: Reading, task_id: int) -> Entry:
    task = visible_task(read, current_user, str(task_id))
    is_reply = is_asked_again(read, task, current_user.actor)
    return Entry(
        action=_("Withdraw the completed task"),
        name=translated(task.name),
        url=url_for("tasks.show", task_id=task.id),
        done=_(
            "The completed task is withdrawn. “%(name)s” is open again with your input.", name=translated(task.name)
        ),
        done_url=url_for("tasks.inbox") if is_reply else "",
        withdraw=partial(_withdraw, task),
        consequences=[
            _("The form returns with its answers and its due date."),
            *([_describe_earlier_reply(task)] if is_reply else _describe_later_drafts(read, task)),
        ],
        explain=partial(explain_refusal, task.id),
    )


def _withdraw(task: Task, uow: UnitOfWork, reason: str) -> None:
    """Withdraw the task. If a new task asks for the reply again, fill its form with the earlier answers."""
    open_task = withdraw_answer(uow, task.id, reason)
    if open_task.id != task.id and (form := read_form(uow, open_task)):
        inputs = form.inputs_of({**open_task.variables, **(submitted_variables(uow, task) or {})})
        save_form_draft(uow, open_task, form, inputs, 0, force=True)


def _describe_earlier_reply(task: Task) -> str:
    if (task.process_id, task.element_id) == GIVE_OPINION_STEP:
        return str(_("Your opinions count again only if you send them before the meeting is recorded."))
    return str(_("The data that you sent counts until you send other values."))


def _describe_later_drafts(read: Reading, task: Task) -> Iterator[str]:
    if current_user.person_id in draft_authors(read.session, read.reopenings.kept(task).following_task_ids):
        yield _("You have unsent answers in the next task, which ends.")
    if (task.process_id, task.element_id) == HOLD_MEETING_STEP:
        yield _(
            "Once the minutes are recorded again, whoever has typed answers to opinions gets them back in the rows "
            "that are unchanged. A row that you correct must be answered again."
        )


COMPLETED_TASK: Final = Withdrawable("task", _load)
