"""Counts the consistency violations in the database after a soak test.

`examine` compares the completions that clients saw acknowledged with the rows, stored state and audit log. It uses
plain SQL and the interpreter's stored state, never the code that wrote them.
"""

from __future__ import annotations

import datetime as dt
import json
from collections import Counter
from collections.abc import Iterable
from dataclasses import asdict, dataclass, field

from sqlalchemy import Connection, bindparam, text

from saanphaen.engine import ProcessEngine, SystemClock, UtcDateTime
from tests.support.engine.soundness import CHECKS

_MAX_DETAILS = 5


@dataclass(slots=True)
class Verdict:
    """The number of violations of each kind."""

    acknowledged_but_lost: int = 0
    acknowledged_twice: int = 0
    two_audit_rows: int = 0
    done_without_audit: int = 0
    audit_without_done: int = 0
    state_against_rows: int = 0
    stuck: int = 0
    broken_chains: int = 0
    unexpected_incidents: int = 0
    details: list[str] = field(default_factory=list)

    @property
    def counters(self) -> dict[str, int]:
        """The counters by name."""
        return {name: count for name, count in asdict(self).items() if name != "details"}

    @property
    def violations(self) -> int:
        """The total number of violations."""
        return sum(self.counters.values())

    def faults(self) -> list[str]:
        """Describe the violations."""
        messages = [f"{name.replace('_', ' ')}: {count}" for name, count in self.counters.items() if count]
        return [*messages, *self.details[:_MAX_DETAILS]] if messages else []


def examine(engine: ProcessEngine, acknowledged: Iterable[str], *, incidents_expected: bool = False) -> Verdict:
    """Run the remaining jobs, then count the violations.

    Args:
        engine: An engine on the database, with a process of its own; nobody else may work on it now.
        acknowledged: The ids of completed tasks, one for each submission that was answered as done.
        incidents_expected: Whether the plan itself makes processes fail.
    """
    rested = _settle(engine)
    verdict = Verdict()
    with engine.reading() as read:
        connection = read.session.connection()
        _check_acknowledgements(connection, Counter(acknowledged), verdict)
        _find_stuck(connection, rested, verdict)
        for name, check in CHECKS.items():
            try:
                check(read, connection)
            except Exception as error:  # noqa: BLE001 - a state that contradicts itself makes it do anything
                verdict.state_against_rows += 1
                verdict.details.append(f"{name}: {type(error).__name__}: {error}"[:600])
        if not incidents_expected:
            rows = connection.execute(text("SELECT code, message FROM bpm_incident WHERE state = 'open'")).all()
            verdict.unexpected_incidents = len(rows)
            verdict.details += [f"incident {row.code}: {row.message}" for row in rows]
    report = engine.verify_audit()
    verdict.broken_chains = len(report.findings)
    verdict.details += [
        f"chain {finding.instance_id}, line {finding.seq}: {finding.reason}" for finding in report.findings
    ]
    return verdict


def _settle(engine: ProcessEngine) -> dt.datetime:
    """Run the remaining jobs, and return the time before which no job may still be due."""
    for _ in range(3):
        rested = SystemClock().now()
        if engine.run_due() == 0:
            break
    return rested


def jobs_left(connection: Connection, moment: dt.datetime) -> list[tuple[int, str]]:
    """Return the jobs that were due at a moment and that nobody has run, by id and kind.

    Jobs that become due later are excluded, since the last task opened may have a 50 ms timer.
    """
    late = text(
        "SELECT id, kind FROM bpm_job WHERE state = 'waiting' AND NOT held AND kind <> 'external' AND due_at < :at"
    )
    rows = connection.execute(late.bindparams(bindparam("at", moment, type_=UtcDateTime())))
    return [(row.id, row.kind) for row in rows]


def _check_acknowledgements(connection: Connection, acknowledged: Counter[str], verdict: Verdict) -> None:
    states = {str(row.id): row.state for row in connection.execute(text("SELECT id, state FROM bpm_task"))}
    audited: Counter[str] = Counter()
    for (details,) in connection.execute(text("SELECT details FROM bpm_history WHERE kind = 'task_completed'")):
        audited[str(json.loads(details)["task"])] += 1
    done = {task for task, state in states.items() if state == "completed"}
    groups = {
        "acknowledged_but_lost": {task for task in acknowledged if task not in done or task not in audited},
        "acknowledged_twice": {task for task, times in acknowledged.items() if times > 1},
        "two_audit_rows": {task for task, times in audited.items() if times > 1},
        "done_without_audit": done - audited.keys(),
        "audit_without_done": audited.keys() - done,
    }
    for name, tasks in groups.items():
        setattr(verdict, name, len(tasks))
        if tasks:
            verdict.details.append(f"{name}: tasks {sorted(tasks)[:_MAX_DETAILS]}")


def _find_stuck(connection: Connection, rested: dt.datetime, verdict: Verdict) -> None:
    """Count active instances that wait for nothing, and due jobs that were never run."""
    waits = (
        "SELECT instance_id FROM bpm_task WHERE state IN ('created', 'assigned')",
        "SELECT instance_id FROM bpm_job WHERE state IN ('waiting', 'locked', 'failed') AND instance_id IS NOT NULL",
        "SELECT instance_id FROM bpm_subscription WHERE instance_id IS NOT NULL",
        "SELECT parent_id FROM bpm_process_instance WHERE state IN ('active', 'suspended') AND parent_id IS NOT NULL",
        "SELECT instance_id FROM bpm_incident WHERE state = 'open' AND instance_id IS NOT NULL",
    )
    idle = f"SELECT id FROM bpm_process_instance WHERE state = 'active' AND id NOT IN ({' UNION '.join(waits)})"
    runs = [tuple(row) for row in connection.execute(text(idle))]
    for label, stuck_rows in (("idle run", runs), ("job that nobody runs", jobs_left(connection, rested))):
        verdict.stuck += len(stuck_rows)
        if stuck_rows:
            verdict.details.append(f"{label}: {stuck_rows[:_MAX_DETAILS]}")
