"""Every shipped task is either refused with a reason, or taken back without a trace outside the history.

Each task is completed and reopened in a transaction that is rolled back. Run with `-s` to see the results.
"""

from __future__ import annotations

import re
from collections import Counter
from contextlib import ExitStack, suppress
from io import BytesIO

import pytest
from sqlalchemy import event

from saanphaen.engine import SYSTEM, NotAuthorized, TaskFilter, TaskFollowed, TaskState
from saanphaen.web.processes.tasks.withdrawal_offer import REASONS
from saanphaen.workflows.budget.monitoring.reports.form_input import CHANGED
from saanphaen.workflows.budget.monitoring.reports.queries import projects_for_request
from saanphaen.workflows.budget.monitoring.reports.tasks import REPORT
from saanphaen.workflows.budget.monitoring.visits.tasks import CHECK_REQUEST, requested_checks
from saanphaen.workflows.core.errors import DomainError
from saanphaen.workflows.organization.approvals import requests
from saanphaen.workflows.organization.approvals.commands import Attachment
from saanphaen.workflows.organization.bodies import DecisionBody, DecisionOutcome
from saanphaen.workflows.plans.paper_records.external_decisions import RecordDecisions, ReportedDecision
from saanphaen.workflows.plans.paper_records.recording import Letter
from saanphaen.workflows.plans.process.withdrawing_answers import withdraw_answer
from saanphaen.workflows.simulation.replay.player import sample_pdf
from tests.support.pages.task_targets.demo_run import copy_of_demo, demo_run
from tests.support.pages.task_targets.scripts import OPINION, REMARK, every_task, name_of, shipped_tasks

pytestmark = pytest.mark.timeout(900)

RESTORED = "restored"
LEAST_RESTORED = 46
# The features' own commands complete these tasks, and keep no snapshot or have built on it since.
COMPLETED_ELSEWHERE = ("call_meeting", "revise_partnership", "record_agreement", "follow_commitment")
WRITTEN_TABLE = re.compile(r'(?:INSERT INTO|^UPDATE|DELETE FROM) "?(\w+)')
HISTORY_TABLES = {
    "bpm_history",
    "bpm_message",
    "note_notification",
    "note_delivery",
    "partnership_event",
    "clock_event",
    "arrival_event",
    "budget_event",
    "entry_note",
}
# In these tables, the rows of the withdrawn work stay as history.
CURRENT_ROWS = {
    "bpm_task": "state <> 'cancelled'",
    "plan_step": "state <> 'cancelled'",
    "clock_clock": "state <> 'cancelled'",
    "bpm_job": "state = 'waiting'",
    "bpm_element_instance": "state = 'active'",
}
COUNTERS = {
    "bpm_process_instance": {"lock_version", "history_count", "history_head", "anchored"},
    "partnership": {"revision"},
    "case_note": {"awaits_answer"},  # Reopening closes the questions and requests of the earlier attempt.
    "clock_clock": {"next_at", "next_rung"},  # The escalation job looks at a reopened task again.
}
TOTALS = {"budget_reservation": "SELECT reference, activity_id, sum(amount) FROM budget_reservation GROUP BY 1, 2"}


class _RollBack(Exception):
    """Ends a trial."""


def current_rows(connection, tables):
    return {
        (table, *(cell for cell in row.items() if cell[0] not in COUNTERS.get(table, ())))
        for table in tables - HISTORY_TABLES
        for row in connection.exec_driver_sql(
            TOTALS.get(table) or f"SELECT * FROM {table} WHERE {CURRENT_ROWS.get(table, 'true')}"
        ).mappings()
    }


