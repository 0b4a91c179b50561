"""The audit report states the authority and the files for each decision and signature."""

from __future__ import annotations

import csv
import datetime as dt
import io
import re
import zipfile
from dataclasses import replace

from sqlalchemy import select

from saanphaen.engine import SYSTEM, Actor
from saanphaen.workflows.organization.models import ActingOrder, PositionAppointment
from saanphaen.workflows.organization.positions.acting_orders import ActingKind, issue_acting_order, withdraw_order
from saanphaen.workflows.organization.positions.appointments import appoint
from saanphaen.workflows.organization.positions.term_history import TermChangeKind, logging_term_change
from saanphaen.workflows.organization.roles import ADMIN
from saanphaen.workflows.plans.models import PlanFile
from saanphaen.workflows.plans.signing.authority_evidence import AuthorityEvidence, GrantOrigin, authority_evidence_of
from tests.acceptance.story import LETTER
from tests.support.administration.audit import behind_the_back, exported, search
from tests.support.core.task_forms import date_fields
from tests.support.organization.appointments import kept, name
from tests.support.organization.demo_people import AUDITOR, DEPUTY, GOVERNOR
from tests.support.pages.page_text import words_at
from tests.support.plans.reviewing_bodies import ReviewStory
from tests.support.plans.signing_files import AFTER, LAMPANG, LAST, PLANNER, TEAM, add, audit_texts, story, to_signature
from tests.support.product import Product
from tests.web.organization.approvals.conftest import FIRST, SECOND

__all__ = ["story"]

WAS_ADMINISTRATOR, BY_SELF = "เป็นผู้ดูแลระบบในขณะนั้น", "แต่งตั้งหรือออกคำสั่งให้ตนเองโดยลำพัง"
SIGNED = LETTER | {"outcome": "sign", "comment": "ครบ"}


def test_an_administrator_who_appoints_himself_and_decides_is_marked_in_report_chain_and_export(
    story: ReviewStory,
) -> None:
    product = story.product
    to_signature(story)
    story.do("sign_submission", LETTER, "sign", unit=LAMPANG, comment="ครบ")
    assert audit_texts(story, "//*[@id='marked']") == [""]
    form = {"act": "appoint", "v:person": FIRST, **date_fields("start", product.day())}
    assert product.browser(FIRST).post(f"/positions/{TEAM}", form).status_code == 303
    entered = story.clock.now()
    story.clock.advance(seconds=44)
    values = {"outcome": "return", "comment": "ไม่ครบ"}
    product.engine.complete(story.task("screen").id, values, Actor(FIRST, TEAM), outcome="return")

    right, banner, repairs = audit_texts(
        story, f"{LAST}/*[@data-right]", "//*[@id='marked']", "//*[@id='repairs-title']/.."
    )
    assert right.startswith(f"{WAS_ADMINISTRATOR} {BY_SELF} ")
    assert right.endswith(f"{name(product, FIRST)} · ดำเนินการคนเดียว ไม่มีผู้อนุมัติคนที่สอง")
    assert "ขณะเป็นผู้ดูแลระบบ" in banner
    assert banner in repairs
    assert exported(story, "edition_decided")[-1]["authority"] == {
        "administrator": True,
        "given": "by_self",
        "asked_by": FIRST,
        "approved_by": "",
        "entered": entered.isoformat(),
        "ways_in": [],
    }
    auditor = product.browser(AUDITOR)
    assert [BY_SELF in line for line in search(auditor, act="edition_decided")] == [True, False, False]
    with auditor.post("/audit/export") as answer, zipfile.ZipFile(io.BytesIO(answer.data)) as packed:
        rows = list(csv.DictReader(packed.read("authority.csv").decode("utf-8-sig").splitlines()))
    (row,) = (one for one in rows if (one["capacity"], one["person"]) == (TEAM, FIRST))
    assert (row["asked_by"], row["approved_by"], row["given"]) == (FIRST, "", "by_self")

    behind_the_back(product, f"UPDATE org_holding SET recorded_by = '{SECOND}' WHERE position = '{TEAM}'")
    assert audit_texts(story, f"{LAST}/*[@data-right]") == [right], "it is read from the chain"
    (unproved,) = audit_texts(story, "//*[@id='decisions-title']/../ol/li[1]/*[@data-right]")
    assert unproved.endswith("(ตามทะเบียนปัจจุบัน ไม่มีรหัสตรวจสอบยืนยัน)"), "a decision on no edition has no line"


