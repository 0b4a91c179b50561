"""Lists what is left to read, answer and publish in a round, and decides which page comes next.

Drafters moderate the held opinions, sort opinions into topics, answer each topic, and record the effect of each
accepted topic on the plan. `round_page.owner` is set if the user belongs to an office that only answers the topics
assigned to it.
"""

from __future__ import annotations

from typing import Final, NamedTuple
from urllib.parse import urlencode

from flask import redirect
from flask_babel import gettext as _
from flask_babel import ngettext
from werkzeug.wrappers import Response

from saanphaen.engine import Task, TaskFilter
from saanphaen.web.core.composition import Reading
from saanphaen.web.core.text.formatting import weekday_date
from saanphaen.web.participation.opinions.current_round import RoundPage
from saanphaen.workflows.participation.opinions import listing
from saanphaen.workflows.participation.opinions.answers.agency_tasks import assigned_offices
from saanphaen.workflows.participation.opinions.answers.effects import groups_without_effect
from saanphaen.workflows.participation.opinions.answers.office_phones import topics_awaiting_phone_check
from saanphaen.workflows.participation.opinions.listing import AWAITS_ANSWER
from saanphaen.workflows.participation.opinions.process.unanswered_check import OpinionCounts, tally_opinions
from saanphaen.workflows.plans.editions.lifecycle import planner_group_of

_STEPS_WITH_DEADLINE: Final = frozenset({"answer", "amend_draft", "publish_answers"})
"""The steps whose due date is the deadline for the work in the register."""


class RemainingStep(NamedTuple):
    """A piece of work that is left to do. `description` describes it, and `stage` is a key of `labels.STAGES`."""

    description: str
    button: str
    url: str
    stage: str
    is_delegated: bool = False  # every topic that is left is assigned to another office
    has_own_due_dates: bool = False  # the task's due date does not apply


def open_task_of_round(read: Reading, round_page: RoundPage) -> Task | None:
    """Return the assigned office's open task, or else the drafters' open task in the round's instance."""
    round_ = round_page.round
    if round_page.owner:
        return assigned_offices(read, round_)[round_page.owner].task
    if round_.is_final or (instance_id := round_.consultation.process_instance_id) is None:
        return None
    task_filter = TaskFilter(instance_id=str(instance_id), candidate_groups=[planner_group_of(round_.document)])
    return next(iter(read.tasks.find(task_filter, limit=1)), None)


def with_due_date(summary: str, round_page: RoundPage, task: Task | None) -> str:
    """Append the due date, if there is one, to a summary of the remaining work."""
    if task is None or task.due_at is None or not (round_page.owner or task.element_id in _STEPS_WITH_DEADLINE):
        return summary
    return str(_("%(left)s, by %(day)s", left=summary, day=weekday_date(task.due_at)))


def topics_left(count: int) -> str:
    """Return the message that says how many topics are left to answer."""
    return str(ngettext("%(count)s topic left to answer", "%(count)s topics left to answer", count, count=f"{count:,}"))


def steps_left(read: Reading, round_page: RoundPage, counts: OpinionCounts | None) -> list[RemainingStep]:
    """Return the remaining steps in order. An assigned office has no `counts`, and only answers topics."""
    session = read.session
    round_ = round_page.round
    steps = []
    if not round_.is_final:
        if counts and (count := counts.held):
            summary = ngettext("%(n)s held opinion to review", "%(n)s held opinions to review", count, n=f"{count:,}")
            steps.append(
                RemainingStep(
                    summary, _("Review held opinions"), round_page.url("held"), "read", has_own_due_dates=True
                )
            )
        if counts and (count := counts.unsorted):
            summary = ngettext("%(n)s opinion left to sort", "%(n)s opinions left to sort", count, n=f"{count:,}")
            steps.append(RemainingStep(summary, _("Sort into topics"), round_page.url("sort"), "read"))
        for first_topic in listing.list_topics(
            session, round_, AWAITS_ANSWER, *round_page.readable_group_conditions, limit=1
        ):
            summary = topics_left(
                listing.count_topics(session, round_, AWAITS_ANSWER, *round_page.readable_group_conditions)
            )
            url = round_page.url("group", group_id=first_topic.id)
            steps.append(
                RemainingStep(summary, _("Answer the next topic"), url, "answer", first_topic.owner != round_page.owner)
            )
        # `taken` counts the accepted opinions.
        if counts and counts.taken and (group_ids := groups_without_effect(session, round_)):
            count = len(group_ids)
            summary = ngettext(
                "%(num)d accepted topic shows no effect", "%(num)d accepted topics show no effect", count
            )
            steps.append(
                RemainingStep(
                    summary, _("Record the effects"), round_page.url("effect", group_id=group_ids[0]), "answer"
                )
            )
    if counts and round_.consultation.window_opens_at and (count := counts.unreleased):
        summary = ngettext(
            "%(n)s text is not published yet", "%(n)s texts are not published yet", count, n=f"{count:,}"
        )
        steps.append(RemainingStep(summary, _("Publish texts"), round_page.url("release"), "publish"))
    if counts and not round_.is_final and (group_ids := topics_awaiting_phone_check(session, round_)):
        summary = ngettext(
            "%(num)d answer from an office has a masked phone number",
            "%(num)d answers from offices have masked phone numbers",
            len(group_ids),
        )
        url = round_page.url("group", group_id=group_ids[0])
        steps.append(RemainingStep(summary, _("Confirm the office's numbers"), url, "publish"))
    return steps


def redirect_to_next_step(read: Reading, round_page: RoundPage, *, undo: str = "") -> Response:
    """Redirect to the user's first remaining step, or else to the overview.

    With `undo`, that page offers to undo the sorting that was just done.
    """
    steps = steps_left(read, round_page, None if round_page.owner else tally_opinions(read.session, round_page.round))
    url = next((step.url for step in steps if not step.is_delegated), round_page.url("desk"))
    return redirect(f"{url}?{urlencode({'undo': undo})}" if undo else url, 303)
