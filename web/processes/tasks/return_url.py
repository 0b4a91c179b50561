"""Carries the list from which a task was opened through its forms, so that each can return to it."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from flask import redirect, request, url_for
from werkzeug.wrappers import Response as AnyResponse

from engine import (
    TaskList,
)


def redirect_to_task(task_id: str, tab: TaskList | None = None) -> AnyResponse:
    """Redirect to a task, either beside the list from which the form was submitted or as a full page."""
    back = list_from_form()
    if back.pop("pane", None):
        if tab:
            back["tab"] = tab.value
        query: dict[str, Any] = {**back, "task": task_id}
        return redirect(url_for("tasks.inbox", **query), code=303)
    return redirect(url_for("tasks.show", task_id=task_id), code=303)


LIST_PARAMETERS = ("pane", "tab", "q", "process", "due")


def list_from_query(query: Mapping[str, str]) -> dict[str, str]:
    """Return the parameters that identify the inbox list in a URL."""
    return {name: query[name] for name in LIST_PARAMETERS if query.get(name)}


def list_from_form() -> dict[str, str]:
    """Return the parameters that identify the inbox list in the submitted form."""
    form = request.form
    return {name: form[key] for name in LIST_PARAMETERS if (key := f"back_{name}") in form and form[key]}
