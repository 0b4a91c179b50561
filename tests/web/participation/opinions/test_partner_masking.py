"""Planners hide residents' names from partners, in meeting texts and in misfiled documents."""

from __future__ import annotations

from lxml import html
from sqlalchemy import select

from saanphaen.workflows.core.form_values import rows
from saanphaen.workflows.core.personal_data.masking import NAME_PLACEHOLDER, NUMBER_PLACEHOLDER
from saanphaen.workflows.plans.consultation.unamended_drafts import find_unamended_editions
from saanphaen.workflows.plans.models import Consultation, Observation
from saanphaen.workflows.simulation.replay.people import agency_position
from tests.support.engine.unchecked import deploy_unchecked
from tests.support.files.hostile_files import jpeg
from tests.support.organization.demo_people import browser_in_position
from tests.support.pages.page_text import fetch_texts
from tests.support.participation.answers import answer_all, single_form_consultation, with_effects
from tests.support.participation.plan_page_crawl import pages_about
from tests.support.plans.drafting import LAMPANG as PLAN
from tests.support.plans.plan_pages import A_PDF, fetch, files_of, send, taken
from tests.support.plans.task_steps import GOVERNOR, LAMPHUN, PLANNER, begin, filled, to_the_draft, upload
from tests.support.plans.working_copy import WRITER, write
from tests.support.product import Product

PARTNER, PART = "cluster_office@NU1", {"HX-Request": "true"}
OPINION = "ให้ความเห็นต่อร่างแผน"
NAME, PHONE, LIST = "นายอินทร์ ดอยงาม", "089-555-0202", "รายชื่อผู้คัดค้าน.pdf"


def to_the_meeting_with_a_list(product: Product) -> str:
    key = to_the_draft(product)
    sent = send(
        browser_in_position(product, PLANNER),
        A_PDF + b"1",
        LIST,
        address=f"/plans/{key}",
        role="attachment",
        headers=PART,
    )
    assert "จะอ่านได้เมื่อ" in sent.text
    product.act(key, "draft", {"edition": 1})
    invited = [{"sector": "regional", "name": "สำนักงานสมมติ"}]
    meeting = {"meeting_date": product.day(10), "place": "หอประชุม", "channel": "onsite", "invitations": invited}
    product.act(key, "plan_meeting", meeting)
    product.act(key, "sign_invitation", {}, "sign")
    return key


def test_texts_are_asked_about_once_and_partners_read_them_without_names(product: Product) -> None:
    deploy_unchecked(product.engine, single_form_consultation())
    key = to_the_meeting_with_a_list(product)
    address = f"/plans/{key}"
    said = [{"sector": "citizen", "speaker": NAME, "on_what": "บ้านลุงอินทร์", "text": f"ขอฝาย โทร {PHONE}"}]
    product.act(key, "hold_meeting", {"held_on": product.day(), "summary": f"{NAME} คัดค้าน", "opinions": said})
    planner, task = begin(product, key, "answer", PLANNER)
    page = planner.get(f"/tasks/{task}").text
    assert "จะอ่านคำตอบและเหตุผล" in html.fromstring(page).xpath("string(//*[@data-who-reads])")
    (choice,) = set(html.fromstring(page).xpath("//input[@type='radio'][contains(@name, 'disposition')]/@name"))
    sent = filled(page) | {choice: "accepted", choice.replace("disposition", "reason"): f"แจ้ง{NAME}แล้ว"}

    asked = html.fromstring(planner.post(f"/tasks/{task}/complete", sent).text)
    assert f"“{NAME}”" in asked.xpath("string(//*[@class='field-question'])")
    sure = {"sure": asked.xpath("//input[@name='sure']/@value")[0]}
    assert planner.post(f"/tasks/{task}/complete", sent | sure).status_code == 303

    book = next(file for file in files_of(product) if file.role == "plan")
    send(planner, A_PDF + b"2", "ปรับ.pdf", address=address, replaces=str(book.id), role="minutes", proposed="minutes")
    product.act(key, "amend_draft", {"edition": 2, "comment": f"ปรับตาม{NAME}"})
    read = browser_in_position(product, PARTNER).get(f"{address}?tab=all").text
    assert [one for one in ("อินทร์", PHONE) if one in read] == []
    for text in (
        f"{NAME_PLACEHOLDER} คัดค้าน",
        f"ขอฝาย โทร {NUMBER_PLACEHOLDER}",
        f"แจ้ง{NAME_PLACEHOLDER}แล้ว",
        f"ปรับตาม{NAME_PLACEHOLDER}",
    ):
        assert text in read
    assert f"ปรับตาม{NAME}" in planner.get(f"{address}?tab=all").text

    product.act(key, "committee_resolution", {"meeting_no": "3/2569", "meeting_date": product.day()}, "approve")
    signer, task = begin(product, key, "sign_submission", GOVERNOR)
    dossier = html.fromstring(signer.get(f"/tasks/{task}").text).xpath("string(//*[@data-dossier])")
    assert f"เปลี่ยนไฟล์: ใช้ “ปรับ.pdf” แทน “{book.name}”" in dossier
    assert "นำไฟล์ออก" not in dossier


