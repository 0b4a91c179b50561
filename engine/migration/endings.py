"""Tells whether an instance that leaves a removed step can end without waiting for anybody again."""

from __future__ import annotations

from typing import Final

from saanphaen.engine.bpmn.model import Element, ElementKind, EventKind
from saanphaen.engine.migration.passed_approvals import JOINS, is_approval
from saanphaen.engine.migration.paths import Paths
from saanphaen.engine.migration.positions import TokenPosition
from saanphaen.engine.migration.settled_conditions import Evaluate
from saanphaen.engine.migration.version_analysis import VersionAnalysis

_WAITING: Final = frozenset(
    {ElementKind.RECEIVE_TASK, ElementKind.INTERMEDIATE_CATCH_EVENT, ElementKind.EVENT_BASED_GATEWAY}
)


def may_end_at_once(
    version: VersionAnalysis, positions: frozenset[TokenPosition], destination: str, evaluate: Evaluate
) -> bool:
    """Return whether the instance may end through automatic steps alone, once a token starts at `destination`."""
    paths = version.open_paths(positions, evaluate)
    elements = version.process.elements
    running_scopes = {elements[position.element_id].scope for position in positions}
    has_other_work = any(
        position.element_id not in running_scopes and elements[position.element_id].kind not in JOINS
        if position.started
        else is_approval(version, elements[position.element_id])
        for position in positions
    )
    search = _EndSearch(version, paths, must_terminate=has_other_work)
    # The token leaves each sub-process around it in turn.
    scope = elements[destination].scope
    ends = search.ends_from(destination)
    while ends and scope in elements:
        ends = search.ends_after(elements[scope])
        scope = elements[scope].scope
    return ends


class _EndSearch:
    """Searches for the end of a scope. While other tokens have work, only a terminate event ends the instance."""

    def __init__(self, version: VersionAnalysis, paths: Paths, *, must_terminate: bool) -> None:
        self._version = version
        self._paths = paths
        self._must_terminate = must_terminate
        self._ending: set[str] = set()
        elements = list(paths.process.elements.values())[::-1]
        count = -1
        while count != len(self._ending):
            count = len(self._ending)
            for element in elements:
                if element.id not in self._ending and self._passes(element) and self.ends_after(element):
                    self._ending.add(element.id)

    def ends_from(self, element_id: str) -> bool:
        """Return whether a token that enters an element may reach the end of its scope without waiting."""
        return element_id in self._ending

    def ends_after(self, element: Element) -> bool:
        """Return whether a token that leaves an element may reach the end of its scope without waiting."""
        exits = self._paths.exits[element.id]
        if not exits.possible:
            is_inner = element.scope != self._paths.process.id
            return is_inner or not self._must_terminate or element.event_kind is EventKind.TERMINATE
        if exits.certain and not self._must_terminate:
            return self._ending.issuperset(exits.certain)
        return not self._ending.isdisjoint(exits.possible.values())

    def _passes(self, element: Element) -> bool:
        if element.kind in _WAITING or is_approval(self._version, element):
            return False
        if self._must_terminate and element.kind in JOINS and len(element.incoming) > 1:
            return False  # The join waits for the other work.
        return self._ending.issuperset(self._paths.starts(element.id))
