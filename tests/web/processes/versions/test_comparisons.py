"""The version comparison describes changes to steps, forms and decisions in plain words for the approver."""

from __future__ import annotations

import json
import re
from html import unescape

from tests.support.engine.bpmn import Builder, process
from tests.support.web import DECIDE_FORM, GOVERNOR, PLANNERS, Browser, Office
from tests.unit.engine.decisions.models import decision, dmn


def _deploy(office: Office, *, back: str, due: str, checks: bool = False) -> int:
    """Deploy a plan that goes back to be mended on a condition; the choice itself has no name."""
    drawn = process("hearing", "รับฟัง").start().user_task("decide", name="พิจารณาร่าง", groups=GOVERNOR, form="decide")
    if checks:
        drawn.user_task("check", groups=PLANNERS, due=due)
    drawn.exclusive("choice").flow_if(back).user_task("amend", name="แก้ไขร่าง", groups=PLANNERS, due=due).end()
    drawn.at("choice").otherwise().end("done")
    forms = {"decide.form": json.dumps(DECIDE_FORM).encode()}
    return office.engine.deploy({**drawn.file(), **forms}).definitions[0].id


def _sentences(admin: Browser, version: int) -> list[str]:
    page = admin.get(f"/processes/{version}/compare").text
    lines = re.findall(r"<li><span class=\"chip.*?</li>", page, re.DOTALL)
    return [unescape(re.sub(r"<[^>]+>", "", line)) for line in lines]


def test_conditions_and_due_dates_are_told_in_words(office: Office, admin: Browser) -> None:
    _deploy(office, back='=outcome = "return"', due='="cycle:draft"')
    version = _deploy(office, back='=outcome = "return" and comment != null', due="working-days:5")

    condition, due = sorted(_sentences(admin, version), key=lambda text: "วันครบกำหนด" in text)

    assert "ทางจาก “เลือกทางเดียว (ระหว่าง พิจารณาร่าง กับ แก้ไขร่าง)” ไป “แก้ไขร่าง”" in condition
    assert "เดิม ผลการพิจารณา (พิจารณาร่าง) คือ “ส่งกลับแก้ไข” – ใหม่" in condition
    assert "และ เหตุผล (พิจารณาร่าง) มีค่า" in condition
    assert "ตามปฏิทินรอบ “ยกร่างแผนจังหวัด” เป็น 5 วันทำการ" in due
    assert "=" not in condition + due


def test_what_can_only_be_said_as_an_expression_is_quoted_as_one(office: Office, admin: Browser) -> None:
    _deploy(office, back='=outcome = "return"', due='="working-days:5"')
    version = _deploy(office, back='=count(notes) > 3 or outcome = "return"', due="=meeting.date")

    told = " ".join(_sentences(admin, version))

    assert 'ใหม่ สูตร “count(notes) > 3 or outcome = "return"”' in told
    assert "จาก 5 วันทำการ เป็น สูตร “meeting.date”" in told


def test_a_step_without_a_name_is_told_by_what_it_is_and_where(office: Office, admin: Browser) -> None:
    _deploy(office, back='=outcome = "return"', due='="working-days:5"')
    version = _deploy(office, back='=outcome = "return"', due='="working-days:5"', checks=True)

    told = _sentences(admin, version)

    assert any("เพิ่มขั้นตอน “งานของคน (ระหว่าง พิจารณาร่าง กับ แก้ไขร่าง)”" in text for text in told)
    assert not any("check" in text or "choice" in text for text in told)


def test_a_new_step_is_told_with_who_does_it_until_when_and_what_leads_over_it(office: Office, admin: Browser) -> None:
    _deploy(office, back='=outcome = "return"', due='="working-days:5"')
    version = _deploy(office, back='=outcome = "return"', due='="working-days:5"', checks=True)

    new, *_, way = _sentences(admin, version)

    assert "ผู้รับผิดชอบ: กลุ่มงานยุทธศาสตร์และข้อมูลเพื่อการพัฒนาจังหวัด (ลำปาง) · วันครบกำหนด: 5 วันทำการ" in new
    assert "จาก “พิจารณาร่าง” ไป “เลือกทางเดียว" in way
    assert "ต้องผ่าน “งานของคน" in way
    assert "เลิกเส้นทาง" not in way