def test_no_page_of_a_partner_holds_a_typed_name_or_who_gave_an_opinion(product: Product) -> None:
    said, key = f"ชี้แจงพ่ออินทร์ โทร {PHONE}", f"{product.open_cycle([LAMPHUN])}/{LAMPHUN}"
    note, met = {"comment": said}, {"meeting_no": "3/2569", "meeting_date": product.day(), "comment": said}
    product.act(key, "work_plan", {"note": "แผนงาน", "questions": "ข้อมูล"})
    agency = agency_position(LAMPHUN)
    (asked,) = (one for one in product.engine.tasks(business_key=key) if agency in one.candidate_groups)
    product.engine.complete(asked.id, {"summary": "ข้อมูล"}, product.holder(agency).actor)
    product.act(key, "close_collection", note)
    product.act(key, "analysis", {"summary": said})
    product.act(key, "survey", {"respondents": 10, "summary": said})
    upload(product, key, "ร่างแรก.pdf")
    product.act(key, "draft", {"edition": 1, **note})
    offices = rows(product.engine.task(product.task(key, "plan_meeting").id).variables["suggested"])
    chamber = f"business@{LAMPHUN}-CHAMBER"
    seats = {
        seat: next(one for one in offices if str(one["name"]).startswith(name))
        for seat, name in ((agency, "สำนักงานเกษตร"), (chamber, "หอการค้า"))
    }
    invited = [seats[agency], seats[chamber], {"sector": "citizen", "name": NAME}]
    meeting = {"meeting_date": product.day(10), "place": "หอประชุม", "channel": "onsite", "invitations": invited}
    product.act(key, "plan_meeting", meeting | note)
    browsers, found, seen = {seat: browser_in_position(product, seat) for seat in (agency, chamber)}, set(), set()

    def sweep(*, open_only: bool = False) -> None:
        """Search what each partner can open; the agency is named with the data that it sent, so only elsewhere."""
        for seat, other in ((agency, chamber), (chamber, agency)):
            who = (product.holder(other).name, str(seats[other]["name"]))
            for address, page in pages_about(product, browsers[seat], key, open_only=open_only):
                lines = page.xpath(
                    f"//li[not(.//li)][contains(., '{OPINION}')] | //article[header/*[. = '{OPINION}']]/header"
                )
                lines += page.xpath(f"//article[header/*[. = '{OPINION}']]//*[@class='task-columns']/div")
                beside = " ".join(one.text_content() for one in (lines if other == agency else [page]))
                found.update((address, one) for one in ("อินทร์", PHONE) if one in html.tostring(page, encoding=str))
                found.update((address, one) for one in who if one in beside)
                seen.update(
                    one
                    for one in (NAME_PLACEHOLDER, NUMBER_PLACEHOLDER, "หน่วยงานที่ได้รับเชิญ")
                    if one in page.text_content()
                )

    product.act(key, "sign_invitation", note, "sign")
    wishes, given = {chamber: "ขอตลาด", agency: "ขอฝาย"}, {}
    for seat in (chamber, agency):
        (task,) = (one for one in product.engine.tasks(business_key=key) if seat in one.candidate_groups)
        browsers[seat].post(f"/tasks/{task.id}/claim")
        if seat == chamber:
            sweep(open_only=True)
            assert (
                "ข้อความและภาคส่วนของท่าน" in fetch_texts(browsers[seat], f"/tasks/{task.id}", "//*[@data-who-reads]")[0]
            )
            for own in (str(seats[seat]["name"]), product.holder(seat).name.removesuffix(" (สมมติ)")):
                form = browsers[seat].get(f"/tasks/{task.id}").text
                field = html.fromstring(form).xpath("//textarea[contains(@name, 'text')]/@name")[0]
                asked = browsers[seat].post(f"/tasks/{task.id}/complete", filled(form) | {field: f"{own} ขอคัดค้าน"})
                assert f"“{own}”" in html.fromstring(asked.text).xpath("string(//*[@class='field-question'])")
        product.engine.complete(task.id, {"opinions": [{"text": wishes[seat]}]}, product.holder(seat).actor)
        given[seat] = f"/tasks/{task.id}"
    said += f" ตามที่ {product.holder(chamber).name} เสนอ"
    spoken = [{"sector": "citizen", "speaker": NAME, "on_what": said, "text": said}]
    minutes = {"held_on": product.day(), "summary": said, "opinions": spoken}
    product.act(key, "hold_meeting", minutes)
    sweep(open_only=True)
    planner = browser_in_position(product, PLANNER)
    answer_all(product.engine, key, ("accepted", said))
    product.act(key, "answer")
    product.act(key, "amend_draft", {"edition": 1, **note})
    with_effects(product.engine, key)
    product.act(key, "publish_answers", {}, "publish")
    for seat, other in ((agency, chamber), (chamber, agency)):
        (own,) = fetch_texts(browsers[seat], f"/plans/{key}?tab=consultations", "//li[p/@class][.//@data-own-opinion]")
        (answer,) = fetch_texts(browsers[seat], given[seat], "//*[@data-answered]//li")
        assert [wishes[seat] in one and f"ตามที่ {NAME_PLACEHOLDER}" in one for one in (own, answer)] == [True, True]
        assert "data-answered" not in browsers[seat].get(given[other]).text
    product.act(key, "committee_resolution", met | {"observations": said}, "return")
    upload(product, key, "ร่างใหม่.pdf")
    with product.engine.reading() as read:
        remarks = read.session.scalars(select(Observation.id)).all()
    for remark in remarks:
        planner.post(f"/plans/{key}/remarks/{remark}/close", {"edition": "2", "answer": said})
    product.act(key, "amend", {"edition": 2, **note})
    product.act(key, "committee_resolution", met | {"meeting_no": "4/2569", "observations": said}, "approve")
    product.act(key, "sign_submission", {"document_number": "ลพ 1", "document_date": product.day(), **note}, "sign")
    sweep()

    assert not found, sorted(found)
    assert len(seen) == 3, "the sweep has read what was veiled"
    whole = planner.get(f"/plans/{key}?tab=history").text
    assert (note["comment"] in whole, product.holder(chamber).name in whole) == (True, True)


