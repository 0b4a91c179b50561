"""The form and the pages of project changes."""

from contextlib import closing

import pytest
from lxml import html

from saanphaen.engine import SYSTEM
from saanphaen.workflows.budget.ledger.statements import NewLine, NewStatement, record_statement
from saanphaen.workflows.budget.ledger.states import StatementKind
from saanphaen.workflows.budget.project_changes.models import ProjectChange
from saanphaen.workflows.budget.project_changes.proposals import ProjectEdit
from saanphaen.workflows.budget.project_changes.values import ProjectChangeStep
from saanphaen.workflows.core.calendar import day_of
from saanphaen.workflows.notifications.models import Notification
from saanphaen.workflows.organization.approvals.models import ApprovalRequest
from tests.acceptance.story import A_PDF
from tests.support.budget.ledger import MILLION
from tests.support.budget.project_changes import CUT, ChangeOffice
from tests.support.budget.summary import record_spending
from tests.support.pages.form_users import send_drawn_form
from tests.support.plans.data_requests import texts_at_xpath


@pytest.fixture
def office(sqlite_url, tmp_path):
    with closing(ChangeOffice(sqlite_url, tmp_path, fiscal_year=2570)) as opened:
        yield opened


def form_url(office):
    return f"/budget/{office.year_id}/changes/new?project={office.year.projects['road']}"


def submit(browser, page, **typed):
    (form,) = html.fromstring(page.text).xpath("//form[contains(@action, '/changes/new')][.//*[@name='seen']]")
    values = {name: value or "" for name, value in form.form_values() if name != "csrf_token"}
    return browser.post(form.action, values | {f"v:{key}": value for key, value in typed.items()})


def test_the_route_and_funds_are_shown_before_one_change_is_sent(office):
    assert "ตลาดชุมชน" not in office.browser("agency").get(form_url(office)).text
    planner = office.browser("planner")
    form = planner.get(form_url(office))
    assert texts_at_xpath(form, "//select[@name='v:target']/option/@value")[1:3] == ["y2:market", "y2:craft"]
    preview = submit(planner, form, budget_0="4,999,999.99", target="y2:market", reason="ราคาลดลง")
    assert texts_at_xpath(preview, "//*[@data-moved or @data-free]") == ["1,000,000.01", "0.01"]
    assert (len(texts_at_xpath(preview, "//*[@data-route]/li")), office.money("reserved")) == (3, {})
    sent = submit(planner, preview)
    submit(planner, preview)
    assert office.money("reserved") == {"paving": MILLION + 1}
    assert texts_at_xpath(planner.get(sent.location), "//main//@data-state") == ["pending"]
    agency = office.browser("agency")
    for url in (sent.location, f"/budget/{office.year_id}/changes"):
        assert "เส้นทางท่องเที่ยว" in (text := agency.get(url).text)
        assert "ตลาดชุมชน" not in text
    assert agency.get(form_url(office)).location == f"/budget/{office.year_id}/changes"


def test_bad_input_is_marked_at_its_field_and_kept(office):
    planner = office.browser("planner")
    form = planner.get(form_url(office))
    for field, typed in (
        ("budget_0", {"budget_0": "-1"}),
        ("budget_0", {"budget_0": "1000.005"}),
        ("source", {"budget_1": "2000000.01"}),
        ("source", {"source": "weir"}),
        ("amount", {"target": "y2:market"}),
        ("target", {"amount": "5"}),
        ("new_name", {"target": "new", "amount": "5"}),
        ("brief_name", {"brief_name": " "}),
        ("added_budget", {"added_name": "ป้าย"}),
        ("skip_reason", {"budget_0": "0", "target": "y2:craft"}),
    ):
        page = submit(planner, form, reason="เหตุผลที่พิมพ์", **typed)
        assert (page.status_code, texts_at_xpath(page, "//*[@aria-invalid]/@name")) == (422, [f"v:{field}"])
        assert texts_at_xpath(page, "//textarea[@name='v:reason']") == ["เหตุผลที่พิมพ์"]
    assert submit(planner, form, reason="ไม่ได้แก้").status_code == 422


def test_an_old_form_does_not_silently_revert_a_change(office):
    planner = office.browser("planner")
    form = planner.get(form_url(office))
    office.approve(office.send(CUT))
    assert submit(planner, form, brief_place="บ้านดู่", reason="ย้ายพื้นที่").status_code == 422


