"""Project and indicator lists are imported and exported, and sealed projects are searched and mapped."""

from __future__ import annotations

import io
from dataclasses import replace
from pathlib import Path

from lxml import html
from openpyxl import load_workbook
from sqlalchemy import delete, event

from saanphaen.web.core.composition import EXTENSION
from saanphaen.web.core.text.typed_text import with_whole_places
from saanphaen.workflows.organization.models import Person
from saanphaen.workflows.plans.content import commands
from saanphaen.workflows.plans.content.models import SealedProject
from saanphaen.workflows.plans.content.objects.kinds import Activity, Guideline, Indicator, Issue, Programme, Project
from saanphaen.workflows.plans.content.objects.tree import Item
from saanphaen.workflows.plans.content.objects.values import Money, Place
from saanphaen.workflows.plans.content.queries import working_copy
from saanphaen.workflows.plans.content.storage.working_copy import edit_working_copy
from saanphaen.workflows.plans.editions.lifecycle import get_document, last_edition, seal_edition
from saanphaen.workflows.plans.states import EditionState
from tests.support.command import Command
from tests.support.imports.list_files import workbook
from tests.support.imports.project_lists import HEADS, agency, answer_questions, take, upload
from tests.support.organization.demo_people import PLANNER
from tests.support.pages.page_text import texts_at
from tests.support.plans.drafting import LAMPANG as PLAN
from tests.support.plans.plan_pages import LAMPANG, send
from tests.support.product import Product


