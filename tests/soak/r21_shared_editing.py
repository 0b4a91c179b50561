"""R21: offices that write nested parts of a plan stay in their shares, and undoing everything restores the plan."""

from __future__ import annotations

from contextlib import closing

from tests.soak.harness.outcome import Outcome, ProgressCallback, silent
from tests.soak.harness.workspace import SoakWorkspace
from tests.support.plans.random_editing import HISTORY_LENGTH, RandomEditing

WHAT = "shared editing"
FULL = 500
SHORT = 2


def run(place: SoakWorkspace, histories: int, seed: int, tell: ProgressCallback = silent) -> Outcome:
    """Play random histories. The first failure ends the run, with the few actions that cause it."""
    with closing(RandomEditing(place.home("r21"))) as editing:
        for number in range(histories):
            editing.search(seed + number)
            tell(number + 1, histories)
    refused = editing.accepted.pop("refused", 0)
    changed = editing.accepted.total()
    return Outcome(f"{histories * HISTORY_LENGTH:,} actions", f"{changed:,} changed the plan, {refused:,} were refused")
