"""The project grid: filters, edited cells and bulk changes."""

from __future__ import annotations

import io

import pytest
from lxml import html
from openpyxl import load_workbook

from saanphaen.workflows.plans.content.editing.name_resolution import CREATE_PREFIX, resolve_names
from saanphaen.workflows.plans.content.objects.kinds import Activity, Issue, Project, ProjectSet
from saanphaen.workflows.plans.content.objects.tree import Item
from saanphaen.workflows.plans.content.objects.unmatched_names import typed_names_in_plan_order
from saanphaen.workflows.plans.content.objects.values import Kind, Link, Money, Party, Typed
from tests.support.imports.project_lists import agency, take, upload
from tests.support.organization.demo_people import PLANNER
from tests.support.pages.edit_forms import OpenForm, send_edit_form
from tests.support.pages.page_text import texts_at
from tests.support.plans.plan_pages import LAMPANG
from tests.support.plans.writing import form_in
from tests.support.plans.writing_pages import AGRI, DUE, PROJECTS, Window, plan

CELLS, CHANGES = f"{LAMPANG}/project-cells", f"{LAMPANG}/project-changes"
CUT = {"change": "cut", "percent": "๑๐%"}


@pytest.fixture
def planner(drafting):
    def activity(uid, parent, satang, *years, **more):
        money = tuple(Money(year=year, satang=satang, source="งบจังหวัด") for year in years)
        return Item(uid=uid, parent=parent, body=Activity(name=uid, money=money, **more))

    club = (Party(name="ชมรมลับ"),)
    plan(
        drafting,
        Item(uid="i", body=Issue(name="น้ำ")),
        Item(uid="s", body=ProjectSet(name="ชุด")),
        Item(uid="p", parent="s", body=Project(name="ฝาย", links=(Link(kind=Kind.ISSUE, uid="i"),))),
        activity("a", "p", 10_000_005, 2028),
        activity("b", "p", 20_000_005, 2028),
        Item(uid="q", body=Project(name="ถนน", parties=club)),
        activity("c", "q", 50_000_000, 2028, 2029, 2032, parties=club),
        Item(uid="r", body=Project(name="เขื่อน")),
    )
    return drafting.browser(PLANNER)


@pytest.fixture(autouse=True)
def office_name(drafting):
    return agency(drafting)


def cells(page):
    return form_in(page, "project-cells")


def confirmation(browser, change, query=""):
    return form_in(browser.post(CHANGES + query, change), f"project-changes{query}")


def state(product):
    return [(one.uid, one.parent, one.body) for one in plan(product).items.values()]


def test_filters_order_and_totals(planner):
    for query, names in {
        "sort=name": "เขื่อน ถนน ฝาย",
        "sort=-2028": "ถนน ฝาย เขื่อน",
        "sort=total": "เขื่อน ฝาย ถนน",
        "issue=i": "ฝาย",
        "office=ชมรมลับ": "ถนน",
        "issue=none&office=none&sort=²": "เขื่อน",
    }.items():
        assert texts_at(planner.get(f"{PROJECTS}?{query}"), "//*[@data-row-link]") == names.split()
    totals = texts_at(planner.get(PROJECTS), "//tfoot//*[@data-sum]")
    assert totals == ["800,000.10", "500,000", "0", "0", "500,000", "1,800,000.10"]


def test_errors_keep_all_edits_until_they_are_corrected(drafting, planner, office_name):
    before = state(drafting)
    typed = {
        "cell:p:2028": "๖๐๐,๐๐๐.๒๐",
        "cell:p:2029": "5000",
        "cell:q:2028": "-",
        "cell:q:2030": "-5",
        "cell:q:office": "900",
        "cell:r:2028": "1.2 ล้าน",
    }
    refused = planner.post(CELLS, cells(planner.get(PROJECTS)) | typed)
    assert (refused.status_code, state(drafting), len(texts_at(refused, "//td/*[@aria-invalid]"))) == (422, before, 3)
    assert typed.items() <= cells(refused).items()
    corrected = cells(refused) | {"cell:q:2030": "5,000", "cell:q:office": office_name}
    assert planner.post(CELLS, corrected | {"cell:b:2029": "4000"}).status_code == 422
    saved, again = (planner.post(CELLS, corrected | {"cell:b:2029": "5000"}) for _ in range(2))
    content = plan(drafting)
    assert [content.money(uid) for uid in "abr"] == [
        {2028: 20_000_010},
        {2028: 40_000_010, 2029: 500_000},
        {2028: 120_000_000},
    ]
    assert {one.year: one.source for one in content.items["c"].body.money} == dict.fromkeys(
        (2029, 2030, 2032), "งบจังหวัด"
    )
    assert ([content.items[uid].body.parties[0].unit for uid in "qc"], again.location) == (
        ["TH-52-AGRI"] * 2,
        saved.location,
    )
    planner.post(f"{LAMPANG}/content/changes", form_in(planner.get(saved.location), "content/changes"))
    assert state(drafting) == before


