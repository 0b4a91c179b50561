"""The public site: the plan information that it shows, the data that it withholds, and its page sizes."""

from __future__ import annotations

import datetime as dt
import gzip
import io
import struct
from contextlib import closing
from types import SimpleNamespace

import pytest
from lxml import html

from saanphaen.web import create_app
from saanphaen.web.core.config.settings import Settings
from saanphaen.web.core.display.people_directory import OrganizationDirectory
from saanphaen.web.public import posters
from saanphaen.workflows.core.files.store import DirectoryStore
from saanphaen.workflows.install import open_engine
from saanphaen.workflows.participation.opinions import forums
from saanphaen.workflows.plans.access.withheld_files import set_withheld
from saanphaen.workflows.plans.commands import attach_file
from saanphaen.workflows.plans.content.objects.kinds import Activity, Project
from saanphaen.workflows.plans.content.objects.tree import Item
from saanphaen.workflows.plans.content.objects.values import Answer, Money, Place
from saanphaen.workflows.plans.content.storage.working_copy import derive_uid as made_uid
from saanphaen.workflows.plans.documents.printed_files import recognise_file
from saanphaen.workflows.plans.models import Opinion, SkippedPlanStep
from saanphaen.workflows.plans.states import FileRole, OpinionState
from tests.benchmarks.application.public import first_view, publish_sample_plans
from tests.benchmarks.workloads.content_office import ContentOffice
from tests.support.files.pdf_text import bare, bare_text_of
from tests.support.participation.opinions import (
    CHAPTER,
    ISSUE,
    ROAD,
    WEIR,
    enter_opinions,
    open_hearing,
    round_transaction,
    uid_of,
)
from tests.support.plans.drafting import LAMPANG
from tests.support.plans.publication import release_files
from tests.support.plans.writing import WRITERS, add_content_object
from tests.support.security.permissions import PDF

HOME = "/p/TH-52"
YEAR = f"{HOME}/FY2571-NEW"
ROUND = f"{YEAR}/1"
ANNOUNCE = f"/plans/{LAMPANG}/opinions/1/announce"
SITE = "https://plan.example.go.th"


@pytest.fixture
def hearing(sqlite_url, tmp_path):
    with closing(open_hearing(sqlite_url, tmp_path, site_url=SITE)) as product:
        yield product


@pytest.fixture
def unstaffed(sqlite_url, tmp_path):
    with closing(open_engine(sqlite_url)) as engine:
        settings = Settings(database_url=sqlite_url, data_dir=tmp_path, secret_key="k" * 40)
        yield SimpleNamespace(engine=engine, app=create_app(settings, engine=engine, people=OrganizationDirectory()))


def get(product, address, **headers):
    return product.app.test_client().get(address, headers=headers, buffered=True)


def read(product, address, path="//main"):
    answer = get(product, address)
    assert answer.status_code == 200, address
    found = html.fromstring(answer.text).xpath(path)
    return [one if isinstance(one, str) else " ".join(one.text_content().split()) for one in found]


