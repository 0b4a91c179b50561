"""A submission parses its content before it takes a lock, and still checks and seals what is there under the lock."""

from unittest.mock import Mock

import pytest
from sqlalchemy import select

from saanphaen.workflows.plans.content import commands
from saanphaen.workflows.plans.content.checks.blocking_rules import FindingsBlock
from saanphaen.workflows.plans.content.models import SealedProject
from saanphaen.workflows.plans.content.objects import rows
from saanphaen.workflows.plans.content.objects.kinds import Project
from saanphaen.workflows.plans.content.projects import project_index
from saanphaen.workflows.plans.process.completion import Submission
from saanphaen.workflows.plans.process.prepared_content import content_prepared
from tests.support.organization.demo_people import PLANNER
from tests.support.plans.drafting import LAMPANG
from tests.support.plans.plan_pages import send


def add_project(product, name):
    with product.engine.unit_of_work() as uow:
        commands.add(uow, LAMPANG, Project(name=name))


def submit(product, meanwhile):
    """Return the names of the sealed projects."""
    send(product.browser(PLANNER))
    add_project(product, "ฝาย")
    with content_prepared(product.engine.reading, product.task(LAMPANG, "draft"), Submission(chosen_edition=1)):
        meanwhile()
        product.act(LAMPANG, "draft", {"edition": 1})
    with product.engine.reading() as read:
        return set(read.session.scalars(select(SealedProject.name)))


def test_unchanged_content_is_neither_parsed_nor_indexed_under_the_lock(drafting, monkeypatch):
    def forbid_the_slow_work():
        monkeypatch.setattr(rows, "read_file", Mock(side_effect=AssertionError))
        monkeypatch.setattr(project_index, "_rows_of", Mock(side_effect=AssertionError))

    monkeypatch.setattr(rows, "_MAX_CACHED_BYTES", 0)  # as for a very large plan

    assert submit(drafting, forbid_the_slow_work) == {"ฝาย"}


def test_a_project_that_a_colleague_adds_meanwhile_is_indexed(drafting):
    assert submit(drafting, lambda: add_project(drafting, "ถนน")) == {"ฝาย", "ถนน"}


def test_a_fault_that_a_colleague_adds_meanwhile_blocks_the_submission(drafting):
    with pytest.raises(FindingsBlock):
        submit(drafting, lambda: add_project(drafting, ""))
