"""An office can edit or import only its own projects, and its column mappings are remembered."""

from __future__ import annotations

import io
import json
from decimal import Decimal

import pytest
from lxml import html
from openpyxl import load_workbook
from sqlalchemy import select

from saanphaen.engine import TaskFilter
from saanphaen.workflows.imports.models import StoredImport
from saanphaen.workflows.plans.content.assignments.assign_parts import assignable_offices
from saanphaen.workflows.plans.content.models import ContentAssignment
from saanphaen.workflows.plans.content.objects.kinds import Guideline, Indicator, Issue, Project, ProjectSet
from saanphaen.workflows.plans.content.objects.tree import Item
from saanphaen.workflows.plans.content.objects.values import Kind, Link, Party, YearValue
from tests.support.imports.list_files import workbook
from tests.support.imports.project_lists import HEADS, agency, choose_columns, take, upload
from tests.support.organization.demo_people import PLANNER
from tests.support.pages.edit_forms import OpenForm, send_edit_form
from tests.support.pages.page_text import texts_at
from tests.support.plans.drafting import LAMPANG as PLAN
from tests.support.plans.plan_pages import LAMPANG
from tests.support.plans.writing import form_in
from tests.support.plans.writing_pages import AGRI, DUE, PROJECTS, Window, plan
from tests.support.product import Product


