"""The forms of partnerships, and what the public sees and offers."""

import datetime as dt
import io
from contextlib import closing

import pytest
from lxml import html

from saanphaen.web.administration.backups.stores import referenced_upload_hashes
from saanphaen.workflows.budget.monitoring.releases.commands import publish_year_progress
from saanphaen.workflows.participation.partnerships.models import Commitment, Offer, Partnership, ProofFile
from saanphaen.workflows.participation.partnerships.queries import unused_by_partnerships
from tests.acceptance.story import A_PDF
from tests.support.budget.ledger import funded_year
from tests.support.budget.project_changes import ChangeOffice
from tests.support.budget.proposals import register_plan
from tests.support.core.task_forms import date_fields
from tests.support.pages.edit_forms import OpenForm
from tests.support.pages.form_users import send_drawn_form
from tests.support.pages.recorded_dates import message_at
from tests.support.participation.partnerships import PARTNER, dated, deliver, fields, pledge, proposed, recorded

PUBLIC = "/p/TH-55/support/project/water"
LIST = "/participation/TH-55/partnerships"
OFFER = {"organisation": PARTNER, "text": "สมทบ <b>ค่าท่อ</b>", "amount": "๑๒,๐๐๐", "contact": "081-234-5678"}


@pytest.fixture
def office(database_url, tmp_path):
    with closing(ChangeOffice(database_url, tmp_path, fiscal_year=2570)) as office:
        with office.engine.unit_of_work() as uow:
            publish_year_progress(uow, office.year_id)
        yield office


def link(answer, code):
    return html.fromstring(answer.text).xpath(f"//a[@data-{code}]/@href")[0]


def test_an_offer_becomes_a_signed_agreement_without_retyping(office):
    visitor, planner = office.app.test_client(), office.browser("planner")
    form = fields(visitor.get(PUBLIC), **OFFER)
    refused = visitor.post(PUBLIC, data=form | {"amount": "50%", "contact": "โทรมา"})
    assert (refused.status_code, refused.text.count("aria-invalid"), fields(refused)["text"]) == (422, 2, OFFER["text"])
    assert [visitor.post(PUBLIC, data=form).status_code for _ in range(2)] == [303, 303]
    (offer,) = office.rows(Offer)
    review = planner.get(f"/tasks/{office.task_of(offer).id}")
    assert OFFER["contact"] in review.text
    assert offer.reference in review.text
    assert f"{offer.reference}</strong>" in visitor.post(PUBLIC, data=form, follow_redirects=True).text
    assert OFFER["text"] not in review.text
    url = planner.post(f"{LIST}/new", fields(planner.get(link(review, "accept-offer")), **dated("due_on"))).location
    assert (office.task_of(offer), office.rows(Offer)[0].state) == (None, "accepted")
    assert [(one.amount, one.about) for one in office.rows(Commitment)] == [(12_000_00, "water")]

    (made,) = office.rows(Partnership)
    office.answer(office.task_of(made), "secretary")
    sign = link(planner.get(f"/tasks/{office.task_of(made).id}"), "sign")
    assert planner.post(sign, fields(planner.get(sign), **dated("day"))).status_code == 422
    planner.post(sign, fields(planner.get(sign), **dated("day"), proof=(io.BytesIO(A_PDF), "mou.pdf")))
    (file,) = office.rows(ProofFile)
    with planner.get(f"{url}/files/{file.id}") as download:
        assert download.data == A_PDF
    with office.engine.reading() as read:
        assert file.sha256 in referenced_upload_hashes(read.session.connection())
        assert unused_by_partnerships(read.session, frozenset({file.sha256, "other"})) == {"other"}


def test_an_agreement_is_closed_with_its_result(office):
    with office.engine.unit_of_work() as uow:
        number = recorded(uow, "TH-55", pledge(uow, about="water")).id

    closed = send_drawn_form(office.browser("planner"), f"/partnerships/{number}", "/close", reason="ยุติโครงการแล้ว")

    assert closed.status_code == 303
    assert [(row.state, row.result) for row in office.rows(Partnership)] == [("closed", "ยุติโครงการแล้ว")]


def test_a_flood_and_an_offer_without_a_ticket_open_no_tasks(office):
    visitor, planner = office.app.test_client(), office.browser("planner")
    visitor.post(PUBLIC, data=OFFER)
    form = fields(visitor.get(PUBLIC), **OFFER)
    for number in range(7):
        visitor.post(PUBLIC, data=form | {"text": f"ข้อเสนอ {number}"})
    planner.post(f"{LIST}/offers", fields(planner.get(f"{LIST}/offers")))
    assert sorted(one.state for one in office.rows(Offer)) == ["declined"] * 3 + ["waiting"] * 5
    assert planner.get(f"{LIST}/offers?decided=1").text.count(PARTNER) == 3


