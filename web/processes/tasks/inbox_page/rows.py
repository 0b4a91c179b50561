"""Rows of the inbox as markup: the same row stands on many pages and in the lists of many, and is written once."""

from __future__ import annotations

import datetime as dt
from collections.abc import Callable
from functools import lru_cache
from typing import Final, NamedTuple

from flask import get_template_attribute, url_for
from flask_babel import gettext as _

from engine import TaskList
from web.core.text.formatting import DueChip, ago, due_chip, waited
from web.core.text.template_texts import language
from web.core.text.translated_names import translated
from web.core.users.current_user import SignedIn
from web.processes.tasks.inbox_page.lists import Row
from web.processes.tasks.inbox_page.other_positions import offered_position

_ANY: Final = "any-task"  # stands for an id in an address


class ShownRow(NamedTuple):
    """All that a row says; `due` is None where the task is done."""

    task_id: str
    address: str
    name: str
    about: str
    is_open: bool
    when: str
    """When it was done, or for how long it has waited."""
    due: DueChip | None = None
    why: str = ""
    """Answers how the due date came about; empty where there is none."""
    holder: str = ""
    decided: str = ""
    is_claimed: bool = False  # by the reader


def row_writer(user: SignedIn, which: TaskList, open_id: str, now: dt.datetime) -> Callable[[Row], str]:
    """Return what writes the rows of a list for a page; the router is asked once for all."""
    page, why = url_for("tasks.show", task_id=_ANY), url_for("tasks.due_sum", task_id=_ANY)
    spoken = language()

    def write(row: Row) -> str:
        task, subject = row.task, row.subject
        about = " · ".join(filter(None, (subject.title, subject.unit))) if subject else task.business_key or ""
        about = f"{about} · {_('case %(id)s', id=row.matter)}" if row.matter else about
        address = page.replace(_ANY, task.id, 1)
        if which is TaskList.DONE:
            shown = ShownRow(
                task.id,
                address,
                translated(task.name),
                about,
                task.id == open_id,
                ago(task.ended_at, now),
                decided=row.decided,
            )
            return _written(spoken, shown)
        shown = ShownRow(
            task.id,
            address,
            translated(task.name),
            about,
            task.id == open_id,
            waited(row.came, now),
            due_chip(task.due_at, now, row.working_days, row.came),
            why.replace(_ANY, task.id, 1) if task.due_at else "",
            row.holder,
            is_claimed=which is not TaskList.WAITING and bool(task.assignee),
        )
        position = None if which is TaskList.WAITING else offered_position(user, task)
        if position is None:
            return _written(spoken, shown)
        # This row has a form with the session's token, so it must not be cached.
        markup: str = get_template_attribute("tasks/_row.html", "row")(shown._replace(why=""), position)
        return markup

    return write


@lru_cache(maxsize=4_096)  # about five megabytes: the last eighty pages
def _written(_language: str, row: ShownRow) -> str:
    markup: str = get_template_attribute("tasks/_row.html", "row")(row)
    return markup