@pytest.mark.both_databases
def test_the_first_page_says_whose_turn_it_is_and_until_when(database_url, tmp_path):
    with closing(open_hearing(database_url, tmp_path)) as product:
        assert read(product, "/p", "//ul[1]/li") == ["จังหวัดลำปาง ถึง 12 มีนาคม 2569"]
        assert len(read(product, "/p", "//ul[contains(@class, 'units')]/li")) == 76 + 18
        assert read(product, "/p/th-52/", "//h1") == ["แสดงความเห็นต่อร่างแผนได้ถึง วันพฤหัสบดีที่ 12 มีนาคม 2569"]
        days = ["2 มี.ค. 69", "2 มี.ค. 69", "ถึง 12 มี.ค. 69", "ราว 11 พ.ค. 69", "ราว 31 ส.ค. 69", "ราว 28 ก.ย. 69"]
        assert read(product, HOME, "//ol/li/small") == days
        assert read(product, "/p/NU1", "//h1") == ["ยังไม่มีแผนให้อ่านในหน้านี้"]
        for odd in ("page=๑๒", f"page={10**30}", "page=-1", "q=%00", "q=%25"):
            for page in ("draft?topic=projects&", "opinions?"):
                assert get(product, f"{ROUND}/{page}{odd}").status_code == 200
        unknown = ("/p/%00", "/p/TH", f"{HOME}/%00/1", f"{YEAR}/{10**30}", f"{YEAR}/2/draft", f"{ROUND}/a/b/c")
        for address in (*unknown, f"{ROUND}/opinions?about=x%00", f"{HOME}/share/poster.pdf?year=x%00"):
            answer = get(product, address)
            assert (answer.status_code, "<h1>ไม่พบหน้านี้" in answer.text) == (404, True), address

        product.clock.advance(days=80)

        assert read(product, HOME, "//li[@aria-current]") == ["ตอบความเห็น แก้แผน และลงมติ กำหนดเดิม 11 พ.ค. 69"]
        assert read(product, f"{ROUND}/draft?topic=projects", "//a[contains(@href, '/say')]") == []


def test_it_is_the_same_thai_page_for_everybody_and_may_be_kept(hearing):
    official = hearing.browser(hearing.holder(WRITERS).actor.id)
    official.post("/preferences/language", {"language": "en"})

    plain, packed = get(hearing, HOME), official.get(HOME, headers={"Accept-Encoding": "gzip", "Accept-Language": "en"})

    assert gzip.decompress(packed.data) == plain.data
    assert (packed.headers["Cache-Control"], packed.headers["Vary"]) == ("public, max-age=60", "Accept-Encoding")
    assert "Set-Cookie" not in [*plain.headers.keys(), *packed.headers.keys()]
    assert "<script" not in plain.text
    assert get(hearing, HOME, **{"If-None-Match": packed.headers["ETag"]}).status_code == 304
    assert 'href="/p/"' in get(hearing, "/sign-in").text


def test_the_sealed_draft_has_a_button_at_each_paragraph_and_nothing_of_the_working_copy(hearing):
    later, chapter = add_content_object(hearing, Project(name="โครงการที่ยังร่างอยู่")), uid_of(hearing, CHAPTER)

    assert read(hearing, f"{ROUND}/draft", "//li//strong") == [f"1. {ISSUE}", "โครงการทั้งหมด", CHAPTER]
    buttons = read(hearing, f"{ROUND}/draft?topic={chapter}", "//div[@class='say']//a/@href")
    assert buttons == [f"{ROUND}/say?about={chapter}{more}" for more in ("", "&passage=1", "&passage=2")]
    assert read(hearing, f"{ROUND}/draft?topic=projects", "//h2") == [f"โครงการ {WEIR}", f"โครงการ {ROAD}"]
    assert read(hearing, f"{ROUND}/draft?q=ฝาย ๑๒", "//*[@class='rich']/p") == ["จังหวัดมีฝาย 12 แห่ง"]
    assert get(hearing, f"{ROUND}/draft?about={later}").status_code == 404
    assert WEIR not in get(hearing, f"{YEAR}/projects").text


def test_only_released_texts_are_shown_and_all_are_counted(hearing):
    weir = uid_of(hearing, WEIR)
    shown, *_unread = enter_opinions(hearing, "ขอฝาย โทร 0812345678", "ลับหนึ่ง", "ลับสอง", about=weir, speaker="ลับสาม")
    others = [enter_opinions(hearing, "ลับสี่", state=one)[0] for one in OpinionState if one is not OpinionState.IN]
    with round_transaction(hearing) as (uow, _round):
        for one in (shown, *others):
            uow.session.get(Opinion, one).public_text = "<b>ขอฝาย</b>" if one == shown else "ลับห้า"

    assert read(hearing, f"{ROUND}/opinions", "//h1 | //td") == ["ได้รับแล้ว 6 ความเห็น", "1", "0", "3", "1", "1"]
    assert "ลับ" not in read(hearing, f"{ROUND}/opinions")[0]
    (link,) = read(hearing, f"{ROUND}/draft?topic=projects", "//a[contains(@href, '/opinions')]/@href")
    assert read(hearing, link, "//blockquote") == ["<b>ขอฝาย</b>"]


