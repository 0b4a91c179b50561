"""What the check finds is told in plain Thai: no name of the standard's or of a file's parts, but what a file itself says."""

from __future__ import annotations

import re

from flask_babel import force_locale, gettext

from engine.validation import Known, validate
from tests.support.bpmn import process
from tests.support.broken_rules import CASES
from tests.support.web import Office
from web.processes.drafts.new_diagram import new_diagram
from web.processes.text.findings import rules, told_all

SAID = {  # what has to be written just so
    "UTF", "ISO", "DOCTYPE", "MON", "FRI", "activationCount",
    "Exclusive", "Parallel", "Unspecified", "Converging", "Diverging", "Mixed",
}  # fmt: skip
FILES = re.compile(r"“[^”]*”|\.(bpmn|form|dmn)\b")


def test_every_finding_is_told_in_plain_thai(office: Office) -> None:
    known = Known(processes=frozenset({"known"}), decisions=frozenset({"known"}))
    foreign, marked = set(), set()
    with office.app.test_request_context(), force_locale("th"):
        for rule, _element, data in CASES:
            found = [one for one in validate({"a.bpmn": data}, known=known).problems if one.rule == rule]
            for problem, told in zip(found, told_all(found), strict=True):
                text = FILES.sub("", f"{told.message} {told.remedy}")
                marked |= {rule} if "`" in text else set()
                own = {
                    fact for name, fact in problem.facts.items() if " " not in fact and name not in {"kind", "event"}
                }
                words = set(re.findall(r"[A-Za-z]{3,}", text)) - SAID
                foreign |= {(rule, word) for word in words if not any(word in fact for fact in own)}

    assert foreign == set()
    assert marked == set(), "what a file says stands in quotation marks, as people write them"


def test_thai_leaves_out_no_fact_but_the_english_words_of_a_parser(office: Office) -> None:
    with office.app.test_request_context(), force_locale("th"):
        left_out = {
            (code, fact)
            for code, rule in rules().items()
            for text in (rule.message, rule.remedy)
            for fact in re.findall(r"\{\w+\}", text)
            if fact not in gettext(text)
        }

    assert left_out == {("feel_syntax", "{reason}"), ("malformed_xml", "{reason}")}  # both tell their place


def test_a_broken_file_is_told_with_its_line(office: Office) -> None:
    with office.app.test_request_context(), force_locale("th"):
        told = [one.with_line for one in told_all(validate({"a.bpmn": b"<a>\n<b>\n</a>"}).problems)]

    assert re.search(r"เนื้อหาไม่สมบูรณ์ \(บรรทัด\S* 3\)", " ".join(told))


def test_findings_call_steps_by_their_names(office: Office) -> None:
    gateway = next(data for rule, _element, data in CASES if rule == "event_gateway_successor")
    files = {"a.bpmn": gateway.replace(b' id="a"', ' id="a" name="ตรวจร่าง"'.encode())}

    with office.app.test_request_context(), force_locale("th"):
        told = told_all(validate(files).problems, files)

    assert "แต่ “ตรวจร่าง” ไม่ใช่" in next(one.message for one in told if one.rule == "event_gateway_successor")


def test_findings_call_steps_without_a_name_by_what_they_are(office: Office) -> None:
    gateway = next(data for rule, _element, data in CASES if rule == "event_gateway_successor")

    with office.app.test_request_context(), force_locale("th"):
        told = told_all(validate({"a.bpmn": gateway}).problems, {"a.bpmn": gateway})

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
        told = told_all(validate(drawn.file()).problems, drawn.file())

    places = {one.element_id: one.place for one in told}
    assert places["one"] == "ยกร่าง"
    assert places["two"] == "งานของคน (ระหว่าง ยกร่าง กับ ลงนาม)"


def test_findings_call_processes_by_their_names(office: Office) -> None:
    files = new_diagram("จัดทำแผนพัฒนาจังหวัด")

    with office.app.test_request_context(), force_locale("th"):
        told = told_all(validate(files).problems, files)

    assert "ใน “จัดทำแผนพัฒนาจังหวัด” มีจุดเริ่ม แต่ไม่มี" in next(one.message for one in told if one.rule == "no_end")
    assert not any("process-" in one.message for one in told)
