"""Checks that each link throw event leads to exactly one catch event in its scope."""

from __future__ import annotations

from saanphaen.engine.bpmn.links import link_definition, link_name, link_target_candidates
from saanphaen.engine.bpmn.model import Element, ElementKind, Process
from saanphaen.engine.validation.catalogue import scopes
from saanphaen.engine.validation.report import ProblemCollector


def check_links(process: Process, report: ProblemCollector) -> None:
    """Report links that are unnamed, unmatched or duplicated, or that have a flow in place of the jump."""
    ends = link_target_candidates(process)
    unmatched_throws = [process.elements[throw] for throw, targets in ends.items() if not targets]
    reported_at_throw = {(throw.scope, link_name(throw)) for throw in unmatched_throws}
    catch_ids_by_event = {throw: [element.id for element in targets] for throw, targets in ends.items()}
    # Give each catch event the longest list of targets that it appears in. All but the first are duplicates.
    for ids in list(catch_ids_by_event.values()):
        for catch in ids:
            catch_ids_by_event[catch] = max(catch_ids_by_event.get(catch, []), ids, key=len)
    for element in process.elements.values():
        if link_definition(element) is None:
            continue
        is_catch = element.kind is ElementKind.INTERMEDIATE_CATCH_EVENT
        catch_ids = catch_ids_by_event.get(element.id, [])
        if is_catch and catch_ids and element.id != catch_ids[0]:
            report(scopes.LINK_DOUBLED, element, name=link_name(element), count=len(catch_ids))
        elif not catch_ids and not (is_catch and (element.scope, link_name(element)) in reported_at_throw):
            _report_unmatched(element, report)
        for flow in element.incoming if is_catch else element.outgoing:
            report(scopes.LINK_FLOW, element, flow=flow)


def _report_unmatched(element: Element, report: ProblemCollector) -> None:
    """Report a link event without a counterpart, using the name or references that it has."""
    definition = link_definition(element)
    name = link_name(element)
    assert definition is not None
    references = ", ".join(filter(None, (definition.reference, *definition.sources)))
    if name and not references and element.kind is ElementKind.INTERMEDIATE_CATCH_EVENT:
        return  # nothing jumps here, which the reachability check reports
    if name or references:
        report(
            scopes.LINK_DANGLING, element, name=f"{name} ({references})" if name and references else name or references
        )
    else:
        report(scopes.LINK_NAME_MISSING, element)