def test_the_format_of_amounts_is_explained_once(planner):
    refused = planner.post(CELLS, {"cell:r:2028": "x", "cell:r:2029": "y"})
    assert len(texts_at(refused, "//*[@data-error-summary]//a")) == 2
    assert refused.text.count("1,250,000.50") == 1


def test_simultaneous_edits_are_merged_by_cell(drafting, planner):
    opened = cells(planner.get(PROJECTS))
    planner.post(CELLS, opened | {"cell:q:2028": "1,000", "cell:q:2029": "2,000"})
    assert planner.post(CELLS, opened | {"cell:q:2032": "3,000"}).status_code == 303
    planner.post(f"{PROJECTS}/r/remove", form_in(planner.get(f"{PROJECTS}/r/remove"), "/remove"))
    conflict = planner.post(CELLS, opened | {"cell:q:2028": "4,000", "cell:r:2028": "7,777"})
    assert (conflict.status_code, "7,777" in conflict.text) == (409, True)
    assert "1,000" in texts_at(conflict, "//td/*[@class='field-error']")[0]
    planner.post(CELLS, cells(conflict))
    assert plan(drafting).money("q") == {2028: 400_000, 2029: 200_000, 2032: 300_000}


def test_a_preview_is_applied_once_and_only_while_it_is_current(drafting, planner):
    form = confirmation(planner, CUT, "?issue=i")
    planner.post(CELLS, {"cell:r:2028": "1000"})
    assert [planner.post(CHANGES, form).status_code for _ in range(2)] == [303, 303]
    stale = confirmation(planner, CUT | {"uid": "p"})
    planner.post(CELLS, {"cell:a:2029": "1000"})
    assert [planner.post(CHANGES, sent).status_code for sent in (form, stale)] == [303, 409]  # a repeat, and a refusal
    assert [plan(drafting).money(uid)[2028] for uid in "pq"] == [27_000_009, 50_000_000]


def test_turning_a_page_of_the_preview_does_not_accept_a_colleagues_edit(drafting, planner):
    plan(drafting, *(Item(uid=f"n{number}", body=Project(name=f"ฝาย {number}")) for number in range(50)))
    first = OpenForm(planner, planner.post(CHANGES, {"change": "to_issue", "to_issue": "i"}), "token")
    page = first.send({"rows": "2"})
    second = OpenForm(planner, page, "token")
    assert (texts_at(page, "//*[@data-changes]//tbody//th"), second["token"]) == (["ฝาย 48", "ฝาย 49"], first["token"])

    planner.post(CELLS, {"cell:c:2030": "1000"})
    edited = state(drafting)

    assert [form.status_code for form in (first.send({"rows": "2"}), second.send())] == [409, 409]
    assert state(drafting) == edited


def test_each_bulk_change_has_one_undo(drafting, planner):
    before = state(drafting)
    for kind, target, check in (
        ("raise", "", lambda it: it.money("q")[2028] == 55_000_000),
        ("later", "", lambda it: list(it.money("q")) == [2029, 2030, 2033]),
        ("to_issue", "i", lambda it: it.items["q"].body.links[0].uid == "i"),
        ("to_set", "s", lambda it: len(it.parts("s", Project)) == 3),
        ("to_office", "TH-52-AGRI", lambda it: [one.unit for one in it.items["c"].body.parties] == ["TH-52-AGRI"]),
    ):
        saved = planner.post(CHANGES, confirmation(planner, CUT | {"change": kind, kind: target}))
        assert check(plan(drafting)), kind
        undone = planner.post(f"{LAMPANG}/content/changes", form_in(planner.get(saved.location), "content/changes"))
        assert (undone.location.rstrip("?"), state(drafting)) == (PROJECTS, before), kind


