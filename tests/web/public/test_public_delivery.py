"""The public sees exactly what was released, each amount once, and a receipt leads to the finished work."""

import csv
from contextlib import closing
from dataclasses import replace
from decimal import Decimal

import pytest
from lxml import html
from sqlalchemy import select

from saanphaen.engine import NotAuthorized
from saanphaen.workflows import install
from saanphaen.workflows.budget.action_plans.process.opening import open_action_plans
from saanphaen.workflows.budget.action_plans.proposals.copy_projects import propose_from_plan
from saanphaen.workflows.budget.ledger.models import YearProject
from saanphaen.workflows.budget.ledger.statements import NewLine, NewStatement, record_statement
from saanphaen.workflows.budget.ledger.states import ProjectState, StatementKind
from saanphaen.workflows.budget.ledger.years import activities_of, amend_project, load_project_row
from saanphaen.workflows.budget.monitoring.releases.commands import publish_year_progress, unpublish_year_progress
from saanphaen.workflows.budget.monitoring.releases.models import DeliveryRelease
from saanphaen.workflows.budget.monitoring.reports.recording import NewReport, record_reports
from saanphaen.workflows.budget.monitoring.visits.models import Photo
from saanphaen.workflows.budget.monitoring.visits.photos import withdraw_approval
from saanphaen.workflows.budget.monitoring.year_end.commands import release_leftover
from saanphaen.workflows.core.calendar import day_of
from saanphaen.workflows.participation.opinions.intake.receipts import hash_code
from saanphaen.workflows.participation.opinions.models import Receipt
from saanphaen.workflows.plans.content.commands import change
from saanphaen.workflows.plans.content.objects.rule_facts import Facts, Works
from saanphaen.workflows.plans.content.queries import working_copy
from tests.support.budget.action_plans import ActionOffice
from tests.support.budget.delivery import SHEET, register_sheet
from tests.support.budget.ledger import MILLION, PROJECTS, funded_year
from tests.support.budget.progress import report
from tests.support.budget.promises import promise, resolve
from tests.support.budget.summary import record_spending
from tests.support.budget.visits import visit
from tests.support.participation.opinions import WEIR, enter_opinions, open_hearing, uid_of

STAFF, YEAR = "/budget/1/public", "/p/TH-55/delivery/2569"
ADDRESSES = [YEAR + one for one in ("", ".json", "/projects.csv", "/districts.csv", "/projects/1")]
AMOUNTS = [f"{one}_baht" for one in ("budget", "paid", "committed", "uncommitted", "unreported")]
CODE = "ABCD-2345-EFGH"


@pytest.fixture
def office(database_url, tmp_path):
    with closing(ActionOffice(database_url, tmp_path, opened=False)) as made:
        made.get = made.app.test_client().get
        yield made


def find(answer, path):
    assert answer.status_code == 200
    return html.fromstring(answer.text).xpath(path)


def previewed(planner):
    return {"previewed": find(planner.get(STAFF), "string(//*[@name='previewed']/@value)")}


def amounts(row):
    return [row[name] for name in AMOUNTS]


def test_a_registered_sheet_is_counted_once_by_district(office):
    with office.engine.unit_of_work(office.actor("planner")) as uow:
        register_sheet(uow, "TH-55", 2569, SHEET)
        publish_year_progress(uow, 1)
    data = office.get(f"{YEAR}.json").json
    assert {one["district"]: amounts(one) for one in data["districts"]} == {
        "5502": [2_000_000, 400_000.25, 1_499_999.75, 100_000, 0],
        "5505": [1_500_000, 1_000_000, 400_000, 100_000, 0],
        "shared": [800_000, None, None, None, 800_000],
        "outside": [300_000, 100_000, None, 200_000, 0],
    }
    for table in ("projects", "districts"):
        rows = list(csv.DictReader(office.get(f"{YEAR}/{table}.csv").text.splitlines()))
        assert [sum(Decimal(row[name] or 0) for row in rows) for name in AMOUNTS] == amounts(data["total"])
    assert find(office.get("/p/TH-55"), "//*[@data-delivery]//@href") == [YEAR]
    district = office.get(f"{YEAR}?district=5505")
    assert find(district, "//*[@data-amount]/text()") == ["1,500,000", "1,000,000", "400,000", "100,000"]
    assert "1,000,000 บาท · เฉพาะส่วน" in find(district, "string(//main)")
    assert find(office.get(f"{YEAR}?q=ฝาย แม่จริม"), "//*[@data-projects]//@href") == [f"{YEAR}/projects/1"]


