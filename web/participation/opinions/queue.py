"""Lists what is left to read, answer and publish in a round, and decides which page comes next."""

from __future__ import annotations

from typing import Final, NamedTuple
from urllib.parse import urlencode

from flask import redirect
from flask_babel import gettext as _
from flask_babel import ngettext
from werkzeug.wrappers import Response

from engine import Task, TaskFilter
from web.core.composition import Reading
from web.core.text.formatting import weekday_date
from web.participation.opinions.current_round import Opened
from workflows.participation.opinions import listing
from workflows.participation.opinions.answers.agency_tasks import owners_of
from workflows.participation.opinions.answers.effects import without_effect
from workflows.participation.opinions.listing import WAITS
from workflows.participation.opinions.process.unanswered_check import Tally, tally
from workflows.plans.editions.lifecycle import drafters_of

_SETTLING: Final = frozenset({"answer", "amend_draft", "publish_answers"})
"""The steps whose due date is the deadline for the work in the register."""


class Step(NamedTuple):
    """A piece of work that is left to do. `words` describes it, and `stage` is a key of `labels.STAGES`."""

    words: str
    button: str
    url: str
    stage: str
    is_delegated: bool = False  # every topic that is left is assigned to another office


def task_of(read: Reading, opened: Opened) -> Task | None:
    """Return the assigned office's open task, or else the drafters' open task in the round's instance."""
    round_ = opened.round
    if opened.owner:
        return owners_of(read, round_)[opened.owner].task
    if round_.is_final or (instance_id := round_.consultation.process_instance_id) is None:
        return None
    task_filter = TaskFilter(instance_id=str(instance_id), candidate_groups=[drafters_of(round_.document)])
    return next(iter(read.tasks.find(task_filter, limit=1)), None)


def by_when(summary: str, opened: Opened, task: Task | None) -> str:
    """Append the due date, if there is one, to a summary of the remaining work."""
    if task is None or task.due_at is None or not (opened.owner or task.element_id in _SETTLING):
        return summary
    return str(_("%(left)s, by %(day)s", left=summary, day=weekday_date(task.due_at)))


def topics_left(count: int) -> str:
    """Return the message that says how many topics are left to answer."""
    return str(ngettext("%(count)s topic left to answer", "%(count)s topics left to answer", count, count=f"{count:,}"))


def steps_left(read: Reading, opened: Opened, counted: Tally | None) -> list[Step]:
    """Return the remaining steps in order. An assigned office has no `counts`, and only answers topics."""
    session = read.session
    round_ = opened.round
    steps = []
    if not round_.is_final:
        if counted and (count := counted.held):
            summary = ngettext("%(n)s held opinion to review", "%(n)s held opinions to review", count, n=f"{count:,}")
            steps.append(Step(summary, _("Review held opinions"), opened.url("held"), "read"))
        if counted and (count := counted.unsorted):
            summary = ngettext("%(n)s opinion left to sort", "%(n)s opinions left to sort", count, n=f"{count:,}")
            steps.append(Step(summary, _("Sort into topics"), opened.url("sort"), "read"))
        for first_topic in listing.topics(session, round_, WAITS, *opened.own_groups, limit=1):
            summary = topics_left(listing.count_topics(session, round_, WAITS, *opened.own_groups))
            url = opened.url("group", group_id=first_topic.id)
            steps.append(Step(summary, _("Answer the next topic"), url, "answer", first_topic.owner != opened.owner))
        if counted and counted.taken and (group_ids := without_effect(session, round_)):
            count = len(group_ids)
            summary = ngettext(
                "%(num)d accepted topic shows no effect", "%(num)d accepted topics show no effect", count
            )
            steps.append(Step(summary, _("Record the effects"), opened.url("effect", group_id=group_ids[0]), "answer"))
    if counted and round_.consultation.window_opens_at and (count := counted.unreleased):
        summary = ngettext(
            "%(n)s text is not published yet", "%(n)s texts are not published yet", count, n=f"{count:,}"
        )
        steps.append(Step(summary, _("Publish texts"), opened.url("release"), "publish"))
    return steps


def open_next(read: Reading, opened: Opened, *, undo: str = "") -> Response:
    """Redirect to the user's first remaining step, or else to the overview.

    With `undo`, that page offers to undo the sorting that was just done.
    """
    steps = steps_left(read, opened, None if opened.owner else tally(read.session, opened.round))
    url = next((step.url for step in steps if not step.is_delegated), opened.url("desk"))
    return redirect(f"{url}?{urlencode({'undo': undo})}" if undo else url, 303)