def test_money_shifted_out_of_the_plan_stays_visible(planner):
    preview = planner.post(CHANGES, {"change": "later"})
    assert "500,000" in texts_at(preview, "//*[@data-outside]")[0]
    page = planner.get(planner.post(CHANGES, form_in(preview, "project-changes")).location)
    assert "2576" in texts_at(page, "//th[@class='is-outside']")[0]
    assert texts_at(page, "//tfoot//*[@data-sum]")[-2:] == ["500,000", "1,800,000.10"]


def test_a_cut_leaves_an_unclear_amount_as_it_is(drafting, planner):
    unclear = Activity(name="งาน", typed=(Typed(field="money.2030", text="500 หรือ 600"),))
    plan(drafting, Item(uid="d", parent="q", body=unclear))
    preview = planner.post(CHANGES, CUT)
    assert texts_at(preview, "//*[@data-not-scaled]")
    planner.post(CHANGES, form_in(preview, "project-changes"))
    assert (plan(drafting).items["d"].body, plan(drafting).money("q")[2028]) == (unclear, 45_000_000)


def test_a_wrong_percentage_keeps_the_selection(planner):
    for percent in ("", "0", "101", "-10", "NaN", "1e9"):
        page = planner.post(CHANGES, CUT | {"percent": percent, "uid": "q"})
        assert (page.status_code, texts_at(page, "//th[input/@checked]//a")) == (422, ["ถนน"])


def test_an_office_changes_only_its_own_projects(drafting, planner):
    send_edit_form(planner, f"{LAMPANG}/projects?set=s", DUE)
    office, before = drafting.browser(drafting.holder(AGRI).actor.id), state(drafting)
    for cell in ("q:2028", "c:2030", "p:office", "i:2028", "p:99999"):
        refused = office.post(CELLS, {f"cell:{cell}": "1000"})
        assert (refused.status_code, "ชมรมลับ" in refused.text, "500,000" in refused.text) == (422, False, False)
    assert office.post(CHANGES, {"change": "to_office", "to_office": "TH-52-AGRI"}).status_code == 422
    assert (office.post(CHANGES, confirmation(planner, CUT)).status_code, state(drafting)) == (409, before)
    office.post(CHANGES, confirmation(office, CUT | {"uid": ["p", "q"]}))
    assert [plan(drafting).money(uid)[2028] for uid in "pq"] == [27_000_009, 50_000_000]
    assert [
        cell.value for cell in load_workbook(io.BytesIO(office.get(f"{LAMPANG}/export").data))["กิจกรรม"]["B"][1:]
    ] == ["a", "b"]


def test_edited_activities_are_imported(drafting, planner):
    book = load_workbook(io.BytesIO(planner.get(f"{LAMPANG}/export").data))
    sheet = book["กิจกรรม"]
    sheet["G2"], sheet["L3"], book["โครงการ"]["B5"] = 4000, "ลบ", "สระ"
    for project in ("สระ", "ไม่มีในแผน"):
        sheet.append([project, "ขุด", None, None, None, None, 7000])
    book.save(file := io.BytesIO())
    take(planner, upload(planner, file.getvalue()).location)
    content = plan(drafting)
    assert [content.money(one.uid).get(2028) for one in content.every(Project)] == [400_000, 50_000_000, None, 700_000]


def bulk(product, browser, change):
    """Apply a change as a step of its own, and return the form that undoes it."""
    product.clock.advance(seconds=5)
    return form_in(browser.get(browser.post(CHANGES, confirmation(browser, change)).location), "content/changes")


def test_undo_keeps_or_restores_a_moved_budget_as_a_whole(drafting, planner):
    before, address = state(drafting), f"{LAMPANG}/content/changes"
    assert texts_at(planner.post(CHANGES, CUT), "//*[@data-unfunded]")[0].endswith(": 1")
    cut = bulk(drafting, planner, CUT)
    bulk(drafting, planner, {"change": "later", "uid": "q"})
    assert texts_at(planner.get(address), "//*[@data-step]//summary")[1].endswith("10% · 2 โครงการ")
    for way, money in (("sparing", {2029: 45, 2030: 45, 2033: 45}), ("over", {2028: 50, 2029: 50, 2032: 50})):
        asked = planner.post(address, cut)
        saved, undone = texts_at(asked, "//*[@class='writing-version']")
        assert ("2576" in saved, saved.split()[-1], undone.split()[-1]) == (True, "1,350,000", "1,500,000")
        (answer,) = html.fromstring(asked.text).xpath(f"//button[starts-with(@value, '{way}.')]/@value")
        planner.post(address, cut | {"answer": answer})
        assert ("ยังไม่ได้เลิกทำ 1 รายการ" in planner.get(address).text) == (way == "sparing")
        assert plan(drafting).money("q") == {year: part * 10**6 for year, part in money.items()}
    assert state(drafting) == before