def test_an_office_adds_and_changes_its_own_projects_and_nothing_else(drafting: Product) -> None:
    name, serves = agency(drafting), (Link(kind=Kind.GUIDELINE, uid="g"),)
    aim = (YearValue(year=2032, target=Decimal(5600)),)
    plan(
        drafting,
        Item(uid="i", body=Issue(name="น้ำ")),
        Item(uid="g", parent="i", body=Guideline(name="เก็บน้ำ")),
        Item(uid="k", parent="i", body=Indicator(name="แหล่งน้ำ")),
        Item(uid="f", body=Indicator(name="รายได้", unit="บาท", values=aim)),
        Item(uid="s", body=ProjectSet(name="ชุดเกษตร")),
        Item(uid="t", body=ProjectSet(name="ชุดลับ")),
        Item(uid="in", parent="s", body=Project(name="ลำไย")),
        Item(uid="for", body=Project(name="อ่าง", links=serves)),
        Item(uid="p", body=Project(name="ฝาย", links=serves, parties=(Party(name=name, unit="TH-52-AGRI"),))),
        Item(uid="x", parent="t", body=Project(name="ถนนลับ", links=serves, parties=(Party(unit="TH-52-ROAD"),))),
    )
    planner, office = drafting.browser(PLANNER), drafting.browser(drafting.holder(AGRI).actor.id)
    assert office.get(PROJECTS).status_code == 403
    given = [send_edit_form(planner, f"{LAMPANG}/projects?set=s", DUE | more) for more in ({"v:due:day": "0"}, {})]
    assert [one.status_code for one in given] == [422, 303]
    assert name in texts_at(planner.get(given[1].location), "//*[@data-given]")[0]
    OpenForm(planner, f"{LAMPANG}/content/i", containing="/assign").send(DUE)
    with drafting.engine.reading() as read:
        tasks = read.tasks.find(TaskFilter(process_id="plan-part"))
    assert html.fromstring(office.get("/tasks").text).xpath("//*[@data-own-projects]/a/@href") == [PROJECTS]
    assert f'"{PROJECTS}"' in office.get(f"/tasks/{tasks[0].id}").text
    assert html.fromstring(office.get("/projects").text).xpath("//*[@data-own-projects]/a/@href") == [PROJECTS]
    tab = office.get(PROJECTS.replace("/projects", "?tab=projects"))
    assert html.fromstring(tab.text).xpath("//*[@class='empty']//a/@href") == [PROJECTS]
    told, all_told = (
        set(html.fromstring(one.get(f"{LAMPANG}/content/i").text).xpath("//@data-finding")) for one in (office, planner)
    )
    assert all_told - told == {"plan_without_target", "issue_without_need", "issue_not_aligned"}
    assert sorted(texts_at(office.get(PROJECTS), "//*[@data-row-link]")) == ["ฝาย", "ลำไย", "อ่าง"]
    assert ["ลับ" in texts_at(office.get(one), "//main")[0] for one in (PROJECTS, f"{PROJECTS}/p")] == [False, False]
    assert texts_at(office.get(f"{PROJECTS}/p"), "//select[@name='indicator/0']/option")[1:] == [
        "รายได้: → 5,600 บาท",
        "แหล่งน้ำ (1. น้ำ)",
    ]

    window = Window(office)
    window.save({"guideline/0": "g", "indicator/0": "f", "unit/0": "", f"{window.activities[0]}:money.2028/0": "1 ล้าน"})
    new = office.post(PROJECTS, {"name": "บ่อ", "kind": "project"}).location.rpartition("/")[2]
    content = plan(drafting)
    assert ([one.uid for one in content.items["p"].body.links], content.money("p")) == (["g", "f"], {2028: 10**8})
    assert [one.unit for one in content.items[new].body.parties] == ["TH-52-AGRI"]
    assert [one.uid for one in content.items[new].body.links] == ["i"]
    activity = window.activities[0]
    assert (content.items[activity].body.name, window.values[f"{activity}:name"]) == ("ฝาย", "ฝาย")
    for address, form in (
        (f"{PROJECTS}/x", {"base": json.dumps({"name": "ถนนลับ"}), "name": "ของเรา"}),
        (f"{PROJECTS}/p", {"base": json.dumps({"set": ""}), "set": "t"}),
        (f"{PROJECTS}/x/remove", {"revision": "1"}),
        (PROJECTS, {"name": "ชุดใหม่", "kind": "project_set"}),
        (f"{LAMPANG}/project-sets", {"uid": "t", "revision": "1", "name": "ของเรา"}),
        (f"{LAMPANG}/project-sets/assign?set=t", DUE),
    ):
        assert office.post(address, form).status_code in (403, 404), address
    assert (office.get(f"{PROJECTS}/x").status_code, plan(drafting).items) == (404, content.items)
    asked = form_in(office.get(f"{PROJECTS}/{new}/remove"), "/remove")
    assert office.post(f"{PROJECTS}/{new}/remove", asked).location == PROJECTS

    assert texts_at(office.get(f"{PROJECTS}/p"), "//label[@for='name']") == ["ชื่อโครงการ"]
    own = office.get(f"{LAMPANG}/export").data
    assert [sheet.max_row - 1 for sheet in load_workbook(io.BytesIO(own))][:2] == [3, 1]
    assert html.fromstring(office.get(upload(office, own).location).text).xpath("//@data-line") == ["unchanged"] * 4
    page = office.get(upload(office, workbook(HEADS[::3], ("ฝาย", 50_000), ("ลำไย", 50_000))).location)
    assert texts_at(page, "//*[@data-lacking]//li") == ["อ่าง"]
    assert "และส่วนที่ได้รับมอบหมายมี 1 โครงการ" in texts_at(page, "//*[@data-lacking]/p")[0]
    rows = (("ชุดเกษตร", "ข้าว", None, None, 500_000), ("ชุดลับ", "ถนนลับ", None, None, 700_000, "แหล่งน้ำ"))
    address = upload(office, workbook(("ชุดโครงการ", *HEADS[:4], "ตัวชี้วัด"), *rows)).location
    for page in (office.get(address), take(office, address)):
        assert not texts_at(page, "//*[@data-lacking]")
        assert "1 โครงการ" in texts_at(page, "//*[@data-without-set]")[0]
        assert not texts_at(page, "//*[not(self::option)][contains(text(), 'ไม่นำเข้า')]")
    assert (texts_at(page, "//*[@data-done]/*"), texts_at(page, "//*[@id='back']")) == (["เพิ่มใหม่ 2"], [])
    assert texts_at(page, "//*[@data-total]") == ["ขณะนี้หน่วยงานของท่านและส่วนที่ได้รับมอบหมายมี 5 โครงการ รวม 2,200,000 บาท"]
    figures = workbook(("ตัวชี้วัด", "2568", "2569"), ("แหล่งน้ำ", 3, 4), ("รายได้", 5, 6), ("ใหม่", 7, 8))
    address = upload(office, figures).location
    assert html.fromstring(office.get(address).text).xpath("//@data-line") == ["changed", "left", "new"]
    take(office, address)
    after = plan(drafting)
    added = {one.body.name: one.parent for one in after.every(Project) if one.uid not in content.items}
    assert (added, len(after.items["k"].body.values)) == ({"ข้าว": "s", "ถนนลับ": None}, 2)
    assert [after.items[uid] == content.items[uid] for uid in "xft"] == [True] * 3
    assert office.get(upload(planner, figures).location).status_code == 404
    assert [one.body.name for one in after.parts("i", Indicator)] == ["แหล่งน้ำ", "ใหม่"]
    (road,) = (one for one in after.parts(None, Project) if one.body.name == "ถนนลับ")
    assert [one.uid for one in road.body.links] == ["k", "i"]

    plan(drafting, Item(uid="y", body=Project(name="ฝาย", parties=(Party(name="อบจ.", unit="TH-52-PAO"),))))
    assert texts_at(office.get(f"{PROJECTS}/p"), "//*[@data-alike]") == ["ในแผนมีโครงการที่คล้ายกัน: “ฝาย” (อบจ.)"]
    window.save({f"{activity}:money.2029/0": "2.5"})
    assert "“2.50”" in texts_at(office.get(f"{PROJECTS}/p"), "//*[@id='wrong-money']")[0]
    assert texts_at(office.get(PROJECTS), "//tr[.//*[@data-blocks]]//*[@data-row-link]") == ["ฝาย"]
    office.post(f"/tasks/{tasks[1].id}/claim")
    assert "“2.50”" in texts_at(office.get(f"/tasks/{tasks[1].id}"), "//*[@data-blocking]")[0]
    assert texts_at(office.post(f"/tasks/{tasks[1].id}/complete", {}), "//*[@data-blocking]")
    links = html.fromstring(office.get(f"/tasks/{tasks[1].id}").text).xpath("//*[@data-other-findings]//a/@href")
    assert {office.get(one).status_code for one in {link.partition("#")[0] for link in links}} == {200}
    draft = drafting.task(PLAN, "draft").id
    planner.post(f"/tasks/{draft}/claim")
    assert "ในส่วนที่ได้รับมอบหมาย: " in texts_at(office.get(f"/tasks/{tasks[1].id}"), "//*[@data-part-holds]")[0].replace(
        " :", ":"
    )
    assert name in texts_at(planner.get(f"/tasks/{draft}"), "//*[@data-concerns]//*[@data-open-parts]")[0]
    window.save({f"{activity}:money.2029/0": "2.5 ล้าน"})
    first, third = (f"{activity}:money.{year}/0" for year in (2028, 2030))
    Window(planner).save({first: "5 แสน", third: "2 แสน", "outcome": "มีน้ำ"})
    Window(office).save({first: "1 ล้าน", "outcome": ""})
    assert texts_at(office.get(PROJECTS), "//*[@data-done]//strong") == [
        "ปรับเพิ่มงบประมาณ 200,000 บาท · พ.ศ. 2573: 0 → 200,000"
    ]
    Window(office).save({third: ""})
    assert not texts_at(office.get(PROJECTS), "//*[@data-done]"), "the office has written over all of it"
    with drafting.engine.unit_of_work(drafting.holder(AGRI).actor) as uow:
        for task in tasks:
            uow.tasks.complete(task.id, {"comment": "ครบแล้ว"})
    assert [window.send({"name": "สาย"}).status_code, upload(office, figures).status_code] == [403, 403]
    assert html.fromstring(office.get(f"{PROJECTS}/p").text).xpath("//form/fieldset[@disabled]")
    assert not texts_at(office.get(f"{PROJECTS}/p"), "//*[@data-blank] | //*[@class='hint']")
    assert texts_at(office.get(f"{PROJECTS}/p"), "//*[@id='brief-standing']") == ["ยังไม่กรอก 4 ข้อ"]
    assert "มอบหมายอีกครั้ง" in texts_at(office.get(f"{LAMPANG}/import"), "//dd")[1]
    assert "ข้อความจากหน่วยงาน: ครบแล้ว" in texts_at(planner.get("/notifications"), "//main")[0]
    assert "มอบหมายอีกครั้ง" in texts_at(office.get(f"{PROJECTS}/p"), "//*[@data-given]")[0]
    assert f"{name} ส่ง “ชุดเกษตร” แล้ว" in texts_at(planner.get("/notifications"), "//main")[0]

    Window(planner).save({f"{activity}:money.2029/0": "2 ล้าน", "output": "ฝาย 1 แห่ง"})
    for uid in (road.uid, "x"):
        planner.post(f"{PROJECTS}/{uid}/remove", form_in(planner.get(f"{PROJECTS}/{uid}/remove"), "/remove"))
    gone, cut = texts_at(office.get(f"{PROJECTS}/{road.uid}", follow_redirects=True), "//*[@data-done]//strong")
    assert (gone.endswith("700,000 บาท"), cut.startswith("ปรับลดงบประมาณ 500,000 บาท · พ.ศ. 2572")) == (True, True)
    whose = [
        one.partition(" · ")[0] for one in texts_at(office.get(PROJECTS), "//*[@data-done]//*[@class='small muted']")
    ]
    assert whose == [drafting.holder("province_strategy@TH-52").name] * 2
    cuts = html.fromstring(office.get("/notifications").text).xpath("//a[contains(., 'ปรับลดงบประมาณของ')]")
    assert [one.text_content().split("“")[1].split("”")[0] for one in cuts] == ["ถนนลับ", "ฝาย"], (
        "once a day, of its own"
    )
    assert office.get(cuts[0].get("href")).location == PROJECTS
    Window(planner).save({f"{activity}:money.2028/0": "1.5 ล้าน", "name": "ฝายใหญ่"})
    take(planner, upload(planner, workbook(("ตัวชี้วัด", "2568", "2569"), ("ใหม่", 7, 6))).location)
    figure, moved, _gone = texts_at(office.get(PROJECTS), "//*[@data-done]//strong")
    assert figure == "พ.ศ. 2569: 8 → 6 · แก้ไข: รายละเอียดตัวชี้วัด", "its baseline has followed"
    assert moved.startswith("พ.ศ. 2571: 1,000,000 → 1,500,000 · พ.ศ. 2572: 2,500,000 → 2,000,000 · ชื่อเดิม “ฝาย” · แก้ไข")
    book = load_workbook(io.BytesIO(planner.get(f"{LAMPANG}/export").data))
    rice = next(row for row in book.worksheets[0].rows if row[1].value == "ข้าว")
    rice[-3].value = "ลบ"
    book.save(removing := io.BytesIO())
    shown = planner.get(address := upload(planner, removing.getvalue()).location)
    for words in texts_at(shown, "//*[@data-read] | //*[@data-total]") + texts_at(
        take(planner, address), "//*[@data-total]"
    ):
        assert "รวม 3,500,000 บาท" in words
    again = planner.get(upload(planner, removing.getvalue()).location)
    assert (
        set(html.fromstring(again.text).xpath("//@data-line")),
        "3,500,000" in texts_at(again, "//*[@data-read]")[0],
    ) == ({"unchanged"}, True)
    removed = [one for one in texts_at(office.get(PROJECTS), "//*[@data-done]//li") if "ข้าว" in one]
    assert [gone.replace("700,000", "500,000") in one for one in removed] == [True], "a workbook has removed it"

    with drafting.engine.reading() as read:
        other = next(one for one in assignable_offices(read.session, "TH-52", read.now) if one != AGRI)
    passed = DUE | {"v:position": other}
    asked = OpenForm(planner, f"{LAMPANG}/content/i", containing="/assign").send(passed)
    assert (asked.status_code, name in texts_at(asked, "//*[@for='instead-of']")[0]) == (422, True)
    assert (
        OpenForm(planner, f"{LAMPANG}/content/i", containing="/assign").send(passed | {"instead_of": AGRI}).status_code
        == 303
    )
    assert "ไม่ต้องเขียน “น้ำ” แล้ว" in texts_at(office.get("/notifications"), "//main")[0]


