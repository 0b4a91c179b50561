"""The stops of the tour on the demo's start page. The manual lists them all, and the README the first three."""

from __future__ import annotations

from collections.abc import Iterator
from typing import NamedTuple

from flask import url_for
from flask_babel import gettext as _
from sqlalchemy import select

from saanphaen.web.core.composition import Reading, reading
from saanphaen.web.core.display.whole_process import ProcessMap, process_map
from saanphaen.web.simulation.demo.people import (
    ADMINISTRATOR,
    CLUSTER_PLANNER,
    GOVERNOR,
    LATE_OFFICER,
    MINISTRY,
    PLANNER,
    REQUEST_APPROVER,
)
from saanphaen.workflows.deadlines.conversation.models import CaseNote, NoteKind
from saanphaen.workflows.plans.models import Document
from saanphaen.workflows.simulation.demo import action_plan
from saanphaen.workflows.simulation.demo.build import CYCLE
from saanphaen.workflows.simulation.demo.data_catalogue import TOUR_INDICATOR, UNIT


class Stop(NamedTuple):
    """A stop signs the visitor in as `person` and opens `url`."""

    title: str
    summary: str
    person: str
    url: str


def tour() -> list[Stop]:
    """Return the stops in the reader's language. The start page gives the first three a card each."""
    with reading() as read:
        return [*_planning_stops(read), *_budget_stops(read), *_oversight_stops()]


def statutory_process() -> ProcessMap:
    """Return the provincial plan's process in the version that is in force."""
    with reading() as read:
        return process_map(read, read.deployments.process(read.deployments.latest("provincial-plan").id))


def waiting_conversation_url(read: Reading) -> str:
    """Return the URL of the conversation in which the tour's officer still waits for more time, if there is one."""
    waiting = select(CaseNote.task_id).filter_by(author=LATE_OFFICER, kind=NoteKind.REQUEST, awaits_answer=True)
    task_id = read.session.scalar(waiting.limit(1))
    return url_for("conversation.show", task_id=task_id) if task_id else ""


def _planning_stops(read: Reading) -> Iterator[Stop]:
    yield Stop(
        _("Work an inbox"),
        _("Submit a meeting invitation as the planner, then sign it as the governor."),
        PLANNER,
        url_for("tasks.inbox"),
    )
    yield Stop(
        _("Change a diagram"),
        _("Edit a process as one administrator, then approve it as the other."),
        ADMINISTRATOR,
        url_for("processes.version", definition_id=read.deployments.latest("consultation").id),
    )
    yield Stop(
        _("Watch a deadline escalate"),
        _("An officer asks for help and for time. Advance the clock, then settle it as the governor."),
        LATE_OFFICER,
        url_for("demo.mailbox"),
    )
    yield Stop(
        _("Read a draft plan"),
        _("See where Lampang's five-year plan stands and what it proposes."),
        PLANNER,
        url_for("plans.plan", cycle=CYCLE, unit=UNIT),
    )
    yield Stop(
        _("Consolidate a cluster's projects"),
        _("Accept, merge and return the provinces' offers, then look into a disagreement."),
        CLUSTER_PLANNER,
        url_for("tasks.inbox"),
    )
    yield Stop(
        _("Follow the process"),
        _("See every stage from the draft to the announcement, and which plans are late."),
        ADMINISTRATOR,
        url_for("processes.version", definition_id=read.deployments.latest("provincial-plan").id),
    )
    yield Stop(
        _("Trace a number to its source"),
        _("Click a baseline in the plan, then update it to the revised value."),
        PLANNER,
        url_for("writing.part", cycle=CYCLE, unit=UNIT, uid=TOUR_INDICATOR),
    )


def _oversight_stops() -> Iterator[Stop]:
    yield Stop(
        _("Read the national board"),
        _("See which stage each plan has reached, and who is late."),
        MINISTRY,
        url_for("cycles.cycle", code=CYCLE),
    )
    yield Stop(
        _("Decide on a request"),
        _("As a governor, agree to the purchase of two laptops, or return it."),
        REQUEST_APPROVER,
        url_for("tasks.inbox"),
    )


def _budget_stops(read: Reading) -> Iterator[Stop]:
    document_id = read.session.scalar(select(Document.id).filter_by(plan_key=action_plan.ACTION_PLAN_KEY))
    if document_id is None:  # Demo data from an earlier release has neither an action plan nor a budget year.
        return
    yield Stop(
        _("Rank a year's projects"),
        _("Move a project up the list and see what still fits the envelope."),
        PLANNER,
        url_for("ranking.show", document_id=document_id),
    )
    yield Stop(
        _("Monitor the budget"),
        _("See spending, a late project and early warnings as the governor."),
        GOVERNOR,
        url_for("monitoring.index"),
    )
    yield Stop(
        _("See the whole country's spending"),
        _("Compare the invented figures of all provinces and clusters."),
        MINISTRY,
        url_for("monitoring.index"),
    )
