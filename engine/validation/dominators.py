"""Finds mutually exclusive flows with the dominator algorithm of Cooper, Harvey and Kennedy (2001).

A flow out of a decision dominates the nodes that can be reached only through it. If two flows into a join are dominated
by different flows of a decision that is passed only once, a token arrives on only one of them.
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from typing import Final

from saanphaen.engine.bpmn.model import Element, ElementKind, Process

_DECISIONS: Final = frozenset({ElementKind.EXCLUSIVE_GATEWAY, ElementKind.EVENT_BASED_GATEWAY})
_ROOT: Final = ""


class ExclusiveFlowFinder:
    """Dominators of one process; a node is an element, or a flow out of a decision (`flow:` and its id)."""

    def __init__(self, process: Process, entries: Iterable[str]) -> None:
        self._process = process
        self._successors: dict[str, list[str]] = {_ROOT: list(entries)}
        for element in process.elements.values():
            self._successors[element.id] = self._find_successors(element)
        order = _postorder(self._successors)
        self._postorder_index = {node: number for number, node in enumerate(order)}
        self._dominator = _immediate_dominators(order, self._successors, self._postorder_index)

    def exclusive_flows_into(self, join: Element) -> list[str]:
        """Return flows into a join that cannot all bring a token, because one decision chooses between them."""
        join_dominator = self._dominator.get(join.id)
        chosen: dict[str, dict[str, str]] = {}  # by decision: an incoming flow for each flow out of it
        for flow_id in join.incoming:
            node: str | None = self._node_of(flow_id)
            while node is not None and node != join_dominator:
                if node.startswith("flow:"):
                    decision_flow = self._process.flows[node.removeprefix("flow:")]
                    chosen.setdefault(decision_flow.source, {}).setdefault(node, flow_id)
                node = self._dominator.get(node)
        for decision, flows in chosen.items():
            # passed once
            if len(flows) > 1 and len(self._process.elements[decision].incoming) < 2:  # noqa: PLR2004
                return list(flows.values())
        return []

    def _find_successors(self, element: Element) -> list[str]:
        following = [*element.boundary, *self._entry_elements(element.id)]
        for flow_id in element.outgoing:
            target = self._process.flows[flow_id].target
            if element.kind in _DECISIONS:
                self._successors[f"flow:{flow_id}"] = [target]
                following.append(f"flow:{flow_id}")
            else:
                following.append(target)
        return following

    def _entry_elements(self, scope: str) -> list[str]:
        inside = (self._process.elements[element_id] for element_id in self._process.children.get(scope, ()))
        return [element.id for element in inside if not element.incoming and element.attached_to is None]

    def _node_of(self, flow_id: str) -> str:
        node = f"flow:{flow_id}"
        return node if node in self._successors else self._process.flows[flow_id].source


def _postorder(successors: Mapping[str, Sequence[str]]) -> list[str]:
    order: list[str] = []
    seen = {_ROOT}
    stack = [(_ROOT, iter(successors[_ROOT]))]
    while stack:
        node, rest = stack[-1]
        following = next((successor for successor in rest if successor not in seen), None)
        if following is None:
            order.append(node)
            stack.pop()
        else:
            seen.add(following)
            stack.append((following, iter(successors.get(following, ()))))
    return order


def _immediate_dominators(
    order: Sequence[str], successors: Mapping[str, Sequence[str]], post_order: Mapping[str, int]
) -> dict[str, str | None]:
    predecessors: dict[str, list[str]] = {}
    for node in order:
        for following in successors.get(node, ()):
            predecessors.setdefault(following, []).append(node)
    dominators: dict[str, str] = {_ROOT: _ROOT}
    changed = True
    while changed:
        changed = False
        for node in reversed(order[:-1]):  # the root is last
            ready = [predecessor for predecessor in predecessors.get(node, ()) if predecessor in dominators]
            dominator = ready[0]
            for predecessor in ready[1:]:
                dominator = _common_dominator(dominator, predecessor, dominators, post_order)
            if dominators.get(node) != dominator:
                dominators[node] = dominator
                changed = True
    return {node: None if node == _ROOT else dominator for node, dominator in dominators.items()}


def _common_dominator(left: str, right: str, dominators: Mapping[str, str], post_order: Mapping[str, int]) -> str:
    while left != right:
        while post_order[left] < post_order[right]:
            left = dominators[left]
        while post_order[right] < post_order[left]:
            right = dominators[right]
    return left
