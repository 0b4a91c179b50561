"""The list from which a task was opened goes along with its forms, so that each leads back there."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from flask import redirect, request, url_for
from werkzeug.wrappers import Response as AnyResponse

from engine import (
    TaskList,
)


def to_task(task_id: str, tab: TaskList | None = None) -> AnyResponse:
    """Lead to a task: beside the list from which the form was sent, or as a page."""
    back = back_sent()
    if back.pop("pane", None):
        if tab:
            back["tab"] = tab.value
        query: dict[str, Any] = {**back, "task": task_id}
        return redirect(url_for("tasks.inbox", **query), code=303)
    return redirect(url_for("tasks.show", task_id=task_id), code=303)


BACK = ("pane", "tab", "q", "process", "due")


def back_asked(query: Mapping[str, str]) -> dict[str, str]:
    """Return the list that an address names."""
    return {name: query[name] for name in BACK if query.get(name)}


def back_sent() -> dict[str, str]:
    """Return the list that the sent form names."""
    form = request.form
    return {name: form[key] for name in BACK if (key := f"back_{name}") in form and form[key]}
