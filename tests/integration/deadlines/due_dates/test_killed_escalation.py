"""Killing workers during escalation neither loses nor duplicates notifications."""

from __future__ import annotations

import random
from collections import Counter
from multiprocessing.connection import Connection
from typing import Any

from saanphaen.engine import Ports, ProcessEngine
from saanphaen.workflows.core.calendar import OFFICE_OPENS, moment_of
from saanphaen.workflows.deadlines.due_dates import EscalationJob
from tests.integration.deadlines.due_dates.conftest import Clockwork, Office, areas_of
from tests.support.clock import ManualClock
from tests.support.engine.killed_workers import work_until_killed
from tests.support.speedups.sampling import rounds

CLOCKS = 120
ROUNDS = rounds(3, 5)


def climb(tell: Connection[Any, Any], url: str, now: str) -> None:
    """Climb every rung that is due at a moment."""
    ports = Ports(duties=(EscalationJob(areas_of=areas_of, positions=Office()),))
    engine = ProcessEngine.open(url, clock=ManualClock(now), ports=ports)
    tell.send("ready")
    engine.run_due()


def test_killed_at_any_moment_no_level_is_lost_or_told_twice(clockwork: Clockwork) -> None:
    clockwork.deploy()
    with clockwork.driver.engine.unit_of_work() as uow:
        for number in range(CLOCKS):
            uow.instances.start("p", {"unit": "TH-52"}, f"FY2571-NEW/TH-52/{number}")  # A plan reaches NESDC.
    due = clockwork.clock_of_any().due
    now = moment_of(due.date().replace(day=due.day + 7), OFFICE_OPENS)
    rng = random.Random(20260119)

    for _ in range(ROUNDS):
        work_until_killed(climb, clockwork.driver.url, now.isoformat(), seconds=rng.uniform(0.01, 0.4))
    clockwork.driver.run_due_at(now)

    climbed = Counter(
        (escalation_level["clock"], escalation_level["rung"]) for escalation_level in clockwork.escalation_levels()
    )
    assert len(climbed) == 6 * CLOCKS
    assert set(climbed.values()) == {1}
    for person, escalation_levels in (("ann", [-5, -1, 0, 1]), ("head", [1]), ("governor", [3]), ("desk", [5])):
        told = Counter((message.facts["clock"], message.facts["rung"]) for message in clockwork.all_messages(person))
        assert len(told) == len(escalation_levels) * CLOCKS, person
        assert {escalation_level for _clock, escalation_level in told} == set(escalation_levels)
        assert set(told.values()) == {1}
