"""Every validation rule for drafts has a remedy in the editor, and every remedy has a rule."""

from __future__ import annotations

from saanphaen.engine import Problem
from saanphaen.engine.decisions import DECISION_RULES
from saanphaen.web.processes.editor.quick_fixes import REMEDIES, with_remedies
from saanphaen.web.processes.text.findings import describe_problems, rules

ELSEWHERE = {"file_missing"}  # only the command line names files that are not there


def test_every_rule_of_the_catalogue_has_a_remedy() -> None:
    of_decisions = {rule.code for rule in DECISION_RULES}  # their files are edited beside the diagram

    assert set(REMEDIES) == set(rules()) - of_decisions - ELSEWHERE


def test_a_finding_names_the_field_of_the_expression_and_the_line_that_it_is_about() -> None:
    said = {"place": "assignee", "text": "x", "reason": "", "position": "1"}
    found = with_remedies(
        describe_problems(
            [
                Problem("feel_syntax", "", "", element_id="x", file="a.bpmn", facts=said),
                Problem(
                    "feel_syntax", "", "", element_id="x", file="a.bpmn", facts={**said, "place": "input mapping to a"}
                ),
                Problem("start_with_incoming", "", "", element_id="s", file="a.bpmn", facts={"flow": "a_s"}),
                Problem("decision_syntax", "", "", element_id="d", file="a.dmn"),
            ]
        )
    )

    assert [(one["button"]["act"], one["button"]["of"], one["button"]["at"]) for one in found] == [  # type: ignore[index]
        ("field", ("assignmentDefinitionAssignee",), "x"),
        ("mapping", ("input", "a", "source"), "x"),
        ("draw", ("past",), "a_s"),
        ("files", (), "d"),
    ]
