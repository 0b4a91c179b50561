"""The page of a request, and what lists, search and notifications say about it."""

import io
import re

import pytest
from lxml import html

from saanphaen.web.simulation.demo.sample_requests import add_sample_requests
from tests.support.engine.bpmn import process
from tests.support.pages.crawl import traced_statements
from tests.support.pages.edit_forms import OpenForm
from tests.support.processes.request_runs import (
    GOVERNOR,
    HEAD,
    PLANNER,
    complete,
    deploy,
    let_an_hour_pass,
    open_task,
    start,
    withdraw,
)

TASK_PAGE_STATEMENTS = 47
PDF = b"%PDF-1.4\n1 0 obj<<>>endobj\ntrailer<<>>\n%%EOF\n"


@pytest.fixture(scope="module")
def product(shared_product):
    builder = process("buy", "ขอซื้อ").start().user_task("ask", name="ยื่นคำขอ", groups=PLANNER, form="ask")
    for step, name, position in (("head", "หัวหน้าตรวจ", HEAD), ("governor", "ผู้ว่าฯ พิจารณา", GOVERNOR)):
        builder.user_task(step, name=name, groups=position, form="decide").exclusive(f"{step}_decided")
        builder.flow_if('=outcome = "return"').to("ask").at(f"{step}_decided")
        builder.flow_if('=outcome = "reject"').end(f"{step}_no").at(f"{step}_decided").otherwise()
    builder.end().boundary("governor", "timer", timer="PT1H").end("late")
    deploy(shared_product, builder, end="approved", head_no="refused", governor_no="refused", late="lapsed")
    return shared_product


def browser(product, position):
    return product.browser(product.holder(position).actor.id, position)


def texts(response, path):
    return [" ".join(element.text_content().split()) for element in html.fromstring(response.text).xpath(path)]


def state(response):
    (banner,) = html.fromstring(response.text).find_class("request-state")
    return banner.get("data-request-state"), " ".join(banner.text_content().split())


def answers(response):
    return texts(response, "//*[@data-request-answers]/dl/div")


def trail(response):
    return texts(response, "//*[@data-request-trail]/ol/li/strong | //*[@data-request-trail]/ol/li/a")


def with_governor(product, subject):
    request_id = start(product, "buy", subject)
    complete(product, request_id, "ask", item="เครื่องพิมพ์", amount=64_000)
    complete(product, request_id, "head", "approve")
    return request_id


def test_the_approver_reads_what_changed_and_decides_on_the_page(product):
    request_id = with_governor(product, "เครื่องพิมพ์ใหม่")
    complete(product, request_id, "governor", "return", "แพงไป")
    url = f"/requests/{request_id}"
    returned = browser(product, PLANNER).get(url)
    assert (state(returned)[0], "แพงไป" in state(returned)[1], answers(returned)) == ("returned", True, [])
    assert texts(returned, "//*[@data-answer-summary]/dl/div/dd[1]") == ["เครื่องพิมพ์", "64,000", "ไม่ใช่"]
    assert "ไม่นับแล้ว" in texts(returned, "//*[@data-request-trail]/ol/li")[1]
    complete(product, request_id, "ask", item="เครื่องพิมพ์", amount=58_000)
    complete(product, request_id, "head", "approve")
    governor = browser(product, GOVERNOR)

    page = governor.get(url)

    assert texts(page, "//h1") == ["เครื่องพิมพ์ใหม่"]
    assert product.holder(PLANNER).name in texts(page, "//*[@data-requester]")[0]
    assert answers(page) == [
        "รายการ เครื่องพิมพ์",
        "วงเงิน 58,000 แก้ไขแล้ว เดิม: 64,000",
        "ด่วน ไม่ใช่",
        "ใบเสนอราคา ไม่ระบุ",
    ]
    assert trail(page) == ["ส่งคำขอ", "เห็นชอบ", "ส่งกลับแก้ไข", "ส่งอีกครั้ง", "เห็นชอบ", "รอท่านดำเนินการ"]
    task_page = governor.get(f"/tasks/{open_task(product, request_id, 'governor').id}")
    assert (answers(task_page), trail(task_page), state(task_page)) == (answers(page), trail(page), state(page))

    assert OpenForm(governor, page, "v:outcome").send({"v:outcome": "approve"}).status_code == 303
    code, words = state(browser(product, PLANNER).get(url))
    assert (code, product.holder(GOVERNOR).name in words) == ("approved", True)


