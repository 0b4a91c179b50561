"""Runs the `completion` workload on plain SpiffWorkflow, and compares it with the same SQL baseline."""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import closing
from functools import partial

from tests.benchmarks.baselines.approvals import ApprovalBaseline
from tests.benchmarks.baselines.plain_spiffworkflow import PersistentSpiffWorkflow
from tests.benchmarks.engine.completion import SUBMITTED, baseline_work, completion_order, summarise_rounds
from tests.benchmarks.rows import Measurement
from tests.benchmarks.run import BenchmarkRun
from tests.benchmarks.timing import Timings, Work, alternate


def measure(run: BenchmarkRun) -> Iterator[Measurement]:
    """Measure plain SpiffWorkflow ("peer") against the baseline ("floor")."""
    with (
        run.database(empty=True) as url,
        run.database(empty=True) as baseline_url,
        closing(PersistentSpiffWorkflow(url)) as peer,
        closing(ApprovalBaseline(baseline_url)) as baseline,
    ):
        rounds = [_measure_round(run, peer, baseline, round_number) for round_number in range(run.full_or_quick(3, 1))]
    yield from summarise_rounds(run, "peer", rounds, side="peer")


def _measure_round(
    run: BenchmarkRun, peer: PersistentSpiffWorkflow, baseline: ApprovalBaseline, round_number: int
) -> dict[str, Timings]:
    sides = {
        "peer": _peer_work(peer, run.full_or_quick(200, 30), round_number),
        "floor": baseline_work(baseline, run.full_or_quick(500, 30), round_number),
    }
    return alternate(sides, slice_size=15, warm_up=15, around={"peer": run.profiled})


def _peer_work(peer: PersistentSpiffWorkflow, instance_count: int, round_number: int) -> Work:
    instance_ids = [peer.start({"unit": f"TH-{index}"}) for index in range(instance_count)]
    for index in completion_order(instance_count, round_number):
        task = peer.open_task(instance_ids[index])
        yield partial(peer.complete, task, dict(SUBMITTED))
