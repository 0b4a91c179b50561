"""Notifications and pages never describe a skipped decision as one that was made."""

from __future__ import annotations

import uuid
from dataclasses import replace
from io import BytesIO

from lxml import html
from openpyxl import load_workbook
from sqlalchemy import select

from saanphaen.web.notifications.messages.email_rendering import render_parcel
from saanphaen.workflows.notifications.channels import Channel
from saanphaen.workflows.notifications.delivery.dispatch import Parcel
from saanphaen.workflows.notifications.kinds import MessageKind
from saanphaen.workflows.notifications.messages import list_notifications as messages
from saanphaen.workflows.notifications.models import Notification
from tests.support.administration.audit import report
from tests.support.organization.demo_people import AUDITOR
from tests.support.pages.page_text import words
from tests.support.plans.drafting import CYCLE, LAMPANG
from tests.support.processes.repairs import WHY
from tests.support.processes.skipped_steps import BASIS, BOTH, FIRST, skip, to_invitation
from tests.support.product import Product

LEFT_OUT_CELLS = '//td[contains(@class, "cell-left-out")]/a'
BARE = '//*[not(contains(@class, "visually-hidden"))]/text()[normalize-space() = "ข้าม" or . = "skipped"]'
LACKS = "แบบ จ.1 และแบบ จ.1-1, รายงานการประชุม, รายงานผลการสำรวจ"
NATIONAL = ("ทีมบูรณาการกลาง", "อ.ก.น.บ. ภาค", "ก.น.บ.", "คณะรัฐมนตรี")


