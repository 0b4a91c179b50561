"""R10: random graphs against interpreters written from the standard's text, with the state stored and read at every step.

The tests of `tests/unit/engine/interpreter` are the plan: block models, inclusive joins and events at random, each step compared with
an independent interpreter, and run in every way of storing. Here they run anew with a seed that is printed; the short
form is part of the ordinary suites, which run them with fewer examples.
"""

from __future__ import annotations

from dataclasses import dataclass

from tests.soak.harness.outcome import Outcome, ProgressCallback, silent
from tests.soak.harness.pytest_subprocess import run_tests
from tests.soak.harness.workspace import SoakWorkspace

WHAT = "model-based"
_TESTS = (
    "tests/unit/engine/interpreter/random_models/test_random_models.py",
    "tests/unit/engine/interpreter/random_models/test_random_joins.py",
    "tests/unit/engine/interpreter/random_models/test_random_events.py",
)
_DIALOG_TESTS = ("tests/unit/processes/test_random_requests.py", "tests/unit/processes/test_step_settings.py")
_AT_THE_DATABASE = "tests/integration/engine/storage/test_state_machine.py"


@dataclass(frozen=True, slots=True)
class Size:
    """How often all examples run, each time with another seed."""

    rounds: int


FULL = Size(rounds=2)
SHORT = Size(rounds=1)


def run(place: SoakWorkspace, size: Size, seed: int, tell: ProgressCallback = silent) -> Outcome:
    """Run the random models."""
    outcome = Outcome(f"{size.rounds} × 500 block models, 500 with failures, 500 joins, 400 event models", "")
    passed = 0
    for number in range(size.rounds):
        passed += run_tests(*_TESTS, seed=seed + number, outcome=outcome).get("passed", 0)
        tell(number + 1, size.rounds + 1)
    passed += run_tests(_AT_THE_DATABASE, seed=seed, outcome=outcome).get("passed", 0)
    if size == FULL:  # The ordinary suites run a few of these drafts.
        in_full = {"TESTS_IN_FULL": "1", "TEST_SEED": str(seed)}
        passed += run_tests(*_DIALOG_TESTS, seed=seed, outcome=outcome, **in_full).get("passed", 0)
    outcome.figure = f"{passed} properties held; every step agreed with the reference, stored and read back or not"
    return outcome