def test_a_partner_is_led_to_the_text_and_an_attachment_amends_no_draft(drafting: Product) -> None:
    write(drafting)
    planner = browser_in_position(drafting, WRITER)
    send(planner)
    drafting.act(PLAN, "draft", {"edition": 1})
    invited = rows(drafting.engine.task(drafting.task(PLAN, "plan_meeting").id).variables["suggested"])[:1]
    meeting = {"meeting_date": drafting.day(10), "place": "หอประชุม", "channel": "onsite", "invitations": invited}
    drafting.act(PLAN, "plan_meeting", meeting)
    drafting.act(PLAN, "sign_invitation", {}, "sign")
    partner, task = taken(drafting, PLAN, "give_opinion")
    (address,) = fetch_texts(partner, f"/tasks/{task}", "//article//a[contains(@class, 'btn-primary')]/@href")
    assert fetch_texts(partner, address, "//*[@id='projects']//h3") == ["สร้างฝาย"]

    drafting.act(PLAN, "give_opinion", {"opinions": [{"text": "ขอถนน"}]})
    drafting.act(PLAN, "hold_meeting", {"held_on": drafting.day(), "summary": "สรุป"})
    answer_all(drafting.engine, PLAN, ("partly", "งบน้อย"))
    drafting.act(PLAN, "answer")
    send(planner, A_PDF + b"3", "แนบ.pdf", role="attachment")
    planner, task = taken(drafting, PLAN, "amend_draft")
    sent = filled(planner.get(f"/tasks/{task}").text)
    assert (sent["v:edition"], len(fetch_texts(planner, f"/tasks/{task}", "//*[@data-unamended]"))) == ("2", 1)
    asked = html.fromstring(planner.post(f"/tasks/{task}/complete", sent).text)
    assert "ยังไม่ได้แก้ไข" in asked.xpath("string(//*[@class='field-question'])")
    assert len(asked.xpath("//*[@data-unamended]")) == 1
    sure = {"sure": asked.xpath("//input[@name='sure']/@value")[0]}
    assert planner.post(f"/tasks/{task}/complete", sent | sure).status_code == 303
    with_effects(drafting.engine, PLAN)
    drafting.act(PLAN, "publish_answers", {}, "publish")
    secretary, task = taken(drafting, PLAN, "committee_resolution")
    assert len(fetch_texts(secretary, f"/tasks/{task}", "//*[@data-unamended]")) == 1
    write(drafting, "สร้างถนน")
    with drafting.engine.reading() as read:
        run = str(read.session.scalar(select(Consultation.process_instance_id)))
        assert find_unamended_editions(read.session, run) == {1: 1, 2: 1}, "the third edition is amended"