def test_only_the_previewed_snapshot_is_public_until_it_is_withdrawn(office):
    planner = office.browser("planner")
    with office.engine.unit_of_work() as uow:
        year = funded_year(uow, "TH-55", 2569)
    stale = previewed(planner)
    with office.engine.unit_of_work() as uow:
        private = dict.fromkeys(("obstacles", "risks", "note"), "ข้อพิพาท")
        report(uow, year, "road", percent=50, outputs="=1+1 <b> โทร 081-234-5678", **private)
    assert planner.post(STAFF, stale).status_code == 409
    assert {office.get(one).status_code for one in ADDRESSES} == {404}

    form = previewed(planner)
    assert [planner.post(STAFF, form).status_code for _twice in range(2)] == [303, 303]
    before = [office.get(one).text for one in ADDRESSES]
    assert "'=1+1" in before[2]
    assert "&lt;b&gt;" in before[4]
    for secret in ("ข้อพิพาท", "234-5678", PROJECTS["market"][0], office.actor("planner").id):
        assert secret not in "".join(before)
    for address in (f"{YEAR}/projects/3", YEAR + "9" * 30, f"{YEAR}/photos/{'9' * 30}", YEAR.replace("55", "52")):
        assert office.get(address).status_code == 404

    with office.engine.unit_of_work() as uow:
        assert len(uow.session.scalars(select(DeliveryRelease)).all()) == 1
        report(uow, year, "road", percent=100)
        record_spending(uow, year)
        amend_project(
            uow, 1, load_project_row(uow.session, uow.session.get(YearProject, 2)), state=ProjectState.CANCELLED
        )
    assert [office.get(one).text for one in ADDRESSES] == before
    assert find(planner.get(STAFF), "//@data-release") == ["older"]
    planner.post(STAFF, previewed(planner))
    assert [one["status"] for one in office.get(f"{YEAR}.json").json["projects"][:2]] == ["finished", "cancelled"]

    for command in (publish_year_progress, unpublish_year_progress):
        with pytest.raises(NotAuthorized), office.engine.unit_of_work(office.actor("agency")) as uow:
            command(uow, 1)
    planner.post("/withdraw/public-progress/1", {"reason": "บันทึกผิด"})
    assert {office.get(one).status_code for one in ADDRESSES} == {404}
    assert YEAR not in office.get("/p/TH-55").text


def test_unmatched_spending_counts_in_the_total_and_in_no_district(office):
    with office.engine.unit_of_work() as uow:
        funded_year(uow, "TH-55", 2569)
        lines = [NewLine("รายการอื่น", 3 * MILLION, paid=2 * MILLION, committed=MILLION)]
        record_statement(uow, 1, NewStatement(StatementKind.SPENDING, day_of(uow.now), lines))
        publish_year_progress(uow, 1)
    data = office.get(f"{YEAR}.json").json
    assert amounts(data["total"]) == [12_000_000, 2_000_000, 1_000_000, 0, 9_000_000]
    assert [one["paid_baht"] for one in data["districts"]] == [None, 2_000_000]


def test_a_photograph_is_public_while_it_is_approved_and_its_project_is_released(office):
    def public_photos():
        return [one for one in (1, 2, 3) if office.get(f"{YEAR}/photos/{one}").status_code == 200]

    with office.engine.unit_of_work(office.actor("planner")) as uow:
        year = funded_year(uow, "TH-55", 2569)
        for uid, approved in (("road", True), ("water", False), ("market", True)):
            visit(uow, office.store, 1, year.projects[uid], approved=approved)
    assert public_photos() == []
    with office.engine.unit_of_work() as uow:
        publish_year_progress(uow, 1)
    assert public_photos() == [1]
    (image,) = find(office.get(f"{YEAR}/projects/1"), "//figure//@src")
    assert office.get(image).mimetype == "image/jpeg"
    with office.engine.unit_of_work(office.actor("planner")) as uow:
        withdraw_approval(uow, 1, visit_id=1, photo_id=1)
    assert public_photos() == find(office.get(f"{YEAR}/projects/1"), "//figure") == []


def test_the_preview_shows_captions_as_the_public_reads_them(office):
    with office.engine.unit_of_work(office.actor("planner")) as uow:
        visit(uow, office.store, 1, funded_year(uow, "TH-55", 2569).projects["road"], approved=True)
        uow.session.get_one(Photo, 1).caption = "สมมติ ทดลองดี กับ พ.ต.ท.สมชาย ใจดี 080-000-0123"
        publish_year_progress(uow, 1)
    preview = office.browser("planner").get(f"{STAFF}?all=1")
    (shown,) = find(preview, "//*[@data-caption]/text()")
    (public,) = find(office.get(f"{YEAR}/projects/1"), "//figure//@alt")
    assert shown.endswith(f": {public}")
    assert ["ทดลองดี" in public, "สมชาย" in public, "0123" in public] == [True, False, False]
    assert find(preview, "//*[@data-masking-limit]")


def fund_by_sheet(product, _uid):
    with product.engine.unit_of_work(product.holder("province_strategy@TH-52").actor) as uow:
        register_sheet(uow, "TH-52", 2571, [SHEET[0], [WEIR, None, "เถิน", 10_800_000, None, None, None]])