def test_a_skip_is_said_openly_and_a_round_that_was_never_opened_shows_nothing_else(hearing):
    with round_transaction(hearing) as (uow, round_):
        people = dict.fromkeys(("task_id", "body", "asked_by", "approved_by", "capacity"), "somebody")
        why = {"reason": "อุทกภัยใหญ่", "legal_basis": "มติ ครม.", "at": uow.now}
        run = {"business_key": LAMPANG, "instance_id": round_.consultation.process_instance_id}
        uow.session.add(SkippedPlanStep(element_id="answer", name="ตอบความเห็น", **run, **why, **people))
    told = [
        "เมื่อวันที่ 2 มีนาคม 2569 แผนนี้ข้ามขั้นตอน “ตอบความเห็น” เป็นกรณีพิเศษ",
        "เหตุผล: อุทกภัยใหญ่",
        "กฎหมายหรือระเบียบที่ใช้: มติ ครม.",
    ]
    assert read(hearing, HOME, "//main/div/p") == read(hearing, ROUND, "//main/div/p") == told

    with round_transaction(hearing) as (_uow, round_):
        round_.consultation.window_opens_at = round_.consultation.window_closes_at = None

    assert read(hearing, HOME, "//main/div/p") == told[::2]
    assert {get(hearing, f"{ROUND}{page}").status_code for page in ("", "/draft", "/forum", "/opinions")} == {404}
    assert not [one for one in (ISSUE, "หอประชุม", ROUND) if one in get(hearing, HOME).text]


def test_of_an_uploaded_plan_only_the_book_is_public_and_nothing_that_is_for_the_invited(product):
    def attach(role, mark):
        stored = DirectoryStore(product.files).put(io.BytesIO(PDF + mark))
        with product.engine.unit_of_work(product.holder(WRITERS).actor) as uow:
            attach_file(uow, LAMPANG, stored, name=f"somchai-{mark.decode()}.pdf", role=role)

    def served():
        answers = (get(product, f"{YEAR}/book/{number}") for number in range(1, 10))
        return [(one.data, "somchai" in str(one.headers)) for one in answers if one.status_code != 404]

    product.open_cycle(["TH-52"])
    assert read(product, HOME, "//p[@class='turn']") == ["ขั้นที่ 1 จาก 6"]
    product.act(LAMPANG, "work_plan", {"note": "แผนงาน", "questions": "ข้อมูล"})
    product.act(LAMPANG, "close_collection", {"comment": "ปิดรับตามกำหนด"})
    product.act(LAMPANG, "analysis", {"summary": "วิเคราะห์"})
    product.act(LAMPANG, "survey", {"respondents": 10, "summary": "สำรวจ"})
    assert read(product, HOME, "//h1") == ["กำลังเขียนร่างแผน"]
    for role in (FileRole.PLAN, FileRole.FORMS, FileRole.ATTENDANCE):
        attach(role, role.encode())
    product.act(LAMPANG, "draft", {"edition": 1})
    invited = product.engine.task(product.task(LAMPANG, "plan_meeting").id).variables["suggested"]
    meeting = {"meeting_date": product.day(10), "meeting_time": "09:30", "channel": "hybrid", "invitations": invited}
    product.act(LAMPANG, "plan_meeting", meeting | {"place": "หอประชุม", "joining": "ห้อง 987", "contact": "สมชาย"})
    release_files(product, LAMPANG)
    assert served() == []
    product.engine.claim(product.task(LAMPANG, "sign_invitation").id, product.holder("governor@TH-52").actor)
    signer = product.browser(product.holder("governor@TH-52").actor.id, "governor@TH-52")
    assert (
        "<strong>somchai-plan.pdf</strong></div></li>"
        in signer.get(f"/tasks/{product.task(LAMPANG, 'sign_invitation').id}").text
    )

    correction = f"/corrections/completed_task/{product.task(LAMPANG, 'sign_invitation').id}"
    product.act(LAMPANG, "sign_invitation", {}, "sign")
    attach(FileRole.PLAN, b"later")
    for note in ("ย้ายไปศาลาประชาคม", "passcode QRSTU"):
        assert signer.post(correction, {"correction": note}).status_code == 303

    for url in (HOME, f"{ROUND}/forum"):
        venue, access = read(product, url, "//*[@data-correction-note]")
        assert ("ศาลาประชาคม" in venue, "QRSTU" in access) == (True, False)
    opinion = next(
        task for task in product.engine.tasks(process_id="consultation") if task.element_id == "give_opinion"
    )
    invitee = product.browser(product.holder(min(opinion.candidate_groups)).actor.id)
    assert "QRSTU" in invitee.get(f"/tasks/{opinion.id}").text

    assert served() == [(PDF + b"plan", False)]
    assert read(product, f"{ROUND}/draft", "//li//strong | //main/p[last()]") == [
        "ดาวน์โหลดแผนทั้งเล่ม",
        "เขียนความเห็น เรื่องใดก็ได้",
    ]
    assert read(product, f"{ROUND}/forum", "//dd") == ["วันพฤหัสบดีที่ 12 มีนาคม 2569 09:30 น.", "หอประชุม · ประชุมทางออนไลน์ได้"]
    with round_transaction(product) as (_uow, round_):
        round_.consultation.place = "หอประชุม และ meet.example.org/987"
    assert read(product, f"{ROUND}/forum", "//dd[2]") == ["ประชุมทางออนไลน์ได้"]
    with round_transaction(product) as (uow, round_):
        set_withheld(uow, round_.document, 1, withholds=True, reason="ผิดไฟล์")
    assert served() == []