def test_a_misfiled_list_is_replaced_withheld_and_opened_again(product: Product) -> None:
    key = to_the_meeting_with_a_list(product)
    address, planner, partner = (
        f"/plans/{key}",
        browser_in_position(product, PLANNER),
        browser_in_position(product, PARTNER),
    )
    _book, first = files_of(product)
    act = f"{address}/files/{first.id}/partners"

    def marks() -> list[str]:
        return list(
            html.fromstring(planner.get(f"{address}?tab=documents").text).xpath("//*[@id='edition-1']//@data-partners")
        )

    said = send(planner, A_PDF + b"1", LIST, address=address, replaces=str(first.id), role="attendance", headers=PART)
    assert files_of(product)[-1].role == "attendance"
    assert LIST in html.fromstring(said.text).xpath("string(//*[@data-still-open])")
    assert (marks(), fetch(partner, first, address).status_code) == (["now", "now"], 200)

    refused = [
        planner.post(act, {"reason": " "}),
        partner.post(act, {"reason": "ลอง"}),
        planner.post(f"{address}/files/{files_of(product)[-1].id}/partners", {"reason": "ลอง"}),
    ]
    assert [answer.status_code for answer in refused] == [422, 403, 404]
    for _twice in range(2):
        planner.post(act, {"reason": "มีชื่อชาวบ้าน"})
    assert (marks(), fetch(partner, first, address).status_code) == (["now", "never"], 404)
    assert [one for one in (LIST, "มีชื่อชาวบ้าน") if one in partner.get(f"{address}?tab=all").text] == []
    assert planner.get(f"{address}?tab=history").text.count("มีชื่อชาวบ้าน") == 1
    assert fetch(browser_in_position(product, GOVERNOR), first, address).data == A_PDF + b"1"

    planner.post(act, {"act": "open", "reason": "ยินยอมแล้ว"})
    assert fetch(partner, first, address).status_code == 200
    assert "ยินยอมแล้ว" in planner.get(f"{address}?tab=history").text

    kinds = ("attendance", "opinions", "attachment")
    answers = [send(planner, jpeg(8, 8), "ภาพ.jpg", address=address, role=kind) for kind in kinds]
    assert [answer.status_code for answer in answers] == [303, 303, 303]
