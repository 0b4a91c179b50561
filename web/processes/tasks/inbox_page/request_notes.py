"""What the inbox says about the request to which a task belongs."""

from __future__ import annotations

from collections.abc import Sequence
from typing import NamedTuple

from saanphaen.engine import Task
from saanphaen.web.core.composition import Reading, directory
from saanphaen.web.core.text.request_results import RequestStatus, request_status
from saanphaen.workflows.processes.requests.listing import requests_of


class RequestNote(NamedTuple):
    """Who made a request, and its state if the task does not already show that it is in progress."""

    requester: str
    status: RequestStatus | None


def request_notes(read: Reading, tasks: Sequence[Task]) -> dict[str, RequestNote]:
    """Return a note for each task that belongs to a request, by task ID."""
    requests = requests_of(read, tasks)
    if not requests:
        return {}
    names = directory().names_of(read.session, {listed.request.requester for listed in requests.values()})
    return {
        task.id: RequestNote(
            names.get(listed.request.requester, ""),
            request_status(listed.state) if task.ended_at or listed.state.is_stuck or listed.state.is_paused else None,
        )
        for task in tasks
        if (listed := requests.get(task.instance_id))
    }