def test_ways_back_from_new_steps_are_told_with_when_they_are_taken(office: Office, admin: Browser) -> None:
    def drafted() -> Builder:
        return process("hearing", "รับฟัง").start().user_task("draft", name="ยกร่าง", groups=PLANNERS)

    office.engine.deploy(drafted().user_task("sign", name="ลงนาม", groups=GOVERNOR).end("done").file())
    drawn = drafted().user_task("check", name="ตรวจ", groups=GOVERNOR, form="decide").exclusive("passed")
    drawn.flow_if('=outcome = "return"').to("draft")
    drawn.at("passed").flow_if("=comment != null").user_task("note", name="ชี้แจง", groups=PLANNERS).to("draft")
    drawn.at("passed").otherwise().user_task("sign", name="ลงนาม", groups=GOVERNOR).end("done")
    version = office.engine.deploy(drawn.file() | {"decide.form": json.dumps(DECIDE_FORM).encode()}).definitions[0].id

    ways = [one for one in _sentences(admin, version) if "เพิ่มเส้นทาง" in one]

    assert len(ways) == 4, ways
    for told in (
        "จาก “เลือกทางเดียว.*ไป “ยกร่าง” · เงื่อนไข: ผลการพิจารณา .ตรวจ. คือ “ส่งกลับแก้ไข”",
        "จาก “เลือกทางเดียว.*ไป “ชี้แจง” · เงื่อนไข: .*มีค่า",
        "จาก “ชี้แจง” ไป “ยกร่าง” [^·]*$",
    ):
        assert any(re.search(told, one) for one in ways), ways


def test_a_way_for_the_rest_that_only_has_another_id_is_no_difference(office: Office, admin: Browser) -> None:
    drawn = (
        process("hearing", "รับฟัง")
        .start()
        .exclusive("choice")
        .flow_if("=a = 1")
        .user_task("one", name="ประชุม", groups=PLANNERS)
    )
    drawn.end().at("choice").otherwise().user_task("two", name="ประชุม", groups=PLANNERS).end("done")
    (name, content), *_rest = drawn.file().items()
    otherwise = re.search(rb'default="([^"]+)"', content)
    assert otherwise is not None
    office.engine.deploy({name: content})
    renamed = content.replace(otherwise[1], b"Flow_other").replace("รับฟัง".encode(), "รับฟังความเห็น".encode())
    version = office.engine.deploy({name: renamed}).definitions[0].id

    told = _sentences(admin, version)

    assert len(told) == 1, told
    assert "รับฟังความเห็น" in told[0]


def _table(rule: str) -> bytes:
    column = "<input><inputExpression typeRef='string'><text>kind</text></inputExpression></input><output name='days' typeRef='number'/>"
    cells = f"<inputEntry><text>{rule}</text></inputEntry><outputEntry><text>30</text></outputEntry>"
    return dmn(decision("เวลาจัดทำร่าง", f"<decisionTable>{column}<rule id='one'>{cells}</rule></decisionTable>"))


def test_rules_of_a_decision_are_told_in_the_words_of_its_values(office: Office, admin: Browser) -> None:
    plan = process("short", "แผน").start().user_task("draft", groups=PLANNERS).end().file()
    for rule in '"new_plan"', '"revision"':
        version = office.engine.deploy({**plan, "limit.dmn": _table(rule)}).definitions[0].id

    (told,) = _sentences(admin, version)
    page = admin.get(f"/processes/{version}/history").text
    table = page[page.index('id="decisions-title"') :]

    assert "เดิม “แผน 5 ปีฉบับใหม่ → 30” เปลี่ยนเป็น “ฉบับทบทวน → 30”" in told
    assert "ฉบับทบทวน" in table
    assert "revision" not in table[: table.index("</table>")]
