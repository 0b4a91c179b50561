"""Runs the product on a national-scale database and collects the query plans of its SQL statements."""

from __future__ import annotations

import re
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from dataclasses import replace
from pathlib import Path
from typing import Any

from flask.testing import FlaskClient
from sqlalchemy import Connection, Engine, event, text

from saanphaen.engine import ProcessEngine
from saanphaen.web import create_app
from saanphaen.web.core.config.settings import Settings
from saanphaen.web.core.display.people_directory import OrganizationDirectory
from saanphaen.workflows import install
from tests.benchmarks.workloads.big_country import fill
from tests.benchmarks.workloads.country_people import PASSWORD
from tests.benchmarks.workloads.country_scale import RecordCounts
from tests.support.clock import ManualClock
from tests.support.organization.enrolment import skip_enrolment

ON_SQLITE = RecordCounts(plans=200, open_tasks=6_000, done_tasks=14_000, messages=10_000)
ON_POSTGRESQL = replace(ON_SQLITE, plans=400, open_tasks=12_000)  # among fewer it rightly does without an index
NOW = "2026-11-24T02:30:00+00:00"
PLANNER = "province_strategy@TH-52"
MINISTRY = "nesdc@TH"
ADMIN = "system_admin@TH"
BIG = {
    "bpm_task",
    "mine",
    "named",
    "bpm_task_candidate",
    "bpm_history",
    "bpm_process_instance",
    "bpm_job",
    "plan_step",
    "clock_clock",
    "note_notification",
}
# Allowed scans, which use a partial index over open, due or failed rows.
WALKS = re.compile(
    r"SCAN (?:(?:bpm_task|named) USING (?:COVERING )?INDEX ix_bpm_task_(?:open|named)|bpm_job USING INDEX ix_bpm_job_(?:due|open|troubled)"
    r"|clock_clock USING (?:COVERING )?INDEX ix_clock_clock_open)"
)
WHOLE = re.compile(rf"\b(?:Seq Scan on|SCAN) (?:{'|'.join(sorted(BIG))})\b")
WAITING_TIMERS = """
    INSERT INTO bpm_job (kind, state, held, created_at, due_at, retries, attempts)
    SELECT 'timer', 'waiting', {no}, t.created_at, coalesce(t.due_at, t.created_at), 3, 0
    FROM bpm_task t WHERE t.state <> 'completed' AND t.due_at > '2026-12-01'"""

# Simulate workers that are up to date: no reminder is due, and only Lampang's planners are new.
KEPT_UP = (
    f"UPDATE clock_clock SET next_rung = NULL, next_at = NULL WHERE next_at <= '{NOW}'",
    f"UPDATE org_holding SET welcomed_at = valid_from WHERE position <> '{PLANNER}'",
)


class QueryPlanInspector:
    """The product on a filled database, with methods that record and explain its queries."""

    def __init__(self, url: str, folder: Path) -> None:
        self.clock = ManualClock(NOW)
        self.engine: ProcessEngine = install.open_engine(url, clock=self.clock, migrate=True, deploy=True)
        self.database: Engine = self.engine._database.engine
        self.people = fill(self.engine, ON_POSTGRESQL if self.is_postgresql else ON_SQLITE).people
        with self.database.begin() as connection:
            connection.execute(text(WAITING_TIMERS.format(no="false" if self.is_postgresql else "0")))
            for statement in KEPT_UP:
                connection.execute(text(statement))
        if self.is_postgresql:
            self._settle()
        settings = Settings(database_url=url, data_dir=folder, secret_key="k" * 40)
        self.app = create_app(settings, engine=self.engine, people=OrganizationDirectory())

    def _settle(self) -> None:
        """Vacuum and analyse the database, and set the planner's page cost for SSDs."""
        with self.database.connect().execution_options(isolation_level="AUTOCOMMIT") as connection:
            connection.execute(text("VACUUM ANALYZE"))
            name = self.database.url.database
            connection.execute(text(f'ALTER DATABASE "{name}" SET random_page_cost = 1.1'))
        self.engine._database.connections._close_free()  # existing connections lack the new setting
        self.database.dispose()

    @property
    def is_postgresql(self) -> bool:
        return self.database.dialect.name == "postgresql"

    def person(self, position: str) -> str:
        return self.people[position][0]

    def browser(self, position: str) -> FlaskClient:
        client = self.app.test_client()
        token = client.get("/sign-in").text.split('name="csrf-token" content="')[1].split('"')[0]
        form = {"login": self.person(position), "password": PASSWORD, "csrf_token": token}
        answer = client.post("/sign-in", data=form)
        assert answer.status_code == 303
        skip_enrolment(self.app, answer.location)
        return client

    def plans_of(self, act: Callable[[], object]) -> list[str]:
        """Call `act`, and return the query plan of each statement that it sends."""
        with self.recorded() as statements:
            answer = act()
        assert getattr(answer, "status_code", 200) < 500, "a page that fails half way has not sent its statements"
        assert statements
        return self.explained(statements)

    def explained(self, statements: list[tuple[str, Any]], setting: str = "") -> list[str]:
        """Return the query plans of statements. On PostgreSQL, `setting` applies to this transaction only."""
        with self.database.connect() as connection:
            if setting and self.is_postgresql:
                connection.execute(text(f"SET LOCAL {setting}"))
            return [self.explain(connection, sql, values) for sql, values in statements]

    @contextmanager
    def recorded(self) -> Iterator[list[tuple[str, Any]]]:
        statements: list[tuple[str, Any]] = []

        def note(_c: Any, _cursor: Any, sql: str, values: Any, _context: Any, many: bool) -> None:
            if sql.lstrip().upper().startswith(("SELECT", "UPDATE", "DELETE", "WITH")):
                statements.append((sql, values[0] if many else values))

        event.listen(self.database, "before_cursor_execute", note)
        try:
            yield statements
        finally:
            event.remove(self.database, "before_cursor_execute", note)

    def explain(self, connection: Connection, sql: str, values: Any) -> str:
        word = "EXPLAIN" if self.is_postgresql else "EXPLAIN QUERY PLAN"
        lines = [row[-1].strip() for row in connection.exec_driver_sql(f"{word} {sql}", values)]
        return "\n".join([*lines, f"-- {' '.join(sql.split())[:400]}"])

    def whole_tables(self, plans: list[str]) -> list[str]:
        """Return the plans that read a growing table from end to end."""
        return [
            plan
            for plan in plans
            if any(WHOLE.search(line) and not WALKS.search(line) for line in plan.splitlines()[:-1])
        ]