def test_a_lapse_is_announced_and_then_reads_the_same_everywhere(product):
    request_id = with_governor(product, "กล้องถ่ายภาพ")
    task = open_task(product, request_id, "governor")
    planner, governor = browser(product, PLANNER), browser(product, GOVERNOR)
    assert re.search("ผู้ว่าฯ พิจารณา” ไม่แล้วเสร็จภายใน.*คำขอจะตกไป", state(governor.get(f"/tasks/{task.id}"))[1])
    assert product.holder(PLANNER).name in texts(governor.get("/tasks"), f"//*[@data-task-row={task.id}]")[0]

    let_an_hour_pass(product)

    planner, governor = browser(product, PLANNER), browser(product, GOVERNOR)
    page = governor.get(f"/tasks/{task.id}")
    assert (state(page)[0], trail(page)[-1]) == ("lapsed", "ไม่แล้วเสร็จภายในกำหนด")
    assert "ไม่แล้วเสร็จภายในเวลาที่กำหนด" in texts(page, "//*[@data-withdrawn]")[0]
    for url in ("/tasks?tab=done&q=กล้องถ่ายภาพ", "/start", "/search?q=กล้องถ่ายภาพ"):
        assert "คำขอตกไป" in planner.get(url).text, url
    admin = browser(product, "system_admin@TH")
    assert "คำขอตกไป" in admin.get(f"/processes/instances/{request_id}").text
    (link,) = html.fromstring(planner.get("/notifications").text).xpath("//main//li[contains(., 'กล้องถ่ายภาพ')]")
    assert ("คำขอตกไป" in link.text_content(), "เห็นชอบ" in link.text_content()) == (True, False)
    assert planner.get(link.xpath(".//a/@href")[0]).location == f"/requests/{request_id}"


def test_a_callers_timer_is_announced_and_explained_in_the_called_process(product):
    deploy(product, process("opinion").start().user_task("head", groups=HEAD, form="decide").end())
    builder = process("calling").start().user_task("ask", groups=PLANNER, form="ask").call("call", "opinion").end()
    deploy(product, builder.boundary("call", "timer", timer="PT1H").end("late"), late="lapsed")
    request_id = start(product, "calling")
    complete(product, request_id, "ask", item="พัดลม")
    url = f"/tasks/{open_task(product, request_id, 'head').id}"
    page = browser(product, HEAD).get(url)
    assert (answers(page)[0], "คำขอจะตกไป" in state(page)[1]) == ("รายการ พัดลม", True)

    let_an_hour_pass(product)

    page = browser(product, HEAD).get(url)
    assert (state(page)[0], "ไม่แล้วเสร็จภายในเวลา" in texts(page, "//*[@data-withdrawn]")[0]) == ("lapsed", True)


def side_by_side(key):
    """Begin a process in which the head and the governor decide at the same time. The cursor is at their join."""
    builder = process(key).start().user_task("ask", groups=PLANNER, form="ask").parallel("fork")
    builder.user_task("head", name="หัวหน้าตรวจ", groups=HEAD, form="decide", outputs={"head_said": "=outcome"})
    builder.parallel("join").at("fork").user_task("governor", name="ผู้ว่าฯ พิจารณา", groups=GOVERNOR, form="decide")
    return builder.to("join").at("join")