def test_messages_histories_and_the_head_of_a_plan_name_who_has_skipped(drafting: Product) -> None:
    drafting.act(LAMPANG, "cluster_input", {"projects": "ถนน", "summary": "ประโยชน์ร่วม"})
    to_invitation(drafting)
    skip(drafting, LAMPANG, "sign_invitation", "hold_meeting", "committee_resolution", "sign_submission")
    skip(drafting, CYCLE, "screen")
    drafting.act(CYCLE, "close_intake", {"comment": "ปิดรับ"})
    passed_over = ["ลงนามหนังสือเชิญประชุม", "ก.บ.จ.", "ผู้ว่าราชการจังหวัด", NATIONAL[0]]
    for step, body in zip(("regional_review", "policy_resolution", "cabinet_resolution"), NATIONAL[1:], strict=True):
        task = drafting.task(CYCLE, step)
        reader = drafting.holder(task.candidate_groups[0]).actor.id
        agenda = html.fromstring(drafting.browser(reader).get(f"/tasks/{task.id}").text)
        unfolded = agenda.xpath(f'//details[contains(@class, "dossier-fold")]/../p[span/strong = "{BOTH}"]')
        assert [one.text_content().partition(":")[0].strip() for one in unfolded] == passed_over, step
        for one in unfolded:
            assert f"{BOTH} (ในฐานะผู้ดูแลระบบ)" in one.text_content()
            assert f"ฐานกฎหมาย: {BASIS}" in one.text_content()
        assert agenda.xpath("normalize-space(//*[@data-missing-papers][not(ancestor::details)])").endswith(LACKS), step
        skip(drafting, CYCLE, step)
        passed_over.append(body)
    head = words(drafting.browser("demo-th52-planner").get(f"/plans/{LAMPANG}?tab=documents").text)
    drafting.act(CYCLE, "circulate", {"document_number": "ว 1", "document_date": drafting.day()})
    planner = drafting.browser("demo-th52-planner")
    history = words(planner.get(f"/tasks/{drafting.task(LAMPANG, 'announce').id}").text)
    skip(drafting, LAMPANG, "announce")
    drafting.engine.work()

    told = words(planner.get("/notifications").text)
    for body in ("ก.บ.จ.", "ผู้ว่าราชการจังหวัด", *NATIONAL):
        assert f"โดยไม่ผ่านการพิจารณาของ {body}: {BOTH}" in told, body
    assert f"“ประกาศแผน” ของท่าน: {WHY} ({BASIS}) {BOTH}" in told
    assert "ผลคือ" not in told
    assert [body for body in NATIONAL if f"{body} · {BOTH}" not in history] == []
    announced = words(planner.get(f"/plans/{LAMPANG}?tab=all").text)
    assert f"โดยข้ามขั้นตอนการพิจารณา · ประกาศแผน: {BOTH}" in announced
    assert "มีผลใช้แล้ว" not in announced
    audited = report(drafting)
    assert not {"differences", "unfounded"} & audited.keys()
    assert f"{BOTH} · ส่งโดยไม่มี: {LACKS}" in audited["letters"]
    banner = html.fromstring(drafting.browser(AUDITOR).get(f"/audit/plans/{LAMPANG}").text)
    assert f"ไม่มีหนังสือนำส่ง ฉบับที่ 1 · {BOTH}" in banner.xpath('normalize-space(//*[@id="unresolved"])')
    card = html.fromstring(planner.get(f"/plans/{LAMPANG}?tab=documents").text)
    assert card.xpath('normalize-space(//*[@id="edition-1"]/*[@data-went-without])') == f"ส่งโดยไม่มี: {LACKS}"
    assert "ฉบับที่ 1 แต่ ก.บ.จ. ไม่ได้มีมติเห็นชอบ" in audited["decisions"]
    assert "notice-late" in banner.get_element_by_id("unresolved").classes
    assert f"ประกาศแผน: {BOTH}" in audited["decisions"]
    assert "หลังปิดรับ" not in audited["lateness"]
    assert f"คณะรัฐมนตรี: {BOTH} (ในฐานะผู้ดูแลระบบ) · " in head

    board = html.fromstring(planner.get(f"/cycles/{CYCLE}/steps").text)
    cells = {one.get("href", "").partition("#stage-")[2]: one.text_content() for one in board.xpath(LEFT_OUT_CELLS)}
    assert cells == dict.fromkeys(("consultation", "committee", "submission", "review", "announcement"), BOTH)
    listed = html.fromstring(planner.get("/plans").text)
    for page, rows in ((board, "//tr/th"), (listed, "//tr")):
        (marked,) = page.xpath(f"{rows}[.//*[@data-skipped]]")
        assert marked.xpath("(. | th)/a/@href") == [f"/plans/{LAMPANG}"]
        steps, _colon, who = marked.xpath("normalize-space(.//*[@data-skipped])").rpartition(": ")
        assert ("บันทึกมติ ก.บ.จ., ลงนามส่งแผน" in steps, who) == (True, BOTH)
    admin, auditor = drafting.browser(FIRST), drafting.browser(AUDITOR)
    run = drafting.engine.instances(business_key=LAMPANG, process_id="provincial-plan")[0].id
    consultation = drafting.engine.instances(business_key=LAMPANG, process_id="consultation")[0].id
    data = html.fromstring(admin.get(f"/processes/instances/{run}").text)
    for label in ("ผลการพิจารณา (บันทึกมติ ก.บ.จ.)", "การลงนาม (ลงนามส่งแผน)", "ผลการพิจารณาแผน"):
        assert set(data.xpath(f'//dt[. = "{label}"]/following-sibling::dd[1]/span/text()')) == {BOTH}, label
    for reader, address in (
        (admin, f"/processes/instances/{consultation}"),
        (admin, f"/processes/instances/{run}?lines=all"),
        (planner, f"/plans/{LAMPANG}?tab=all"),
        (planner, f"/plans/{LAMPANG}?tab=diagram"),
        (admin, f"/processes/instances/{run}"),
        (auditor, "/audit"),
        (auditor, f"/audit/plans/{LAMPANG}"),
    ):
        page = html.fromstring(reader.get(address).text)
        assert (BOTH in page.text_content(), page.xpath(BARE)) == (True, []), address
    sheet = load_workbook(BytesIO(auditor.get("/audit?sheet=1").data)).worksheets[0]
    said = [value for row in sheet.iter_rows(values_only=True) for value in row]
    assert (said.count(BOTH), said.count("ข้าม")) == (6 + len(NATIONAL), 0), "decided on, and told to the plan"
    assert [one for one in letters_of_skips(drafting) if BOTH not in one] == []


def letters_of_skips(product: Product) -> list[str]:
    """Return the mails that the planner's messages about skips make, each by itself."""
    person, now = "demo-th52-planner", product.clock.now()
    with product.app.test_request_context(), product.engine.reading() as read:
        told = [
            one for one in messages(read.session, person) if one.kind in {MessageKind.LEFT_OUT, MessageKind.PLAN_RESULT}
        ]
        parcel = Parcel(
            id=1,
            key=uuid.UUID(int=1),
            person=person,
            channel=Channel.EMAIL,
            language="th",
            digest=False,
            attempts=1,
            since=now,
            until=now,
            messages=(),
        )
        about_skips = [one for one in told if one.kind is MessageKind.LEFT_OUT or one.facts.get("outcome") == "skipped"]
        assert len(about_skips) > len(NATIONAL)
        return [render_parcel(read, replace(parcel, messages=(one,))).text for one in about_skips]


def test_those_who_could_have_decided_are_notified_of_a_skip(drafting: Product) -> None:
    drafting.act(LAMPANG, "cluster_input", {"projects": "ถนน", "summary": "ประโยชน์ร่วม"})
    to_invitation(drafting)

    skip(drafting, LAMPANG, "sign_invitation")

    with drafting.engine.reading() as read:
        notified = read.session.scalars(select(Notification.person_id).filter_by(kind=MessageKind.LEFT_OUT)).all()
    assert drafting.holder("governor@TH-52").actor.id in notified
