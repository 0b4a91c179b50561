"""R20: three people who share tasks, go away and come back lose no text, strand no task and get no false email."""

from __future__ import annotations

from contextlib import closing

from tests.soak.harness.outcome import Outcome, ProgressCallback, silent
from tests.soak.harness.workspace import SoakWorkspace
from tests.support.processes.random_office import HISTORY_LENGTH, RandomOffices

WHAT = "shared tasks"
FULL = 500
SHORT = 2


def run(place: SoakWorkspace, histories: int, seed: int, tell: ProgressCallback = silent) -> Outcome:
    """Play random histories. The first failure ends the run, with the few actions that cause it."""
    with closing(RandomOffices(place.home("r20"))) as offices:
        for number in range(histories):
            offices.search(seed + number)
            tell(number + 1, histories)
    emails = offices.accepted.pop("email")
    accepted = offices.accepted.total()
    return Outcome(f"{histories * HISTORY_LENGTH:,} actions", f"{accepted:,} were accepted, {emails:,} emails checked")