def test_columns_are_said_once_and_remembered_for_the_office(drafting: Product) -> None:
    planner = drafting.browser(PLANNER)
    heads = ("งานที่จะทำ", "เจ้าเรื่อง", "ก้อนแรก (ล้านบาท)", "ก้อนสอง", "ติดต่อ", "สี")
    file = workbook(("บัญชีของเรา",), heads, ("สร้างฝาย", "ชมรม", 2.5, "300,000 บาท", "081-234-5678", "แดง"))
    address = upload(planner, file).location
    asked = planner.get(address, follow_redirects=True)
    assert texts_at(asked, "//*[@data-unrecognised]")
    assert len(texts_at(asked, "//select[starts-with(@name, 'choice:column:')]")) == len(heads)
    with drafting.engine.reading() as read:
        assert "5678" not in read.session.get_one(StoredImport, int(address.rpartition("/")[2])).source

    staff = workbook(("ชื่อ - สกุล", "ตำแหน่ง", "หน่วยงาน"), ("นายก้อง สมมติ", "นักวิชาการเกษตร", "สำนักงานเกษตรจังหวัด"))
    other = planner.get(upload(planner, staff).location, follow_redirects=True)
    assert "ไม่น่าจะเป็นบัญชีโครงการ แต่น่าจะเป็นบัญชีรายชื่อบุคลากร" in texts_at(other, "//*[@data-other-kind]")[0]
    assert not texts_at(other, "//*[@id='take']")

    shown = planner.get(choose_columns(planner, address, A="name", B="unit", C="year:2028", D="year:2029").location)
    assert (texts_at(shown, "//*[@data-line]/h2"), "2,800,000" in texts_at(shown, "//*[@data-read]")[0]) == (
        ["สร้างฝาย"],
        True,
    )
    assert "(สี)" in texts_at(shown, "//*[@data-notices]")[0]
    take(planner, address)
    variant = upload(planner, workbook(heads[3::-1], (100_000, 1, "แขวง", "ถนน"))).location
    again = planner.get(planner.post(f"/imports/{variant.rpartition('/')[2]}/choices", {"act": "reuse"}).location)
    assert (texts_at(again, "//*[@data-line]/h2"), bool(texts_at(again, "//*[@data-remembered]"))) == (["ถนน"], True)
    other = drafting.browser(drafting.holder("province_strategy@TH-51").actor.id)
    sent = other.post(
        f"{LAMPANG.replace('52', '51')}/import",
        {"file": (io.BytesIO(file), "a.xlsx")},
        content_type="multipart/form-data",
    )
    assert texts_at(other.get(sent.location), "//*[@data-unrecognised]")

    nameless = workbook(("ชุดโครงการ", "เรื่อง", "ตัวชี้วัด", "ปี 2571", "ปี 2572"), ("น้ำ", "ฝาย", "พื้นที่รับน้ำ", 9000, 9000))
    assert "data-unrecognised" in planner.get(upload(planner, nameless).location).text, "its money is no indicator"
    misread = upload(planner, workbook(("โครงการ", "ชื่อเต็ม", "ปี 2571"), ("ก.1", "ขุดสระ", 90_000))).location
    choose_columns(planner, misread, A="ignore", B="name")
    assert texts_at(planner.get(misread), "//*[@data-line]/h2") == ["ขุดสระ"]
    figures = upload(planner, workbook(("สิ่งที่วัด", "ก่อน", "หลัง"), ("พื้นที่ป่า", 12.5, 13))).location
    choose_columns(planner, figures, kind="indicators", A="measure", B="year:2024", C="year:2025")
    take(planner, figures)
    (forest,) = plan(drafting).every(Indicator)
    assert (forest.body.name, {one.year: one.actual for one in forest.body.values}) == ("พื้นที่ป่า", {2024: 12.5, 2025: 13})