def test_a_list_is_previewed_by_cell_taken_and_the_rest_comes_back_to_be_sent_again(drafting: Product) -> None:
    planner, office = drafting.browser(PLANNER), agency(drafting)
    weir = ("สร้างฝาย <b>", office, "อ.งาว", "๒,๕๐๐,๐๐๐", "1.5 ล้านบาท", "4,000,000.-")
    road = ("ถนนลาดยาง", "ชมรมชาวนา", "อ.เถิน", "รอประมาณราคา", 300_000, 400_000)
    address = upload(planner, workbook(HEADS, weir, road)).location
    shown = planner.get(address)

    assert texts_at(shown, "//*[@data-line]/h2") == ["สร้างฝาย <b>", "ถนนลาดยาง"]
    assert texts_at(shown, "//*[contains(@class, 'has-doubts')]/dt")[:2] == ["หน่วยงาน", "พ.ศ. 2571"]
    assert texts_at(planner.get(f"{address}?show=odd"), "//*[@data-line]/h2") == ["ถนนลาดยาง"]
    assert "4,300,000" in texts_at(shown, "//*[@data-read]")[0]
    assert texts_at(planner.get(f"{LAMPANG}/projects"), "//*[@data-row-link]") == []
    with drafting.engine.unit_of_work(drafting.holder("province_strategy@TH-52").actor) as uow:
        commands.add(uow, PLAN, Project(name=weir[0]))
    assert "มีผู้แก้ไขแผนในระหว่างนี้" in take(planner, address, shown=shown).text
    shown = planner.get(address)
    for _twice in range(2):
        assert not texts_at(take(planner, address, "sure", shown), "//*[@data-lacking]")
    assert texts_at(planner.get(f"{LAMPANG}/projects"), "//*[@data-holds]") == ["1 โครงการ รวม 4,000,000 บาท"]
    assert with_whole_places("ฝาย<b>ห้วยปูลิง", "ต.ห้วยปูลิง") == "ฝาย&lt;b&gt;<whole-word>ห้วยปูลิง</whole-word>"

    book = load_workbook(io.BytesIO(planner.get(f"{address}/returned").data))
    _heads, row = book.worksheets[0].rows
    assert ("แถวที่ 3" in row[0].value, "รอประมาณราคา" in row[0].value, "ชมรมชาวนา" in row[0].value) == (True,) * 3
    next(cell for cell in row if cell.value == "รอประมาณราคา").value = 100_000
    book.save(fixed := io.BytesIO())
    address = upload(planner, fixed.getvalue()).location
    shown, taken = planner.get(address), take(planner, address)
    for page in (shown, taken):
        assert not texts_at(page, "//*[@data-lacking]"), "the corrected rows are only a part of the list"
    assert texts_at(shown, "//*[@data-total]") == ["เมื่อนำเข้าตามที่แสดงนี้ แผนจะมี 2 โครงการ รวม 4,400,000 บาท"]
    assert texts_at(taken, "//*[@data-total]") == ["ขณะนี้แผนมี 2 โครงการ รวม 4,400,000 บาท"]
    listed = planner.get(f"{LAMPANG}/projects")
    assert texts_at(listed, "//tfoot/tr/td[@data-sum]") == ["2,600,000", "1,800,000", "0", "0", "0", "4,400,000"]

    figures = workbook(("ตัวชี้วัด", "หน่วย", "2568", "2569"), ("พื้นที่ป่า", "ไร่", 12.5, 13))
    address = upload(planner, figures).location
    assert "จ.ลำปาง" in texts_at(planner.get(address), "//*[@data-line]//dd")
    assert not texts_at(take(planner, address), "//*[@data-lacking]"), "it is no list of projects"
    again = planner.get(upload(planner, planner.get(f"{LAMPANG}/export").data).location)
    assert html.fromstring(again.text).xpath("//@data-line") == ["unchanged"] * 3
    assert not texts_at(again, "//*[@data-lacking]")
    assert ("12.5" in again.text, texts_at(again, "//button[@value='all']")) == (True, [])

    address = upload(planner, workbook(HEADS[:4], (weir[0], office, "อ.เถิน", 3_000_000))).location
    asked = take(planner, address)
    same, _another = html.fromstring(asked.text).xpath("//*[@data-pair]//input/@value")
    assert texts_at(asked, "//*[@data-pair]//tr[3]//*[self::del or self::ins]") == ["งาว", "เถิน"]
    assert not texts_at(asked, "//button[@value='all']")
    assert weir[0] not in texts_at(asked, "//*[@data-lacking]//li"), "it may be in the list"
    (seen,) = html.fromstring(asked.text).xpath("//input[@name='seen']/@value")
    shown = planner.get(planner.post(address, {"seen": seen, "act": "answer", "same-0": same}).location)
    assert texts_at(shown, "//*[@class='is-changed']/dd")[-1] == "4,000,000 → 4,500,000"
    take(
        planner,
        address,
        "answer",
        **{html.fromstring(shown.text).xpath("//*[@data-figure-question]//@name")[0]: "keep"},
    )
    take(planner, address)
    assert texts_at(planner.get(f"{LAMPANG}/projects"), "//*[@data-holds]") == ["2 โครงการ รวม 4,900,000 บาท"]
    phased = (f"{weir[0]} (ระยะที่ 1)", office, "อ.เถิน", 3_000_000, 1_500_000)
    asked = planner.get(upload(planner, workbook(HEADS[:5], phased)).location)
    assert texts_at(asked, "//*[@data-pair]//label")[0] == "โครงการเดียวกัน: ปรับข้อมูลตามไฟล์"
    assert texts_at(asked, "//*[@data-pair]//ins") == ["(ระยะที่ 1)"]
    assert not texts_at(asked, "//*[@data-pair]//*[@checked] | //button[@value='all']")
    assert "แผนจะมี 3 โครงการ" in texts_at(take(planner, asked.request.path, "others"), "//*[@data-total]")[0], (
        "it is another"
    )
    rows = (("ขุดสระ", "อ.ห้างฉัตต"), ("ขุดบ่อ", "อ.ห้างฉัตต"), ("ปลูกป่า", "อ.แจ้หม"))
    misspelt = workbook(HEADS[:4], *((name, office, place, 5_000) for name, place in rows))
    address = upload(planner, misspelt).location
    shown = planner.get(address)
    assert texts_at(shown, "//*[@data-guesses]//label")[0].replace(" ", "") == "“อ.ห้างฉัตต”→อ.ห้างฉัตรพื้นที่ดำเนินการ·2รายการ"
    first, _second, every = html.fromstring(shown.text).xpath("//input[@name='confirm'][not(@checked)]/@value")
    for ticks, areas in (([], [None] * 3), ([first], ["5212", "5212", None]), ([every], ["5212", "5212", "5206"])):
        address = upload(planner, misspelt).location
        assert bool(texts_at(take(planner, address, confirm=ticks), "//*[@data-as-typed]")) == (None in areas)
        with drafting.engine.reading() as read:
            assert [one.body.places[0].area for one in working_copy(read, PLAN).every(Project)[2:]] == areas
    assert drafting.browser(drafting.holder("governor@TH-52").actor.id).get(address).status_code == 403
    assert (
        drafting.browser(drafting.holder("province_strategy@TH-51").actor.id)
        .get(address.replace("TH-52", "TH-51"))
        .status_code
        == 404
    )


