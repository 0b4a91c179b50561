"""Checks that each gateway merges or splits, and that its declared direction matches its flows.

Source: BPMN 2.0.2, 10.6.1 (sequence flow connections of gateways) and table 10.73 (gatewayDirection).
"""

from __future__ import annotations

from collections.abc import Iterable
from typing import Final

from saanphaen.engine.bpmn.model import Element, Process, Unread
from saanphaen.engine.bpmn.vocabulary import GATEWAYS
from saanphaen.engine.validation.catalogue import structure
from saanphaen.engine.validation.report import ProblemCollector

_DIRECTION: Final = "gatewayDirection"


def check_gateways(process: Process, unread: Iterable[Unread], report: ProblemCollector) -> None:
    """Warn of gateways with one flow in and one out, and of directions that the flows contradict."""
    # The model has no field for the direction, so it comes from the attributes that the parser left unread.
    directions = {item.element_id: item.value for item in unread if item.attribute == _DIRECTION}
    for element in process.elements.values():
        if element.kind not in GATEWAYS:
            continue
        if len(element.incoming) == len(element.outgoing) == 1:
            report(structure.GATEWAY_IDLE, element)
        elif not _matches_direction(directions.get(element.id, ""), element):
            counts = {"incoming": len(element.incoming), "outgoing": len(element.outgoing)}
            report(structure.GATEWAY_DIRECTION, element, direction=directions[element.id], **counts)


def _matches_direction(direction: str, element: Element) -> bool:
    merges = len(element.incoming) > 1
    splits = len(element.outgoing) > 1
    match direction:
        case "Converging":
            return merges and not splits
        case "Diverging":
            return splits and not merges
        case "Mixed":
            return merges and splits
        case _:
            return direction in ("", "Unspecified")
