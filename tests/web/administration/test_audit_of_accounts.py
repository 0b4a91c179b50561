"""Auditors see who had access to a decision maker's account, missing signatures and files added after a decision."""

from __future__ import annotations

import re

from lxml import html
from sqlalchemy import select

from saanphaen.engine import SYSTEM, Actor
from saanphaen.web.organization.accounts.credentials.one_time_links import Purpose, new_link
from saanphaen.web.organization.accounts.credentials.password_hashing import hash_password
from saanphaen.web.organization.accounts.models import Account
from saanphaen.web.organization.accounts.service import disable_account
from saanphaen.workflows.organization.models import Person, PositionAppointment
from saanphaen.workflows.organization.positions.term_history import record_import_operator
from saanphaen.workflows.plans.models import PlanFile
from saanphaen.workflows.plans.signing.account_access import AccountAccessEvent
from saanphaen.workflows.plans.signing.authority_evidence import authority_evidence_of
from tests.acceptance.story import LETTER
from tests.support.administration.audit import exported, search
from tests.support.organization.appointments import SLIP, account, kept, name
from tests.support.organization.approvals import WAS_ALONE
from tests.support.organization.demo_people import AUDITOR, GOVERNOR
from tests.support.organization.staffing_forms import send_staffing_form
from tests.support.pages.page_text import words_at
from tests.support.plans.reviewing_bodies import ReviewStory
from tests.support.plans.signing_files import (
    LAMPANG,
    LAST,
    PLANNER,
    TEAM,
    add,
    audit_texts,
    story,
    take_out,
    to_signature,
)
from tests.support.processes.skipped_steps import BOTH, skip
from tests.support.product import Product
from tests.support.web import Browser
from tests.web.organization.approvals.conftest import FIRST, SECOND

__all__ = ["story"]

OPENED = "ผู้อื่นอาจเข้าบัญชีนี้ได้ก่อนหน้านั้นไม่นาน"


def use(product: Product, slip: str) -> None:
    code, new = re.findall(r"[A-Za-z0-9]{4}(?:-[A-Za-z0-9]{4}){3,}", slip)[0], "ม้าลายวิ่งข้ามทุ่งตอนเช้า 47"
    form = {"code": code, "new_password": new, "again": new}
    assert Browser(product.app.test_client()).post("/begin", form).status_code == 303


def in_use(product: Product, person: str) -> int:
    number = account(product, person)
    with product.engine.unit_of_work() as uow:
        uow.session.get_one(Account, number).password_hash = hash_password("the earlier password")
    return number


