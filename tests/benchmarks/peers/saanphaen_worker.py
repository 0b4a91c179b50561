"""Runs and times the operations that arrive on standard input. `workers.py` describes the protocol.

This script imports only the engine's public names, so that it can also run on another checkout.
"""

from __future__ import annotations

import sys
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from saanphaen.engine import Actor, InboxFilter, ProcessEngine, TaskFilter, TaskList

COMMENT = "ตรวจแล้วครบถ้วนตามหลักเกณฑ์และวิธีการ"


class Operations:
    """The operations of the protocol, on an engine with the default settings."""

    def __init__(self, engine: ProcessEngine) -> None:
        self._engine = engine

    def start(self, planners: str, governor: str) -> list[str]:
        return [self._engine.start("approval", {"planners": planners, "governor": governor}, actor="officer").id]

    def task(self, case_id: str) -> list[str]:
        (task,) = self._engine.tasks(instance_id=case_id)
        return [task.id]

    def complete(self, task_id: str, group: str) -> list[str]:
        officer = Actor("officer", groups=frozenset({group}))
        self._engine.complete(task_id, {"approved": True, "comment": COMMENT}, officer)
        return []

    def inbox(self, group: str, page_size: str) -> list[str]:
        wanted = InboxFilter(person="officer", groups=frozenset({group}))
        with self._engine.reading() as unit:
            page = unit.inbox.page(TaskList.TAKEABLE, wanted, limit=int(page_size))
        return [task.instance_id for task in page.items]

    def query(self, group: str, page_size: str) -> list[str]:
        wanted = TaskFilter(candidate_groups=[group], unassigned=True)
        with self._engine.reading() as unit:
            tasks = unit.tasks.find(wanted, limit=int(page_size))
        return [task.instance_id for task in tasks]

    def counts(self) -> list[str]:
        audit = self._engine.verify_audit()
        assert audit.verified, audit.findings
        with self._engine.reading() as unit:
            open_tasks = unit.tasks.count(TaskFilter())
            completed_tasks = unit.tasks.count(TaskFilter(state="completed"))
        completed_cases = 0
        last_id = None
        while page := self._engine.instances(state="completed", limit=1_000, after=last_id):
            completed_cases += len(page)
            last_id = page[-1].id
        return [str(open_tasks), str(completed_tasks), str(completed_cases)]

    def timed(self, operation: str) -> str:
        name, *arguments = operation.split()
        perform = getattr(self, name)
        began = time.perf_counter_ns()
        result = perform(*arguments)
        return " ".join([str(time.perf_counter_ns() - began), *result])


def serve(url: str, diagram: str) -> None:
    with ProcessEngine.open(url, engine_only=True) as engine:
        engine.deploy(Path(diagram))
        operations = Operations(engine)
        print("ready", flush=True)
        for request in sys.stdin:
            thread_count, *batch = request.split("\t")
            with ThreadPoolExecutor(int(thread_count)) as threads:
                futures = [threads.submit(operations.timed, operation) for operation in batch]
            print("\t".join(future.result() for future in futures), flush=True)


if __name__ == "__main__":
    serve(*sys.argv[1:])