def test_drafters_say_who_may_come_and_overwrite_no_colleague(hearing):
    drafter = hearing.browser(hearing.holder(WRITERS).actor.id)
    page = html.fromstring(drafter.get(ANNOUNCE).text)
    (form,) = (dict(one.form_values()) for one in page.forms if one.action == ANNOUNCE)
    here = {"headers": {"Referer": f"http://localhost{ANNOUNCE}"}}

    twice = [drafter.post(ANNOUNCE, form | {"assistance": "มีล่าม <ภาษามือ>"}).status_code for _time in range(2)]
    stale = drafter.post(ANNOUNCE, form | {"assistance": "มีรถเข็นให้ยืม"}, **here)
    long = drafter.post(ANNOUNCE, form | {"revision": "1", "joining": "ก" * 501}, **here)

    assert page.get_element_by_id("link").value == SITE + YEAR
    assert twice == [303, 303]
    assert (stale.status_code, "มีรถเข็นให้ยืม" in stale.text) == (409, True)
    assert (long.status_code, "ก" * 501 in long.text) == (422, True)
    assert read(hearing, f"{ROUND}/forum", "//dd")[2:] == ["มีล่าม <ภาษามือ>"]
    pdf_links = "//main//@href[contains(., '.pdf?')]"
    links_after_change = html.fromstring(drafter.get(ANNOUNCE).text).xpath(pdf_links)
    assert len({*page.xpath(pdf_links), *links_after_change}) == 4, "A cache may hold the PDFs with the older notes."