def test_a_returned_request_is_sent_again_without_retyping(office):
    name = "=1+1 {{x}} <b>"
    road = ProjectEdit("road", {"output": "ถนน\n2 กม."}, {"paving": 101}, {"lights": name}, [("ป้าย", 5)])
    first = office.send(road, ProjectEdit(texts={"name": name, "owner": "TH-55-A1"}, added=[(name, 7)]), by="agency")
    office.decide(first, "return")
    agency = office.browser("agency")
    (url,) = texts_at_xpath(agency.get(f"/tasks/{office.task_of(first).id}"), "//a[contains(@href, 'again=')]/@href")
    assert submit(agency, submit(agency, agency.get(url))).status_code == 303
    second = office.rows(ProjectChange)[1]
    assert (second.proposal, office.task_of(first)) == (first.proposal, None)
    office.approve(second)
    assert any(name in label for label in texts_at_xpath(agency.get(form_url(office)), "//label"))


def test_the_requester_is_notified_of_each_outcome(office):
    office.withdraw(office.send(CUT, by="agency"), by="agency")
    rejected = office.send(CUT, by="agency")
    office.decide(rejected)
    office.decide(rejected, "reject")
    office.approve(office.send(CUT, by="agency"))
    assert len(office.rows(Notification, Notification.kind == "own_matter")) == 2
    page = office.browser("agency").get("/notifications").text
    assert "ของท่านได้รับอนุมัติและมีผลแล้ว" in page
    assert "ของท่านไม่ได้รับความเห็นชอบ" in page


def test_the_form_dates_the_spending_or_says_that_there_is_none(office):
    planner = office.browser("planner")
    assert "ยังไม่มีข้อมูลเบิกจ่าย" in planner.get(form_url(office)).text
    with office.engine.unit_of_work() as uow:
        record_spending(uow, office.year)
    assert "ข้อมูลเบิกจ่าย ณ วันที่" in planner.get(form_url(office)).text


def test_a_deciding_body_sees_the_first_page_of_the_request(office):
    change, secretary = office.send(CUT), office.browser("secretary")
    office.approve(change, until=ProjectChangeStep.COMMITTEE)

    page = secretary.get(f"/tasks/{office.task_of(change).id}")

    (url,) = texts_at_xpath(page, "//*[@data-first-page]/img/@src")
    assert url == f"/project-changes/{change.id}/report?picture=1"
    assert secretary.get(url).data.startswith(b"\x89PNG")
    assert texts_at_xpath(page, "//*[@data-change-reason]/*") == ["เหตุผล", "ราคากลางลดลง"]
    assert not texts_at_xpath(page, "//*[@data-facts]/li[not(*[@class='fact-label'])]")


def test_both_confirmations_show_the_amount(office):
    change = office.send(CUT)
    office.approve(change, until=ProjectChangeStep.COMMITTEE)
    number = office.submit(office.on_paper(office.task_of(change)))
    assert "1,000,000" in office.browser("secretary").get(f"/confirmations/{number}").text
    office.confirm(number)
    planner, today = office.browser("planner"), day_of(office.clock.now())
    page = planner.get(f"/tasks/{office.task_of(change).id}")
    (form,) = html.fromstring(page.text).xpath("//form[contains(@action, '/complete')]")
    names = form.xpath(".//*[contains(@name, 'document_date')][not(@type='hidden')]/@name")
    typed = dict(zip(names, (today.day, today.month, today.year + 543), strict=False)) | {"v:document_number": "55"}
    page = planner.post(form.action, dict(form.form_values()) | typed)
    assert "data-confirmation" in page.text
    assert "(บาท): 1,000,000" in page.text
    assert "8,000,000 → 7,000,000" in " ".join(texts_at_xpath(page, "//*[@data-facts]"))


def test_a_blocked_request_says_why_and_a_signed_order_shows_its_shortfall(office):
    change, planner = office.send(CUT), office.browser("planner")
    office.approve(change, until=ProjectChangeStep.TRANSFER)
    task, change_url = office.task_of(change), f"/project-changes/{change.id}"
    shares = {office.year.activities["paving"]: 6 * MILLION}
    line = NewLine("ถนน", 6 * MILLION, committed=4 * MILLION + 30_000_000, paid=MILLION, shares=shares)
    with office.engine.unit_of_work(SYSTEM) as uow:
        record_statement(uow, office.year_id, NewStatement(StatementKind.SPENDING, day_of(office.clock.now()), [line]))

    for url in (f"/tasks/{task.id}", change_url):
        page = planner.get(url)
        assert " 300,000 บาท" in texts_at_xpath(page, "//*[@data-money-obstacle]")[0]
    (url,) = texts_at_xpath(page, "//*[@data-signed-order]/@href")
    letter = {"document_number": "นน 0017/9", "document_date": office.decision_day(task), "scan": (A_PDF, "คำสั่ง.pdf")}
    sent = send_drawn_form(planner, url, "/from-paper", **letter)
    assert " 300,000 บาท" in office.browser("secretary").get(sent.location).text
    office.confirm(office.rows(ApprovalRequest)[-1].id)

    assert (office.state(change), office.money("shortfall")) == ("applied", {"paving": 30_000_000})
    assert " 300,000 บาท" in texts_at_xpath(planner.get(change_url), "//*[@data-shortfall]")[0]


