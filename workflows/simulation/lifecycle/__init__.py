"""Simulates one province from its development plan to the start of the next one, with invented dates and figures."""

from __future__ import annotations

from collections.abc import Generator
from pathlib import Path

from saanphaen.workflows.simulation.lifecycle import planning, running_year
from saanphaen.workflows.simulation.lifecycle.simulation import Simulation
from saanphaen.workflows.simulation.replay.clock import ScriptClock
from saanphaen.workflows.simulation.replay.empty_database import fresh_installation
from saanphaen.workflows.simulation.replay.fy2570 import CYCLE_OPENED_AT
from saanphaen.workflows.simulation.replay.report import ReplayResult, StepLine

_STAGES = (
    planning.development_plan,
    planning.action_plan,
    running_year.budget,
    running_year.partnership,
    running_year.first_half,
    running_year.change,
    running_year.second_half,
    running_year.evaluation,
    planning.next_plan,
)


def replay(database_url: str, *, files: Path | None = None) -> Generator[tuple[int, int, StepLine], None, ReplayResult]:
    """Yield each step with the numbers of finished and total stages. Raise `NotFresh` if the database is in use."""
    clock = ScriptClock(CYCLE_OPENED_AT)
    with fresh_installation(database_url, clock, files) as (engine, store):
        simulation = Simulation(engine, clock, store)
        steps: list[StepLine] = []
        for done, stage in enumerate(_STAGES, start=1):
            stage(simulation)
            for step in simulation.new_steps():
                steps.append(step)
                yield done, len(_STAGES), step
        report = engine.verify_audit()
        return ReplayResult(tuple(steps), simulation.states(), report.entries, report.verified)
