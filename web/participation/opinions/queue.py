"""The queue of a round: what is left to read, answer and publish, and which page comes next."""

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
"""The steps by whose due date the register has to be in order."""


class Step(NamedTuple):
    """Something that is left to do, in one of `words.STAGES`."""

    words: str
    button: str
    url: str
    stage: str
    is_delegated: bool = False  # every topic that is left is assigned to another office


def task_of(read: Reading, opened: Opened) -> Task | None:
    """Return the open task of an owner, else that of the drafters in the run of the round."""
    round_ = opened.round
    if opened.owner:
        return owners_of(read, round_)[opened.owner].task
    if round_.is_final or (run := round_.consultation.process_instance_id) is None:
        return None
    wanted = TaskFilter(instance_id=str(run), candidate_groups=[drafters_of(round_.document)])
    return next(iter(read.tasks.find(wanted, limit=1)), None)


def by_when(left: str, opened: Opened, task: Task | None) -> str:
    """Return what is left with the day by which it is due, where there is one yet."""
    if task is None or task.due_at is None or not (opened.owner or task.element_id in _SETTLING):
        return left
    return str(_("%(left)s, by %(day)s", left=left, day=weekday_date(task.due_at)))


def topics_left(count: int) -> str:
    """Say how many groups wait for their answer."""
    return str(ngettext("%(count)s topic left to answer", "%(count)s topics left to answer", count, count=f"{count:,}"))


def steps_left(read: Reading, opened: Opened, counted: Tally | None) -> list[Step]:
    """Return what is left, in the order in which it is done; an owner has no tally, and only answers."""
    session, round_, steps = read.session, opened.round, []
    if not round_.is_final:
        if counted and (n := counted.held):
            left = ngettext("%(n)s held opinion to review", "%(n)s held opinions to review", n, n=f"{n:,}")
            steps.append(Step(left, _("Review held opinions"), opened.url("held"), "read"))
        if counted and (n := counted.unsorted):
            left = ngettext("%(n)s opinion left to sort", "%(n)s opinions left to sort", n, n=f"{n:,}")
            steps.append(Step(left, _("Sort into topics"), opened.url("sort"), "read"))
        for first in listing.topics(session, round_, WAITS, *opened.own_groups, limit=1):
            left = topics_left(listing.count_topics(session, round_, WAITS, *opened.own_groups))
            url = opened.url("group", group_id=first.id)
            steps.append(Step(left, _("Answer the next topic"), url, "answer", first.owner != opened.owner))
        if counted and counted.taken and (lacking := without_effect(session, round_)):
            n = len(lacking)
            left = ngettext("%(num)d accepted topic shows no effect", "%(num)d accepted topics show no effect", n)
            steps.append(Step(left, _("Record the effects"), opened.url("effect", group_id=lacking[0]), "answer"))
    if counted and round_.consultation.window_opens_at and (n := counted.unreleased):
        left = ngettext("%(n)s text is not published yet", "%(n)s texts are not published yet", n, n=f"{n:,}")
        steps.append(Step(left, _("Publish texts"), opened.url("release"), "publish"))
    return steps


def open_next(read: Reading, opened: Opened, *, undo: str = "") -> Response:
    """Redirect to the user's first remaining step, or else to the overview; that page offers to `undo` a sorting."""
    steps = steps_left(read, opened, None if opened.owner else tally(read.session, opened.round))
    url = next((one.url for one in steps if not one.is_delegated), opened.url("desk"))
    return redirect(f"{url}?{urlencode({'undo': undo})}" if undo else url, 303)
