"""Several files at once: each is judged as if it were alone, unless it refers to another one."""

from __future__ import annotations

from saanphaen.engine.validation import GateResult, validate, validate_each
from tests.support.engine.bpmn import process
from tests.support.engine.bpmn_xml import bpmn_file, line

GOOD = process("plan").start().user_task("draft").end().xml()
BAD = bpmn_file('<bpmn:startEvent id="s"/><bpmn:task id="x" noSuch="1"/>' + line("s", "x"), process_id="plan")
CALLED = process("part").start().end("failed", error="late").xml()
CALLING = (
    process("whole").start().call("ask", "part").boundary("ask", "late", error="late").end("over").at("ask").end().xml()
)
MODEL = """<definitions xmlns="https://www.omg.org/spec/DMN/20191111/MODEL/" id="d{0}" name="d" namespace="urn:{0}">
  <decision id="risk" name="risk"><literalExpression><text>{0}</text></literalExpression></decision></definitions>"""


def rules_of(result: GateResult) -> set[str]:
    return {problem.rule for problem in result.problems}


def test_files_that_do_not_know_each_other_are_judged_as_if_alone() -> None:
    files = {"a.bpmn": GOOD, "b.bpmn": GOOD, "bad.bpmn": BAD, "broken.bpmn": b"<", "empty.bpmn": b""}
    files |= {f"{number}.dmn": MODEL.format(number).encode() for number in (1, 2)}

    found = validate_each(files)

    assert list(found) == list(files)
    for name, data in files.items():
        alone = validate({name: data})
        assert (found[name].problems, found[name].not_bpmn >= alone.not_bpmn) == (alone.problems, True)


def test_a_called_process_is_found_among_the_others_in_the_same_folder_first() -> None:
    files = {"old/part.bpmn": BAD.replace(b'"plan"', b'"part"'), "new/whole.bpmn": CALLING, "new/part.bpmn": CALLED}

    found = validate_each(files)

    assert not found["new/whole.bpmn"].problems
    assert "error_uncaught" not in rules_of(found["new/part.bpmn"])  # whoever calls it catches the error
    assert rules_of(validate_each({"new/whole.bpmn": CALLING})["new/whole.bpmn"]) == {"unknown_process"}


def test_what_is_no_decision_model_is_told_apart_from_one_with_faults() -> None:
    found = validate_each({"a.dmn": b"\0\1", "b.dmn": b"<a/>", "c.dmn": MODEL.format("1 +").encode()})

    assert [bool(result.not_bpmn) for result in found.values()] == [True, True, False]
    assert rules_of(found["c.dmn"]) == {"decision_syntax"}
