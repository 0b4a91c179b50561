"""Completing a task uses few SQL statements and round trips, and the statements are prepared."""

from __future__ import annotations

from contextlib import closing

from psycopg import Cursor
from sqlalchemy import Connection

from saanphaen.engine import Prepared
from saanphaen.engine.store.pipeline import Pipeline
from tests.benchmarks.application import http
from tests.benchmarks.application.clients import complete
from tests.benchmarks.plan_tasks import drafted_plan
from tests.benchmarks.served import InProcessBrowser, in_this_process
from tests.benchmarks.stores import sqlite_store
from tests.benchmarks.workloads import installation
from tests.support.pages.form_users import FormUsers
from tests.support.product import Product

PLACE = "TH-52"
MOST_STATEMENTS = (
    36  # of a whole request, some asked ahead and counted twice; whoever needs more runs `make bench` first
)


def calls_of(monkeypatch, kind, method):
    """Return the list that gets the first argument of each call; a listener would change the way that statements go."""
    calls, real = [], getattr(kind, method)

    def counted(self, first, *rest, **named):
        calls.append(first)
        return real(self, first, *rest, **named)

    monkeypatch.setattr(kind, method, counted)
    return calls


def test_finishing_a_task_on_its_page_takes_few_statements_and_all_are_prepared(monkeypatch) -> None:
    statements, unprepared = (
        calls_of(monkeypatch, Prepared, "_get_compiled"),
        calls_of(monkeypatch, Connection, "execute"),
    )
    with sqlite_store() as store, installation.installed(url := store.database(), "bench-approval") as engine:
        http.prepare(engine, [PLACE], 2)
        with in_this_process(url) as client:
            for person in (installation.planner(PLACE), installation.governor(PLACE)):
                browser = InProcessBrowser(0, client=client)
                browser.sign_in(person.id.lower(), http._PASSWORD)
                first, second = http._open_tasks(engine, person.capacity, 2)
                complete(browser, first)  # fills what is kept
                statements.clear()
                unprepared.clear()

                complete(browser, second)

                assert [str(statement) for statement in unprepared] == []
                assert 20 < len(statements) <= MOST_STATEMENTS


def test_completing_a_task_takes_few_round_trips_to_postgresql(monkeypatch, postgres_url) -> None:
    batches = calls_of(monkeypatch, Pipeline, "execute_batch")
    with installation.installed(postgres_url, "bench-approval") as engine:
        http.prepare(engine, [PLACE], 2)
        with in_this_process(postgres_url) as client:
            for person, expected in ((installation.planner(PLACE), 7), (installation.governor(PLACE), 6)):
                browser = InProcessBrowser(0, client=client)
                browser.sign_in(person.id.lower(), http._PASSWORD)
                for task in http._open_tasks(engine, person.capacity, 2):  # the first one fills the caches
                    batches.clear()
                    complete(browser, task)

                assert len(batches) == expected  # without the rollbacks that end the two read-only transactions


def test_few_queries_of_a_task_page_are_unprepared_on_postgresql(monkeypatch, postgres_url, tmp_path) -> None:
    with closing(Product(postgres_url, tmp_path)) as product:
        key, clerks = drafted_plan(product, 2571, projects=3), FormUsers(product, with_details=False)
        clerks.take(key, "draft")  # signs in
        unprepared = calls_of(monkeypatch, Cursor, "execute")

        clerks.take(key, "draft")

        assert len([sql for sql in unprepared if sql != ";"]) <= 6  # The pool tests a connection with ";".
