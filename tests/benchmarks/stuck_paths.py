"""Injects faults into the shipped diagrams and counts how many of them validation rejects."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterator
from itertools import islice

from saanphaen.workflows.core.process_ids import PLANNING_CYCLE_PROCESSES
from saanphaen.workflows.processes.definitions import bundle
from tests.benchmarks.rows import Measurement
from tests.benchmarks.run import BenchmarkRun
from tests.support.engine.stuck_paths import injected, search_time, strict_engine


def measure(run: BenchmarkRun) -> Iterator[Measurement]:
    """Yield each diagram's search time, then the rejections of each kind of fault. This uses SQLite in memory."""
    if run.store.name != "sqlite":
        return
    injected_counts: Counter[str] = Counter()
    rejected_counts: Counter[str] = Counter()
    with strict_engine() as engine:
        for process_id in PLANNING_CYCLE_PROCESSES:
            engine.deploy(bundle(process_id))
        for process_id in PLANNING_CYCLE_PROCESSES:
            yield run.row(f"stuck-paths/{process_id}/cpu", search_time(engine, process_id))
            for kind, element_id, files in islice(injected(process_id), run.full_or_quick(None, 1)):
                with engine.reading() as read:
                    problems = read.deployments.check_proposed(files)
                errors = [(problem.rule, problem.element_id) for problem in problems if problem.severity == "error"]
                injected_counts[kind] += 1
                if errors:
                    rejected_counts[kind] += 1
                if len(errors) != 1:
                    run.notes.append(f"{process_id}, {kind} at {element_id}: {errors}")
    for kind, count in injected_counts.items():
        yield run.row(f"stuck-paths/refused/{kind.replace(' ', '-')}", rejected_counts[kind], unit=f"of {count}")
