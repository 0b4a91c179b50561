"""Site visits, their follow-up tasks and the photographs of reports are recorded with the forms that the pages draw."""

import io
from contextlib import closing

import pytest
from lxml import html

from saanphaen.workflows.budget.monitoring.visits.models import Visit
from tests.support.budget.visits import FINDING, VisitOffice, phone_photo
from tests.support.pages.form_users import send_drawn_form


@pytest.fixture
def office(sqlite_url, tmp_path):
    with closing(VisitOffice(sqlite_url, tmp_path)) as opened:
        yield opened


def test_a_visit_is_recorded_and_its_finding_becomes_the_owners_task(office):
    planner, form = office.browser("planner"), f"/budget/{office.year.id}/projects/1/visits/new"

    saved = send_drawn_form(planner, form, "/visits", visitors="คณะติดตาม", finding=FINDING)
    assert saved.status_code == 303
    assert [(visit.visitors, visit.finding) for visit in office.rows(Visit)] == [("คณะติดตาม", FINDING)]

    assert send_drawn_form(planner, saved.location, "/follow-up", reason="ซ่อมไหล่ทาง").status_code == 303
    (task,) = office.engine.tasks(process_id="visit-follow-up")
    assert "ซ่อมไหล่ทาง" in office.browser("agency").get(f"/tasks/{task.id}").text


def test_a_wrong_follow_up_is_replaced_and_an_old_page_cannot_withdraw_the_new_one(office):
    planner, form = office.browser("planner"), f"/budget/{office.year.id}/projects/1/visits/new"
    page = send_drawn_form(planner, form, "/visits", visitors="คณะติดตาม", finding=FINDING).location

    def assign(request):
        send_drawn_form(planner, page, "/follow-up", reason=request)
        return html.fromstring(planner.get(page).text).xpath("//a/@href[contains(., 'visit-follow-up')]")[0]

    first = assign("ซ่อมสะพาน")
    assert planner.post(first, {"reason": "พิมพ์ผิด"}).status_code == 303
    second = assign("ซ่อมไหล่ทาง")

    assert planner.post(first, {"reason": "ส่งซ้ำ"}).status_code == 404
    assert office.browser("agency").post(second, {"reason": "ไม่ทำ"}).status_code == 403
    (task,) = office.engine.tasks(process_id="visit-follow-up")
    assert "ซ่อมไหล่ทาง" in office.browser("agency").get(f"/tasks/{task.id}").text
    office.engine.complete(task.id, {"comment": "ซ่อมแล้ว"}, office.actor("agency"))
    assert planner.post(second, {"reason": "ช้าไป"}).status_code == 422
    assert [(visit.follow_up, visit.follow_up_result) for visit in office.rows(Visit)] == [("ซ่อมไหล่ทาง", "ซ่อมแล้ว")]


def test_a_photograph_is_sent_to_the_address_in_the_report_form(office):
    planner, url = office.browser("planner"), f"/budget/{office.year.id}/progress/report"
    address = html.fromstring(planner.get(url).text).xpath("//@data-photo-url")[0]

    stored = planner.post(address, {"photos": (io.BytesIO(phone_photo()), "ถนน.jpg")})

    assert (stored.status_code, stored.json["message"]) == (200, "")
    with planner.get(stored.json["thumbnail"]) as thumbnail:
        assert thumbnail.mimetype == "image/jpeg"
    assert planner.get(stored.json["page"]).status_code == 200
    assert stored.json["thumbnail"] in html.fromstring(planner.get(url).text).xpath("//img/@src")
