"""Renders the rows of the inbox. Rows are cached, because each appears on many pages and for many users."""

from __future__ import annotations

import datetime as dt
from collections.abc import Callable
from functools import lru_cache
from typing import Final, NamedTuple

from flask import get_template_attribute, url_for
from flask_babel import gettext as _

from saanphaen.engine import TaskList
from saanphaen.web.core.text.formatting import DueChip, ago, due_chip, near_date
from saanphaen.web.core.text.template_texts import language
from saanphaen.web.core.text.translated_names import translated
from saanphaen.web.core.users.current_user import SignedIn
from saanphaen.web.processes.tasks.inbox_page.lists import InboxRow
from saanphaen.web.processes.tasks.inbox_page.ordering import NORMAL_PRIORITY
from saanphaen.web.processes.tasks.inbox_page.other_positions import offered_position
from saanphaen.web.processes.tasks.inbox_page.request_notes import RequestNote
from saanphaen.workflows.plans.editions.required_files import SIGN_INVITATION_STEP, SIGNING_STEP_IDS

_ID_PLACEHOLDER: Final = "any-task"  # Replaced with the task's ID in URLs.
_SIGNING_STEPS: Final = SIGNING_STEP_IDS | {SIGN_INVITATION_STEP, "sign_minutes"}


class RowContent(NamedTuple):
    """Everything that a row displays. `due` is None for a completed task."""

    task_id: str
    url: str
    name: str
    subject_text: str
    # Whether the task is shown in the pane beside the list.
    is_open: bool
    when: str
    """When the task was completed or is due, or how late it is."""
    due: DueChip | None = None
    due_explanation_url: str = ""
    """The URL of the due date's explanation, or empty if there is no due date."""
    holder: str = ""
    # The decision that a committee has recorded in the task.
    decided: str = ""
    is_claimed: bool = False  # by the reader
    raised_priority: int | None = None
    meeting_day: str = ""
    request: RequestNote | None = None
    needs_full_page: bool = False  # A letter to be signed is too small in the pane.


def make_row_renderer(user: SignedIn, task_list: TaskList, open_id: str, now: dt.datetime) -> Callable[[InboxRow], str]:
    """Return a function that renders the rows of a list. The URLs are built once for all rows."""
    task_url_template = url_for("tasks.show", task_id=_ID_PLACEHOLDER)
    due_url_template = url_for("tasks.due_sum", task_id=_ID_PLACEHOLDER)
    language_code = language()

    def render_row(row: InboxRow) -> str:
        task = row.task
        subject = row.subject
        subject_text = " · ".join(filter(None, (subject.title, subject.unit))) if subject else task.business_key or ""
        subject_text = f"{subject_text} · {_('case %(id)s', id=row.case_number)}" if row.case_number else subject_text
        task_url = task_url_template.replace(_ID_PLACEHOLDER, task.id, 1)
        if task_list is TaskList.DONE:
            content = RowContent(
                task_id=task.id,
                url=task_url,
                name=translated(task.name),
                subject_text=subject_text,
                is_open=task.id == open_id,
                when=ago(task.ended_at, now),
                decided=row.decision_summary,
                request=row.request,
            )
            return _render_cached(language_code, content)
        due = due_chip(task.due_at, now, row.working_days, row.arrived_at)
        content = RowContent(
            task_id=task.id,
            url=task_url,
            name=translated(task.name),
            subject_text=subject_text,
            is_open=task.id == open_id,
            when=near_date(task.due_at, now) if task.due_at and due.kind != "late" else due.text,
            due=due,
            due_explanation_url=due_url_template.replace(_ID_PLACEHOLDER, task.id, 1) if task.due_at else "",
            holder=row.holder,
            needs_full_page=task_list is TaskList.TO_DO and task.element_id in _SIGNING_STEPS,
            request=row.request,
            is_claimed=task_list is not TaskList.WAITING and bool(task.assignee),
            raised_priority=task.priority if task.priority > NORMAL_PRIORITY else None,
            meeting_day=near_date(row.meeting_day, now) if row.meeting_day else "",
        )
        position = None if task_list is TaskList.WAITING else offered_position(user, task)
        if position is None:
            return _render_cached(language_code, content)
        # This row has a form with the session's token, so it must not be cached.
        markup: str = get_template_attribute("tasks/_row.html", "row")(
            content._replace(due_explanation_url=""), position
        )
        return markup

    return render_row


@lru_cache(maxsize=4_096)  # about five megabytes: the last eighty pages
def _render_cached(_language: str, row: RowContent) -> str:
    """Render a row. `_language` is only part of the cache key."""
    markup: str = get_template_attribute("tasks/_row.html", "row")(row)
    return markup
