"""Validation reports elements that read the result of a step that a new version removes."""

from __future__ import annotations

import pytest

from saanphaen.engine import Ports, ProcessEngine, validate
from saanphaen.workflows.processes.definitions import bundle
from saanphaen.workflows.processes.deploy_rules.lost_results import lost_results
from tests.support.engine.bpmn import process


@pytest.mark.both_databases
def test_validation_compares_a_version_with_the_one_in_force(database_url: str) -> None:
    before = process("p").start().script("sum", "=1", "total").script("twice", "=total * 2", "more").end()
    after = process("p").start().script("twice", "=total * 2", "more").end()
    engine = ProcessEngine.open(database_url, ports=Ports(version_rules=(lost_results,)))
    try:
        engine.deploy(before.file())
        with engine.reading() as read:
            same, found = (read.deployments.check(one.file()) for one in (before, after))
    finally:
        engine.close()

    assert same == []
    assert [(one.rule, one.element_id, one.facts["value"]) for one in found] == [("result_gone", "twice", "total")]


@pytest.mark.parametrize(
    ("key", "expected"),
    [
        ("meeting_no", {("answer_gone", "meeting_no")}),
        ("outcome", {("answer_gone", "outcome"), ("result_gone", "review_decision.outcome")}),
    ],
)
def test_a_question_that_is_taken_out_refuses_only_where_a_way_reads_it(key: str, expected: set[object]) -> None:
    files = dict(bundle("provincial-plan"))
    plan, form = validate(files).definitions[0].processes[0], "plan-review-decision.form"
    without = files | {form: files[form].replace(f'"key": "{key}"'.encode(), b'"key": "other"')}

    assert {(one.rule, one.facts["value"]) for one in lost_results("", (plan, without), (plan, files))} == expected
