"""Every shipped task is either refused with a reason, or taken back without a trace outside the history.

Each task is completed and reopened in a transaction that is rolled back. Run with `-s` to see the results.
"""

from __future__ import annotations

import re
from collections import Counter
from contextlib import suppress

import pytest
from sqlalchemy import event

from engine import TaskFollowed
from tests.support.pages.task_targets.demo_run import demo_run, load_demo
from tests.support.pages.task_targets.scripts import OPINION, REMARK, every_task, name_of, shipped_tasks
from web.processes.tasks.completion.reopen_refusals import REASONS
from workflows.core.errors import DomainError
from workflows.plans.process.take_back import take_back_task

pytestmark = pytest.mark.timeout(600)

RESTORED = "restored"
LEAST_RESTORED = 1
WRITTEN_TABLE = re.compile(r'(?:INSERT INTO|^UPDATE|DELETE FROM) "?(\w+)')
HISTORY_TABLES = {"bpm_history", "bpm_message", "note_notification", "note_delivery", "partnership_event"}
# In these tables, the rows of the withdrawn work stay as history.
CURRENT_ROWS = {
    "bpm_task": "state <> 'cancelled'",
    "plan_step": "state <> 'cancelled'",
    "bpm_job": "state = 'waiting'",
    "bpm_element_instance": "state = 'active'",
}
COUNTERS = {"bpm_process_instance": {"lock_version", "history_count", "history_head", "anchored"}}


class _RollBack(Exception):
    """Ends a trial."""


def current_rows(connection, tables):
    return {
        (table, *(cell for cell in row.items() if cell[0] not in COUNTERS.get(table, ())))
        for table in tables - HISTORY_TABLES
        for row in connection.exec_driver_sql(
            f"SELECT * FROM {table} WHERE {CURRENT_ROWS.get(table, 'true')}"
        ).mappings()
    }


class Trials:
    """Tries each task once for each outcome, before the script completes it."""

    def __init__(self, run):
        self.run = run
        self.results = {}
        self.traces = {}
        self._complete = run.engine.complete

    def complete(self, task_id, variables, actor, **options):
        self.attempt(self.run.engine.task(task_id), variables, actor, **options)
        return self._complete(task_id, variables, actor, **options)

    def visit(self, task, scene):
        """Try a task that the script only shows, with answers that most forms accept."""
        if scene is None:
            answers = {
                "comment": REMARK,
                "summary": REMARK,
                "result": REMARK,
                "opinions": [OPINION],
                "gives_back": True,
            }
            try:
                self.attempt(task, answers, self.run.actor(task.candidate_groups[0]))
            except DomainError as error:
                print("INVALID", name_of(task), repr(error)[:100])

    def attempt(self, task, variables, actor, **options):
        key = name_of(task), variables.get("outcome", "")
        if key in self.results:
            return
        tables = set()

        def note_table(_connection, _cursor, statement, *_rest):
            tables.update(WRITTEN_TABLE.findall(statement))

        with suppress(_RollBack), self.run.engine.unit_of_work(actor) as uow:
            connection = uow.session.connection()
            event.listen(connection, "before_cursor_execute", note_table)
            with uow.reopenings.keeping(task.id):
                uow.tasks.complete(task.id, variables, **options)
            try:
                take_back_task(uow, task.id, "ส่งเร็วไป")
            except TaskFollowed as refusal:
                self.results[key] = refusal.facts["kind"]
            else:
                uow.session.flush()
                self.results[key] = RESTORED
                after = current_rows(connection, tables)
            raise _RollBack
        if self.results[key] == RESTORED:
            with self.run.engine.reading() as read:
                if difference := after ^ current_rows(read.session.connection(), tables):
                    self.traces[key] = difference


def test_every_shipped_task_is_restored_or_refused_with_a_reason(tmp_path, monkeypatch):
    load_demo(tmp_path)
    with demo_run(tmp_path) as run:
        trials = Trials(run)
        run.visit = trials.visit
        monkeypatch.setattr(run.engine, "complete", trials.complete)
        every_task(run)

    results = {name: result for (name, _outcome), result in trials.results.items()}
    results |= {name: result for (name, _outcome), result in trials.results.items() if result == RESTORED}
    counts = Counter(results.values())
    print(*sorted(trials.results.items()), counts, sep="\n")
    assert trials.traces == {}
    assert results.keys() == shipped_tasks()
    assert set(trials.results.values()) <= {RESTORED, *REASONS}
    assert results["action-plan-rank"] == RESTORED
    assert counts[RESTORED] >= LEAST_RESTORED
