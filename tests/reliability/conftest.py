"""Fixtures that run the short versions of the soak tests."""

from __future__ import annotations

from collections.abc import Callable, Iterator
from pathlib import Path
from types import ModuleType

import pytest

from tests.benchmarks.throwaway_postgres import Postgres
from tests.soak.harness.outcome import Outcome
from tests.soak.harness.workspace import SoakWorkspace

SEED = 20261125


@pytest.fixture
def place(tmp_path: Path, postgres: Postgres) -> Iterator[SoakWorkspace]:
    """A folder, and databases of both kinds."""
    place = SoakWorkspace(tmp_path, postgres, has_template=True)
    yield place
    place.close()


@pytest.fixture
def short_form(place: SoakWorkspace, warm_starts: None) -> Callable[[ModuleType], Outcome]:
    """Runs the short form of a plan and shows what it found."""

    def run(plan: ModuleType) -> Outcome:
        outcome: Outcome = plan.run(place, plan.SHORT, SEED)
        assert outcome.holds, "\n".join([f"seed {SEED}: {outcome.figure}", *outcome.faults])
        return outcome

    return run
