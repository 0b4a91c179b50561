"""Compares what a preview promised for an instance with what its migration would do now.

The instance may have advanced since the preview. The promise is the earlier result and the verdict is the current one.
Both give each affected step an outlook, which says how certainly the instance will reach it.
"""

from __future__ import annotations

from collections.abc import Iterator
from typing import Final

from saanphaen.engine.migration.forecast import Forecast
from saanphaen.engine.migration.plan import (
    MigrationPromise,
    MigrationVerdict,
    Obstacle,
    ObstacleCode,
    StepChange,
    StepOutlook,
)
from saanphaen.engine.migration.state import MigratedState

BROKEN_PROMISES: Final = frozenset(
    {
        ObstacleCode.OTHER_PLAN,
        ObstacleCode.MISSES_STEP,
        ObstacleCode.MISSES_VARIABLE,
        ObstacleCode.GAINS_STEP,
        ObstacleCode.CANCELS_STEP,
        ObstacleCode.BECOMES_OVERDUE,
    }
)
"""The codes of the obstacles that `broken_promises` returns."""
_AHEAD: Final = (StepOutlook.WILL, StepOutlook.MAY)
_OUT_OF_REACH: Final = (StepOutlook.PASSED, StepOutlook.OFF_ROUTE)


def broken_promises(
    promise: MigrationPromise, verdict: MigrationVerdict, migrated: MigratedState, forecast: Forecast
) -> tuple[Obstacle, ...]:
    """Return the ways in which a migration now departs from its preview. `forecast` is that of the new version.

    It departs if the instance would now miss or repeat a step, lack a value, lose an open task or become overdue.
    """
    if promise.plan_id != verdict.plan_id:
        return (Obstacle(ObstacleCode.OTHER_PLAN),)
    obstacles = (
        *_missed_steps(promise, verdict, migrated, forecast),
        *_missed_values(promise, verdict, migrated, forecast),
        *_unannounced_steps(promise, verdict),
        *_unannounced_cancellations(promise, verdict),
        *_unannounced_timeouts(promise, verdict),
    )
    return tuple(dict.fromkeys(obstacles))


def _missed_steps(
    promise: MigrationPromise, verdict: MigrationVerdict, migrated: MigratedState, forecast: Forecast
) -> Iterator[Obstacle]:
    """Yield an obstacle for each promised step that the instance has not done and is now less sure to do."""
    outlooks = {_path(change): change.outlook for change in verdict.changes if change.outlook is not StepOutlook.LOST}
    visited = {migrated.element_map[step] for step in migrated.visited_ids if step in migrated.element_map}
    for change in promise.changes:
        if change.outlook not in _AHEAD:
            continue
        outlook: StepOutlook | None = outlooks.get(_path(change))
        if not (change.is_new or change.calls) and change.element_id in forecast.process.elements:
            if change.element_id in visited and not change.again:
                continue  # The instance has already reached the step in the old version.
            outlook = forecast.outlook(change.element_id)
        if outlook not in (change.outlook, StepOutlook.WILL):
            yield _obstacle_at_step(ObstacleCode.MISSES_STEP, change)


def _missed_values(
    promise: MigrationPromise, verdict: MigrationVerdict, migrated: MigratedState, forecast: Forecast
) -> Iterator[Obstacle]:
    """Yield an obstacle for each promised variable that is unset and that no remaining step supplies."""
    if not promise.variables:
        return
    assert migrated.process is not None
    variables = migrated.process.variables()
    current_steps = {target_id for _step, target_id in verdict.steps}
    for name, steps in promise.variables.items():
        is_coming = any(step in current_steps or step in forecast.ahead for step in steps)
        if steps and variables.get(name) is None and not is_coming:
            yield Obstacle(ObstacleCode.MISSES_VARIABLE, to=steps[0])


def _unannounced_steps(promise: MigrationPromise, verdict: MigrationVerdict) -> Iterator[Obstacle]:
    """Yield an obstacle for each step that would be lost, repeated or gained contrary to the preview."""
    promised = {(_path(change), change.outlook) for change in promise.changes}
    listed = {path for path, outlook in promised if outlook is not StepOutlook.LOST}
    ruled_out = {path for path, outlook in promised if outlook in _OUT_OF_REACH}
    for change in verdict.changes:
        path = _path(change)
        if (path, change.outlook) in promised:
            continue
        is_left_behind = change.outlook is StepOutlook.IF_RETURNED and path not in listed and not change.again
        is_additional = path not in listed and (change.again or change.is_new)
        if change.outlook is StepOutlook.LOST or is_left_behind:
            yield _obstacle_at_step(ObstacleCode.MISSES_STEP, change)
        elif change.outlook in _AHEAD and (path in ruled_out or is_additional):
            yield _obstacle_at_step(ObstacleCode.GAINS_STEP, change)


def _unannounced_cancellations(promise: MigrationPromise, verdict: MigrationVerdict) -> Iterator[Obstacle]:
    for step, destination in verdict.redirected:
        if step not in promise.cancelled:
            yield Obstacle(ObstacleCode.CANCELS_STEP, step, destination)


def _unannounced_timeouts(promise: MigrationPromise, verdict: MigrationVerdict) -> Iterator[Obstacle]:
    for step in verdict.promise.overdue:
        if step not in promise.overdue:
            yield Obstacle(ObstacleCode.BECOMES_OVERDUE, to=step)


def _path(change: StepChange) -> tuple[str, ...]:
    """Identify a step by the call activities that lead to it, followed by its own ID."""
    return (*change.calls, change.element_id)


def _obstacle_at_step(code: ObstacleCode, change: StepChange) -> Obstacle:
    """Return an obstacle at a step, or at the call activity that leads to it."""
    if change.outlook is StepOutlook.LOST and not change.calls:
        return Obstacle(code, change.element_id)
    return Obstacle(code, to=_path(change)[0])