def test_a_long_list_is_paged_summed_whole_and_not_read_again_while_it_stays(drafting: Product) -> None:
    with drafting.engine.unit_of_work() as uow, edit_working_copy(uow, PLAN) as copy:
        for number in range(120):
            copy.add(Item(uid=f"p{number}", body=Project(name=f"ฝายที่ {number}")))
            copy.add(Item(uid=f"a{number}", parent=f"p{number}", body=Activity(money=(Money(year=2028, satang=100),))))
    planner, statements = drafting.browser(PLANNER), []
    planner.get(f"{LAMPANG}/projects")
    with drafting.engine.reading() as read:
        event.listen(
            read.session.connection().engine, "before_cursor_execute", lambda *said: statements.append(said[2])
        )

    last = planner.get(f"{LAMPANG}/projects?page=99")
    assert (texts_at(last, "//*[@data-holds]"), len(texts_at(last, "//*[@data-row-link]"))) == (
        ["120 โครงการ รวม 120 บาท"],
        20,
    )
    assert ("plan_document" in str(statements), "content_object.body" in str(statements)) == (True, False)
    assert sum("FROM content_finding_rule" in one for one in statements) == 1
    statements.clear()
    assert (planner.get(f"{LAMPANG}/projects/p7").status_code, "content_object.body" in str(statements)) == (200, False)
    with drafting.engine.unit_of_work() as uow, edit_working_copy(uow, PLAN) as copy:
        copy.change("p7", Project(name="ขุดลอกลำห้วย"))
    statements.clear()
    assert texts_at(planner.get(f"{LAMPANG}/similar-projects?name=ขุดลอกลำห้วย"), "//a") == ["ขุดลอกลำห้วย"]
    assert (len(statements) <= 12, sum("plan_document.plan_key IN" in one for one in statements)) == (True, 1)
    assert texts_at(planner.get(f"{LAMPANG}/projects?q=ฝาย ๑๑๙"), "//*[@data-row-link]") == ["ฝายที่ 119"]
    shown = planner.get(
        upload(planner, workbook(HEADS[:4], *((f"ฝายที่ {n}", None, None, 50_000) for n in range(60, 120)))).location
    )
    more, *rest = texts_at(shown, "//*[@data-lacking]//summary | //*[@data-lacking]//details//a")
    assert (more, len(rest), rest[0]) == ("และอีก 55 รายการ", 55, "ฝายที่ 5")
    own = planner.post(f"{LAMPANG}/projects", {"name": "น้ำ", "kind": "project_set"}).location
    uid = own.rpartition("=")[2]
    planner.post(f"{LAMPANG}/projects", {"name": "อ่าง", "kind": "project", "set": uid})
    planner.post(f"{LAMPANG}/project-sets", {"uid": uid, "revision": "1", "name": "น้ำเพื่อเกษตร"})
    page = planner.get(own)
    assert (texts_at(page, "//*[@data-row-link]"), texts_at(page, "//*[@id='set']/*[@selected]")) == (
        ["อ่าง"],
        ["น้ำเพื่อเกษตร"],
    )