def test_a_slip_an_unsigned_edition_and_a_late_file_are_told_and_hashed(story: ReviewStory) -> None:
    product, screener = story.product, story.product.holder(TEAM).actor.id
    add(story, "สำรวจ.pdf", "survey")
    to_signature(story)
    story.do("sign_submission", LETTER, "sign", unit=LAMPANG, comment="ครบ")
    story.do("screen", {"fix_by": product.day(10)}, "return", plan=LAMPANG, comment="ไม่ครบ")
    add(story, "แผน.pdf", text="สอง")
    story.do("correct", {"edition": 2, "substance_changed": False}, unit=LAMPANG)
    other = account(product, SECOND)
    with product.engine.unit_of_work() as uow:
        disable_account(uow.session, uow.session.get_one(Account, other), now=uow.now)
    run = story.task("sign_submission", LAMPANG).instance_id
    hint = words_at(product.browser(FIRST).get(f"/processes/instances/{run}/repair"), "//*[@id='basis-hint']")
    assert ("ท่านดำเนินการคนเดียว" in hint, "อีกคนต้องอนุมัติ" in hint) == (True, False)
    skip(product, story.key(LAMPANG), "sign_submission")
    product.engine.work()
    slip = product.browser(FIRST).post(f"/users/{in_use(product, screener)}/link", SLIP)
    assert "ไม่มีบันทึกว่ามีการใช้ใบนี้" in search(product.browser(AUDITOR), "/accounts", act="slip")[0]
    story.clock.advance(minutes=2)
    use(product, words_at(slip, "//main"))
    used, task = story.clock.now(), story.task("screen")

    story.post(task, "/claim", {})
    form = story.page(task)
    assert "ฉบับที่ 2 ยังขาด: หนังสือนำส่งที่ลงนามแล้ว" in words_at(form, "//form")
    assert words_at(form, "//*[@data-severity='blocking']/*[@data-unsigned]").endswith(f"ผู้ว่าราชการจังหวัด: {BOTH}")
    assert story.send(task, {"v:outcome": "approve"}).status_code == 303
    (first,) = kept(product, select(PlanFile).filter_by(role="survey"))
    add(story, "สำรวจ.pdf", "survey", text="ใหม่", replaces=str(first.id))
    add(story, "หลง.pdf", "attendance")
    assert kept(product, select(PlanFile.edition_id).filter_by(role="attendance")) == [None]
    take_out(story, "หลง.pdf")

    history = story.browser(PLANNER).get(f"/plans/{story.key(LAMPANG)}?tab=history")
    assert words_at(history, "//li[contains(div, 'ไฟล์ที่เก็บไว้กับแผนเปลี่ยนไป')]/ul/li") == (
        "นำไฟล์ออก: หลง.pdf เพิ่มไฟล์: หลง.pdf เพิ่มไฟล์: สำรวจ.pdf ไฟล์เดิมที่ถูกแทนที่: สำรวจ.pdf"
    )
    accepted = exported(story, "edition_decided")[-1]
    way = {"kind": "slip_used", "asked_by": FIRST, "approved_by": "", "at": used.isoformat()}
    assert accepted["authority"]["ways_in"] == [way]
    second = kept(product, select(PlanFile.sha256).filter_by(supersedes=first.id))[0]
    replaced, came, went = exported(story, "kept_files_changed")
    assert [one["sha256"] for one in replaced["added"]] == [second]
    assert replaced["kept"][-1]["superseded_by"] == [second]
    assert replaced["after"] == {one: accepted[one] for one in ("decision", "body", "outcome", "edition")}
    assert (went["removed"], went["added"], came["added"][0]["name"]) == (came["added"], [], "หลง.pdf")
    mark, lead, stood, late, letters, differences = audit_texts(
        story,
        f"{LAST}/*[@data-way-in]",
        "(//*[@id='decisions-title']/../*[contains(@class, 'notice')])[1]",
        f"{LAST}//*[@data-stood]",
        "//*[@id='files-title']/..//*[@data-after]",
        "//*[@id='letters-title']/../ul",
        "//*[@id='differences']",
    )
    assert mark.startswith(OPENED)
    assert mark.endswith(f"ผู้ออกใบแจ้งลิงก์: {name(product, FIRST)} · {WAS_ALONE}")
    assert lead.startswith("ฉบับที่ 2 ส่งโดยไม่มีการลงนาม และผ่านการกลั่นกรองแล้ว ฉบับล่าสุดที่มีการลงนามคือฉบับที่ 1")
    assert "ซึ่งไม่มีการลงนาม ลงนามครั้งล่าสุด: ฉบับที่ 1 โดย" in audit_texts(story, "//*[@id='upshot']")[0]
    assert (first.sha256 in stood, second in stood, differences) == (True, False, "")
    assert late.startswith("เกิดขึ้นหลังผลการพิจารณา: ทีมบูรณาการกลาง · เห็นชอบ · ฉบับที่ 2 · ")
    assert letters.index(LETTER["document_number"]) < letters.index("ส่งโดยไม่มีการลงนาม")

    auditor = product.browser(AUDITOR)
    assert OPENED in search(auditor, act="edition_decided")[0]
    assert "นำไฟล์ออก: หลง.pdf" in search(auditor, act="kept_files_changed")[0]
    assert "มีการใช้ใบนี้เมื่อ 2 มี.ค. 69" in search(auditor, "/accounts", act="slip")[0]
    others = html.fromstring(auditor.get(f"/audit?v:person={FIRST}&v:act=edition_sent").text)
    assert f"/audit/accounts?v%3Aperson={FIRST}#lists" in others.xpath("//*[@id='elsewhere']/a/@href")
    auditor.post("/preferences/language", {"language": "en"})
    assert "Central Integration Team Agree" in words_at(auditor.get(f"/audit/plans/{story.key(LAMPANG)}"), LAST)


