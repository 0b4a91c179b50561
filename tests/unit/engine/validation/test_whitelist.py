"""Validation accepts each BPMN construct in the support table, or rejects it with the element ID and rule."""

from __future__ import annotations

import pytest

from saanphaen.engine.bpmn.model import ElementKind, EventKind
from saanphaen.engine.bpmn.vocabulary import EVENTS
from saanphaen.engine.validation import Known, validate
from saanphaen.engine.validation.whitelist import MARKERS, REJECTION_BY_EVENT_POSITION, REJECTION_BY_KIND, EventPosition
from tests.support.engine.element_samples import MARKED, activity, between, event_at, event_gateway


def errors_of(data: bytes) -> set[tuple[str, str | None]]:
    result = validate({"a.bpmn": data}, known=Known(processes=frozenset({"other"}), decisions=frozenset({"d"})))
    assert all(problem.message and problem.remedy and problem.file for problem in result.problems)
    return {(problem.rule, problem.element_id) for problem in result.errors}


@pytest.mark.parametrize("kind", [kind for kind in REJECTION_BY_KIND if kind not in EVENTS])
def test_each_activity_and_gateway_is_executed_or_refused(kind: ElementKind):
    rule = REJECTION_BY_KIND[kind]
    data = event_gateway() if kind is ElementKind.EVENT_BASED_GATEWAY else between(activity(kind))

    assert errors_of(data) == (set() if rule is None else {(rule.code, "x")})


@pytest.mark.parametrize(("event", "position"), REJECTION_BY_EVENT_POSITION)
def test_each_event_at_each_place_is_executed_or_refused(event: EventKind, position: EventPosition):
    rule = REJECTION_BY_EVENT_POSITION[event, position]
    expected = set() if rule is None else {(rule.code, "x")}

    assert errors_of(event_at(event, position)) == expected


@pytest.mark.parametrize("marker", MARKERS, ids=lambda marker: marker.name)
def test_each_marker_is_executed_or_refused(marker):
    found = errors_of(MARKED[marker.name])

    if marker.rule is None:
        assert found == set()
    else:
        assert (marker.rule.code, "x") in found
        assert {element for _, element in found} <= {"x", "in"}