def test_projects_are_found_and_mapped_in_the_sealed_editions_that_one_reads(drafting: Product, tmp_path: Path) -> None:
    planner, office = drafting.browser(PLANNER), agency(drafting)
    guest, neighbour, nation = (
        drafting.browser(drafting.holder(one).actor.id)
        for one in ("agency@TH-52-AGRI", "province_strategy@TH-51", "nesdc@TH")
    )
    rows = (
        ("สร้างฝาย", office, "ต.ปงแสนทอง อ.เมือง", 2_500_000, None, None),
        ("ถนน 100%", "แขวง", "อ.งาว", 9_000_000, None, None),
        ("อบรม", "แขวง", None, 50_000, None, None),
    )
    take(planner, upload(planner, workbook(HEADS, *rows)).location)

    def found(browser, query: str = "") -> list[str]:
        return texts_at(browser.get(f"/projects?{query}"), "//*[@data-row-link]")

    assert found(planner) == [], "a working copy is not searched"
    send(planner)
    drafting.act(PLAN, "draft", {"edition": 1})
    meeting = {"meeting_date": drafting.day(10), "place": "ศาลากลาง", "channel": "onsite", "invitations": []}
    drafting.act(PLAN, "plan_meeting", meeting)
    later = planner.post(f"{LAMPANG}/projects", {"name": "ยังไม่เสนอ", "kind": "project"}).location
    assert "ฉบับที่ 2" in texts_at(planner.get(later), "//*[@data-next-edition]")[0]

    assert found(planner) == ["ถนน 100%", "สร้างฝาย", "อบรม"]
    for query, names in (
        ("q=ฝาย", ["สร้างฝาย"]),
        ("q=เมืองลำปาง", ["สร้างฝาย"]),
        ("q=%25", ["ถนน 100%"]),
        ("area=5205", ["ถนน 100%"]),
        ("least=๑ ล้าน&most=2,500,000.-", ["สร้างฝาย"]),
        ("area=51", []),
        ("cycle=none", []),
        ("area=52&least=มาก&most=9999999999999999999999", ["ถนน 100%", "สร้างฝาย", "อบรม"]),
    ):
        assert found(planner, query) == names, query
    assert (found(guest), len(found(guest, "whose=all")), found(neighbour), found(nation)) == (["สร้างฝาย"], 3, [], [])
    address, anchor = html.fromstring(guest.get("/projects").text).xpath("//*[@data-row-link]/@href")[0].split("#")
    assert "สร้างฝาย" in texts_at(guest.get(address), f"//*[@id='{anchor}']")[0]
    mapped = planner.get("/projects/map")
    assert sorted(texts_at(mapped, "//*[@data-areas]/tbody/tr")) == [
        "อ.งาว 1 9,000,000",
        "อ.เมืองลำปาง 1 2,500,000",
        "ไม่ได้ระบุพื้นที่ในระดับนี้ 1 50,000",
    ]
    assert (len(texts_at(mapped, "//figure//circle")), "CC BY 4.0" in mapped.text) == (2, True)

    with drafting.engine.unit_of_work() as uow:
        uow.session.execute(delete(SealedProject))
    assert "content reindex" in texts_at(planner.get("/projects"), "//*[@data-missing]")[0]
    Command(drafting.app.extensions[EXTENSION].settings.database_url, tmp_path)("content", "reindex")
    assert len(found(planner)) == 3

    with drafting.engine.unit_of_work() as uow:
        key = PLAN.replace("TH-52", "NU1")
        commands.add(uow, key, Project(name="ท่องเที่ยว", places=(Place(area="5001"), Place(area="TH-52"))))
        edition = last_edition(uow.session, get_document(uow.session, key))
        seal_edition(uow.session, edition, EditionState.DECIDED, now=uow.now)
    mapped = drafting.browser(drafting.holder("cluster_office@NU1").actor.id).get("/projects/map")
    shades = sorted(html.fromstring(mapped.text).xpath("//figure//path/@class"))
    assert shades == ["shade-0", "shade-0", "shade-1", "shade-4"]
    assert texts_at(mapped, "//*[@data-areas]/tbody/tr") == ["ลำปาง 4 11,550,000", "เชียงใหม่ 1 0"]


