"""A program that completes tasks and reports its memory use. The `memory` benchmark starts it."""

from __future__ import annotations

import argparse
import gc
import json
import sys

import psutil

from tests.benchmarks.engine.completion import SUBMITTED
from tests.benchmarks.workloads import installation


def main() -> None:
    """Complete tasks, and print the resident bytes after the warm-up, at intervals and at the end."""
    parser = argparse.ArgumentParser(prog="python -m tests.benchmarks.engine.completing")
    parser.add_argument("--database", required=True)
    parser.add_argument("--warm-up", type=int, required=True)
    parser.add_argument("--count", type=int, required=True)
    options = parser.parse_args()
    samples: list[int] = []
    with installation.installed(options.database, "bench-approval") as engine:
        codes = installation.province_codes()
        for number in range((options.warm_up + options.count) // 2 + 1):
            completed_count = 2 * number
            if (
                completed_count >= options.warm_up
                and (completed_count - options.warm_up) % max(2, options.count // 20) == 0
            ):
                samples.append(_resident_bytes())
            province_code = codes[number % len(codes)]
            instance = engine.start("bench-approval", installation.offices(province_code), f"bench:memory:{number}")
            for actor in (installation.planner(province_code), installation.governor(province_code)):
                (task,) = engine.tasks(instance_id=instance.id)
                engine.complete(task.id, SUBMITTED, actor)
    samples.append(_resident_bytes())
    json.dump(samples, sys.stdout)


def _resident_bytes() -> int:
    gc.collect()  # uncollected garbage must not count as growth
    return int(psutil.Process().memory_info().rss)


if __name__ == "__main__":
    main()
