"""Sampling of similar test cases. The commit chooses the sample, and `TESTS_IN_FULL=1` runs every case."""

from __future__ import annotations

import hashlib
import os
import subprocess
from collections import Counter
from collections.abc import Callable, Hashable, Iterable
from pathlib import Path
from typing import Final, TypeVar

_Case = TypeVar("_Case")


def commit_of(folder: Path) -> str:
    """Return the abbreviated commit of a checkout, or "0" for sources without Git."""
    try:
        result = subprocess.run(["git", "rev-parse", "HEAD"], cwd=folder, capture_output=True, text=True, check=True)
    except (OSError, subprocess.CalledProcessError):
        return "0"
    return result.stdout[:8]


IN_FULL: Final = os.environ.get("TESTS_IN_FULL") == "1"
SEED: Final = os.environ.get("TEST_SEED") or commit_of(Path(__file__).parents[1])
os.environ["TEST_SEED"] = SEED  # workers inherit it, so a commit during the run does not change their sample
counts: Final[Counter[str]] = Counter()
"""The cases that this process skipped. `tests.support.suites` adds up and prints the workers' counts."""


def rounds(short: int, full: int) -> int:
    """Return how many rounds a randomised test makes in this run."""
    return full if IN_FULL else short


def sample_cases(cases: Iterable[_Case], name: str, *, every: int) -> list[_Case]:
    """Return one case in `every`. The seed and the name choose which."""
    listed = list(cases)
    if IN_FULL or not listed:
        return listed
    chosen = listed[_draw(name) % min(every, len(listed)) :: every]
    counts["cases"] += len(listed) - len(chosen)
    return chosen


def one_of_each(cases: Iterable[_Case], name: str, *, kind: Callable[[_Case], Hashable]) -> list[_Case]:
    """Return one case of each kind."""
    alike: dict[Hashable, list[_Case]] = {}
    for case in cases:
        alike.setdefault(kind(case), []).append(case)
    return [
        case for at, some in enumerate(alike.values()) for case in sample_cases(some, f"{name} {at}", every=len(some))
    ]


def is_sampled(name: str, *, every: int) -> bool:
    """Return True for about one name in `every`."""
    chosen = IN_FULL or _draw(name) % every == 0
    counts["cases"] += not chosen
    return chosen


def _draw(name: str) -> int:
    return int.from_bytes(hashlib.sha256(f"{SEED} {name}".encode()).digest()[:8])