def test_the_public_sees_only_signed_public_commitments(office):
    with office.engine.unit_of_work() as uow:
        recorded(uow, "TH-55", pledge(uow, about="water", description="ค่าท่อ โทร 081-234-5678"))
        recorded(uow, "TH-55", pledge(uow, 31, about="water", description="secret"), is_public=False)
        proposed(uow, "TH-55", pledge(uow, about="water", description="secret"))
    visitor = office.app.test_client()
    for url in (PUBLIC, "/p/TH-55/support", f"/p/TH-55/delivery/2570/projects/{office.year.projects['water']}"):
        page = visitor.get(url).text
        assert page.count("0 จาก 500,000") == 2
        assert not any(text in page for text in ("secret", "234-5678"))
    assert "/p/TH-55/support" in visitor.get("/p/TH-55").text
    assert visitor.get("/p/TH-52/support/project/water").status_code == 404


def test_a_project_of_the_approved_plan_takes_support_before_it_has_a_budget(office):
    register_plan(office)
    with office.engine.unit_of_work() as uow:
        recorded(uow, "TH-55", pledge(uow, about="canal"))
    visitor = office.app.test_client()
    projects = html.fromstring(visitor.get("/p/TH-55").text).xpath("//a[contains(@href, '/projects')]/@href")[0]
    assert PARTNER in visitor.get(link(visitor.get(projects), "supported")).text


def test_an_edit_keeps_deliveries_and_shows_an_error_at_its_row(office):
    with office.engine.unit_of_work() as uow:
        made = recorded(uow, "TH-55", pledge(uow, about="road", owner="TH-55-A1"))
        deliver(uow, made, 300_00)
    planner, url = office.browser("planner"), f"/partnerships/{made.id}/edit"
    for amount in ("200", "มาก", "-5", "9" * 30):
        refused = planner.post(url, fields(planner.get(url), amount=amount, reason="พิมพ์ผิด"))
        assert html.fromstring(refused.text).xpath("//input[@aria-invalid]/@value") == [amount]
    assert planner.post(url, fields(refused, amount="300")).status_code == 303
    (one,) = office.rows(Commitment)
    assert (one.delivered, one.about, one.owner_code, bool(one.kept_on)) == (300_00, "road", "TH-55-A1", True)
    assert office.rows(Partnership)[0].is_public


def test_a_delivery_follows_the_signature_also_after_a_correction(office):
    with office.engine.unit_of_work() as uow:
        made = recorded(uow, "TH-55", pledge(uow))
    office.clock.advance(days=2)
    planner, url = office.browser("planner"), f"/partnerships/{made.id}"
    day_before, day_after = (date_fields("day", made.signed_on + dt.timedelta(days=days)) for days in (-1, 1))
    same_day = date_fields("day", made.signed_on)

    delivery = OpenForm(planner, f"{url}/commitments/{made.commitments[0].id}", "v:day:day")
    early = delivery.send({"v:amount": "300", "v:reference": "ใบเสร็จ 1", **day_before})
    assert "ก่อนวันที่ลงนาม" in message_at(early, "v:day:day")
    assert OpenForm(planner, early, "v:day:day").send(same_day).status_code == 303

    late = OpenForm(planner, f"{url}/edit").send({"v:reason": "พิมพ์ผิด", **day_after})
    assert "หลังวันที่ส่งมอบครั้งแรก" in message_at(late, "v:day:day")
    assert OpenForm(planner, late).send(day_before).status_code == 303


def test_an_owner_records_help_in_kind_and_a_double_click_counts_once(office):
    with office.engine.unit_of_work() as uow:
        made = recorded(uow, "TH-55", pledge(uow, owner="TH-55-A1", in_kind=True, amount=0))
    agency = office.browser("agency")
    url = link(agency.get(f"/tasks/{office.task_of(made.commitments[0]).id}"), "deliver")
    form = fields(agency.get(url), extent="part", reference="ใบส่งของ 1")
    assert [agency.post(url, form).status_code for _ in range(2)] == [303, 303]
    page = agency.get(agency.post(url, fields(agency.get(url), extent="all", reference="ใบส่งของ 2")).location).text
    assert page.count("data-delivery") == 2
    assert 'data-commitment="kept"' in page