def test_the_order_form_shows_the_whole_condition_of_the_committee(office):
    change, condition = office.send(CUT), "ให้รายงานผลทุกเดือน " * 15 + "และลงนามภายในมีนาคม"
    office.approve(change, until=ProjectChangeStep.COMMITTEE)
    office.answer(office.task_of(change), "secretary", comment=condition)
    office.approve(change, until=ProjectChangeStep.TRANSFER)
    page = office.browser("planner").get(f"/tasks/{office.task_of(change).id}")
    assert condition in "".join(texts_at_xpath(page, "//*[@data-condition][not(ancestor::details)]"))


def test_a_request_without_a_project_says_where_to_find_money(office):
    planner = office.browser("planner")
    page = submit(planner, planner.get(f"/budget/{office.year_id}/changes/new"), target="y2:market", reason="พร้อม")
    assert "1,000,000 บาท โปรดเปิดหน้าโครงการ" in page.text


def test_the_letter_number_of_a_transfer_is_corrected_by_a_note(office):
    change = office.send(CUT)
    office.approve(change)
    planner, page, money = office.browser("planner"), f"/project-changes/{change.id}", office.money()
    link = texts_at_xpath(planner.get(page), "//@href[../@data-add-correction]")[-1]
    note = {"correction": "พิมพ์เลขที่ผิด", "letter_number": "นน 0017.2/4321"}

    assert office.browser("secretary").post(link, note).status_code == 404
    assert planner.post(link, note | {"letter_number": "ไม่ทราบ"}).status_code == 422
    for _click in range(2):
        assert planner.post(link, note).location == page

    (shown,) = texts_at_xpath(office.browser("agency").get(page), "//*[@data-correction-note]")
    assert ("0017.2/4321" in shown, office.money()) == (True, money)


def test_a_request_is_withdrawn_from_its_page(office):
    change, planner = office.send(CUT), office.browser("planner")
    page = planner.get(f"/project-changes/{change.id}")
    (url,) = texts_at_xpath(page, "//@href[contains(., '/withdraw/')]")

    assert send_drawn_form(planner, url, url, reason="ไม่จำเป็นแล้ว").status_code == 303
    assert (office.state(change), office.money("reserved")) == ("withdrawn", {})


def test_the_recorder_is_told_when_an_online_decision_closes_the_paper_record(office):
    change, planner = office.send(CUT), office.browser("planner")
    office.approve(change, until=ProjectChangeStep.COMMITTEE)
    task, page = office.task_of(change), planner.get(f"/project-changes/{change.id}")
    (url,) = texts_at_xpath(page, "//@href[contains(., '/from-paper')]")
    letter = {"document_number": "21/2569", "document_date": office.decision_day(task), "scan": (A_PDF, "มติ.pdf")}
    send_drawn_form(planner, url, "/from-paper", outcome="approve", **letter)

    office.approve(change, until=ProjectChangeStep.TRANSFER)

    assert office.rows(ApprovalRequest)[-1].state == "outdated"
    assert planner.get("/notifications").text.count("ระบบปิดรายการที่ท่านบันทึกจากเอกสาร") == 1


def test_a_resolution_is_recorded_from_paper_and_confirmed(office):
    change, planner = office.send(CUT), office.browser("planner")
    office.approve(change, until=ProjectChangeStep.COMMITTEE)
    task, page = office.task_of(change), planner.get(f"/project-changes/{change.id}")
    (url,) = texts_at_xpath(page, "//@href[contains(., '/from-paper')]")
    letter = {"document_number": "21/2569", "document_date": office.decision_day(task), "scan": (A_PDF, "มติ.pdf")}

    assert send_drawn_form(planner, url, "/from-paper", outcome="approve", **letter).status_code == 303
    assert office.task_of(change).id == task.id
    office.confirm(office.rows(ApprovalRequest)[-1].id)
    assert office.task_of(change).element_id == ProjectChangeStep.TRANSFER