def test_of_two_administrators_one_who_had_a_hand_in_it_is_told_from_one_who_had_none(drafting: Product) -> None:
    drafting.for_two()
    now = drafting.clock.now

    def warrant(person: str, at: dt.datetime | None = None) -> AuthorityEvidence:
        with drafting.engine.reading() as read:
            return authority_evidence_of(read.session, Actor(person, TEAM), at or now())

    for person, given in (
        (FIRST, GrantOrigin.BY_SELF_AND_ONE),
        (SECOND, GrantOrigin.BY_SELF_AND_ONE),
        (DEPUTY, GrantOrigin.BY_TWO),
    ):
        drafting.clock.advance(minutes=1)
        form = {"act": "appoint", "v:person": person, **date_fields("start", drafting.day())}
        asked = drafting.browser(FIRST).post(f"/positions/{TEAM}", form).location
        assert warrant(person) == AuthorityEvidence(person != DEPUTY, GrantOrigin.UNKNOWN), "one alone appoints nobody"
        drafting.browser(SECOND).post(f"{asked}/approved")
        assert warrant(person) == AuthorityEvidence(person != DEPUTY, given, FIRST, SECOND, now())

    before, by_two = now(), warrant(DEPUTY)
    drafting.clock.advance(minutes=1)
    with drafting.engine.unit_of_work() as uow:
        appoint(uow.session, DEPUTY, ADMIN, start=before - dt.timedelta(days=1), actor=SYSTEM, now=uow.now)
        term = uow.session.scalars(select(PositionAppointment).filter_by(person_id=DEPUTY, position=TEAM)).one()
        term.valid_to = uow.now + dt.timedelta(days=1)
        with logging_term_change(term, TermChangeKind.DAYS, reason="ต่อเวลา", actor=Actor(GOVERNOR), now=uow.now):
            term.valid_to = None
    assert warrant(DEPUTY, before) == by_two, "what is dated back says nothing of an earlier act"
    assert warrant(DEPUTY) == replace(by_two, administrator=True)
    assert warrant(DEPUTY, now() + dt.timedelta(days=2)) == AuthorityEvidence(
        True, GrantOrigin.BY_ONE, GOVERNOR, "", now()
    )


def test_the_report_sums_up_what_was_accepted_and_marks_two_books_and_a_late_namesake(story: ReviewStory) -> None:
    product, position = story.product, f"governor@{LAMPANG}"
    add(story, "เก่า.pdf")
    to_signature(story)
    with product.engine.unit_of_work() as uow:
        for earlier in uow.session.scalars(select(ActingOrder.id).filter_by(position=position)).all():
            withdraw_order(uow.session, earlier, end=uow.now, reason="กลับมาแล้ว", actor=uow.actor)
        order = issue_acting_order(
            uow.session,
            DEPUTY,
            position,
            kind=ActingKind("in_place"),
            number="77/2569",
            dated=None,
            start=uow.now,
            actor=Actor(GOVERNOR, position),
            now=uow.now,
        )
        signer = Actor(DEPUTY, f"{position}#{order.id}")
    product.engine.complete(story.task("sign_submission", LAMPANG).id, SIGNED, signer, outcome="sign")
    add(story, "แผน.pdf", "attachment", keep="plan")
    for file in kept(product, select(PlanFile).filter_by(name="แผน.pdf").order_by(PlanFile.id)):
        product.browser(GOVERNOR).get(f"/plans/{story.key(LAMPANG)}/files/{file.id}").close()
        story.clock.advance(minutes=1)
    story.do("screen", {}, "approve", plan=LAMPANG)

    readers, signature = "//*[@id='readers-title']/..", f"{LAST}/preceding-sibling::li[*[@data-signed]]"
    upshot, fold, late, books, right, caveat, book, namesake = audit_texts(
        story,
        "//*[@id='upshot']",
        f"{LAST}//summary",
        f"{LAST}//*[@data-stood]//li[contains(., '{AFTER}')]",
        f"{signature}/*[@data-rival-books]",
        f"{signature}/*[@data-right]",
        f"{readers}/p",
        f"{readers}//li[1]",
        f"{readers}//li[2]",
    )
    assert "คือฉบับที่ 1 (ทีมบูรณาการกลาง · เห็นชอบ · " in upshot
    assert f"เป็นฉบับเดียวกับที่ลงนามโดย {name(product, DEPUTY)} · ผู้ว่าราชการจังหวัดลำปาง (รักษาราชการแทน" in upshot
    assert (fold.endswith(f"{AFTER} 1 ไฟล์"), late.count("SHA-256"), "เอกสารประกอบอื่น" in late) == (True, 1, True)
    assert "เล่มแผนมากกว่าหนึ่งไฟล์: เก่า.pdf, แผน.pdf" in books
    assert right.endswith(name(product, GOVERNOR)), "no second person was called for"
    assert "อยู่นอกประวัติ" in caveat
    assert ("แผน.pdf · ฉบับที่ 1 · เล่มแผน" in book, AFTER in book) == (True, False)
    assert ("แผน.pdf · เอกสารประกอบอื่น" in namesake, AFTER in namesake) == (True, True)