def test_a_stale_grid_does_not_double_shifted_money(drafting, planner):
    opened = cells(planner.get(PROJECTS))
    bulk(drafting, planner, {"change": "later"})
    conflict = planner.post(CELLS, opened | {"cell:q:2028": "400,000"})
    assert (conflict.status_code, planner.post(CELLS, cells(conflict)).status_code) == (409, 303)
    assert plan(drafting).money("q") == {2028: 40_000_000, 2029: 50_000_000, 2032: 50_000_000}


@pytest.mark.parametrize(("side", "money"), [("yours", {2028: 9_000_000}), ("theirs", {2027: 10_000_005})])
def test_a_stale_form_does_not_double_shifted_money(drafting, planner, side, money):
    window = Window(planner)
    bulk(drafting, planner, {"change": "earlier"})
    (choice,) = html.fromstring(window.save({"a:money.2028/0": "90,000"})).xpath(f"//*[@data-side='{side}']//@value")
    assert (window.save({}, choose=choice), window.save({}), plan(drafting).money("a")) == ("", "", money)


@pytest.mark.parametrize("sheet", ["โครงการ", "กิจกรรม"], ids=["projects", "activities"])
def test_a_stale_workbook_does_not_double_shifted_money(drafting, planner, sheet):
    book = load_workbook(io.BytesIO(planner.get(f"{LAMPANG}/export").data))
    next(cell for row in book[sheet] for cell in row if cell.value == 500_000).value = 400_000
    book.save(file := io.BytesIO())
    bulk(drafting, planner, {"change": "later"})
    address = upload(planner, file.getvalue()).location
    take(planner, address, override=html.fromstring(planner.get(address).text).xpath("//*[@name='override']/@value"))
    assert plan(drafting).money("q") == {2028: 40_000_000, 2029: 50_000_000, 2032: 50_000_000}


def test_issues_named_by_projects_are_added_in_the_order_of_their_numbers(drafting):
    names = ["ประเด็นที่ ๑ สุขภาพ", "ประเด็นที่ 2 เกษตร", "10. ป่าไม้", "อุตสาหกรรม 4.0"]
    bodies = [Project(name="ฝาย", links=(Link(kind=Kind.ISSUE, typed=name),)) for name in reversed(names)]
    content = plan(drafting, *(Item(uid=f"p{at}", body=body) for at, body in enumerate(bodies)))
    assert texts_at(drafting.browser(PLANNER).get(PROJECTS), "//*[@data-no-issues]/a")
    with drafting.engine.unit_of_work() as uow:
        resolve_names(uow, content.frame.plan, {one.key: CREATE_PREFIX for one in typed_names_in_plan_order(content)})
    assert [one.body.name for one in plan(drafting).every(Issue)] == ["สุขภาพ", "เกษตร", "ป่าไม้", "อุตสาหกรรม 4.0"]


def test_an_implausible_amount_is_saved_once_it_is_confirmed(drafting, planner):
    asked = planner.post(CELLS, cells(planner.get(PROJECTS)) | {"cell:q:2028": "5,000,000"})

    assert (asked.status_code, plan(drafting).money("q")[2028]) == (422, 50_000_000)
    assert "(พ.ศ. 2571): จำนวน 5,000,000" in texts_at(asked, "//*[@data-questions]")[0]
    confirmation = OpenForm(planner, asked, "sure")
    assert cells(confirmation.send({"effects_leave": "1"}))["cell:q:2028"] == "5,000,000"
    assert plan(drafting).money("q")[2028] == 50_000_000
    assert confirmation.send().status_code == 303
    assert plan(drafting).money("q")[2028] == 500_000_000


def test_an_invalid_cell_is_reported_before_a_large_amount_is_queried(planner):
    typed = {"cell:r:2028": "5,000,000,000", "cell:r:2029": "มาก"}

    refused = planner.post(CELLS, typed)

    assert refused.status_code == 422
    assert cells(refused).items() >= typed.items()