def test_a_follow_up_can_be_claimed_and_reassigned_and_a_delivery_still_ends_it(office):
    with office.engine.unit_of_work() as uow:
        made = recorded(uow, "TH-55", pledge(uow, owner="TH-55-A1", in_kind=True, amount=0))
    agency, planner = office.browser("agency"), office.browser("planner")
    task = office.task_of(made.commitments[0])
    page = html.fromstring(agency.get(f"/tasks/{task.id}?detail=about").text)
    (claim,) = page.xpath("//*[@class='task-actions']/form[@data-claim]")

    agency.post(claim.action, dict(claim.fields))
    assert office.engine.task(task.id).assignee
    url = f"/partnerships/{made.id}/commitments/{made.commitments[0].id}"
    planner.post(url, fields(planner.get(url), extent="all", reference="ใบส่งของ 1"))

    assert page.xpath("//*[@class='task-actions']/a[starts-with(@data-dialog, 'hand-over')]")
    assert office.engine.task(task.id).ended_at is not None


def test_a_delivery_form_survives_a_delivery_on_another_commitment(office):
    with office.engine.unit_of_work() as uow:
        made = recorded(uow, "TH-55", pledge(uow), pledge(uow, description="ต้นกล้า"))
        deliver(uow, made, 200_000_00)
    planner, url = office.browser("planner"), f"/partnerships/{made.id}/commitments/{made.commitments[0].id}"
    refused = planner.post(url, fields(planner.get(url), amount="3,000,000", reference="ใบเสร็จ 2"))
    assert refused.status_code == 422
    with office.engine.unit_of_work() as uow:
        deliver(uow, made, row=1)
    assert planner.post(url, fields(refused, amount="300,000")).status_code == 303
    assert office.rows(Commitment)[0].delivered == 500_000_00


def test_a_year_shows_later_support_for_its_projects_unless_they_continue_then(office):
    with office.engine.unit_of_work() as uow:
        recorded(uow, "TH-55", pledge(uow, 320, about="water"), pledge(uow, 320, amount=700))
    governor = office.browser("governor")
    assert governor.get(f"{LIST}/commitments?year=2570").text.count("0 จาก 500,000") == 2
    assert "0 จาก 500,007" in governor.get(f"{LIST}/commitments?year=2571").text
    with office.engine.unit_of_work() as uow:
        funded_year(uow, "TH-55", 2571)
    assert PARTNER not in governor.get(f"{LIST}/commitments?year=2570").text


@pytest.mark.both_databases
def test_an_implausible_commitment_is_confirmed_and_keeps_its_file(office):
    planner = office.browser("planner")
    typed = {"title": "ข้อตกลง", "kind": "mou", "partner": PARTNER, "description": "ค่าท่อ", "gives": "cash"}
    form = fields(planner.get(f"{LIST}/new"), **typed, **dated("v:day"), **dated("due_on"), amount="2,000,000,000")

    asked = planner.post(f"{LIST}/new", form | {"proof": (io.BytesIO(A_PDF), "mou.pdf")})

    assert "2,000,000,000" in html.fromstring(asked.text).xpath("string(//*[@data-questions])")
    assert not office.rows(Commitment)
    assert planner.post(f"{LIST}/new", fields(asked)).status_code == 303
    assert [one.amount for one in office.rows(Commitment)] == [2_000_000_000_00]
    assert len(office.rows(ProofFile)) == 1


def test_an_agreement_is_withdrawn_only_after_its_delivery(office):
    with office.engine.unit_of_work(office.actor("planner")) as uow:
        made = recorded(uow, "TH-55", pledge(uow))
        deliver(uow, made, 300_00)
    planner, url = office.browser("planner"), f"/partnerships/{made.id}"
    agreement = f"/withdraw/partnership/{made.id}"
    (delivery,) = html.fromstring(planner.get(url).text).xpath("//@href[contains(., '/withdraw/')]")
    assert "data-refusal" in planner.get(agreement).text

    for page, reason in ((delivery, "ยังไม่ได้รับเงิน"), (agreement, "บันทึกซ้ำ")):
        assert "data-consequences" in planner.get(page).text
        assert send_drawn_form(planner, page, page, reason=reason).location == url
        assert reason in planner.get(url).text


def test_an_approved_agreement_that_a_colleague_has_recorded_as_signed_is_not_signed_again(office):
    with office.engine.unit_of_work() as uow:
        made = proposed(uow, "TH-55")
    office.answer(office.task_of(office.rows(Partnership)[0]), "secretary")
    with office.engine.unit_of_work() as uow:
        signed_on = recorded(uow, "TH-55").signed_on
    planner, url = office.browser("planner"), f"/partnerships/{made.id}/signature"
    day = {"day:day": str(signed_on.day), "day:month": str(signed_on.month), "day:year": str(signed_on.year)}

    refused = planner.post(url, fields(planner.get(url), **day, reference="ที่ 9/2569"))

    assert "มีข้อตกลงชื่อนี้กับภาคีรายนี้อยู่แล้ว" in refused.text
    assert fields(refused)["v:reference"] == "ที่ 9/2569"
    assert sorted(agreement.state for agreement in office.rows(Partnership)) == ["active", "approved"]
