"""R19: long random sequences of the commands of the ledger and of proposals keep the rules of money."""

from __future__ import annotations

import gc
from contextlib import closing

from tests.soak.harness.outcome import Outcome, ProgressCallback, silent
from tests.soak.harness.workspace import SoakWorkspace
from tests.support.budget.random_ledger import HISTORY_LENGTH, RandomLedgers
from tests.support.plans.random_negotiations import RandomNegotiations

WHAT = "money"
FULL = 4_000
SHORT = 4


def run(place: SoakWorkspace, histories: int, seed: int, tell: ProgressCallback = silent) -> Outcome:
    """Play random histories of the ledger, and a quarter as many negotiations.

    The first failure ends the run, with the few actions that cause it.
    """
    played = stored = 0
    total = histories + histories // 4
    for simulation, count in ((RandomLedgers, histories), (RandomNegotiations, histories // 4)):
        with closing(simulation(place.home(f"r19-{played}"))) as player:
            gc.freeze()  # The collector would otherwise scan the loaded modules again and again.
            for number in range(count):
                player.search(seed + number)
                played += 1
                tell(played, total)
            stored += player.accepted.total()
    return Outcome(f"{played * HISTORY_LENGTH:,} actions", f"{stored:,} were accepted")
