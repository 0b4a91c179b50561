"""A migrated instance behaves like an instance of the target version in the same state."""

from __future__ import annotations

import itertools
from collections.abc import Mapping

import pytest

from saanphaen.engine import Instance, MigrationPlan, TimeChoice
from tests.integration.engine.versions import (
    CHANGES,
    CHILD,
    STATES,
    bring,
    finish,
    new_version,
    old_version,
    seen,
    state_of,
)
from tests.support.engine.driver import Driver
from tests.support.engine.element_instances import record_element_instances  # noqa: F401
from tests.support.engine.soundness import check_invariants
from tests.support.speedups.sampling import rounds

Seen = Mapping[str, list[tuple[object, ...]]]


def decided(driver: Driver, plan: MigrationPlan, run: Instance, choice: TimeChoice) -> MigrationPlan:
    """Decide all times that run, also the unchanged ones, for which a dry run does not ask. Skip `earlier`."""
    plan = plan.edited(approvals={"earlier": "skip"})
    asked = driver.engine.try_migration(plan, run.id).obstacles
    assert {str(obstacle.code) for obstacle in asked} <= {"time_undecided"}, asked
    plan = plan.edited(times={obstacle.to: choice for obstacle in asked})
    return plan.edited(times={time.element_id: choice for time in driver.engine.try_migration(plan, run.id).times})


def with_moments_of(found: Seen, old: Seen) -> Seen:
    """Return what is seen of a run, its times as they were in another."""

    def moved(name: str) -> list[tuple[object, ...]]:
        before: dict[object, list[object]] = {}
        for row in old[name]:
            before.setdefault(row[0] if name == "tasks" else row[1], []).append(row[-1])
        keys = [row[0] if name == "tasks" else row[1] for row in found[name]]
        return [(*row[:-1], before[key].pop(0)) for row, key in zip(found[name], keys, strict=True)]

    return {**found, "tasks": moved("tasks"), "jobs": moved("jobs")}


@pytest.mark.both_databases
@pytest.mark.parametrize("name", STATES)
def test_after_a_migration_a_run_is_what_a_run_of_the_new_version_is(driver: Driver, name: str) -> None:
    state = STATES[name]
    driver.deploy(CHILD)
    for number, (change, choice) in enumerate(itertools.product(CHANGES, TimeChoice)):
        key = f"p{CHANGES.index(change)}"
        if choice is next(iter(TimeChoice)):
            driver.deploy(old_version(state, key))
            driver.deploy(new_version(state, key, change))
        other = driver.url.startswith("postgresql")  # has each of both the other way round
        if (number + list(STATES).index(name)) % (rounds(8, 4) if other else rounds(4, 1)):
            continue  # another part for each state; the rules are the same on PostgreSQL, where less tries the statements
        suspended, restarts = (number % 2 == 1) is not other, (number // 2 % 2 == 1) is not other
        where = f"{change}, {choice}, {suspended=}, {restarts=}"
        run, twin = (bring(driver, state, key, version, f"{where} {version}") for version in (1, 2))
        driver.clock.advance(days=2)
        late_twin = bring(driver, state, key, 2, f"{where} late")
        if suspended:
            for one in (run, twin, late_twin):
                driver.engine.suspend(one.id)
        if restarts:
            driver.restart()
        before, stored = seen(driver, run), state_of(driver, run)
        plan = decided(driver, driver.engine.plan_migration(key, 1, 2), run, choice)

        verdict = driver.engine.try_migration(plan, run.id)
        assert verdict.moves, f"{where}: {verdict.obstacles}"
        assert verdict.passed_over == (("earlier",) if change == "earlier step" else ()), where
        assert (seen(driver, run), state_of(driver, run)) == (before, stored), f"{where}: a dry run writes nothing"
        assert driver.engine.migrate(plan, run.id) == verdict, where
        assert driver.engine.migrate(plan, run.id).moves, f"{where}: again"

        if restarts:
            driver.restart()
        after = seen(driver, run)
        if choice is TimeChoice.KEEP:
            assert after == with_moments_of(seen(driver, twin), before), where
        else:
            assert after == seen(driver, twin if choice is TimeChoice.REBASE else late_twin), where
        driver.engine.cancel(late_twin.id, reason="compared")

        driver.engine.undo_migration(run.id)
        assert (seen(driver, run), state_of(driver, run)) == (before, stored), f"{where}: undone"
        assert driver.engine.migrate(plan, run.id).moves, f"{where}: after an undo"
        assert seen(driver, run) == after, where
        if suspended:
            for one in (run, twin):
                driver.engine.resume(one.id)
        there, here = finish(driver, run, twin)
        assert there == here, where
    check_invariants(driver.engine)
