"""Measures how many fully automatic instances complete per second.

The processes have 1, 5 or 15 steps, a fork, 300 parallel steps, or five nested calls. With a database, each instance
and its history are committed before the next one starts. The baseline writes the minimum in plain SQL: one transaction
that inserts each instance, adds two audit entries and marks it completed.

The `…/memory` rows compare the engine without a database with plain SpiffWorkflow on the same diagram. The ratio is
product to baseline, so higher is better.
"""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import closing
from functools import partial

from saanphaen.engine import InstanceState, ProcessEngine, SystemClock
from tests.benchmarks.baselines.connections import BaselineConnection
from tests.benchmarks.baselines.plain_spiffworkflow import InMemorySpiffWorkflow
from tests.benchmarks.rows import Measurement
from tests.benchmarks.run import BenchmarkRun
from tests.benchmarks.timing import TimedAction, Timings, Work, alternate
from tests.benchmarks.workloads.automatic import ENGINE_DIALECT, SHAPES, SPIFFWORKFLOW_DIALECT, DiagramStructure

# "floor" is the baseline's name. Its tables hold process instances (`run`) and audit entries (`line`).
_TABLES = """
CREATE TABLE floor_run (id BIG PRIMARY KEY, process TEXT NOT NULL, state TEXT NOT NULL, at MOMENT NOT NULL);
CREATE TABLE floor_line (id BIG PRIMARY KEY, run_id INTEGER NOT NULL, kind TEXT NOT NULL, at MOMENT NOT NULL)
"""
_INSERT_INSTANCE = "INSERT INTO floor_run (process, state, at) VALUES (?, 'active', ?) RETURNING id"
_COMPLETE_INSTANCE = "UPDATE floor_run SET state = 'completed' WHERE id = ?"
_INSERT_AUDIT_ENTRY = "INSERT INTO floor_line (run_id, kind, at) VALUES (?, ?, ?)"


class NotThrough(Exception):
    """Expected the instance to have ended when its start returns, but it has not."""


def measure(run: BenchmarkRun) -> Iterator[Measurement]:
    """Compare every process shape with its baseline. Only the SQLite run adds the in-memory results."""
    with (
        run.database() as url,
        run.database(empty=True) as baseline_url,
        closing(BaselineConnection(baseline_url)) as baseline,
    ):
        baseline.script(_TABLES)
        with closing(ProcessEngine.open(url)) as engine:
            for shape in SHAPES:
                yield _measure_shape(
                    run,
                    shape,
                    _DeployedProcess(engine, shape).run_instance,
                    partial(_write_baseline_rows, baseline, shape),
                )
    if run.store.name != "sqlite":
        return
    with closing(ProcessEngine.open()) as engine:
        for shape in SHAPES:
            row = _measure_shape(
                run,
                shape,
                _DeployedProcess(engine, shape).run_instance,
                InMemorySpiffWorkflow(shape.files(SPIFFWORKFLOW_DIALECT), shape.process).run_instance,
            )
            yield Measurement(f"{row.name}/memory", "memory", row.value, row.unit, row.floor, row.ratio)


def _measure_shape(
    run: BenchmarkRun, shape: DiagramStructure, product: TimedAction, baseline: TimedAction
) -> Measurement:
    count = run.full_or_quick(15 if shape.parallel_count else 150, 3 if shape.parallel_count else 10)
    sides: dict[str, Work] = {"product": iter([product] * count), "floor": iter([baseline] * count)}
    times = alternate(sides, slice_size=run.full_or_quick(10, 5), warm_up=2, around={"product": run.profiled})
    return run.row(
        f"instances/{shape.name}", _rate_per_second(times["product"]), _rate_per_second(times["floor"]), "1/s"
    )


def _rate_per_second(times: Timings) -> float:
    return 1_000 / times.median


class _DeployedProcess:
    """A process of one shape, deployed in the engine."""

    def __init__(self, engine: ProcessEngine, shape: DiagramStructure) -> None:
        self._engine = engine
        self._shape = shape
        engine.deploy(shape.files(ENGINE_DIALECT), actor="bench")

    def run_instance(self) -> None:
        """Start an instance and check that it has completed."""
        instance = self._engine.start(self._shape.process, actor="bench")
        if self._shape.calls:
            instance = self._engine.instance(instance.id)  # the called processes ran after the start
        if instance.state is not InstanceState.COMPLETED:
            raise NotThrough(f"Expected {self._shape.name} to be over, but it is {instance.state}.")


def _write_baseline_rows(baseline: BaselineConnection, shape: DiagramStructure) -> None:
    now = SystemClock().now()
    timestamp = now.isoformat() if baseline.is_sqlite else now
    with baseline.transaction():
        for _ in range(shape.instances):
            (instance_id,) = baseline.execute(_INSERT_INSTANCE, (shape.process, timestamp)).fetchone()
            for kind in ("started", "ended"):
                baseline.execute(_INSERT_AUDIT_ENTRY, (instance_id, kind, timestamp))
            baseline.execute(_COMPLETE_INSTANCE, (instance_id,))