def test_the_timer_of_a_parallel_step_blames_only_that_step(product):
    builder = side_by_side("beside").end().boundary("governor", "timer", timer="PT1H").end("late", terminate="yes")
    deploy(product, builder, late="lapsed")
    request_id = start(product, "beside")
    complete(product, request_id, "ask", item="พัดลม")
    url = f"/tasks/{open_task(product, request_id, 'head').id}"
    assert re.findall("หาก “(.*?)”", state(browser(product, HEAD).get(url))[1]) == ["ผู้ว่าฯ พิจารณา"]

    let_an_hour_pass(product)

    page = browser(product, HEAD).get(url)
    assert "“ผู้ว่าฯ พิจารณา” ไม่แล้วเสร็จ" in texts(page, "//*[@data-withdrawn]")[0]
    (late,) = texts(page, "//*[@data-request-trail]/ol/li[contains(., 'ไม่แล้วเสร็จ')]")
    assert "ผู้ว่าฯ พิจารณา" in late


def test_a_return_from_parallel_steps_is_addressed_only_to_whoever_corrects_it(product):
    builder = side_by_side("back").exclusive("decided").flow_if('=head_said = "return"').to("ask")
    deploy(product, builder.at("decided").otherwise().end())
    request_id = start(product, "back")
    url = f"/requests/{request_id}"
    complete(product, request_id, "ask", item="พัดลม")

    complete(product, request_id, "head", "return", "ระบุวงเงิน")
    assert state(browser(product, GOVERNOR).get(url))[0] == "running"

    complete(product, request_id, "governor", "approve")
    code, words = state(browser(product, PLANNER).get(url))
    assert (code, "ระบุวงเงิน" in words) == ("returned", True)

    complete(product, request_id, "ask", item="พัดลม", amount=900)
    assert "ระบุวงเงิน" not in state(browser(product, GOVERNOR).get(url))[1]


def test_a_request_that_was_sent_with_a_button_stays_readable_and_shows_its_changes(product):
    request_id = start(product, "buy", "ชั้นวาง")
    url = f"/requests/{request_id}"
    complete(product, request_id, "ask", "send", item="ชั้นวาง", amount=900)
    complete(product, request_id, "head", "return")
    assert answers(browser(product, HEAD).get(url))[1] == "วงเงิน 900"

    complete(product, request_id, "ask", "send", item="<b>ชั้นวาง</b>", amount=0)

    assert answers(browser(product, HEAD).get(url)) == [
        "รายการ <b>ชั้นวาง</b> แก้ไขแล้ว เดิม: ชั้นวาง",
        "วงเงิน 0 แก้ไขแล้ว เดิม: 900",
        "ด่วน ไม่ใช่",
        "ใบเสนอราคา ไม่ระบุ",
    ]


def test_a_task_outside_a_request_says_when_a_timer_passes_the_work_on(product):
    builder = process("passing").start().user_task("head", groups=HEAD, form="decide").end()
    builder.boundary("head", "timer", timer="PT1H").user_task("next", name="ผู้ว่าฯ ทำแทน", groups=GOVERNOR, form="decide")
    deploy(product, builder.end("passed"))
    task = open_task(product, product.engine.start("passing").id, "head")

    (note,) = texts(browser(product, HEAD).get(f"/tasks/{task.id}"), "//*[@data-timeout]")

    assert re.search(r"ภายในวัน.*\d:\d\d.*“ผู้ว่าฯ ทำแทน”", note)


def test_a_draft_lists_the_mark_that_it_gives_an_end(product):
    with product.engine.unit_of_work(product.holder("system_admin@TH").actor) as uow:
        draft = uow.drafts.begin_from(uow.deployments.latest("buy").id, title="ร่าง")
        ((file, content),) = (pair for pair in uow.drafts.files(draft.id).items() if pair[0].endswith(".bpmn"))
        uow.drafts.save(draft.id, {file: content.replace(b'"lapsed"', b'"cancelled"')}, revision=draft.revision)

    (words,) = texts(browser(product, "system_admin@TH").get(f"/processes/drafts/{draft.id}"), "//main")

    assert re.search("ผลของคำขอ.{1,20}คำขอตกไป.{1,40}ยกเลิกคำขอแล้ว", words)


