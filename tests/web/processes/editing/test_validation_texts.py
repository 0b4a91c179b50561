"""Validation findings are in plain Thai, with technical names and file contents only in quotation marks."""

from __future__ import annotations

import ast
import re
from collections.abc import Iterator
from pathlib import Path

from flask_babel import force_locale

from saanphaen.engine import feel
from saanphaen.engine.validation import Known, validate
from saanphaen.web.processes.text.findings import describe_problem, describe_problems, rules
from saanphaen.web.processes.text.parser_reasons import translate_parser_reason
from saanphaen.workflows.processes.drafts.new_process import new_diagram
from tests.support.engine.bpmn import process
from tests.support.processes.invalid_diagrams import CASES
from tests.support.web import Office

SAID = {  # what has to be written just so
    "UTF",
    "ISO",
    "XML",
    "BPMN",
    "FEEL",
    "DOCTYPE",
    "MON",
    "FRI",
    "activationCount",
    "Exclusive",
    "Parallel",
    "Unspecified",
    "Converging",
    "Diverging",
    "Mixed",
}
FILES = re.compile(r"“[^”]*”|\.(bpmn|form|dmn)\b")


def test_every_finding_is_told_in_plain_thai(office: Office) -> None:
    known = Known(processes=frozenset({"known"}), decisions=frozenset({"known"}))
    foreign, marked = set(), set()
    with office.app.test_request_context(), force_locale("th"):
        for rule, _element, data in CASES:
            found = [one for one in validate({"a.bpmn": data}, known=known).problems if one.rule == rule]
            for problem, told in zip(found, describe_problems(found), strict=True):
                text = FILES.sub("", f"{told.message} {told.remedy}")
                marked |= {rule} if "`" in text else set()
                own = {
                    fact for name, fact in problem.facts.items() if " " not in fact and name not in {"kind", "event"}
                }
                words = set(re.findall(r"[A-Za-z]{3,}", text)) - SAID
                foreign |= {(rule, word) for word in words if not any(word in fact for fact in own)}

    assert foreign == set()
    assert marked == set(), "what a file says stands in quotation marks, as people write them"


def _reasons_of_feel() -> Iterator[str]:
    """Yield all that the parser of FEEL can say, read off its sources, with 7 for what differs."""
    for path in sorted(Path(feel.__file__).parent.glob("*.py")):
        for call in ast.walk(ast.parse(path.read_text("utf-8"))):
            called = ast.unparse(call.func).rpartition(".")[2] if isinstance(call, ast.Call) else ""
            if called in {"FeelSyntaxError", "syntax_error"}:
                parts = getattr(call.args[0], "values", call.args[:1])
                said = "".join(part.value if isinstance(part, ast.Constant) else "7" for part in parts)
                if called == "syntax_error":
                    yield from (f"Expected {said}, but {found}" for found in ("got 7", "the expression ends"))
                elif said != "Expected 7, but 7":  # that is `syntax_error` itself
                    yield said


def test_all_that_the_parser_of_feel_says_is_told_in_thai(office: Office) -> None:
    with office.app.test_request_context(), force_locale("th"):
        told = [translate_parser_reason(said) for said in _reasons_of_feel()]

    assert len(told) > 40
    assert [text for text in told if re.search("[A-Za-z]{3}", re.sub("`.*`", "", text))] == []


def test_what_cannot_be_read_is_told_with_its_place_and_the_parsers_reason(office: Office) -> None:
    files = {
        "a.bpmn": b"<a>\n<b>\n</a>",
        "b.bpmn": b'<?xml version="1.0"?><a/><b/>',
        "c.bpmn": next(data for rule, _element, data in CASES if rule == "feel_syntax"),
        "d.bpmn": b"<a>]]></a>",
        "e.form": b'{"id": }',
    }
    problems = validate(files).problems
    with office.app.test_request_context():
        with force_locale("th"):
            thai = {
                finding.file: finding.message_with_place for finding in describe_problems(problems) if finding.refuses
            }
        with force_locale("en"):
            english = {finding.file: finding.message_with_place for finding in describe_problems(problems)}

    assert thai["a.bpmn"].endswith("ที่บรรทัด 3 คอลัมน์ 5: แท็ก “b” เปิดไว้ที่บรรทัด 2 แต่ปิดด้วย “a”")
    assert english["a.bpmn"].endswith("at line 3, column 5: Opening and ending tag mismatch: b line 2 and a.")
    assert thai["b.bpmn"].endswith("ที่บรรทัด 1 คอลัมน์ 26: มีเนื้อหาเกินมาท้ายไฟล์"), "the declaration counts"
    assert "ตำแหน่งที่ 5 ของ “(1 +”: ต้องมี ค่า แต่สูตรจบก่อน" in thai["c.bpmn"]
    assert "Sequence ']]>' not allowed" in thai["d.bpmn"], "a rare reason is told as the parser says it"
    assert thai["e.form"].endswith("ขาดค่า ที่บรรทัด 1 คอลัมน์ 8 (ตัวอักษรที่ 7)")


def test_findings_call_steps_by_their_names(office: Office) -> None:
    gateway = next(data for rule, _element, data in CASES if rule == "event_gateway_successor")
    files = {"a.bpmn": gateway.replace(b' id="a"', ' id="a" name="ตรวจร่าง"'.encode())}

    with office.app.test_request_context(), force_locale("th"):
        told = describe_problems(validate(files).problems, files)

    assert "แต่ “ตรวจร่าง” ไม่ใช่" in next(one.message for one in told if one.rule == "event_gateway_successor")


def test_findings_call_steps_without_a_name_by_what_they_are(office: Office) -> None:
    gateway = next(data for rule, _element, data in CASES if rule == "event_gateway_successor")

    with office.app.test_request_context(), force_locale("th"):
        told = describe_problems(validate({"a.bpmn": gateway}).problems, {"a.bpmn": gateway})

    assert "แต่ “งาน” ไม่ใช่" in next(one.message for one in told if one.rule == "event_gateway_successor")


def test_findings_tell_where_a_step_without_a_name_stands(office: Office) -> None:
    drawn = (
        process("p")
        .start()
        .user_task("one", name="ยกร่าง", form="x")
        .user_task("two", form="x")
        .user_task("three", name="ลงนาม")
        .end()
    )

    with office.app.test_request_context(), force_locale("th"):
        told = describe_problems(validate(drawn.file()).problems, drawn.file())

    places = {one.element_id: one.place for one in told}
    assert places["one"] == "ยกร่าง"
    assert places["two"] == "งานของคน (ระหว่าง ยกร่าง กับ ลงนาม)"


def test_findings_call_processes_by_their_names(office: Office) -> None:
    files = new_diagram("จัดทำแผนพัฒนาจังหวัด")

    with office.app.test_request_context(), force_locale("th"):
        told = describe_problems(validate(files).problems, files)

    assert "ใน “จัดทำแผนพัฒนาจังหวัด” มีจุดเริ่ม แต่ไม่มี" in next(one.message for one in told if one.rule == "no_end")
    assert not any("process-" in one.message for one in told)


def test_no_finding_doubles_the_quotation_marks_around_a_name(office: Office) -> None:
    doubled = []
    for language in ("th", "en"):
        with office.app.test_request_context(), force_locale(language):
            for rule in rules().values():
                facts = dict.fromkeys(re.findall(r"\{(\w+)", rule.message + rule.remedy), "big")
                finding = describe_problem(rule.problem(**facts), {"big": "Big?"})
                doubled += [text for text in (finding.message, finding.remedy) if "““" in text or "””" in text]

    assert doubled == []
