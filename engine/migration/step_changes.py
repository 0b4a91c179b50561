"""Compares an instance's forecasts in two process versions to find the steps it gains, misses or loses.

A forecast gives each step an outlook, which says how certainly the instance will reach it. Its `ahead` has the steps
that can still be reached, and `behind` those that are reached only if the instance is sent back.
"""

from __future__ import annotations

from collections.abc import Collection, Iterator, Mapping
from dataclasses import replace
from typing import Final

from saanphaen.engine.bpmn.model import Element, Process
from saanphaen.engine.bpmn.vocabulary import ACTIVITIES
from saanphaen.engine.migration import mapping
from saanphaen.engine.migration.forecast import Forecast
from saanphaen.engine.migration.plan import StepChange, StepOutlook
from saanphaen.engine.migration.state import MigratedState
from saanphaen.engine.migration.version_analysis import VersionAnalysis

_MAX_COMPARED_ELEMENTS: Final = 300  # Comparing the certainty of all existing steps takes quadratic time.
_MAX_CALL_DEPTH: Final = 5
_BY_CERTAINTY: Final = (StepOutlook.WILL, StepOutlook.MAY, StepOutlook.IF_RETURNED, StepOutlook.OFF_ROUTE)


def step_changes(
    old: VersionAnalysis, new: VersionAnalysis, element_map: Mapping[str, str], migrated: MigratedState
) -> tuple[StepChange, ...]:
    """Return how a migration changes the steps of one instance."""
    # The conditions of the old version may be what stops a stuck instance, so its whole diagram counts as ahead.
    before = old.forecast(migrated.old_positions, None if migrated.stuck else migrated.evaluate)
    after = new.forecast(migrated.new_positions, migrated.evaluate)
    direct_changes = _compare_forecasts(
        before, after, element_map, migrated.visited_ids, by_certainty=not migrated.stuck
    )
    return (*direct_changes, *_changes_in_calls((old, new), (before, after), element_map, _MAX_CALL_DEPTH))


def _activities(process: Process) -> list[Element]:
    return [element for element in process.elements.values() if element.kind in ACTIVITIES]


def _compare_forecasts(
    before: Forecast,
    after: Forecast,
    element_map: Mapping[str, str],
    entered_ids: Collection[str],
    *,
    by_certainty: bool = True,
) -> Iterator[StepChange]:
    """Yield the steps that are new, lost or have a different outlook in the second forecast.

    Without `by_certainty`, outlooks are compared only for steps that enter or leave `ahead` or `behind`.

    `by_certainty` is ignored if the new version has more than 300 elements.
    """
    origins = {new: old for old, new in element_map.items()}
    visited = {element_map[element_id] for element_id in entered_ids if element_id in element_map}
    by_certainty = by_certainty and len(after.process.elements) <= _MAX_COMPARED_ELEMENTS
    for step in _activities(after.process):
        origin = origins.get(step.id)
        name = step.name or step.id
        if origin is None:
            yield StepChange(step.id, name, _outlook_of_new_step(after, step.id, visited), is_new=True)
        elif by_certainty or _relative_position(before, origin) != _relative_position(after, step.id):
            old_outlook = before.outlook(origin)
            new_outlook = after.outlook(step.id)
            # Sending an instance back always repeats finished steps, so that is not reported as a change.
            is_normal_repeat = origin in entered_ids and new_outlook is StepOutlook.IF_RETURNED and not old_outlook
            if new_outlook is not None and new_outlook != old_outlook and not is_normal_repeat:
                yield StepChange(step.id, name, new_outlook, again=origin in entered_ids)
    yield from _lost_steps(before, after, element_map, entered_ids)


def _outlook_of_new_step(forecast: Forecast, step_id: str, visited: set[str]) -> StepOutlook:
    """Return how certainly the instance reaches a new step, or else why it does not."""
    if outlook := forecast.outlook(step_id):
        return outlook
    return StepOutlook.PASSED if forecast.has_passed(step_id, visited) else StepOutlook.OFF_ROUTE


def _lost_steps(
    before: Forecast, after: Forecast, element_map: Mapping[str, str], entered_ids: Collection[str]
) -> Iterator[StepChange]:
    """Yield the steps that only the first forecast can still reach, except those that only a return would repeat."""
    mapped_ids = set(element_map.values())
    for step in _activities(before.process):
        # A step that keeps its ID but changes its type or sub-process cannot be mapped, and is listed as new instead.
        target_id = element_map.get(step.id, None if step.id in mapped_ids else step.id)
        is_gone = step.id in before.ahead and target_id not in after.ahead
        if is_gone and not (step.id in entered_ids and before.outlook(step.id) is StepOutlook.IF_RETURNED):
            yield StepChange(step.id, step.name or step.id, StepOutlook.LOST, again=step.id in entered_ids)


def _relative_position(forecast: Forecast, step: str) -> tuple[bool, bool]:
    return step in forecast.ahead, step in forecast.behind


def _changes_in_calls(
    versions: tuple[VersionAnalysis, VersionAnalysis],
    forecasts: tuple[Forecast, Forecast],
    element_map: Mapping[str, str],
    depth: int,
) -> Iterator[StepChange]:
    """Yield the step changes inside upcoming call activities that will start a different process or version."""
    if not depth:
        return
    old, new = versions
    before, after = forecasts
    for old_call in _activities(old.process):
        if old_call.call is None or old_call.id not in before.ahead or element_map.get(old_call.id) not in after.ahead:
            continue
        new_call = new.process.elements[element_map[old_call.id]]
        if old_call.call == new_call.call and old_call.call.binding != "deployment":
            continue
        old_callee = old.find_callee(old_call)
        new_callee = new.find_callee(new_call)
        call_outlook = after.outlook(new_call.id)
        if old_callee is None or new_callee is None or old_callee is new_callee or call_outlook is None:
            continue
        if call_outlook is StepOutlook.WILL and _may_be_cut_short(new.process, new_call):
            call_outlook = StepOutlook.MAY
        callee_map = mapping.propose(old_callee.process, new_callee.process)
        callee_forecasts = (old_callee.from_start(), new_callee.from_start())
        for change in (
            *_compare_forecasts(*callee_forecasts, callee_map, ()),
            *_changes_in_calls((old_callee, new_callee), callee_forecasts, callee_map, depth - 1),
        ):
            outlook = change.outlook
            if outlook in _BY_CERTAINTY:
                outlook = max(outlook, call_outlook, key=_BY_CERTAINTY.index)
            yield replace(change, outlook=outlook, calls=(new_call.id, *change.calls))


def _may_be_cut_short(process: Process, call: Element) -> bool:
    """Return whether a call activity may start no instance, or may cancel the one that it started."""
    elements = process.elements
    call_and_scopes = [call]
    while call_and_scopes[-1].scope in elements:
        call_and_scopes.append(elements[call_and_scopes[-1].scope])
    interrupted = any(elements[event].interrupting for element in call_and_scopes for event in element.boundary)
    return interrupted or bool(call.multi_instance or call.standard_loop)