def test_names_are_matched_for_all_projects_and_the_same_list_leaves_what_people_did(drafting: Product) -> None:
    planner, colleague = drafting.browser(PLANNER), drafting.holder("province_strategy@TH-52").actor
    heads = (
        *HEADS,
        "ประเด็นการพัฒนา",
        "แผนงาน",
        "แนวทางการพัฒนา",
        "ตัวชี้วัด",
        "หลักการและเหตุผล",
        "วัตถุประสงค์",
        "ผลผลิต (Output)",
        "ผลลัพธ์",
        "กลุ่มเป้าหมาย",
    )
    rows = (
        (
            name,
            "ชมรมชาวนา",
            "บ้านลับแล",
            5_000,
            1_000,
            6_000,
            "จัดการน้ำอย่างยั่งยืน",
            "แผนงานน้ำ",
            "เพิ่มแหล่งน้ำ",
            f"พื้นที่รับประโยชน์ {rai} ไร่",
            "แล้ง \n\nติดต่อ 081-234-5678\nทุกปี",
            "1. เก็บน้ำ\r\n2.  ส่งน้ำ\n",
            "1 แห่ง",
            "มีน้ำใช้",
            "ชาวนา",
        )
        for name, rai in (("ฝาย", 250), ("สระ", 30), ("บ่อ", 5))
    )
    file = workbook(heads, *rows)

    def do(verb, *arguments, **more):
        with drafting.engine.unit_of_work(colleague) as uow:
            return verb(uow, PLAN, *arguments, **more)

    issue = do(commands.add, Issue(name="จัดการน้ำและป่าไม้อย่างยั่งยืน")).item.uid
    address = upload(planner, file).location
    assert "แผนงาน และแนวทางการพัฒนา" in texts_at(planner.get(address), "//*[@data-not-in-plan]")[0]
    assert "ไฟล์ล่าสุด" in texts_at(planner.get(f"{LAMPANG}/import"), "//h2")
    assert "มี 3 รายการที่หน่วยงานไม่อยู่ในทะเบียนหน่วยงาน" in texts_at(planner.get(address), "//*[@data-causes]//strong")
    taken = take(planner, address)
    assert "5 ชื่อ มี 3 โครงการอยู่ในประเด็นการพัฒนาที่แผนนี้ไม่มี" in texts_at(taken, "//*[@data-unmatched]")[0]
    findings = texts_at(planner.get(f"{LAMPANG}/findings?kind=unmatched"), "//*[@data-finding]/p[1]")
    assert (len(findings), "แผนนี้ไม่มีประเด็นการพัฒนาชื่อนี้" in findings[0], "ไร่" in str(findings)) == (15, True, False)
    causes = planner.get(f"{LAMPANG}/findings")
    assert (
        texts_at(causes, "//*[starts-with(@data-cause, 'unmatched.')]//*[@data-count or @data-fix]")
        == ["(3)", "จับคู่ 1 ชื่อ"] * 5
    )
    assert f" {len(texts_at(causes, '//*[@data-cause]'))} เรื่อง" in texts_at(taken, "//*[@data-to-fix]")[0]
    found = html.fromstring(planner.get(f"{LAMPANG}/findings?about={issue}").text).xpath
    (to_targets,) = found("//*[@data-finding='plan_without_target']/p/a")
    assert (to_targets.text, texts_at(planner.get(to_targets.get("href")), "//*[@id='writing-title']/h2")) == (
        "เป้าหมายการพัฒนา",
        ["เป้าหมายการพัฒนา"],
    )
    for kind in ("guideline", "indicator"):
        address, anchor = found(f"//*[@data-finding='issue_without_{kind}']/p/a/@href")[0].split("#")
        assert texts_at(planner.get(address), f"//*[@id='{anchor}']/..//*[@id='name-{kind}']")
    guideline = do(commands.add, Guideline(name="เพิ่มแหล่งน้ำ"), parent=issue).item.uid
    page = planner.get(f"{LAMPANG}/names")
    assert texts_at(page, "//*[@data-names]//label") == [
        "จัดการน้ำอย่างยั่งยืน",
        "แผนงานน้ำ",
        "ชมรมชาวนา",
        "บ้านลับแล",
        "พื้นที่รับประโยชน์",
    ]
    offered = html.fromstring(page.text).xpath
    assert (offered("//*[@data-names]//*[@selected]"), offered("//@data-guess")) == ([], [issue]), "it is only alike"
    keys = html.fromstring(page.text).xpath("//*[@data-names]//select/@name")
    for choices in (["none"] * 5, *[(issue, "new:", "TH-52-AGRI", "5205", f"new:{issue}")] * 2):
        planner.post(f"{LAMPANG}/names", dict(zip(keys, choices, strict=True)))
    assert texts_at(planner.get(f"{LAMPANG}/names"), "//*[@data-names]") == []
    plan = do(working_copy)
    (programme,), (indicator,), (weir, pond, well) = (plan.every(one) for one in (Programme, Indicator, Project))
    body = weir.body
    assert {one.uid or one.typed for one in body.links} == {
        issue,
        guideline,
        programme.uid,
        indicator.uid,
        "พื้นที่รับประโยชน์ 250 ไร่",
    }
    assert (body.parties[0].unit, body.places[0].area) == ("TH-52-AGRI", "5205")
    assert (body.reason, body.objectives, body.output, body.outcome, body.target_group) == (
        "แล้ง\n\nติดต่อ\nทุกปี",
        "1. เก็บน้ำ\n2. ส่งน้ำ",
        "1 แห่ง",
        "มีน้ำใช้",
        "ชาวนา",
    )

    (activity,) = plan.parts(weir.uid, Activity)
    money = (Money(year=2028, satang=700_000), activity.body.money[1])
    do(commands.change, activity.uid, replace(activity.body, money=money), revision=1)
    do(commands.change, pond.uid, replace(pond.body, name="สระใหญ่"), revision=pond.revision)
    do(commands.remove, well.uid, revision=well.revision, with_parts=True)
    edited = do(working_copy).items
    for again in (file, workbook(HEADS[:1] + HEADS[3:] + ("แผนงาน",), ("ฝาย", 5_000, 1_000, 6_000, "แผนงานน้ำ")), file):
        address = upload(planner, again).location
        shown = planner.get(address)
        take(planner, address)
        assert do(working_copy).items == edited
        assert not texts_at(planner.get(address), "//*[@id='back']"), "there is nothing to mend"
    assert "7,000" in texts_at(shown, "//dd")
    assert not texts_at(shown, "//a[contains(@href, 'show=left')]")
    with drafting.engine.reading() as read:
        name = read.session.get_one(Person, colleague.id).name
    doubts = " ".join(texts_at(shown, "//*[@class='doubt']"))
    assert all(f"{name} {words}" in doubts for words in ("แก้ไขในแผนเป็น “7,000”", "แก้ไขในแผนเป็น “สระใหญ่”", "ลบ “บ่อ”"))
    for ticks, satang in (({"override": "0", "skip": "0"}, 700_000), ({"override": "0"}, 500_000)):
        address = upload(planner, file).location
        planner.post(address, {"seen": html.fromstring(shown.text).xpath("//input[@name='seen']/@value")[0], **ticks})
        plan = do(working_copy)
        assert (plan.money(weir.uid)[2028], [one.body.name for one in plan.every(Project)]) == (
            satang,
            ["ฝาย", "สระใหญ่"],
        )
    assert plan.items[weir.uid].body.links == body.links

    slip = workbook(HEADS[:1] + HEADS[3:], ("คลอง", "4,O81,2OO", None, 4_081_200))
    take(planner, upload(planner, slip).location)
    canal = do(working_copy).every(Project)[-1]
    do(commands.change, canal.uid, replace(canal.body, typed=()), revision=canal.revision)
    do(commands.add, Activity(money=(Money(year=2028, satang=408_120_000),)), parent=canal.uid)
    fixed = do(working_copy).items
    shown = planner.get(address := upload(planner, slip).location)
    take(planner, address)
    assert (texts_at(shown, "//*[@data-line='changed']"), do(working_copy).items) == ([], fixed)
    assert fixed[canal.uid].body.stated_total == 408_120_000
    more = workbook(HEADS[:1] + HEADS[3:], ("ฝาย", 5_000, 2_000, 7_000))
    (activity,) = do(working_copy).parts(weir.uid, Activity)
    do(commands.change, activity.uid, replace(activity.body, money=money), revision=activity.revision)
    pointless = workbook((HEADS[0], "พิกัด", HEADS[3]), ("ประปา", "ริมน้ำ", 5_000))
    assert "1 รายการ" in texts_at(take(planner, upload(planner, pointless).location), "//*[@data-in-part]")[0]
    assert "8,000 → 9,000" in texts_at(planner.get(upload(planner, more).location), "//dd"), "her 7,000 and its 2,000"

    old = workbook(HEADS[:1] + HEADS[3:], ("ทาง", 3_000, 2_000, 5_500), ("อบรม", 0.8, None, 0.8))
    address = upload(planner, old).location
    wrong, tiny = sorted(texts_at(planner.get(address), "//*[@data-doubts]/li"))
    assert ("อบรม: 0.8" in tiny, "5,500" in wrong) == (True, True)
    answer_questions(planner, address, "accept", "accept")
    assert "“0.80” ต่ำกว่า 1,000 บาท" in texts_at(planner.get(f"{address}?show=odd"), "//*[@class='doubt']")[-1]
    (small,) = texts_at(planner.get(address), "//*[@data-on-total]//li[not(@data-may-double)]")
    assert ("ล้านบาท (1)" in small, small[-1]) == (True, "3")
    unitless = upload(planner, workbook(HEADS[:1] + HEADS[3:], ("อ่าง", 4.528, None, 4.528))).location
    millions = answer_questions(planner, unitless, "baht")
    assert "4.528" in " ".join(texts_at(millions, "//*[@class='doubt']"))
    assert texts_at(millions, "//*[@data-read]//*[@data-amounts-left-out]")
    assert "อ่านเป็นตัวเลขไม่ได้" not in millions.text
    strange = planner.get(upload(planner, workbook(HEADS, ("ฝายใหม่", None, "อ.เสลภูมิ", 5_000, None, 6_000))).location)
    assert "อยู่ใน จ.ร้อยเอ็ด" in texts_at(strange, "//*[@data-read]//*[@role='note']")[0]
    take(planner, address)
    book = load_workbook(io.BytesIO(planner.get(f"{LAMPANG}/export").data))
    plan = do(working_copy)
    (road,) = (one for one in plan.every(Project) if one.body.name == "ทาง")
    (activity,) = plan.parts(road.uid, Activity)
    money = (activity.body.money[0], replace(activity.body.money[1], satang=250_000))
    do(commands.change, activity.uid, replace(activity.body, money=money), revision=activity.revision)
    do(commands.change, road.uid, replace(road.body, stated_total=None), revision=road.revision)
    year, total = texts_at(planner.get(upload(planner, old).location), "//*[@class='doubt']")
    assert ("“2,500”" in year, total.startswith("ตามตัวเลขในบัญชี")) == (True, True)

    next(cell for row in book.worksheets[0] for cell in row if cell.value == 2_000).value = 2_200
    book.save(changed := io.BytesIO())
    shown = planner.get(upload(planner, changed.getvalue()).location)
    assert texts_at(shown, "//*[@data-line='conflict']//*[contains(@class, 'has-doubts')]/dd")[0].startswith("2,500")
    assert len(texts_at(shown, "//*[@data-waits]")) == 1


def test_a_preview_that_adds_projects_is_shown_again_once_the_plan_has_others(drafting: Product) -> None:
    planner = drafting.browser(PLANNER)
    old, other = (upload(planner, workbook(HEADS, (name, "", "", 5000))).location for name in ("ฝาย", "ตลาด"))
    shown = planner.get(old)
    take(planner, other)

    again = take(planner, old, shown=shown)

    assert (texts_at(again, "//*[@data-done]"), "2 โครงการ รวม 10,000" in texts_at(again, "//*[@data-total]")[0]) == (
        [],
        True,
    )
    assert texts_at(take(planner, old), "//*[@data-done]") == ["เพิ่มใหม่ 1"]
