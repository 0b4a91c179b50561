"""The summary stays true when sheets are partial, old, or write zero as a dash."""

from contextlib import closing
from types import SimpleNamespace

import pytest
from lxml import html

from saanphaen.workflows.budget.monitoring.reports.recording import Spending
from saanphaen.workflows.budget.monitoring.reports.status import reported_statuses
from saanphaen.workflows.budget.monitoring.year_end.commands import settle_year
from saanphaen.workflows.core.calendar import day_of
from tests.support.budget.action_plans import ActionOffice
from tests.support.budget.ledger import MILLION
from tests.support.budget.progress import report
from tests.support.budget.progress_files import FIRST, fair, imported, sheet, submit, upload, weir
from tests.support.files.pdf_text import bare, bare_text_of

HEAD = ["โครงการ", "กิจกรรม", "งบประมาณ (บาท)", "PO", "เบิกจ่ายสะสม", "ความก้าวหน้า", "คาดว่าแล้วเสร็จ", "ปัญหา"]
ROAD = ["พัฒนาเส้นทาง", "ลาดยาง", 6_000_000, 4_000_000, 1_000_000, 20, "31/12/2569", "ฝนตก"]


@pytest.fixture
def office(database_url, tmp_path):
    with closing(ActionOffice(database_url, tmp_path, opened=False)) as made:
        made.client = made.browser("planner")
        yield made


def lights(end, percent=20, spent="-"):
    return ["พัฒนาเส้นทาง", "ติดไฟ", 2_000_000, spent, spent, percent, end, "รอเสา"]


def activities(office, quarter, *rows):
    return imported(office, [sheet(quarter)[0], HEAD, *rows])


def find(office, path, url="/budget/1/summary"):
    return html.fromstring(office.client.get(url).text).xpath(path)


def status(office):
    with office.engine.reading() as read:
        one = reported_statuses(read.session, [1], day_of(read.now))[1]
        return str(one.expected_end), one.percent, one.obstacles


def test_one_activity_moves_the_end_both_ways_and_redates_only_itself(office):
    activities(office, 1, ROAD, lights("30/9/2569"))
    activities(office, 2, lights("30/6/2570", 60))
    assert status(office) == ("2027-06-30", 30, "รอเสา; ฝนตก")
    assert "31 ธ.ค. 68 – 31 มี.ค. 69" in find(office, "string(//main)")
    assert "31 ธ.ค. 68" in find(office, "string(//*[@data-breakdown])", "/budget/1/projects/1")
    url = activities(office, 3, lights("31/8/2569", 80))
    assert status(office)[:2] == ("2026-12-31", 35)
    submit(office, f"{url}/undo")
    assert status(office)[:2] == ("2027-06-30", 30)


@pytest.mark.parametrize(("cell", "uncommitted"), [("-", "3.00"), (" – ", "3.00"), (None, "1.00"), ("n/a", "1.00")])
def test_only_a_dash_is_zero_and_the_row_adds_up(office, cell, uncommitted):
    activities(office, 4, ROAD, lights("30/9/2569", spent=cell))
    assert find(office, "//*[@data-amount]/text()")[:3] == ["1.00", "4.00", uncommitted]
    for _ in ("open", "settled"):
        cells = find(office, "//*[@data-breakdown]//*[@data-amount]/text()", "/budget/1/projects/1")
        budget, *parts = (float(one.replace(",", "")) for one in cells)
        assert budget == sum(parts) == 8_000_000
        with office.engine.unit_of_work(office.actor("planner")) as uow:
            settle_year(uow, 1, unknown_is_zero=True)


def test_a_column_of_dashes_is_zero_but_erases_no_payment_unasked(office):
    imported(office, sheet(1, weir("-"), fair("-")))
    assert find(office, "//*[@data-amount]/text()")[:3] == ["0.00", "2.35", "0.15"]
    imported(office, sheet(2, weir(), fair()))
    assert submit(office, upload(office, sheet(3, weir("-"), fair()))) != 303


def test_the_result_of_an_import_says_that_a_report_contradicts_it(office):
    url = activities(office, 1, ROAD)
    assert find(office, "//*[@data-disputed]", url) == []
    with office.engine.unit_of_work(office.actor("planner")) as uow:
        year = SimpleNamespace(id=1, projects={"road": 1})
        report(uow, year, "road", spending={1: Spending(5 * MILLION, MILLION // 2)})

    assert "1 โครงการ" in find(office, "string(//*[@data-disputed])", url)


def test_an_old_report_is_no_delay(office):
    imported(office, FIRST)
    assert find(office, "//*[@data-section='late']//@data-status") == ["stale"] * 2
    assert find(office, "string(//*[@data-section='late'])").count("ไม่มีรายงานหลัง 31 ธ.ค. 68") == 2
    for name, count in (("late", 0), ("stale", 2)):
        assert len(find(office, "//tr[@data-project]", f"/budget/1/projects?status={name}")) == count


def test_the_sheet_has_the_carry_over_and_the_same_delay_as_the_warning(office):
    activities(office, 3, ROAD, lights("30/9/2569"))
    activities(office, 4, ROAD, lights("31/3/2570"))
    office.engine.run_due()
    assert "182" in find(office, "string(//main)", "/budget/1/warnings/1")
    assert "ยังไม่บันทึกเงินกัน" in find(office, "string(//main)")
    with office.engine.unit_of_work(office.actor("planner")) as uow:
        settle_year(uow, 1)
    text = bare_text_of(office.client.get("/monitoring/TH-55/2569/sheet").data)
    for one in ("ค้างเบิก 4.00 เบิกได้ถึง 31 มี.ค. 70", "182 วัน", "เสร็จ 31 มี.ค. 70", "ฝนตก; รอเสา"):
        assert bare(one) in text


def test_a_commitment_falls_unasked_only_by_what_was_paid(office):
    activities(office, 1, ROAD, lights("30/9/2569"))
    for paid, doubts in ((1_000_000, ["contract_fell"]), (None, ["contract_fell"]), (5_000_000, [])):
        url = upload(office, [sheet(2)[0], HEAD, [*ROAD[:3], 0, paid, *ROAD[5:]], lights("30/9/2569")])
        assert find(office, "//@data-doubt", url) == doubts
        assert (submit(office, url) == 303) == (not doubts)


def test_a_projects_own_pages_keep_the_part_of_its_name_that_differs(office):
    prefix = "ก่อสร้างระบบส่งน้ำ พร้อมอาคารประกอบ " * 4
    activities(office, 1, *([prefix + village, *ROAD[1:]] for village in ("บ้านเหนือ", "บ้านใต้")))
    previewed = find(office, "string(//*[@name='previewed']/@value)", "/budget/1/public")
    office.client.post("/budget/1/public", {"previewed": previewed})
    assert "บ้านเหนือ" in find(office, "string(//legend/a)", "/budget/1/progress/report?project=1")
    assert "บ้านเหนือ" in find(office, "string(//h1)", "/p/TH-55/delivery/2569/projects/1")


def test_omitted_activities_follow_a_sheet_that_is_entered_or_undone_later(office):
    activities(office, 1, ROAD, lights("30/9/2569"))
    activities(office, 3, lights("30/9/2569", 60))
    url = activities(office, 2, [*ROAD[:5], 80, "31/1/2570", "น้ำท่วม"])
    assert status(office) == ("2027-01-31", 75, "รอเสา; น้ำท่วม")
    assert ": 80%" in find(office, "string(//*[@id='history'])", "/budget/1/projects/1")
    assert submit(office, f"{url}/undo") == 303
    assert status(office) == ("2026-12-31", 30, "รอเสา; ฝนตก")
