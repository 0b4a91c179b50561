"""Writes and reads the editions of Lampang's plan in a planning story."""

from __future__ import annotations

from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from threading import Barrier
from typing import Any, TypeVar

from sqlalchemy import func, select
from sqlalchemy.orm import Session

from saanphaen.engine import SYSTEM, Actor
from saanphaen.workflows.data import decisions
from saanphaen.workflows.plans.content import queries
from saanphaen.workflows.plans.content.baselines import choices
from saanphaen.workflows.plans.content.checks.blocking_rules import check_content_file
from saanphaen.workflows.plans.content.checks.cited_baselines import baseline_updates
from saanphaen.workflows.plans.editions.lifecycle import get_document, get_edition
from saanphaen.workflows.plans.models import Document, Edition
from tests.acceptance.story import Story
from tests.support.data.catalogue import record_values

LAMPANG = "TH-52"
PLANNER = Actor("planner", "province_strategy@TH-52")
T = TypeVar("T")


def doing(story: Story, unit: str = LAMPANG) -> Callable[..., Any]:
    """Return what does a command or a query on a unit's plan, each in a transaction of its own."""

    def do(verb: Callable[..., Any], *arguments: object, **more: object) -> Any:
        with story.engine.unit_of_work() as uow:
            return verb(uow, story.key(unit), *arguments, **more)

    return do


class Plan:
    def __init__(self, story):
        story.open_cycle(LAMPANG)
        story.to_draft(LAMPANG)
        story.upload(LAMPANG)
        self.story, self.do, self.year = story, doing(story), story.engine.clock.now().year

    def record(self, number, years_ago=1, **fields):
        """Record a number, and return the key of its series' latest value."""
        with self.story.engine.unit_of_work() as uow:
            series = record_values(uow.session, {str(self.year - years_ago): number}, now=uow.now, **fields)
            return choices.latest_values_in_order(uow.session, [series.id])[0].key

    def last(self, column):
        return self.do(lambda uow, _key: uow.session.scalar(select(func.max(column))))

    def undo_batch(self, batch):
        self.do(lambda uow, _key: decisions.undo_batches(uow.session, [batch], actor=SYSTEM, now=uow.now))

    def updates(self):
        return self.do(lambda uow, key: baseline_updates(uow.session, queries.working_copy(uow, key)))

    def offered(self):
        return {finding.code: value and value.citation.value for finding, value in self.updates().items()}

    def sealed_findings(self):
        return self.do(lambda uow, key: check_content_file(uow.session, queries.content_file(uow, key, 1)[1])[1])

    def submit(self):
        self.story.do("draft", {"edition": 1, "substance_changed": False}, unit=LAMPANG)

    @property
    def body(self):
        return self.do(queries.working_copy).items["k"].body


def document(story: Story, session: Session) -> Document:
    return get_document(session, story.key(LAMPANG))


def edition(story: Story, number: int) -> Edition:
    with story.engine.reading() as read:
        return get_edition(read.session, document(story, read.session), number)


def at_once(*acts: Callable[[], T]) -> list[T | Exception]:
    """Do acts at the same moment, each in a thread of its own; returns what came of each."""
    ready = Barrier(len(acts))

    def begin(act: Callable[[], T]) -> T | Exception:
        ready.wait(timeout=30)
        try:
            return act()
        except Exception as error:  # noqa: BLE001 - what one of the two is told is looked at
            return error

    with ThreadPoolExecutor(len(acts)) as pool:
        return list(pool.map(begin, acts))