def usual_answers(run, task):
    with run.engine.reading() as read:
        if request := CHECK_REQUEST.record_of_task(read.session, task):
            checks = requested_checks(read.session, request, run.day())
            return {"checks": {check.key: {"verdict": "in_use"} for check in checks}}
        if request := REPORT.record_of_task(read.session, task):
            report = {"answer": CHANGED, "milestone": "half", "expected_end": run.day(20).isoformat()}
            rows = projects_for_request(read.session, request, run.day())
            return {"progress": {str(row.project.id): report for row in rows if row.waiting}}
    return dict.fromkeys(("comment", "summary", "result", "reason"), REMARK) | {
        "opinions": [OPINION],
        "gives_back": True,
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
            with suppress(DomainError):  # The script has better answers, or the test reports the task as missing.
                self.attempt(task, usual_answers(self.run, task), self.run.actor(task.candidate_groups[0]))

    def attempt_completed(self, element):
        with self.run.engine.unit_of_work(SYSTEM) as uow:
            (task,) = uow.tasks.find(TaskFilter(element_id=element, state=TaskState.COMPLETED), limit=1)
            with pytest.raises(TaskFollowed):
                withdraw_answer(uow, task.id, REMARK)
        self.results[name_of(task), ""] = "elsewhere"

    def attempt_letter(self):
        run = self.run
        (task,) = run.engine.tasks(element_id="record_letter")
        planner = run.actor(task.candidate_groups[0])
        scan = run.app.extensions["saanphaen"].files.put(BytesIO(sample_pdf("letter")))
        letter = Letter("นร 1112/1", run.day(), Attachment("scan.pdf", scan))
        decision = ReportedDecision(DecisionBody.CABINET, DecisionOutcome.APPROVE, run.day())
        with run.engine.unit_of_work(planner) as uow:
            request_id = requests.submit(uow, RecordDecisions(task.id, letter, (decision,))).id
        with run.engine.unit_of_work(run.actor("governor@TH-51")) as uow:
            requests.confirm(uow, request_id)
        with pytest.raises(NotAuthorized), run.engine.unit_of_work(planner) as uow:
            withdraw_answer(uow, task.id, REMARK)
        self.results[name_of(task), ""] = "paper"

    def attempt(self, task, variables, actor, **options):
        key = name_of(task), variables.get("outcome", "")
        if key in self.results:
            return
        tables = set()

        def note_table(_connection, _cursor, statement, *_rest):
            tables.update(WRITTEN_TABLE.findall(statement))

        with suppress(_RollBack), self.run.engine.unit_of_work(actor) as uow, ExitStack() as listening:
            connection = uow.session.connection()
            event.listen(connection, "before_cursor_execute", note_table)
            listening.callback(event.remove, connection, "before_cursor_execute", note_table)  # The engine reuses it.
            with uow.reopenings.keeping(task.id):
                uow.tasks.complete(task.id, variables, **options)
            try:
                open_task = withdraw_answer(uow, task.id, "ส่งเร็วไป")
            except TaskFollowed as refusal:
                self.results[key] = refusal.facts["kind"]
            else:
                uow.session.flush()
                self.results[key] = RESTORED if open_task.id == task.id else "asked_again"
                after = current_rows(connection, tables)
            raise _RollBack
        if self.results[key] == RESTORED:
            with self.run.engine.reading() as read:
                if difference := after ^ current_rows(read.session.connection(), tables):
                    self.traces[key] = difference


def test_every_shipped_task_is_restored_or_refused_with_a_reason(tmp_path_factory, monkeypatch):
    with demo_run(copy_of_demo(tmp_path_factory)) as run:
        trials = Trials(run)
        run.visit = trials.visit
        monkeypatch.setattr(run.engine, "complete", trials.complete)
        every_task(run)
        trials.attempt_letter()
        for element in COMPLETED_ELSEWHERE:
            trials.attempt_completed(element)

    results = {name: result for (name, _outcome), result in trials.results.items()}
    results |= {name: result for (name, _outcome), result in trials.results.items() if result == RESTORED}
    counts = Counter(results.values())
    print(*sorted(trials.results.items()), counts, sep="\n")
    assert trials.traces == {}
    assert results.keys() == shipped_tasks()
    assert set(trials.results.values()) <= {RESTORED, "asked_again", "elsewhere", "paper", *REASONS}
    assert results["action-plan-rank"] == RESTORED
    assert counts[RESTORED] >= LEAST_RESTORED
