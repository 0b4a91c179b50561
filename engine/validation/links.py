"""Links are pairs: each throw event leads to one catch event in its scope."""

from __future__ import annotations

from engine.bpmn.links import link_ends, link_name, link_of
from engine.bpmn.model import Element, ElementKind, Process
from engine.validation.catalogue import scopes as c
from engine.validation.report import Report


def check_links(process: Process, report: Report) -> None:
    """Report links that say no other half, halves without one, doubled ones, and flows where they jump."""
    ends = link_ends(process)
    alone = [process.elements[throw] for throw, found in ends.items() if not found]
    told = {(throw.scope, link_name(throw)) for throw in alone}  # at the throw event, whose reference leads elsewhere
    joined = {throw: [element.id for element in found] for throw, found in ends.items()}
    for ids in list(joined.values()):
        for catch in ids:
            joined[catch] = max(joined.get(catch, []), ids, key=len)
    for element in process.elements.values():
        if link_of(element) is None:
            continue
        catches = element.kind is ElementKind.INTERMEDIATE_CATCH_EVENT
        halves = joined.get(element.id, [])
        if catches and halves and element.id != halves[0]:
            report(c.LINK_DOUBLED, element, name=link_name(element), count=len(halves))
        elif not halves and not (catches and (element.scope, link_name(element)) in told):
            _report_alone(element, report)
        for flow in element.incoming if catches else element.outgoing:
            report(c.LINK_FLOW, element, flow=flow)


def _report_alone(element: Element, report: Report) -> None:
    """Report a half without another one, by whatever it says of that."""
    definition, name = link_of(element), link_name(element)
    assert definition is not None
    meant = ", ".join(filter(None, (definition.reference, *definition.sources)))
    if name and not meant and element.kind is ElementKind.INTERMEDIATE_CATCH_EVENT:
        return  # nothing jumps here, which is told as of any element that no token reaches
    if name or meant:
        report(c.LINK_DANGLING, element, name=f"{name} ({meant})" if name and meant else name or meant)
    else:
        report(c.LINK_NAME_MISSING, element)
