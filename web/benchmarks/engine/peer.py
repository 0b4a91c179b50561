"""Runs the `completion` workload on plain SpiffWorkflow, and compares it with the same SQL baseline."""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import closing
from functools import partial

from web.benchmarks.baselines.approvals import ApprovalFloor
from web.benchmarks.baselines.plain_spiffworkflow import NaivePeer
from web.benchmarks.engine.completion import SUBMITTED, floor_work, order_of, rows
from web.benchmarks.rows import Row
from web.benchmarks.run import Run
from web.benchmarks.timing import Times, Work, alternate


def measure(run: Run) -> Iterator[Row]:
    """Measure plain SpiffWorkflow against the baseline."""
    with (
        run.database(empty=True) as url,
        run.database(empty=True) as baseline_url,
        closing(NaivePeer(url)) as peer,
        closing(ApprovalFloor(baseline_url)) as baseline,
    ):
        rounds = [_round(run, peer, baseline, round_number) for round_number in range(run.size(3, 1))]
    yield from rows(run, "peer", rounds, side="peer")


def _round(run: Run, peer: NaivePeer, baseline: ApprovalFloor, round_number: int) -> dict[str, Times]:
    sides = {
        "peer": _peer_work(peer, run.size(200, 30), round_number),
        "floor": floor_work(baseline, run.size(500, 30), round_number),
    }
    return alternate(sides, slice_of=15, warm_up=15, around={"peer": run.profiled})


def _peer_work(peer: NaivePeer, instance_count: int, round_number: int) -> Work:
    instance_ids = [peer.start({"unit": f"TH-{index}"}) for index in range(instance_count)]
    for index in order_of(instance_count, round_number):
        task = peer.open_task(instance_ids[index])
        yield partial(peer.complete, task, dict(SUBMITTED))