def test_posters_are_one_page_and_nobody_makes_the_server_set_many(hearing, monkeypatch):
    monkeypatch.setattr(posters, "MAX_RENDERS_PER_MINUTE", 3)
    with round_transaction(hearing) as (uow, round_):
        forums.save_notes(uow, round_, dict.fromkeys(forums.FIELDS, "รถรับส่ง " * 54 + "#panic()"))
    (picture,) = read(hearing, HOME, "//meta[@property='og:image']/@content")

    assert picture == f"{SITE}{HOME}/share/preview.png?year=FY2571-NEW"
    assert struct.unpack(">II", get(hearing, picture.removeprefix(SITE)).data[16:24]) == (1200, 630)
    for sheet, own in (("poster", "หอประชุม"), ("summary", "4 ล้านบาท")):
        made = get(hearing, f"{HOME}/share/{sheet}.pdf").data
        assert b"/Count 1" in made
        with hearing.engine.reading() as reading:
            assert recognise_file(reading, made).kind == "report"
        text = bare_text_of(made)
        assert [one for one in (own, "12 มีนาคม 2569", "#panic()", SITE + HOME) if bare(one) not in text] == []
    assert get(hearing, f"{HOME}/share/poster.pdf?anew=1").status_code == 200
    assert get(hearing, "/p/NU1/share/poster.pdf").status_code == 503
    hearing.clock.advance(minutes=1)
    assert get(hearing, "/p/NU1/share/poster.pdf").status_code == 200


def test_approved_projects_are_summed_by_district(unstaffed):
    def project(at, name, millions, *areas):
        uid, kept = (
            made_uid("test", "project", at),
            (Answer(code="no_place", reason="ถามหัวหน้า", by="x", on=dt.date(2026, 3, 2)),),
        )
        yield Item(uid=uid, body=Project(name=name, places=tuple(Place(area=one) for one in areas), answers=kept))
        money = (Money(year=2028, satang=int(millions * 10**8)),)
        yield Item(uid=made_uid("test", "activity", at), parent=uid, body=Activity(name="สร้าง", money=money))

    office = ContentOffice(unstaffed.engine)
    office.announce(
        office.create_plan(
            [*project(1, WEIR, 10, "520501"), *project(2, ROAD, 2.5, "5205", "5208"), *project(3, "อบรม", 0.5)]
        )
    )
    office.create_plan()

    assert YEAR in read(unstaffed, HOME, "//a/@href")
    assert read(unstaffed, YEAR, "//h1") == ["ประกาศใช้แผนแล้ว"]
    assert read(unstaffed, YEAR, "//ol/li[not(@class)]") == ["รับฟังประชาชน ไม่ได้จัดในรอบนี้"]
    assert read(unstaffed, f"{YEAR}/projects", "//p[@class='turn'] | //th | //td") == [
        "3 โครงการ · 13 ล้านบาท",
        "อ.งาว",
        "12.5 ล้านบาท 2 โครงการ",
        "อ.เถิน",
        "2.5 ล้านบาท 1 โครงการ",
        "ทั้งพื้นที่ หรือไม่ระบุอำเภอ",
        "500,000 บาท 1 โครงการ",
    ]
    assert read(unstaffed, f"{YEAR}/projects?district=5205&q=ถนน", "//h2") == [ROAD]
    assert "ถามหัวหน้า" not in get(unstaffed, f"{YEAR}/projects").text


def test_no_first_view_weighs_more_than_60_kb_and_pages_leave_out_nothing(unstaffed):
    pages = publish_sample_plans(unstaffed.engine, 100, 1)

    sizes = [
        first_view(lambda one: get(unstaffed, one, **{"Accept-Encoding": "gzip"}).data, page).size for page in pages
    ]

    assert 30_000 < min(sizes) <= max(sizes) <= 60_000  # the fonts are among them
    (listed,) = (one for one in pages if one.endswith("topic=projects"))
    buttons = [
        one for at in range(1, 7) for one in read(unstaffed, f"{listed}&page={at}", "//div//a[@class='btn']/@href")
    ]
    assert len(buttons) == len(set(buttons)) == 100 + 10  # with their sets


def test_an_installation_can_do_without_it(sqlite_url, tmp_path):
    with closing(open_hearing(sqlite_url, tmp_path, public_site=False)) as product:
        assert {
            get(product, one).status_code for one in ("/p", HOME, f"{ROUND}/draft", f"{HOME}/share/poster.pdf")
        } == {404}
        assert 'href="/p/"' not in get(product, "/sign-in").text
