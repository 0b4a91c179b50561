"""R19: long random sequences of the ledger's commands keep the rules of money."""

from __future__ import annotations

import gc
from contextlib import closing

from tests.soak.harness.outcome import Outcome, ProgressCallback, silent
from tests.soak.harness.workspace import SoakWorkspace
from tests.support.budget.random_ledger import HISTORY_LENGTH, RandomLedgers

WHAT = "money"
FULL = 4_000
SHORT = 4


def run(place: SoakWorkspace, histories: int, seed: int, tell: ProgressCallback = silent) -> Outcome:
    """Play random histories. The first failure ends the run, with the few actions that cause it."""
    with closing(RandomLedgers(place.home("r19"))) as ledgers:
        gc.freeze()  # The collector would otherwise scan the loaded modules again and again.
        for number in range(histories):
            ledgers.search(seed + number)
            tell(number + 1, histories)
    return Outcome(f"{histories * HISTORY_LENGTH:,} actions", f"{ledgers.accepted.total():,} changed the ledger")