def test_a_withdrawn_decision_stays_on_record_and_an_old_task_leads_to_the_open_one(product):
    request_id = start(product, "buy", "โต๊ะ")
    complete(product, request_id, "ask", item="โต๊ะ")
    withdraw(product, complete(product, request_id, "head", "reject", "ผิดเรื่อง"))
    first = complete(product, request_id, "head", "return", "ระบุวงเงิน")
    complete(product, request_id, "ask", item="โต๊ะ", amount=12_000)

    page = browser(product, HEAD).get(f"/tasks/{first.id}")

    assert "ถอนแล้ว" in texts(page, "//*[@data-request-trail]/ol/li")[1]
    assert answers(page)[1] == "วงเงิน 12,000 แก้ไขแล้ว เดิม: ไม่ระบุ"
    own_task = html.fromstring(page.text).xpath("//*[@data-own-task]/@href")
    assert own_task == [f"/tasks/{open_task(product, request_id, 'head').id}"]


def test_only_those_who_take_part_download_a_submitted_file(product):
    request_id = start(product, "buy", "ตู้")
    planner = browser(product, PLANNER)
    url = f"/requests/{request_id}"
    (upload,) = html.fromstring(planner.get(url).text).xpath("//input[@type='file']/@name")
    task = open_task(product, request_id, "ask")
    planner.post(f"/tasks/{task.id}/complete", {upload: (io.BytesIO(PDF), "ราคา.pdf")})

    (link,) = html.fromstring(browser(product, HEAD).get(url).text).xpath("//*[@data-request-answers]//a")

    assert link.text_content().strip() == "ราคา.pdf"
    statuses = {
        position: tuple(
            browser(product, position).get(address, buffered=True).status_code for address in (url, link.get("href"))
        )
        for position in (PLANNER, HEAD, GOVERNOR, "system_admin@TH")
    }
    assert statuses == {PLANNER: (200, 200), HEAD: (200, 200), GOVERNOR: (404, 404), "system_admin@TH": (200, 404)}


def test_a_request_that_an_incident_stops_stays_in_the_requesters_list(product):
    builder = process("stuck").start().user_task("ask", groups=PLANNER, form="ask").service_task("send", "external.x")
    deploy(product, builder.end())
    request_id = start(product, "stuck", "เก้าอี้")
    complete(product, request_id, "ask", item="เก้าอี้")
    with product.engine.unit_of_work() as uow:
        uow.incidents.open(request_id, code="no_worker", message="No worker.")
    planner = browser(product, PLANNER)

    (url,) = html.fromstring(planner.get("/tasks?tab=waiting").text).xpath("//*[@aria-labelledby='group-stuck']//@href")

    assert (state(planner.get(url))[0], answers(planner.get(url))[0]) == ("stuck", "รายการ เก้าอี้")


def test_the_demo_has_an_approved_a_refused_and_a_corrected_request(product):
    add_sample_requests(product.engine)
    planner = browser(product, "province_strategy@TH-58")

    pages = [
        planner.get(url)
        for url in html.fromstring(planner.get("/start").text).xpath("//@href[contains(., '/requests/')]")
    ]

    assert [state(page)[0] for page in pages] == ["running", "refused", "approved"]
    assert "วงเงินที่ขอ (บาท) 58,000 แก้ไขแล้ว เดิม: 64,000" in answers(pages[0])


def test_the_page_and_the_lists_need_no_more_statements_as_requests_grow(product):
    request_id = with_governor(product, "งบ")
    visits = [(GOVERNOR, f"/requests/{request_id}"), (PLANNER, f"/requests/{request_id}"), (GOVERNOR, "/tasks")]
    visits += [(PLANNER, "/tasks?tab=done"), (PLANNER, "/start")]

    def costs():
        counts = []
        for position, url in visits:
            visitor = browser(product, position)
            visitor.get(url)
            with traced_statements() as statements:
                assert visitor.get(url).status_code == 200
            counts.append(len(statements))
        return counts

    def go_round():
        complete(product, with_governor(product, "อีกเรื่อง"), "governor", "reject")
        with_governor(product, "อีกเรื่อง")
        complete(product, request_id, "governor", "return")
        complete(product, request_id, "ask", amount=1)
        complete(product, request_id, "head", "approve")

    go_round()
    before = costs()
    go_round()
    go_round()

    assert costs() == before
    assert 0 < max(before[:2]) <= TASK_PAGE_STATEMENTS, before
