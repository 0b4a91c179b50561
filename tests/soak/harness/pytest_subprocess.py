"""Runs pytest tests as a soak test, with its size and seed, and counts the results."""

from __future__ import annotations

import os
import re
import subprocess
import sys

from tests.soak.harness.outcome import Outcome
from tests.soak.harness.site import ROOT

_COUNT = re.compile(r"(\d+) (passed|failed|error|skipped)")


def run_tests(*arguments: str, seed: int, outcome: Outcome, **environment: str) -> dict[str, int]:
    """Run some tests with a seed; a failure and a skipped test are faults. Returns how many there were of each."""
    done = subprocess.run(
        [
            sys.executable,
            "-m",
            "pytest",
            "-q",
            "-n",
            "0",
            "-p",
            "no:randomly",
            "-p",
            "no:cacheprovider",
            f"--hypothesis-seed={seed}",
            "--timeout=3600",
            *arguments,
        ],
        cwd=ROOT,
        capture_output=True,
        text=True,
        check=False,
        env={**os.environ, **environment},
    )
    counts = {word: int(number) for number, word in _COUNT.findall(done.stdout.strip().rpartition("\n")[2])}
    outcome.expect(done.returncode == 0 and counts.get("passed", 0) > 0, done.stdout[-3_000:] + done.stderr[-1_000:])
    outcome.expect(not counts.get("skipped"), "some tests were skipped")
    return counts
