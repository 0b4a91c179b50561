"""Carries the list from which a task was opened through its forms, so that each can return to it."""

from __future__ import annotations

from typing import Any

from flask import redirect, url_for
from werkzeug.wrappers import Response as AnyResponse

from saanphaen.engine import (
    TaskList,
)
from saanphaen.web.core.inputs import Action, ByKey, Code, Query

LIST_PARAMETERS = ("pane", "tab", "q", "process", "due")


class ListQuery(Query):
    """The inbox list, with its search and filters."""

    pane = Code()
    tab = Code()
    q = Code()
    process = Code()
    due = Code()

    def list_parameters(self) -> dict[str, str]:
        """Return the parameters that are not empty."""
        return {name: value for name in LIST_PARAMETERS if (value := getattr(self, name))}


class ReturnAction(Action):
    """The inbox list that a task's form carries."""

    parameters = ByKey("back_")


def redirect_to_task(task_id: str, tab: TaskList | None = None) -> AnyResponse:
    """Redirect to a task, either beside the list from which the form was submitted or as a full page."""
    back = list_from_form()
    if back.pop("pane", None):
        if tab:
            back["tab"] = tab.value
        query: dict[str, Any] = {**back, "task": task_id}
        return redirect(url_for("tasks.inbox", **query), code=303)
    return redirect(url_for("tasks.show", task_id=task_id), code=303)


def redirect_to_full_page(task_id: str, **view: str | int) -> AnyResponse:
    """Redirect to a view of a task that needs the full page. It remembers the list from which the form came."""
    query: dict[str, Any] = {**list_from_form(), **view}
    return redirect(url_for("tasks.show", task_id=task_id, **query), code=303)


def list_from_form() -> dict[str, str]:
    """Return the parameters that identify the inbox list in the submitted form."""
    sent = ReturnAction().parameters
    return {name: sent[name] for name in LIST_PARAMETERS if sent.get(name)}
