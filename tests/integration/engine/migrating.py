"""Helpers that build a migration plan between two process versions and list its obstacle codes."""

from __future__ import annotations

from saanphaen.engine import MigrationPlan
from tests.support.engine.bpmn import Builder
from tests.support.engine.driver import Driver


def plan(driver: Driver, old: Builder, new: Builder, **times: str) -> MigrationPlan:
    """Deploy two versions and return the proposed plan between them, with the times decided."""
    driver.deploy(old)
    driver.deploy(new)
    return driver.engine.plan_migration(old.key, 1, 2).edited(times=times)


def codes(driver: Driver, plan: MigrationPlan, run: str) -> list[str]:
    return [str(obstacle.code) for obstacle in driver.engine.try_migration(plan, run).obstacles]
