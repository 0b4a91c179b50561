"""Prepares the application before the web processes are forked, so that their first visitors do not wait for it.

Rendering a page once loads its templates, translations and diagrams, and compiles its queries. The processes share the
result. Rendering is used instead of a list of things to load, which would become outdated.
"""

from __future__ import annotations

from typing import Final

from flask import Flask, url_for
from flask_login import login_user

from saanphaen.engine import Task
from saanphaen.web.core.composition import PREFETCH_HEADER, Reading, composition, directory, reading
from saanphaen.web.core.runtime.dispatch import run_view
from saanphaen.web.core.runtime.logs import log
from saanphaen.web.core.users.current_user import SignedIn
from saanphaen.workflows.organization.positions.capacities import holders_of_any

_PROCESSES: Final = ("provincial-plan", "consultation")
_TASKS_TRIED: Final = 5


def warm_up(app: Flask) -> None:
    """Render an open task of each main process and discard it. A failure never keeps the server from starting."""
    for process_id in _PROCESSES:
        try:
            _render_a_task(app, process_id)
        except Exception as error:  # noqa: BLE001 - the page reports the error when a user opens it
            log.info("warm_up_skipped", kind=type(error).__name__)


def _render_a_task(app: Flask, process_id: str) -> None:
    with app.test_request_context():
        tasks = composition().engine.tasks(process_id=process_id, limit=_TASKS_TRIED)
        with reading() as read:
            task_and_owner = next(((task, owner) for task in tasks if (owner := _owner_of(read, task))), None)
        if task_and_owner is None:
            return
        task, owner = task_and_owner
        path = url_for("tasks.show", task_id=task.id)
    # As a prefetch, it can record nothing in the owner's name. No session is stored, and no request is logged.
    with app.test_request_context(path, headers={PREFETCH_HEADER: "1"}):
        login_user(owner)
        run_view()


def _owner_of(read: Reading, task: Task) -> SignedIn | None:
    """Return a user, signed in with a position (`capacity`) that may do the task."""
    for holder in holders_of_any(read.session, task.candidate_groups, read.now):
        capacities = tuple(directory().capacities_of(read.session, holder.person, read.now))
        for capacity in capacities:
            if not capacity.groups.isdisjoint(task.candidate_groups):
                return SignedIn(
                    token="",
                    session_id=0,
                    account_id=0,
                    person_id=holder.person,
                    login="",
                    name=capacity.holder,
                    capacities=capacities,
                    capacity=capacity,
                )
    return None
