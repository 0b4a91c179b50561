"""R19: long random sequences of the commands of the ledger and of proposals keep the rules of money."""

from __future__ import annotations

import gc
from contextlib import closing

from tests.soak.harness.outcome import Outcome, ProgressCallback, silent
from tests.soak.harness.workspace import SoakWorkspace
from tests.support.budget.ledger_simulation import search
from tests.support.plans.random_negotiations import histories as amounts
from tests.support.plans.random_negotiations import whose_money

WHAT = "money"
FULL = 500
SHORT = 4


def run(place: SoakWorkspace, histories: int, seed: int, tell: ProgressCallback = silent) -> Outcome:
    """Play random histories of the ledger, as many of agreed amounts, and twice as many of funders.

    The first failure ends the run, with the few actions that cause it.
    """
    played = stored = 0
    total = 4 * histories
    for simulation, count in (
        (search.RandomLedgers, histories),
        (whose_money.RandomNegotiations, 2 * histories),
        (amounts.RandomHistories, histories),
    ):
        with closing(simulation(place.home(f"r19-{played}"))) as player:
            gc.freeze()  # The collector would otherwise scan the loaded modules again and again.
            for number in range(count):
                player.search(seed + number)
                played += 1
                tell(played, total)
            stored += player.accepted.total()
    actions = histories * search.HISTORY_LENGTH, histories * (2 * whose_money.HISTORY_LENGTH + amounts.HISTORY_LENGTH)
    return Outcome("{:,} actions on the ledger, {:,} on proposals".format(*actions), f"{stored:,} were accepted")
