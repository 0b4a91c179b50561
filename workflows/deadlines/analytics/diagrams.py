"""Analyses diagrams for analytics: which elements wait, which repeat, and which flows send work back."""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from functools import cached_property
from typing import TYPE_CHECKING

from lxml import etree
from sqlalchemy import select

from saanphaen.engine import Element, ElementKind, EventKind, Process, SequenceFlow, link_targets, walk_from
from saanphaen.workflows.core.process_ids import CLOSE_INTAKE_STEP
from saanphaen.workflows.deadlines.analytics.sources import DEFINITIONS

if TYPE_CHECKING:
    from saanphaen.engine import UnitOfWork


class AnalyticsDiagram:
    """One version of a process."""

    def __init__(self, process: Process) -> None:
        self.process = process

    def enclosing(self, element_id: str) -> Iterator[Element]:
        """Yield an element and the sub-processes around it, innermost first."""
        while (element := self.process.elements.get(element_id)) is not None:
            yield element
            element_id = element.scope

    def is_per_item(self, element_id: str) -> bool:
        """Return whether an element runs once for each item of a list, or for each occurrence of an event."""
        return any(element.multi_instance or element.triggered_by_event for element in self.enclosing(element_id))

    def is_in_loop(self, element_id: str) -> bool:
        """Return whether the diagram can loop back to an element, or to a sub-process around it."""
        return any(
            element.standard_loop or element.id in self._looping_elements for element in self.enclosing(element_id)
        )

    @cached_property
    def _looping_elements(self) -> frozenset[str]:
        graph = self._successors_with_boundaries
        looping = (key for key, after in graph.items() if key in _reachable(graph, after, set()))
        # The intake's loop is no rework, because each pass concerns different plans.
        return frozenset(key for key in looping if (self.process.id, key) != CLOSE_INTAKE_STEP)

    @cached_property
    def waits(self) -> frozenset[str]:
        """The elements that wait for an event. An event-based gateway waits in place of the events after it."""
        elements = self.process.elements.values()
        gateways = {element.id for element in elements if element.kind is ElementKind.EVENT_BASED_GATEWAY}
        raced = {flow.target for flow in self.process.flows.values() if flow.source in gateways}
        kinds = (ElementKind.RECEIVE_TASK, ElementKind.INTERMEDIATE_CATCH_EVENT, ElementKind.EVENT_BASED_GATEWAY)
        waiting = (
            element for element in elements if element.kind in kinds and element.event_kind is not EventKind.LINK
        )
        return frozenset(element.id for element in waiting if not element.instantiate) - raced

    def sends_back(self, step_id: str, flow: SequenceFlow) -> bool:
        """Return whether a flow after a step gives work to another step, and later leads to this one again."""
        if flow.id not in self._loop_flows:
            return False
        elements = self.process.elements
        step_and_scopes = {element.id for element in self.enclosing(step_id)}
        before_waiting = _reachable(self._successors, [flow.target], step_and_scopes | self.waits | {flow.source})
        comes_back = not step_and_scopes.isdisjoint(_reachable(self._successors, [flow.target], set()))
        return comes_back and any(self._has_work(elements[key]) for key in before_waiting)

    def corrections(self, flow: SequenceFlow, visited: Iterable[str]) -> set[str]:
        """Return the steps that a returning flow adds before it reaches a visited element or the next choice."""
        elements = self.process.elements
        choices = {
            key
            for key, element in elements.items()
            if len(element.outgoing) > 1 and element.kind is ElementKind.EXCLUSIVE_GATEWAY
        }
        added = _reachable(self._successors, [flow.target], {*visited, *choices}) & self._looping_elements
        return {key for key in elements if any(element.id in added for element in self.enclosing(key))}

    def _has_work(self, element: Element) -> bool:
        inside = (self.process.elements[key] for key in self.process.children.get(element.id, ()))
        return element.kind in (ElementKind.USER_TASK, ElementKind.CALL_ACTIVITY) or any(map(self._has_work, inside))

    @cached_property
    def _loop_flows(self) -> frozenset[str]:
        """The choices after which an instance cannot end without passing an earlier element again."""
        process = self.process
        following = self._successors
        targets = {target for after in following.values() for target in after}
        starts = [key for key in following if key not in targets and not process.elements[key].attached_to]
        reached_without = {key: _reachable(self._successors_with_boundaries, starts, {key}) for key in following}
        loop_flows = set()
        for flow in process.flows.values():
            source = process.elements[flow.source]
            if len(source.outgoing) == 1 or source.kind is ElementKind.PARALLEL_GATEWAY:
                continue
            # A dominator is an element that every route from the start to the flow's source passes.
            dominators = {key for key, reached in reached_without.items() if source.id not in reached}
            if all(following[key] for key in _reachable(following, [flow.target], dominators)):
                loop_flows.add(flow.id)
        # If every outgoing flow leads back, the gateway only selects how the loop continues.
        return frozenset(
            key for key in loop_flows if not loop_flows.issuperset(process.elements[process.flows[key].source].outgoing)
        )

    @cached_property
    def _successors_with_boundaries(self) -> dict[str, list[str]]:
        return {key: [*after, *self.process.elements[key].boundary] for key, after in self._successors.items()}

    @cached_property
    def _successors(self) -> dict[str, list[str]]:
        process = self.process
        links = link_targets(self.process)
        return {
            key: [links[key]] if key in links else [process.flows[flow].target for flow in element.outgoing]
            for key, element in process.elements.items()
        }


