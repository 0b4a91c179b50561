"""Fixtures for an office with its own database, and for the whole application with Lampang's plan in draft."""

from __future__ import annotations

from collections.abc import Iterator
from pathlib import Path

import pytest
from flask import Flask
from flask_babel import Babel

from saanphaen.engine import Task
from tests.support.engine.bpmn import process
from tests.support.plans.drafting import open_drafting, prepare_drafting
from tests.support.product import Product
from tests.support.speedups.scenario_cache import known_ways
from tests.support.web import GOVERNOR, PLANNERS, Browser, Office

__all__ = ["known_ways"]


@pytest.fixture
def office(sqlite_url: str) -> Iterator[Office]:
    """The pages do not touch the database but through engine and models, which are tested on both kinds."""
    office = Office(sqlite_url)
    yield office
    office.close()


@pytest.fixture(scope="session")
def drafting_template(sqlite_template: Path, tmp_path_factory: pytest.TempPathFactory) -> Path:
    """A database in which Lampang drafts its plan."""
    return prepare_drafting(sqlite_template, tmp_path_factory.mktemp("drafting"))


@pytest.fixture
def drafting(drafting_template: Path, tmp_path: Path) -> Iterator[Product]:
    """A copy of it for one test."""
    product = open_drafting(drafting_template, tmp_path)
    yield product
    product.close()


@pytest.fixture
def admin(office: Office) -> Browser:
    """The administrator's browser."""
    return office.browser("admin")


@pytest.fixture
def second(office: Office) -> Browser:
    """The browser of a second administrator."""
    office.hire("wanida", "วนิดา พรหมมา", "system_admin@TH")
    return office.browser("wanida")


@pytest.fixture
def decided(office: Office) -> Task:
    """A plan whose draft is done, so that the governor has it."""
    task = office.taken("somchai", due="2026-12-01T16:30:00+07:00")
    office.engine.complete(task.id, {"title": "แผน"}, "somchai")
    (following,) = office.engine.tasks(instance_id=task.instance_id)
    return following


@pytest.fixture
def stuck(office: Office) -> tuple[str, int]:
    """A run that lacks a budget, with the number of its case."""
    plan = (
        process("budget", "ตรวจงบประมาณ")
        .start()
        .exclusive("which")
        .flow_if("= budget > 10")
        .user_task("approve", name="อนุมัติ", groups=GOVERNOR)
        .end()
        .at("which")
        .flow_if("= budget <= 10")
        .user_task("sign", name="ลงนาม", groups=PLANNERS)
        .end("signed")
    )
    office.engine.deploy(plan.file())
    run = office.engine.start("budget", {"budget": None}, "plan:TH-52").id
    (case,) = office.engine.incidents(instance_id=run)
    return run, case.id


@pytest.fixture
def english() -> Iterator[None]:
    """A request in English, for what speaks without any page."""
    app = Flask(__name__)
    Babel(app, default_locale="en")
    with app.test_request_context():
        yield
