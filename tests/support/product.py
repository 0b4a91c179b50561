"""The whole application for tests, with the shipped processes, the demo's people and a manual clock."""

from __future__ import annotations

import datetime as dt
from collections.abc import Mapping, Sequence
from contextlib import closing
from pathlib import Path
from typing import Any

from flask import Flask
from sqlalchemy import delete

from saanphaen.engine import SYSTEM, Task, UnitOfWork
from saanphaen.web import create_app
from saanphaen.web.core.config.settings import Settings
from saanphaen.web.core.display.people_directory import OrganizationDirectory
from saanphaen.web.organization.accounts.demo import create_demo_accounts
from saanphaen.workflows import install
from saanphaen.workflows.organization.models import TwoPersonRuleRow
from saanphaen.workflows.organization.safeguards.two_person_rule import save_rule
from saanphaen.workflows.plans import commands
from saanphaen.workflows.plans.documents.render_job import FormRenderer
from saanphaen.workflows.plans.editions.required_files import UNIT_DECISION_STEPS
from saanphaen.workflows.plans.rules.steps import usual_calendar
from saanphaen.workflows.plans.schedule.cycles import NewCycle
from saanphaen.workflows.plans.states import CycleKind
from saanphaen.workflows.simulation.replay.people import Performer, office_holder, seed_invented_people
from tests.support.clock import ManualClock
from tests.support.participation.comment_period import assume_meeting_day_over
from tests.support.plans.funders import complete_confirming_funders
from tests.support.speedups.database_cache import fill_once
from tests.support.speedups.scenario_cache import cached_scenario_step, register_cacheable_engine
from tests.support.web import Browser, new_browser

NESDC = "nesdc@TH"
MORNING = "2026-03-02T02:00:00+00:00"  # Monday 09:00 in Bangkok


def disable_two_person_rule(uow: UnitOfWork) -> None:
    """Let one administrator act without approval. `Product.for_two` undoes this."""
    save_rule(uow.session, [], reason="tests of single acts", actor=SYSTEM, now=uow.now)


def _prepare(database_url: str, clock: ManualClock) -> None:
    with closing(install.open_engine(database_url, clock=clock, deploy=True)) as engine:
        with engine.unit_of_work() as uow:
            seed_invented_people(uow.session, uow.now)
            disable_two_person_rule(uow)
        create_demo_accounts(engine)


class Product:
    """An installation in demo mode, with helpers that complete tasks as the holders of positions."""

    def __init__(
        self, database_url: str, data_dir: Path, *, morning: str = MORNING, prepared: bool = False, **overrides: Any
    ) -> None:
        """Open the installation. With `prepared`, the database is already filled."""
        self.clock = ManualClock(morning)
        if not prepared:
            fill_once(database_url, ("product", morning), lambda: _prepare(database_url, self.clock))
        self.engine = install.open_engine(database_url, clock=self.clock)
        self.files = data_dir / "files"
        register_cacheable_engine(self.engine, database_url, Product)
        overrides.setdefault("ckan_hosts", frozenset())  # Generated form input must never reach a real host.
        settings = Settings(database_url=database_url, data_dir=data_dir, secret_key="k" * 40, demo=True, **overrides)
        self.app: Flask = create_app(settings, engine=self.engine, people=OrganizationDirectory())

    def for_two(self) -> None:
        """Restore the default two-person approval rule."""
        with self.engine.unit_of_work() as uow:
            uow.session.execute(delete(TwoPersonRuleRow))

    def close(self) -> None:
        """Close the engine."""
        self.engine.close()

    def holder(self, office: str) -> Performer:
        """Return who acts in an office now."""
        return office_holder(self.engine, office, self.clock.now())

    def browser(self, person: str, capacity: str = "") -> Browser:
        """Open a browser in which somebody of the demo has signed in, in one of their capacities."""
        browser = new_browser(self.app)
        answer = browser.post("/demo/switch", {"person": person, "capacity": capacity})
        assert answer.status_code == 303, answer.text
        return browser

    @cached_scenario_step
    def open_cycle(self, units: Sequence[str], *, fiscal_year: int = 2571, first_year: int | None = None) -> str:
        """Open a cycle of new plans and bring it to the circular; returns its code."""
        with self.engine.unit_of_work(self.holder(NESDC).actor) as uow:
            chosen = install.units_for_cycle(uow.session, units, uow.now)
            new = NewCycle(
                fiscal_year=fiscal_year,
                kind=CycleKind.NEW_PLAN,
                plan_from=first_year or fiscal_year,
                plan_to=(first_year or fiscal_year) + 4,
                units=chosen,
            )
            cycle = commands.open_cycle(uow, new)
        today = self.clock.now().date()
        meeting = {"meeting_no": "1/2569", "meeting_date": today}
        self.act(cycle, "draft_criteria", {"basis": "มติ ก.น.บ.", "calendar": usual_calendar(today)})
        self.act(cycle, "criteria_resolution", meeting, "approve")
        self.act(cycle, "cabinet_criteria", meeting, "approve")
        self.act(cycle, "circular", {"document_number": "นร 1100/ว 1", "document_date": today})
        return cycle

    def act(
        self, key: str, element: str, variables: Mapping[str, object] | None = None, outcome: str | None = None
    ) -> Task:
        """Complete an open task as the holder of its position."""
        task = self.task(key, element)
        if element == "hold_meeting":
            assume_meeting_day_over(self.engine, key)
        if element in UNIT_DECISION_STEPS:
            FormRenderer(self.engine, site="").print_due()
        values = dict(variables or {}) | ({"outcome": outcome} if outcome else {})
        return complete_confirming_funders(
            self.engine, task.id, values, self.holder(task.candidate_groups[0]).actor, outcome=outcome
        )

    def task(self, key: str, element: str) -> Task:
        """Return an open task of a plan or a cycle."""
        tasks = self.engine.tasks(business_key=key, element_id=element)
        assert tasks, f"no {element!r} of {key}, open are {self.open(key)}"
        return tasks[0]

    def open(self, key: str) -> list[str]:
        """Return the elements of the open tasks of a plan or a cycle, sorted."""
        return sorted(task.element_id for task in self.engine.tasks(business_key=key, limit=100))

    def day(self, after: int = 0) -> dt.date:
        """Return today, or a day after it."""
        return self.clock.now().date() + dt.timedelta(days=after)