def _reachable(graph: dict[str, list[str]], starts: Iterable[str], avoided: set[str]) -> set[str]:
    return set(walk_from(starts, lambda key: () if key in avoided else graph[key])) - avoided


class Diagrams:
    """Loads each version of a process at most once during a transaction."""

    def __init__(self, read: UnitOfWork) -> None:
        self._read = read
        self._versions: dict[str, dict[int, int]] = {}
        self._loaded: dict[int, AnalyticsDiagram] = {}
        self._names: dict[tuple[str, int], dict[str, str | None]] = {}

    def versions(self, process_id: str) -> dict[int, int]:
        """Return the definition ID of each version of a process, newest first."""
        if process_id not in self._versions:
            query = select(DEFINITIONS.c.version, DEFINITIONS.c.id).where(DEFINITIONS.c.key == process_id)
            rows = self._read.session.execute(query.order_by(DEFINITIONS.c.version.desc()))
            self._versions[process_id] = {row.version: row.id for row in rows}
        return self._versions[process_id]

    def get(self, process_id: str, version: int) -> AnalyticsDiagram:
        """Return a version that exists."""
        definition_id = self.versions(process_id)[version]
        if definition_id not in self._loaded:
            self._loaded[definition_id] = AnalyticsDiagram(self._read.deployments.process(definition_id))
        return self._loaded[definition_id]

    def name(self, process_id: str, element_id: str, version: int | None = None) -> str:
        """Return a step's name in a version, or else in the newest one that has the step.

        The names of tasks are never used, because an expression can put personal data into them.
        """
        for number in sorted(self.versions(process_id), key=lambda number: number != version):
            if (process_id, number) not in self._names:
                self._names[process_id, number] = self._read_names(process_id, number)
            if element_id in (names := self._names[process_id, number]):
                return " ".join((names[element_id] or "").split()) or element_id
        return element_id

    def _read_names(self, process_id: str, version: int) -> dict[str, str | None]:
        """Read names straight from the file, which is much faster than loading a model that is not cached."""
        xml = self._read.deployments.xml(self.versions(process_id)[version])
        try:
            root = etree.fromstring(xml, etree.XMLParser(resolve_entities=False, no_network=True, load_dtd=False))
        except etree.XMLSyntaxError:  # The engine reads more encodings than lxml does.
            return {key: element.name for key, element in self.get(process_id, version).process.elements.items()}
        return {element.get("id", ""): element.get("name") for element in root.iterfind(".//*[@id]")}