def fund_by_action_plan(product, uid):
    with product.engine.unit_of_work() as uow:
        units = install.units_for_cycle(uow.session, ["TH-52"], uow.now)
        key = open_action_plans(uow, 2571, units, envelopes={"TH-52": 50 * MILLION}) + "/TH-52"
    product.act(key, "call")
    with product.engine.unit_of_work(product.holder("province_strategy@TH-52").actor) as uow:
        propose_from_plan(uow, key, [uid])
        item = working_copy(uow, key).items[uid]
        request = replace(item.body.request, facts=Facts(works=Works.OTHER))
        change(uow, key, uid, replace(item.body, name=f"{WEIR} อำเภอเถิน", request=request), revision=item.revision)
    product.act(key, "close_collection")
    product.act(key, "rank")
    product.act(key, "committee_resolution", {"meeting_no": "2/2569", "meeting_date": product.day()}, "approve")
    product.act(key, "sign_submission", {"document_number": "ลป 0017.2/9", "document_date": product.day()}, "sign")
    with product.engine.unit_of_work() as uow:
        activities = activities_of(uow.session, 1).values()
        lines = [NewLine(one.name, one.requested, shares={one.id: one.requested}) for one in activities]
        record_statement(uow, 1, NewStatement(StatementKind.ACT, day_of(uow.now), lines))


@pytest.mark.parametrize("fund", [fund_by_sheet, fund_by_action_plan])
def test_a_receipt_leads_through_the_plan_and_the_budget_to_the_finished_work(database_url, tmp_path, fund):
    with closing(open_hearing(database_url, tmp_path)) as product:
        get, uid, opinions = product.app.test_client().get, uid_of(product, WEIR), enter_opinions(product, "ขอเพิ่มงบฝาย")
        promise(product, opinions)
        resolve(product, "approve")
        fund(product, uid)
        with product.engine.unit_of_work() as uow:
            uow.session.add(Receipt(opinion_id=opinions[0], code_hash=hash_code(CODE)))
            record_reports(uow, 1, [NewReport(1, day_of(uow.now), percent=100)])
        assert find(get(f"/p/receipt/{CODE}"), "//*[@data-promises]") == []
        with product.engine.unit_of_work() as uow:
            publish_year_progress(uow, 1)
        (link,) = find(get(f"/p/receipt/{CODE}"), "//*[@data-promises]//@href")
        assert "เสร็จ" in find(get(link), "string(//*[@data-progress])")
        assert all(one in get(link).text for one in (WEIR, "10,800,000", "อ.เถิน"))


def test_imported_projects_have_a_status_and_a_short_heading(office):
    name = "ก่อสร้างถนน" + " บ้านนาหนุน ตำบลแสนทอง" * 12
    with office.engine.unit_of_work(office.actor("planner")) as uow:
        register_sheet(uow, "TH-55", 2569, [SHEET[0], SHEET[2], [name, None, None, 500_000, 450_000, 450_000, 100]])
        publish_year_progress(uow, 1)
    rows = csv.DictReader(office.get(f"{YEAR}/projects.csv").text.splitlines())
    assert [one["status"] for one in rows] == ["half", "finished"]
    pages = [office.get(f"{YEAR}/projects/{number}") for number in (1, 2)]
    assert [find(page, "//@data-status") for page in pages] == [["late"], ["finished"]]
    assert len(find(pages[1], "string(//h1)")) <= 90
    assert name in find(pages[1], "//p/text()")


def test_totals_say_how_much_of_the_uncommitted_money_is_left_over(office):
    rows = [["ฝาย อำเภอปัว", 500_000, 450_000, 450_000, 100], ["ถนน อำเภอปัว", 900_000, 700_000, 300_000, 40]]
    with office.engine.unit_of_work(office.actor("planner")) as uow:
        register_sheet(uow, "TH-55", 2569, [["โครงการ", "งบประมาณ", "วงเงินสัญญา", "เบิกจ่าย", "ความคืบหน้า"], *rows])
        publish_year_progress(uow, 1)
    expected = ["1,400,000", "750,000", "400,000", "250,000"]
    for url in (YEAR, f"{YEAR}?district=5505"):
        assert find(office.get(url), "//*[@data-amount]/text()") == expected
        assert " 50,000 " in find(office.get(url), "string(//*[@data-unused])")
    (district,) = find(office.get(YEAR), "//table[contains(@class, 'district-money')]//td")
    assert district.text.strip() == expected[0]
    bar = {part.get("class"): part.get("width") for part in district.iter("rect")}
    assert bar == {"is-paid": "53.6%", "is-committed": "28.6%", "is-uncommitted": "17.9%"}
    assert office.get(f"{YEAR}.json").json["total"]["uncommitted_baht"] == 250_000
    with office.engine.unit_of_work(office.actor("planner")) as uow:
        release_leftover(uow, 1, {1: 50_000_00}, "งานเสร็จแล้ว")
        publish_year_progress(uow, 1)
    assert find(office.get(YEAR), "//*[@data-amount]/text()") == expected
    assert " 50,000 " in find(office.get(YEAR), "string(//*[@data-unused])")