def test_each_signature_lists_its_own_files_and_a_correction_says_why_no_committee_saw_it(story: ReviewStory) -> None:
    product, address = story.product, f"/plans/{story.key(LAMPANG)}"

    def survey(text: str) -> PlanFile:
        files = select(PlanFile).where(PlanFile.role == "survey").order_by(PlanFile.id.desc())
        last = next((str(one.id) for one in kept(product, files)), "")
        add(story, "สำรวจ.pdf", "survey", text=text, replaces=last)
        return kept(product, files)[0]

    def hashes(text: str) -> list[str]:
        return re.findall(r"[0-9a-f]{64}", text)

    first = survey("1")
    to_signature(story)
    story.do("sign_submission", LETTER, "sign", unit=LAMPANG, comment="ครบ")
    story.do("screen", {"fix_by": product.day(10)}, "return", plan=LAMPANG, comment="ไม่ครบ")
    second = survey("2")
    add(story, "แผน.pdf", text="สอง")
    story.do("correct", {"edition": 2, "substance_changed": False}, unit=LAMPANG)
    told = words_at(story.page(story.task("sign_submission", LAMPANG)), "//*[@data-later-file]")
    assert re.findall(r"“สำรวจ.pdf \(เพิ่มเมื่อ [^”]+ (\w{8})\)”", told) == [first.sha256[:8], second.sha256[:8]]
    story.do("sign_submission", LETTER, "sign", unit=LAMPANG, comment="ครบ")
    third = survey("3")
    books = kept(product, select(PlanFile).where(PlanFile.role == "plan").order_by(PlanFile.id))
    for book in books:
        product.browser(GOVERNOR).get(f"{address}/files/{book.id}").close()

    earlier, signed, gone, later, differences = audit_texts(
        story,
        "(//*[@data-signed])[1]",
        *(f"{LAST}/*[@data-{one}]" for one in ("signed", "superseded", "later")),
        "//*[@id='differences']",
    )
    assert hashes(earlier) == [books[0].sha256, first.sha256]
    assert hashes(signed) == [books[1].sha256, second.sha256]
    assert (hashes(gone), hashes(later), differences) == ([first.sha256], [third.sha256], "")
    assert AFTER in later
    assert [(one["sha256"], one.get("superseded_by")) for one in exported(story, "edition_decided")[-1]["kept"]] == [
        (second.sha256, None),
        (first.sha256, [second.sha256]),
    ]
    late, readers, why = audit_texts(
        story,
        f"//*[@id='files-title']/..//li[contains(., '{AFTER}')]",
        "//*[@id='readers-title']/..",
        "//*[@id='unresolved'][contains(@class, 'notice-due')]",
    )
    assert hashes(late) == [third.sha256]
    for listed in (readers, words_at(story.browser(PLANNER).get(f"{address}/files/readers"), "//main")):
        assert sorted(re.findall(r"แผน.pdf · ฉบับที่ (\d)", listed)) == ["1", "2"]
    assert "ก.บ.จ. เห็นชอบฉบับที่ 1 ไว้แล้ว" in why
    assert re.search(
        rf"ส่งฉบับที่ 2 โดยไม่ได้ระบุว่ามีการแก้ไขสาระสำคัญของแผน: 2 มี.ค. 69 [^·]+· {re.escape(name(product, 'demo-th52-planner'))}",
        why,
    )

    assert audit_texts(story, "//*[@id='upshot']")[0].startswith("ยังไม่มีฉบับที่ผ่านการพิจารณาของส่วนกลาง ลงนามครั้งล่าสุด: ฉบับที่ 2")

    dates, decisions = audit_texts(story, "//*[@id='lateness-title']/..", "//*[@id='decisions-title']/..")
    assert "ไม่มีการปรับกำหนดเวลา" not in dates
    assert "มีวันครบกำหนดต่างจากเดิม: ยกร่าง, ส่งแผน" in dates
    assert "วันครบกำหนดตามผลการพิจารณานี้: 12 มีนาคม 2569" in decisions

    behind_the_back(product, "UPDATE plan_file SET uploaded_at = (SELECT min(uploaded_at) FROM plan_file)")
    assert audit_texts(story, "//*[@id='differences']")[0].count("รายการไฟล์ของการลงนาม") == 2