def _recall_form(planner, page: str) -> OpenForm:
    (link,) = html.fromstring(planner.get(page).text).xpath("//@href[contains(., '/withdraw/part_assignment/')]")
    return OpenForm(planner, link, "reason")


@pytest.mark.parametrize(
    ("page", "uid"), [(f"{PROJECTS}?set=s", "s"), (f"{LAMPANG}/content/i", "i")], ids=["set", "part"]
)
def test_an_older_form_does_not_replace_a_colleagues_assignment(drafting: Product, page: str, uid: str) -> None:
    agency(drafting)
    plan(drafting, Item(uid="i", body=Issue(name="น้ำ")), Item(uid="s", body=ProjectSet(name="ชุดเกษตร")))
    planner = drafting.browser(PLANNER)
    older = OpenForm(planner, page, "v:position")
    assert [older.send(DUE | {"v:note": "ขอสองหน้า"}).status_code for _twice in range(2)] == [303, 303]
    recall = _recall_form(planner, page)

    refused = older.send(DUE | {"v:note": "ขอห้าหน้า"})

    assert (refused.status_code, "“ขอสองหน้า”" in refused.text) == (409, True)
    assert OpenForm(planner, refused, "v:position").send().status_code == 303
    with drafting.engine.reading() as read:
        other = next(position for position in assignable_offices(read.session, "TH-52", read.now) if position != AGRI)
    assert (
        OpenForm(planner, page, "v:position").send(DUE | {"v:position": other, "instead_of": AGRI}).status_code == 303
    )
    assert recall.send({"reason": "มอบหมายผิด"}).status_code == 404
    assert _recall_form(planner, page).action != recall.action
    with drafting.engine.reading() as read:
        assert read.session.scalars(select(ContentAssignment.position)).all() == [other]


def test_an_older_form_does_not_rename_a_set_again(drafting: Product) -> None:
    plan(drafting, Item(uid="s", body=ProjectSet(name="ชุดเกษตร")))
    planner = drafting.browser(PLANNER)
    older = OpenForm(planner, f"{PROJECTS}?set=s", "revision", containing="project-sets")
    assert older.send({"name": "ชุดน้ำ"}).status_code == 303

    assert older.send({"name": "ชุดป่า"}).status_code == 409
    assert plan(drafting).items["s"].body.name == "ชุดน้ำ"
