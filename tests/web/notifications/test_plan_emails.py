"""Tasks generate a plan's official letters, and changing their wording needs two administrators."""

from __future__ import annotations

import datetime as dt
import hashlib
import io
import re
import zipfile
from collections.abc import Iterator
from pathlib import Path

import pytest
from lxml import html
from sqlalchemy import select

from saanphaen.workflows.plans.content import commands
from saanphaen.workflows.plans.content.objects.kinds import Project
from saanphaen.workflows.plans.documents import forms
from saanphaen.workflows.plans.documents.models import StoredLetter
from saanphaen.workflows.plans.documents.official_letters import letterheads
from saanphaen.workflows.plans.documents.official_letters.context import BLANK
from saanphaen.workflows.plans.documents.rendering.letter_kinds import LetterKind
from saanphaen.workflows.plans.documents.rendering.style import (
    DocumentStyle,
    shipped_layout,
    shipped_letters,
    shipped_source,
)
from saanphaen.workflows.plans.models import FileRead
from saanphaen.workflows.plans.review.corrections import correct
from saanphaen.workflows.plans.review.recorded_decisions import decisions_recorded_in_task
from tests.acceptance.story import A_PDF, LETTER, MEETING
from tests.support.administration.audit import exported
from tests.support.files.letters import docx_text
from tests.support.organization.approvals import approve
from tests.support.pages.edit_forms import send_edit_form
from tests.support.pages.flashed import DONE_THEN_NOT, tone
from tests.support.plans.drafting import LAMPANG as DRAFTED
from tests.support.plans.plan_pages import send
from tests.support.plans.printing import PICTURE
from tests.support.plans.reviewing_bodies import ReviewStory, fields_of
from tests.support.product import Product
from tests.support.web import Browser
from tests.web.organization.approvals.conftest import SECOND

UNIT = "TH-52"
PLANNER, GOVERNOR = f"province_strategy@{UNIT}", f"governor@{UNIT}"
SITE = "https://plan52.example"
HEAD = {"address": "ศาลากลางจังหวัดลำปาง\r\nถนนวชิราวุธดำเนิน", "prefix": "ลป 0017.2/", "owner": "สำนักงานจังหวัด"}


@pytest.fixture(autouse=True)
def _without_typesetter(monkeypatch: pytest.MonkeyPatch) -> None:
    for module in (forms, letterheads):  # tests/unit/plans/documents has the real one
        monkeypatch.setattr(module, "as_pdf_letter", lambda letter, _style: f"%PDF-{letter}".encode())


@pytest.fixture
def story(database_url: str, tmp_path: Path) -> Iterator[ReviewStory]:
    product = Product(database_url, tmp_path, site_url=SITE)
    yield ReviewStory(product, tmp_path / "files")
    product.close()


def file_at(browser: Browser, address: str) -> bytes:
    with browser.get(address) as answer:
        assert answer.status_code == 200, address
        return answer.data


def lacks(docx: bytes, *wanted: str) -> list[str]:
    said = docx_text(docx)
    return [f"{one} in {said}" for one in wanted if one not in said]


def is_marked(docx: bytes) -> bool:
    with zipfile.ZipFile(io.BytesIO(docx)) as file:
        return 'string="ร่าง"' in file.read("word/header.xml").decode()


def kinds(page: str) -> list[str]:
    return html.fromstring(page).xpath("//@data-letter-kind")


