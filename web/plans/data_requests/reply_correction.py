"""Gives an office its data request again, filled in with the reply that it wants to correct."""

from __future__ import annotations

from engine import Task, UnitOfWork
from web.plans.data_requests.task_page import grid_widget_for_task
from web.processes.tasks.form_drafts.store import save_draft
from web.processes.tasks.form_drafts.unsent_answers import submitted_variables
from workflows.plans.data_requests.process import VARIABLE
from workflows.plans.data_requests.reply_corrections import ask_again


def correct_reply(task: Task, uow: UnitOfWork, reason: str) -> None:
    """Open the new task with the submitted texts and figures as its draft."""
    submitted = submitted_variables(uow, task) or {}
    repeated = ask_again(uow, task, reason)
    inputs = {f"v:{name}": [value] for name, value in submitted.items() if isinstance(value, str)}
    if grid := grid_widget_for_task(uow, repeated):
        inputs |= grid.inputs_of(submitted.get(VARIABLE))
    save_draft(uow.session, repeated.id, inputs, person_id=uow.actor.id, version=0, force=True, now=uow.now)