def test_of_two_administrators_both_are_named_and_after_a_month_nothing_is_marked(story: ReviewStory) -> None:
    product = story.product
    with product.engine.unit_of_work() as uow:
        entered = uow.session.scalars(select(PositionAppointment.recorded_at).filter_by(person_id=GOVERNOR)).first()
        record_import_operator(uow.session, LAMPANG, "somchai", actor=SYSTEM, now=entered)
    to_signature(story)
    product.for_two()
    asked = product.browser(FIRST).post(f"/users/{in_use(product, GOVERNOR)}/link", SLIP).location
    use(product, words_at(product.browser(SECOND).post(f"{asked}/approved"), "//main"))
    used = story.clock.now()
    story.clock.advance(days=31)
    task = story.task("sign_submission", LAMPANG)
    product.engine.complete(
        task.id, LETTER | {"outcome": "sign", "comment": "ครบ"}, Actor(GOVERNOR, f"governor@{LAMPANG}"), outcome="sign"
    )

    told, banner = audit_texts(story, f"{LAST}/*[@data-way-in]", "//*[@id='opened']")
    assert told.startswith("การเข้าถึงบัญชี: มีการใช้ใบแจ้งลิงก์เข้าบัญชี · 2 มี.ค. 69")
    assert told.endswith(f"ผู้ขอ: {name(product, FIRST)} · ผู้อนุมัติ: {name(product, SECOND)}")
    assert banner == ""
    assert "“somchai”" in audit_texts(story, f"{LAST}/*[@data-right]")[0], "as the list of appointments says it"

    newcomer = product.holder(TEAM).actor
    use(
        product,
        words_at(
            product.browser(FIRST).post(f"/users/{account(product, newcomer.id, used=False)}/link", SLIP), "//main"
        ),
    )
    with product.engine.reading() as read:
        assert authority_evidence_of(read.session, newcomer, read.now).account_access_events == (
            AccountAccessEvent("invitation_used", FIRST, "", read.now),
        )
        assert authority_evidence_of(read.session, newcomer, used).account_access_events == ()


def test_the_invitation_of_who_decides_is_redirected_by_two_and_marked_at_the_signature(story: ReviewStory) -> None:
    product, address = story.product, select(Person.email).filter_by(id=GOVERNOR)
    to_signature(story)
    product.for_two()
    number, before = account(product, GOVERNOR, used=False), kept(product, address)
    form = {"act": "correct", "v:name": name(product, GOVERNOR), "v:email": "mine@example.go.th"}

    asked = send_staffing_form(product.browser(FIRST), f"/people/{GOVERNOR}", form).location
    assert kept(product, address) == before
    product.browser(SECOND).post(f"{asked}/approved")
    assert kept(product, address) == ["mine@example.go.th"]
    story.clock.advance(days=31)
    with product.engine.unit_of_work() as uow:
        mailed = new_link(uow.session, account_id=number, purpose=Purpose.INVITATION, now=uow.now)
    use(product, mailed)
    signer, signed = Actor(GOVERNOR, f"governor@{LAMPANG}"), LETTER | {"outcome": "sign", "comment": "ครบ"}
    product.engine.complete(story.task("sign_submission", LAMPANG).id, signed, signer, outcome="sign")

    (told,) = audit_texts(story, f"{LAST}/*[@data-way-in][span[contains(@class, 'chip-due')]]")
    assert "มีการใช้คำเชิญที่ส่งไปยังอีเมลซึ่งถูกเปลี่ยน" in told
    assert told.endswith(f"ผู้เปลี่ยนอีเมล: ผู้ขอ: {name(product, FIRST)} · ผู้อนุมัติ: {name(product, SECOND)}")