@pytest.mark.both_databases
def test_each_task_that_ends_in_a_letter_makes_it(story: ReviewStory) -> None:
    story.open_cycle("TH-50", UNIT)
    planner, letters = story.browser(PLANNER), f"/plans/{story.key(UNIT)}/letters"
    documents = f"/plans/{story.key(UNIT)}?tab=documents"
    governor, today = story.product.holder(GOVERNOR).name, story.product.day()

    def letter(kind: str, query: str = "") -> bytes:
        return file_at(planner, f"{letters}/{kind}.docx{query}")

    def change_head(emblem: bytes = b"", **texts: str) -> tuple[int, str]:
        sent = HEAD | texts | ({"emblem": (io.BytesIO(emblem), "ตรา.png")} if emblem else {})
        answer = send_edit_form(planner, f"/plans/{story.key(UNIT)}/letterhead", sent)
        return answer.status_code, answer.text

    story.do("decide_review", MEETING, "no_change", unit="TH-50", comment="แผนยังเหมาะสม")
    story.do("sign_unchanged", {**LETTER, "document_number": "55"}, unit="TH-50")
    story.clock.advance(minutes=1)
    send_edit_form(
        story.browser("province_strategy@TH-50"),
        f"/plans/{story.key('TH-50')}/letterhead",
        {"address": "ศาลากลางจังหวัดเชียงใหม่", "prefix": "ชม 0017.2/"},
    )
    unchanged = file_at(story.browser("nesdc@TH"), f"/plans/{story.key('TH-50')}/letters/unchanged.docx")
    assert lacks(unchanged, "ครั้งที่ ๑/๒๕๖๘", "มีมติไม่ทบทวนแผน เนื่องจาก แผนยังเหมาะสม", "ศาลากลางจังหวัดเชียงใหม่") == []
    assert docx_text(unchanged).startswith("ที่ ชม ๐๐๑๗.๒/๕๕\n"), "the first letterhead completes a bare number"

    status, refused = change_head(b"no picture", contact="โทร. 0 5426")
    assert (status, "ไม่ใช่รูปภาพ" in refused, "โทร. 0 5426" in refused, change_head(address="")[0]) == (
        422,
        True,
        True,
        422,
    )
    assert change_head(PICTURE)[0] == 303
    story.do("decide_review", MEETING, "revise", unit=UNIT)
    asking = story.task("work_plan", UNIT)
    story.post(asking, "/claim", {})
    typed = fields_of(story.page(asking))
    story.post(asking, "/draft", typed | {"v:questions": "ยังพิมพ์ไม่จบ"})
    (address,) = html.fromstring(story.page(asking).text).xpath("//*[@data-letter-kind]//a[@download]/@href")
    draft = file_at(planner, address)
    assert (lacks(draft, "๑. ยังพิมพ์ไม่จบ", "ที่ ลป ๐๐๑๗.๒/ว ...", f"({governor})"), is_marked(draft)) == ([], True)
    assert "ยังพิมพ์ไม่จบ" not in docx_text(file_at(story.browser(GOVERNOR), address))
    assert story.browser("auditor@TH").get(address).status_code == 404

    story.do("work_plan", {"note": "แผนงาน", "questions": "ผลผลิตปี 2568\nน้ำท่วม", "document_number": "ว 77"}, unit=UNIT)
    owed = story.task("return_data", UNIT)
    with story.engine.reading() as read:
        assert read.session.scalars(select(StoredLetter.kind)).all() == ["unchanged"], (
            "neither a draft nor finishing keeps one"
        )
    story.clock.advance(minutes=1)
    change_head(signer="นายรอง ลงนาม", post="รองผู้ว่าราชการจังหวัด")
    (theirs,) = html.fromstring(story.page(owed).text).xpath("//*[@data-letter-kind]//a[@download]/@href")
    agency = story.browser(owed.candidate_groups[0])
    request, due = file_at(agency, theirs), DocumentStyle().day(owed.due_at.date())
    assert (
        lacks(request, "๑. ผลผลิตปี 2568\n๒. น้ำท่วม", f"ที่ {SITE} ภายในวันที่ {due}", f"({governor})", "ถนนวชิราวุธดำเนิน") == []
    )
    assert (letter("data-request"), is_marked(request)) == (request, False)
    page = planner.get(documents)
    assert hashlib.sha256(request).hexdigest() in page.text
    tabs = [fields_of(tab, "/letters") for tab in (page, planner.get(documents))]
    assert [tone(planner, planner.post(letters, fields)) for fields in tabs] == DONE_THEN_NOT
    (before,) = html.fromstring(planner.get(documents).text).xpath("//*[@data-replaced]//a[@download]/@href")
    assert (file_at(planner, before), agency.get(before).status_code) == (request, 404)
    assert lacks(letter("data-request"), "(นายรอง ลงนาม) รองผู้ว่าราชการจังหวัด") == []
    assert PICTURE in letter("data-request"), "the emblem stays when no file is sent"
    _unchanged, first, second = sorted(exported(story, "letter_kept"), key=lambda line: line["print"])
    hashed = [hashlib.sha256(one).hexdigest() for one in (request, letter("data-request"))]
    assert ([one["printed"][1]["sha256"] for one in (first, second)], second["replaces"]) == (hashed, first["print"])
    assert f"หนังสือขอข้อมูล.docx · SHA-256 {hashed[0]}" in story.browser("auditor@TH").get("/audit?act=letter_kept").text
    assert ("v:document_number" in typed, lacks(request, "ที่ ลป ๐๐๑๗.๒/ว ๗๗")) == (True, [])

    story.do("close_collection", unit=UNIT, comment="ปิดรับ")
    story.do("analysis", {"summary": "วิเคราะห์"}, unit=UNIT)
    story.do("survey", {"respondents": 10, "summary": "สำรวจ"}, unit=UNIT)
    assert kinds(story.page(story.task("draft", UNIT)).text) == [], "there is nothing to answer"
    story.do("draft", {"edition": story.upload(UNIT), "substance_changed": True}, unit=UNIT)
    invited = [{"sector": "civil", "name": name} for name in ("นายมา ประชุม", "นางขาด ประชุม")]
    meeting = {
        "meeting_date": today + dt.timedelta(7),
        "meeting_time": "09:30",
        "place": "หอประชุม",
        "channel": "hybrid",
        "joining": "https://meet.example/1",
    }
    story.do("plan_meeting", meeting | {"invitations": invited}, unit=UNIT)
    returned = story.do("sign_invitation", {}, "return", unit=UNIT, comment="แก้ไข")
    story.do("plan_meeting", meeting | {"invitations": invited}, unit=UNIT)
    assert (kinds(story.page(returned).text), is_marked(letter("agenda"))) == ([], True)
    story.do("sign_invitation", {"document_number": "๘๑๒"}, "sign", unit=UNIT)
    when = "วันจันทร์ที่ ๙ มีนาคม ๒๕๖๙ เวลา ๐๙.๓๐ น."
    assert lacks(letter("invitation"), "ที่ ลป ๐๐๑๗.๒/ว ๘๑๒", f"{when} ณ หอประชุม และผ่านสื่อ", f"({governor})") == []
    assert lacks(letter("invitation"), "เรียน ผู้แทนภาคประชาสังคม (ตามบัญชี", "ซึ่งเข้าร่วมได้ทาง https://meet.example/1") == []
    assert lacks(letter("agenda"), when, "ฉบับที่ ๑") + lacks(letter("invited"), "๒\nนางขาด ประชุม\nภาคประชาสังคม") == []
    assert lacks(letter("agenda"), "ณ หอประชุม และผ่านสื่อ") + lacks(letter("minutes"), "ณ หอประชุม และผ่านสื่อ") == []
    assert "ครั้งที่" not in docx_text(letter("minutes")), "nobody numbers a consultative meeting"
    came = zip(story.task("hold_meeting", UNIT).variables["invited"], ("represented", "absent"), strict=True)
    minutes = {"held_on": meeting["meeting_date"], "summary": "เห็นด้วย", "uninvited": [{"name": "นายจร"}]}
    minutes["attendance"] = [{"id": row["id"], "status": status} for row, status in came]
    minutes["opinions"] = [{"sector": "civil", "speaker": "นายมา ประชุม", "on_what": "น้ำ", "text": "ขอเพิ่มฝาย"}]
    minutes["opinions"].append({"sector": "business", "text": "ขอตลาด"})
    assert lacks(letter("minutes"), "เมื่อวันที่ ...", "สรุปผลการประชุม\n...", "ประธานการประชุม ...", "มติที่ประชุม\n...") == []
    minutes |= {"chair": "นายรอง ลงนาม", "resolution": "ให้เสนอ ก.บ.จ.", "ended_at": "12:15"}
    story.do("hold_meeting", minutes, unit=UNIT)
    people = "ผู้มาประชุม\n๑. นายมา ประชุม (ผู้แทน)\nผู้ไม่มาประชุม\n๑. นางขาด ประชุม\nผู้เข้าร่วมประชุม\n๑. นายจร"
    assert lacks(letter("minutes"), people, "เริ่มประชุมเวลา ๐๙.๓๐ น.", "นายมา ประชุม (น้ำ): ขอเพิ่มฝาย") == []
    assert lacks(letter("minutes"), "ประธานการประชุม นายรอง", "มติที่ประชุม\nให้เสนอ ก.บ.จ.\nเลิกประชุมเวลา ๑๒.๑๕ น.") == []
    assert lacks(letter("opinions"), "ขอเพิ่มฝาย\n-\n-") == []
    assert lacks(letter("minutes"), "ภาคธุรกิจเอกชน: ขอตลาด") + lacks(letter("opinions"), "ภาคธุรกิจเอกชน\nขอตลาด") == []
    story.answer(UNIT, ("declined", "มีแล้ว"))
    story.publish(UNIT)
    assert lacks(letter("opinions"), "ขอเพิ่มฝาย\nไม่รับ\nมีแล้ว") == []

    assert docx_text(letter("resolution")).endswith(f"ผู้บันทึกมติ {BLANK}"), "a draft is not dated"
    secretary = story.task("committee_resolution", UNIT)
    assert "หัวหนังสือ" not in story.page(secretary).text
    assert lacks(letter("committee-agenda"), "รับรองรายงานการประชุม\nระเบียบวาระที่ ๓", "ฉบับที่ ๑\nระเบียบวาระที่ ๕") == []
    resolved = story.do(
        "committee_resolution",
        MEETING | {"observations": "1. เพิ่มแผนที่", "meeting_time": "13:30", "place": "ห้องเวียงละกอน"},
        "return",
        unit=UNIT,
        comment="ขาด",
    )
    assert lacks(letter("resolution"), "มติ ส่งกลับแก้ไข", "1. เพิ่มแผนที่", "ฉบับที่ ๑") == []
    with story.engine.unit_of_work(story.actor(resolved)) as uow:
        said = MEETING | {"meeting_no": "2/2568", "outcome": "return", "comment": "ขาด", "observations": "1. เพิ่มแผนที่"}
        correct(
            uow, resolved, decisions_recorded_in_task(uow.session, resolved.id)[0].current_version.id, said, why="พิมพ์ผิด"
        )
    assert lacks(letter("resolution"), "ครั้งที่ ๒/๒๕๖๘", "เนื่องจาก พิมพ์ผิด") == []
    assert lacks(letter("answers"), "๑\nเพิ่มแผนที่") == []
    answers = [{"id": 1, "how": "answered", "proof": "หน้า 12"}]
    amended = {"edition": story.upload(UNIT), "substance_changed": False, "document_number": "900"}
    assert "v:document_number" in fields_of(story.page(story.task("amend", UNIT)))
    story.do("amend", amended | {"remark_answers": answers}, unit=UNIT)
    assert lacks(letter("answers"), "ที่ ลป ๐๐๑๗.๒/๙๐๐", "อ้างถึง มติคณะกรรมการ", "(นายรอง ลงนาม) รองผู้ว่าราชการจังหวัด") == []
    assert lacks(letter("answers"), "เรียน ประธานคณะกรรมการ", "ฉบับที่ ๒", "ชี้แจงแล้ว\nหน้า 12") == []
    _the_second_agenda_goes_out_ahead(story, f"{letters}/committee-agenda.docx")
    story.do("committee_resolution", MEETING | {"meeting_no": "3/2568"}, "approve", unit=UNIT)
    listed = planner.get(documents).text
    assert [len(re.findall(f"ใบแจ้งมติ · ประชุมครั้งที่ {number}/2568 *<", listed)) for number in (2, 3)] == [2, 2]
    assert "ส่งกลับแก้ไข" not in docx_text(letter("committee-agenda", f"?task={resolved.id}"))
    for_all = ["agenda", "invitation", "data-request"]
    assert kinds(story.browser("nesdc@TH").get(documents).text) == for_all
    assert lacks(letter("submission"), "ที่ ลป ๐๐๑๗.๒/...", "ฉบับที่ ๒") == []
    story.do("sign_submission", {**LETTER, "document_number": "๙๐๑"}, "sign", unit=UNIT)
    plan = f"/plans/{story.key(UNIT)}"
    assert [planner.get(plan + tab).text.count("ลป 0017.2/901") for tab in ("", "?tab=history")] == [1, 1]
    assert "ลป 0017.2/ว 812" in planner.get(f"{plan}?tab=consultations").text
    assert lacks(letter("submission"), "๒๐ มิถุนายน ๒๕๖๘", "ฉบับที่ ๒", "ครั้งที่ ๓/๒๕๖๘", "เมื่อวันที่ ๙ มีนาคม ๒๕๖๙") == []
    assert (
        lacks(
            letter("committee-agenda", f"?task={resolved.id}"), "ครั้งที่ ๒/๒๕๖๘", "ฉบับที่ ๑", "เวลา ๑๓.๓๐ น. ณ ห้องเวียงละกอน"
        )
        == []
    )
    enclosed = ("๒. แบบ จ.๑ และแบบ จ.๑-๑", "๓. รายงานการประชุมปรึกษาหารือ", "๔. รายงานผลการสำรวจ", "๕. ใบแจ้งมติ ก.บ.จ.")
    assert lacks(letter("submission"), *enclosed) == []
    story.clock.advance(minutes=1)
    change_head(prefix="ลป 0017.3/", owner="กลุ่มงานใหม่")
    for form in html.fromstring(planner.get(documents).text).xpath("//*[@id='letters']//li//form"):
        if form.fields["kind"] in {"submission", "invited"}:
            planner.post(letters, dict(form.form_values()))
    assert lacks(letter("submission"), "ที่ ลป ๐๐๑๗.๒/๙๐๑", "กลุ่มงานใหม่") + lacks(letter("invited"), "๐๐๑๗.๒/ว ๘๑๒") == []

    while "screen" in story.open():
        story.do("screen", {}, "approve")
    assert lacks(letter("resolution"), "มติทีมบูรณาการกลาง ---", "ฉบับที่ ๒") == []
    for element, outcome, body, word in (
        ("regional_review", "agree", "คณะอนุกรรมการประจำภาค", "เห็นชอบ"),
        ("policy_resolution", "agree", "คณะกรรมการนโยบายการบริหารงานเชิงพื้นที่แบบบูรณาการ", "เห็นชอบ"),
        ("cabinet_resolution", "approve", "คณะรัฐมนตรี", "อนุมัติ"),
    ):
        task = story.task(element)
        story.body(element, outcome)
        (address,) = html.fromstring(story.page(task).text).xpath("//*[@data-letter-kind]//a[@download]/@href")
        slip = file_at(story.browser(task.candidate_groups[0]), address)
        assert lacks(slip, f"มติ{body} ครั้งที่ ๑/๒๕๖๘", "ฉบับที่ ๒", f"มติ {word}") == []
        assert (PICTURE in slip, letter("resolution") == slip, agency.get(address).status_code) == (False, True, 404)
    story.do("circulate", LETTER)
    story.do("announce", {"announced_on": today, "url": "https://lampang.example/2570", "notified": True}, unit=UNIT)
    told = ("ประกาศจังหวัดลำปาง", "มีมติอนุมัติ เมื่อวันที่ ๒๐ มิถุนายน ๒๕๖๘", "example/2570", "ณ วันที่ ๒ มีนาคม พ.ศ. ๒๕๖๙")
    assert lacks(letter("announcement"), *told) == []
    absent = {LetterKind.UNCHANGED, LetterKind.COMMITTEE_NOTICE, LetterKind.COMMITTEE_CANCELLATION}
    assert set(kinds(story.browser("nesdc@TH").get(documents).text)) == set(LetterKind) - absent
    assert kinds(agency.get(documents).text) == ["announcement", *for_all]
    unknown = ("minutes.pdf", "invited.pdf", "agenda.odt", "memo.pdf", "agenda.pdf?task=x")
    assert {agency.get(f"{letters}/{one}").status_code for one in unknown} == {404}
    assert "รายงานการประชุม.docx" in planner.get(f"/plans/{story.key(UNIT)}/files/readers").text


