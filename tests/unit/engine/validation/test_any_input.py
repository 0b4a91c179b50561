"""Validation returns definitions and problems for any input, without exceptions and in linear time."""

from __future__ import annotations

from pathlib import Path

import pytest
from hypothesis import HealthCheck, given, settings
from hypothesis import strategies as st

from saanphaen.engine.validation import validate
from tests.support.engine.bpmn_xml import bpmn_file
from tests.support.engine.diagram_mutations import RICH
from tests.support.engine.layout_checks import calls_of, chain, comb, ladder
from tests.support.environment.reference_data import files_or_skip

SHIPPED = Path(__file__).resolve().parents[4] / "workflows" / "processes" / "definitions"


def answer(data: bytes) -> None:
    result = validate({"a.bpmn": data})
    assert result.unreadable == (frozenset() if result.definitions else {"a.bpmn"})
    assert result.definitions or result.errors
    for problem in result.problems:
        assert problem.rule
        assert problem.message
        assert problem.remedy


@settings(max_examples=100, deadline=None, suppress_health_check=[HealthCheck.too_slow])
@given(st.binary(max_size=300))
def test_random_bytes_get_an_answer(data: bytes):
    answer(data)
    answer(RICH[: len(RICH) // 2] + data + RICH[len(RICH) // 2 :])


@settings(max_examples=100, deadline=None)
@given(st.text(alphabet=st.characters(codec="utf-8", exclude_characters='<>&"\x00', exclude_categories=("Cc", "Cs"))))
def test_any_text_may_stand_in_an_attribute(text: str):
    setting = f'<bpmn:extensionElements><zeebe:assignmentDefinition assignee="{text}"/></bpmn:extensionElements>'
    answer(bpmn_file(f'<bpmn:startEvent id="s"/><bpmn:userTask id="u" name="{text}">{setting}</bpmn:userTask>'))


@pytest.mark.parametrize("path", files_or_skip("conformance/miwg/*.bpmn"), ids=lambda path: path.stem)
def test_the_models_of_the_interchange_group_are_read_and_every_reason_is_told(path: Path):
    result = validate({path.name: path.read_bytes()})

    assert result.definitions
    assert result.unreadable == frozenset()
    assert not result.deployable, "they are drawings: none is executable as it stands"
    assert all(problem.file == path.name for problem in result.problems)


@pytest.mark.parametrize("path", sorted(SHIPPED.glob("*.bpmn")), ids=lambda path: path.stem)
def test_the_work_for_a_shipped_diagram_is_done_without_errors_of_validation_itself(path: Path):
    answer(path.read_bytes())


def same_ends(size: int) -> bytes:
    flows = '<bpmn:sequenceFlow sourceRef="s" targetRef="t"/>' * size
    return bpmn_file('<bpmn:startEvent id="s"/><bpmn:task id="t"/>' + flows)


def calls_for(data: bytes) -> int:
    return calls_of(lambda: validate({"a.bpmn": data}))


@pytest.mark.parametrize("shape", [chain, ladder, comb, same_ends])
def test_twice_the_diagram_is_at_most_twice_the_work(shape):
    validate({"a.bpmn": shape(10)})

    small, large = calls_for(shape(200)), calls_for(shape(400))

    assert large < 2.2 * small


def test_a_chain_of_ten_thousand_is_checked_whole():
    result = validate({"a.bpmn": chain(9_999)})

    assert [problem.rule for problem in result.problems] == ["no_end", "way_stops"]
    assert len(result.definitions[0].processes[0].elements) == 10_000