def _the_second_agenda_goes_out_ahead(story: ReviewStory, address: str) -> None:
    task = story.task("committee_resolution", UNIT)
    secretary, before = story.browser(task.candidate_groups[0]), "ครั้งที่ ๒/๒๕๖๘ เมื่อวันที่ ๒๐ มิถุนายน ๒๕๖๘"
    story.post(task, "/claim", {})
    assert is_marked(file_at(secretary, address))
    ahead = {"v:meeting_date:day": "20", "v:meeting_date:month": "4", "v:meeting_date:year": "2569"}
    story.post(task, "/draft", fields_of(story.page(task)) | ahead)
    agenda = file_at(secretary, address)
    told = (f"รับรองรายงานการประชุม\nรายงานการประชุม {before}", f"ส่งกลับแก้ไขในการประชุม{before} โดยมีข้อสังเกต ๑ ข้อ")
    assert (is_marked(agenda), lacks(agenda, "๒๐ เมษายน ๒๕๖๙", *told)) == (False, [])


def test_a_wording_is_previewed_on_a_real_plan_by_both_and_holds_for_its_cycles(
    drafting: Product, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(forms, "as_pdf", lambda *_given: b"%PDF-")
    admin, second = drafting.browser(drafting.holder("system_admin@TH").actor.id), drafting.browser(SECOND)
    planner, letters = drafting.browser(drafting.holder(PLANNER).actor.id), f"/plans/{DRAFTED}/letters"
    send(planner)
    with drafting.engine.unit_of_work() as uow:
        commands.add(uow, DRAFTED, Project(name="ฝายจริง"))
    wording = shipped_letters().replace("จึงเรียนมาเพื่อโปรด", "จึงเรียนมาด้วยความเคารพ โปรด")
    form = {"unit": "", "from_year": "2570", "to_year": "๒๕๗๑", "digits": "arabic", "money": "baht", "font": "Sarabun"}
    form |= {"note": "ถ้อยคำใหม่", "source": shipped_source(), "layout": shipped_layout(), "letters": wording}
    real = form | {"plan": DRAFTED}

    for wrong, words in (
        ({"sample": "docx"}, "ยังไม่ได้ส่งพิจารณาเนื้อหา"),
        ({"sample": "letter-docx", "letter": "minutes"}, "ยังไม่มีหนังสือประเภทนี้"),
        ({"to_year": "2569"}, "ตั้งแต่ 2570"),
        ({"letters": "[ใบแจ้งมติ]\r\nข้อความ = {ผิด}"}, "“หนังสือและรายงานการประชุม” บรรทัดที่ 2"),
    ):
        refused = admin.post("/forms", real | wrong)
        assert (refused.status_code, words in refused.text, "ถ้อยคำใหม่" in refused.text) == (422, True, True)
    drafting.act(DRAFTED, "draft", {"edition": 1})
    for sample, words in (("docx", "ฝายจริง"), ("letter-docx", "ด้วยจังหวัดลำปาง")):
        with admin.post("/forms", real | {"sample": sample}) as shown:
            assert (lacks(shown.data, words), is_marked(shown.data)) == ([], True)
    with drafting.engine.reading() as read:
        assert len(read.session.scalars(select(FileRead)).all()) == 2

    drafting.for_two()
    waiting = admin.post("/forms", form).location
    (preview,) = html.fromstring(second.get(waiting).text).xpath("//a[contains(@href, 'asked=')]/@href")
    (asked,) = html.fromstring(second.get(preview).text).xpath("//form[@action='/forms']")
    with second.post("/forms", dict(asked.form_values()) | {"plan": DRAFTED, "sample": "letter-docx"}) as shown:
        assert lacks(shown.data, "ด้วยความเคารพ", "พ.ศ. 2571") == []
    drafting.clock.advance(minutes=1)
    assert "2570 ถึง 2571" in approve(drafting, second, "forms")
    admin.post("/forms", form | {"to_year": "2570", "letters": shipped_letters()})
    approve(drafting, second, "forms")

    held = html.fromstring(admin.get("/forms").text).xpath("//*[@data-cycles]/text()")
    assert ["ใช้กับรอบ" in one for one in held] == [False, True, False]
    meeting = {"meeting_date": drafting.day(10), "place": "ศาลากลาง", "channel": "onsite", "invitations": []}
    drafting.act(DRAFTED, "plan_meeting", meeting)
    assert lacks(file_at(planner, f"{letters}/agenda.docx"), "จำนวน 1 โครงการ") == []
    assert "ด้วยความเคารพ" in planner.get(f"/tasks/{drafting.task(DRAFTED, 'sign_invitation').id}").text
    assert "ด้วยความเคารพ" not in docx_text(file_at(planner, f"{letters}/data-request.docx")), (
        "its task was finished before"
    )
    _a_cluster_has_forms_of_its_own(drafting)


def _a_cluster_has_forms_of_its_own(product: Product) -> None:
    key, office = DRAFTED.replace("TH-52", "NU1"), product.browser(product.holder("cluster_office@NU1").actor.id)
    product.act(key, "close_gathering")
    product.act(key, "consolidate", {"duplicates": "", "note": "รวมแล้ว"})
    for role, proposed in (("plan", "forms"), ("forms", "plan")):
        sent = {"role": role, "file": (io.BytesIO(A_PDF + role.encode()), f"{role}.pdf")}
        office.post(f"/plans/{key}/files", sent, content_type="multipart/form-data")
        page = html.fromstring(office.get(f"/plans/{key}?tab=documents").text)
        assert page.xpath("//input[@name='proposed']/@value") == [proposed]
    product.act(key, "draft", {"edition": 1, "substance_changed": True})
    auditor = product.browser(product.holder("auditor@TH").actor.id)
    assert "forms.pdf · แบบ กจ.1 และแบบ กจ.1-1" in auditor.get("/audit").text
